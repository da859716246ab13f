/** Detects an archive's format from its content, because file names are often wrong. */
export type ArchiveKind = "empty" | "zip" | "tar" | "gzip" | "bzip2" | "xz" | "zstd" | "unknown";

/**
 * How many bytes are needed to detect the format: the size of a tar header. The other formats have their magic number at the
 * start.
 */
export const headLength = 512;

const magicNumbers: readonly (readonly [ArchiveKind, string])[] = [
  ["zip", "504b0304"],
  ["zip", "504b0506"], // An empty archive.
  ["gzip", "1f8b"],
  ["bzip2", "425a68"],
  ["xz", "fd377a585a00"],
  ["zstd", "28b52ffd"],
];

/** @param head the first `headLength` bytes, or the whole file if it is shorter */
export function archiveKind(head: Buffer): ArchiveKind {
  if (head.length === 0) return "empty";
  const hex = head.toString("hex", 0, 8);
  return magicNumbers.find(([, magic]) => hex.startsWith(magic))?.[0] ?? (isTarHeader(head) ? "tar" : "unknown");
}

/** Recognizes a tar header by its checksum, because old tar archives have no magic number. An empty archive starts with zeros. */
function isTarHeader(head: Buffer): boolean {
  if (head.length < headLength) return false;
  const [from, to] = [148, 156]; // The checksum field itself counts as spaces.
  const sum = head.reduce((total, byte, at) => total + (at >= from && at < to ? 32 : byte), 0);
  return sum === 8 * 32 || Number.parseInt(head.toString("latin1", from, to), 8) === sum;
}
