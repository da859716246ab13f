import { isZooKeeperError } from "@mesolite/zookeeper";
import { StoreError } from "../interfaces.ts";
import { pooled } from "./pooled.ts";
import { describeError } from "./errors.ts";
import { bucketNames, keyOf } from "./store-layout.ts";
import { withRetry } from "./retry.ts";
import type { ZkSessions } from "./zk-sessions.ts";

/**
 * Reads a subtree that another program wrote. Returns each node's data by its path relative to `root`, without a leading slash.
 * The result is empty if `root` does not exist.
 * @param except direct children of `root` to skip, along with their descendants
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
    // Breadth-first: reading one level yields the paths of the next.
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

/** Lists a store's keys without requiring leadership or changing anything. The result is empty if the store does not exist. */
export async function keysOfZkStore(sessions: ZkSessions, root: string): Promise<readonly string[]> {
  const { client } = sessions;
  try {
    const lists = await pooled(bucketNames, client, (bucket) => childrenOf(sessions, `${root}/${bucket}`));
    return lists.flat().map(keyOf);
  } catch (error) {
    throw unreadable(sessions, root, error);
  }
}

function unreadable(sessions: ZkSessions, root: string, cause: unknown): StoreError {
  return new StoreError(
    sessions.mayRecoverFrom(cause) ? "unavailable" : "io",
    describeError(`cannot read ${root}`, cause, sessions.user),
    {
      cause,
    },
  );
}

async function childrenOf(sessions: ZkSessions, path: string): Promise<readonly string[]> {
  const { client } = sessions;
  return (await read(sessions, () => client.getChildren(path))) ?? [];
}

/** Retries after a lost connection, for up to one session timeout. @returns undefined when there is no such node */
async function read<T>({ sessionTimeoutMs }: ZkSessions, request: () => Promise<T>): Promise<T | undefined> {
  try {
    return await withRetry(request, sessionTimeoutMs);
  } catch (error) {
    if (isZooKeeperError(error, "NoNode")) return undefined;
    throw error;
  }
}
