import { isZooKeeperError } from "@mesolite/zookeeper";
import { StoreError } from "../ports.ts";
import { pooled } from "./pooled.ts";
import { explainRefusal, isTransient } from "./refusal.ts";
import { bucketNames, keyOf } from "./store-layout.ts";
import { untilAnswered } from "./until-answered.ts";
import type { ZkSessions } from "./zk-sessions.ts";

/**
 * What somebody else keeps below a node: the data of each node by its path from there, without its
 * first slash. Nothing where the node is missing.
 * @param except names right below the node that are passed over, with all that they hold
 * @throws StoreError "unavailable" or "io"
 */
export async function readZkTree(
  sessions: ZkSessions,
  root: string,
  except: ReadonlySet<string> = new Set(),
): Promise<ReadonlyMap<string, Uint8Array>> {
  const { client } = sessions;
  const found = new Map<string, Uint8Array>();
  try {
    const first = (await childrenOf(sessions, root)).filter((name) => !except.has(name));
    // Level by level: each is known when the one above it has been read.
    for (let level = first; level.length > 0;) {
      const below = await pooled(level, client, async (path) => {
        const node = await read(sessions, () => client.getData(`${root}/${path}`));
        if (!node) return [];
        found.set(path, node.data);
        if (node.stat.numChildren === 0) return [];
        return (await childrenOf(sessions, `${root}/${path}`)).map((name) => `${path}/${name}`);
      });
      level = below.flat();
    }
    return found;
  } catch (error) {
    throw unreadable(sessions, root, error);
  }
}

/**
 * The keys of a store, for somebody who does not lead and changes nothing. None where there is no
 * store.
 */
export async function keysOfZkStore(sessions: ZkSessions, root: string): Promise<readonly string[]> {
  const { client } = sessions;
  try {
    const lists = await pooled(bucketNames, client, (bucket) => childrenOf(sessions, `${root}/${bucket}`));
    return lists.flat().map(keyOf);
  } catch (error) {
    throw unreadable(sessions, root, error);
  }
}

function unreadable({ user }: ZkSessions, root: string, cause: unknown): StoreError {
  return new StoreError(isTransient(cause) ? "unavailable" : "io", explainRefusal(`cannot read ${root}`, cause, user), {
    cause,
  });
}

async function childrenOf(sessions: ZkSessions, path: string): Promise<readonly string[]> {
  const { client } = sessions;
  return (await read(sessions, () => client.getChildren(path))) ?? [];
}

/** Retries after a lost connection, for up to one session timeout. @returns undefined when there is no such node */
async function read<T>({ sessionTimeoutMs }: ZkSessions, request: () => Promise<T>): Promise<T | undefined> {
  try {
    return await untilAnswered(request, sessionTimeoutMs);
  } catch (error) {
    if (isZooKeeperError(error, "NoNode")) return undefined;
    throw error;
  }
}
