const slabSize = 1024;
/** The maximum size of a copy in the shared buffer (the slab). A larger copy gets its own buffer. */
const maxSlabCopyBytes = 64;

let slab = new Uint8Array(slabSize);
let used = 0;

/**
 * Returns a copy of bytes[start..end) for long-term storage. Small copies, such as UUIDs, are views into a shared buffer (a
 * slab). A 16-byte copy then takes 96 bytes of memory instead of 216, because it needs no ArrayBuffer of its own. Slabs are small
 * because a single view keeps its whole slab alive.
 */
export function keptBytes(bytes: Uint8Array, start: number, end: number): Uint8Array {
  const length = end - start;
  if (length > maxSlabCopyBytes) return bytes.slice(start, end);
  if (used + length > slabSize) {
    slab = new Uint8Array(slabSize);
    used = 0;
  }
  const copy = slab.subarray(used, used + length);
  used += length;
  for (let i = 0; i < length; i++) copy[i] = bytes[start + i] as number;
  return copy;
}
