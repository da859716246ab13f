import { posix } from "node:path";
import type { ZooKeeper } from "@mesolite/zookeeper";
import { StoreError } from "../interfaces.ts";
import { type FencedWriter, isCausedBy } from "./fenced-writer.ts";
import { pooled } from "./pooled.ts";
import { bucketNames, keyOf, privateMark, writesPath, zkStoreNames } from "./store-layout.ts";
import { decodeValue } from "./stored-value.ts";
import type { KnownNodes } from "./plan-changes.ts";
import type { ZkSessions } from "./zk-sessions.ts";

/** The number of nodes per multi. It is small, so that a ping does not wait long behind a multi on a busy server. */
const nodesPerMulti = 32;
const bucketsPerRound = 16;

/** Creates the nodes that every store has. They hold no state, so the write needs no leadership check. */
export async function createLayout(writer: FencedWriter, client: ZooKeeper, root: string, sessions: ZkSessions): Promise<void> {
  const acl = sessions.storeAcl;
  await writer.retry(() => client.ensurePath(posix.dirname(root), { acl: sessions.acl }));
  await writer.retry(() => client.ensurePath(root, { acl }));
  for (;;) {
    const existing = new Set(await writer.retry(() => client.getChildren(root)));
    const missing = [...zkStoreNames].filter((name) => !existing.has(name)).map((name) => `${root}/${name}`);
    const startsPrivate = sessions.user !== undefined && missing.length === zkStoreNames.size;
    const dataOf = (path: string): Uint8Array => Buffer.from(startsPrivate && path === writesPath(root) ? privateMark : "");
    try {
      const changes = missing.map((path) => ({ kind: "create", path, data: dataOf(path), acl }) as const);
      for (let i = 0; i < changes.length; i += nodesPerMulti)
        await writer.retry(() => client.multi(changes.slice(i, i + nodesPerMulti)));
      return;
    } catch (error) {
      if (!isCausedBy(error, "NodeExists")) throw error;
    }
    await writer.retry(() => client.sync(root));
  }
}

/** Reads all keys and values from the buckets, and records their nodes in `known`. */
export async function readBuckets(
  writer: FencedWriter,
  client: ZooKeeper,
  root: string,
  known: KnownNodes,
): Promise<Map<string, Uint8Array>> {
  const contents = new Map<string, Uint8Array>();
  // A few buckets at a time, so that no single step handles the names of a whole large store.
  for (let first = 0; first < bucketNames.length; first += bucketsPerRound) {
    const lists = await pooled(bucketNames.slice(first, first + bucketsPerRound), client, async (bucket) => {
      const names = await writer.retry(() => client.getChildren(`${root}/${bucket}`));
      return names.map((name) => ({ key: keyOf(name), path: `${root}/${bucket}/${name}` }));
    });
    const entries = await pooled(lists.flat(), client, async ({ key, path }) => {
      const { data, stat } = await writer.retry(() => client.getData(path));
      const value = await decodeValue(path, data, async () =>
        Buffer.concat(await readParts(writer, client, path, stat.numChildren)),
      );
      known.set(key, stat.numChildren);
      return [key, value] as const;
    });
    for (const [key, value] of entries) contents.set(key, value);
  }
  return contents;
}

/** Reads the data of the children `0` … `count - 1`. */
export async function readParts(writer: FencedWriter, client: ZooKeeper, path: string, count: number): Promise<Uint8Array[]> {
  const parts: Uint8Array[] = [];
  for (let i = 0; i < count; i++) {
    try {
      parts.push((await writer.retry(() => client.getData(`${path}/${i}`))).data);
    } catch (error) {
      if (!isCausedBy(error, "NoNode")) throw error;
      throw new StoreError("corrupt", `the ZooKeeper node ${path} is missing part ${i} of ${count}`, { cause: error });
    }
  }
  return parts;
}
