const blockBytes = 512;
/** The limit of the Go library that the engines use. */
const maxPaxBytes = 2 ** 20;

/**
 * Passes on a tar archive from the engine, with empty files in place of device nodes, and without file capabilities. A team's
 * container may not create either in a volume, where a command outside the container could use them, so its image may not either.
 * @throws if the archive is incomplete. The engine reports a failure during the transfer only by ending the stream.
 */
export async function* defuseArchive(archive: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let pending: Buffer = Buffer.alloc(0);
  let contentBytes = 0;
  let paxSize: number | undefined;
  let isComplete = false;
  for await (const chunk of archive) {
    if (isComplete) continue; // The source may still report an error.
    pending = pending.length === 0 ? chunk : Buffer.concat([pending, chunk]);
    let at = contentBytes;
    while (at + blockBytes <= pending.length) {
      const header = pending.subarray(at, at + blockBytes);
      isComplete = header.every((byte) => byte === 0);
      if (isComplete) break;
      const type = header.toString("latin1", 156, 157);
      const size = "123456".includes(type) ? 0 : (paxSize ?? sizeOf(header));
      const start = at + blockBytes;
      if (!(size >= 0) || (type === "x" && size > maxPaxBytes)) throw new Error("the archive has an invalid header");
      if (type === "x" && start + size > pending.length) break;
      paxSize = type === "x" ? defusePax(pending.subarray(start, start + size)) : undefined;
      if (type === "3" || type === "4") makeRegular(header);
      at = start + Math.ceil(size / blockBytes) * blockBytes;
    }
    contentBytes = Math.max(0, at - pending.length);
    if (at > 0) yield pending.subarray(0, at);
    pending = pending.subarray(at);
  }
  if (!isComplete) throw new Error("the archive is incomplete");
  yield Buffer.alloc(2 * blockBytes);
}

function sizeOf(header: Buffer): number {
  return header[124] === 0x80 ? header.readUIntBE(130, 6) : Number.parseInt(header.toString("latin1", 124, 136), 8);
}

function makeRegular(header: Buffer): void {
  header.write("        0", 148); // The checksum is computed with spaces in its own field, which precedes the type.
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  header.write(`${checksum.toString(8).padStart(6, "0")}\0`, 148);
}

/** Gives the capabilities a key that readers ignore. Returns the size of the next file, if the records have one. */
function defusePax(records: Buffer): number | undefined {
  let size: number | undefined;
  for (let at = 0; at < records.length;) {
    const [, length, rest = ""] = /^([1-9]\d*) (.*)/s.exec(records.toString("latin1", at, at + 64)) ?? [];
    if (length === undefined) throw new Error("the archive has an invalid header");
    if (rest.startsWith("SCHILY.xattr.security.capability=")) records.write("IGNORE", at + length.length + 1);
    if (rest.startsWith("size=")) size = Number.parseInt(rest.slice("size=".length), 10);
    at += Number(length);
  }
  return size;
}
