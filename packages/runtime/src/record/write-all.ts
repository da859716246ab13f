import { writeSync } from "node:fs";

/** Writes all bytes or throws. One call may write only a part, for example if the disk is almost full or there are more than 2 GB. */
export function writeAll(file: number, bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length;) at += writeSync(file, bytes, at);
}
