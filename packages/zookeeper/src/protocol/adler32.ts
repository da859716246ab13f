const modulus = 65_521;
/** The sums of this many bytes stay below 2^31. */
const blockBytes = 2048;

/**
 * The checksum in ZooKeeper's snapshots and transaction logs.
 * @param previous the checksum of the preceding bytes
 */
export function adler32(bytes: Uint8Array, previous = 1): number {
  let [low, high] = [previous & 0xffff, previous >>> 16];
  for (let at = 0; at < bytes.length;) {
    for (const end = Math.min(at + blockBytes, bytes.length); at < end; at++) {
      low += bytes[at] ?? 0;
      high += low;
    }
    low %= modulus;
    high %= modulus;
  }
  return high * 0x1_0000 + low;
}
