/**
 * The layout of a store below its root:
 * - `<00…ff>/<key>`: one node per key, hashed into 256 buckets so that no child list approaches the server's 1 MB limit.
 *   A value that is too large for one node is split across the children `0`, `1`, …
 * - `writes`: the last writer and its write count. The version of this node orders all writes.
 * - `writes/pause`: an ephemeral node with which a reader asks the writer for a pause.
 * - `intent`: a copy of a commit that is too large for one multi, in the children `0`, `1`, …, while it is being applied.
 */
export const bucketNames: readonly string[] = Array.from({ length: 256 }, (_, i) => i.toString(16).padStart(2, "0"));

/** The children of a store's root. Another program's nodes may exist next to them. */
export const zkStoreNames: ReadonlySet<string> = new Set(["writes", "intent", ...bucketNames]);

/**
 * The suffix that is added to the data of the `writes` node while the store has no public nodes. A writer that creates public
 * nodes omits the suffix.
 */
export const privateMark = " private";

/**
 * The size limit for one request. It leaves a margin below the 1,048,575 bytes that a server accepts by default, because the
 * server adds overhead when it writes the request to its log.
 */
export const maxMultiBytes = 900_000;
export const maxMultiChanges = 1000;
/** The maximum data size of one node. */
export const maxPartBytes = 800_000;
/** The bytes that one change needs in addition to its path and data, for headers and the ACL. */
export const changeOverheadBytes = 160;

export const writesPath = (root: string): string => `${root}/writes`;
export const pausePath = (root: string): string => `${writesPath(root)}/pause`;
export const intentPath = (root: string): string => `${root}/intent`;

/**
 * Encodes a key as a node name by URL-encoding it. This escapes more characters than necessary: ZooKeeper forbids only "/", NUL
 * and the names ".", ".." and "".
 */
export function nodeNameOf(key: string): string {
  if (key === "") return "%";
  if (key === "." || key === "..") return key.replaceAll(".", "%2E");
  return encodeURIComponent(key);
}

export function keyOf(nodeName: string): string {
  return nodeName === "%" ? "" : decodeURIComponent(nodeName);
}

/** Absolute path of a key's node. */
export function nodePathOf(root: string, key: string): string {
  const name = nodeNameOf(key);
  return `${root}/${bucketOf(name)}/${name}`;
}

/** FNV-1a over the name's characters (all ASCII), folded to 8 bits. */
function bucketOf(nodeName: string): string {
  let hash = 0x811c9dc5;
  for (let i = 0; i < nodeName.length; i++) hash = Math.imul(hash ^ nodeName.charCodeAt(i), 0x01000193);
  const folded = (hash ^ (hash >>> 8) ^ (hash >>> 16) ^ (hash >>> 24)) & 0xff;
  return folded.toString(16).padStart(2, "0");
}
