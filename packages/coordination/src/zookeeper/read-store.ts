import { posix } from "node:path";
import { must } from "@mesolite/base";
import type { ZooKeeper } from "@mesolite/zookeeper";
import { StoreError } from "../interfaces.ts";
import { type FencedWriter, isCausedBy } from "./fenced-writer.ts";
import { NodeReader } from "./node-reader.ts";
import { pooled } from "./pooled.ts";
import { bucketNames, keyOf, privateMark, writesPath, zkStoreNames } from "./store-layout.ts";
import { decodeValue, plainValue } from "./stored-value.ts";
import type { KnownNodes } from "./plan-changes.ts";
import type { ZkSessions } from "./zk-sessions.ts";

/** The number of nodes per multi. It is small, so that a ping does not wait long behind a multi on a busy server. */
const nodesPerMulti = 32;
const maxBucketsPerRound = 16;
/** Indexing this many nodes takes a few milliseconds. */
const nodesPerRound = 4_000;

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
  const reader = new NodeReader(writer, client);
  const remaining = [...bucketNames];
  // A few buckets at a time, so that no single step handles the names of a whole large store. All buckets have a similar size.
  for (let count = 1; remaining.length > 0;) {
    const lists = await pooled(remaining.splice(0, count), client, async (bucket) => {
      const names = await writer.retry(() => client.getChildren(`${root}/${bucket}`));
      return names.map((name) => ({ key: keyOf(name), path: `${root}/${bucket}/${name}` }));
    });
    const listed = lists.flat();
    const nodes = await reader.read(listed.map(({ path }) => path));
    for (const [i, { key, path }] of listed.entries()) {
      const { data, numChildren } = must(nodes[i], "a node for each path");
      const joinParts = async (): Promise<Uint8Array> => Buffer.concat(await readParts(writer, client, path, numChildren));
      contents.set(key, plainValue(data) ?? (await decodeValue(path, data, joinParts)));
      known.set(key, numChildren);
    }
    count = Math.min(maxBucketsPerRound, Math.ceil((count * nodesPerRound) / (listed.length + 1)));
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
