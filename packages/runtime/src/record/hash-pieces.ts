import { createHash } from "node:crypto";

/** How long to hash before yielding to the event loop. It is well below the 30 ms limit for blocking the loop. */
const sliceMs = 4;

/** Returns the hex SHA-256 of the concatenated pieces, yielding to the event loop while it works. */
export async function hashPieces(pieces: Iterable<string>): Promise<string> {
  const hash = createHash("sha256");
  let deadlineMs = performance.now() + sliceMs;
  for (const piece of pieces) {
    hash.update(piece);
    if (performance.now() < deadlineMs) continue;
    await new Promise((resolve) => setImmediate(resolve));
    deadlineMs = performance.now() + sliceMs;
  }
  return hash.digest("hex");
}

/** A synchronous {@link hashPieces}, for programs that have nothing else to do. */
export function hashPiecesSync(pieces: Iterable<string>): string {
  const hash = createHash("sha256");
  for (const piece of pieces) hash.update(piece);
  return hash.digest("hex");
}
