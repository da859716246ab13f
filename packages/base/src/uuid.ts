/**
 * Whether Mesos accepts these bytes as a UUID: 16 bytes with a version from 1 to 5. A Mesos daemon that receives any other UUID
 * drops the message or aborts.
 */
export function isValidUuid(bytes: Uint8Array): boolean {
  const version = (bytes[6] ?? 0) >> 4;
  return bytes.length === 16 && version >= 1 && version <= 5;
}

/** Returns a copy of 16 bytes with the version and variant bits of a random (version 4) UUID. */
export function toVersion4Uuid(bytes: Uint8Array): Uint8Array {
  return Uint8Array.from(bytes, (byte, i) => (i === 6 ? (byte & 0x0f) | 0x40 : i === 8 ? (byte & 0x3f) | 0x80 : byte));
}

/**
 * Converts 16 bytes to a valid UUID, and returns a valid UUID unchanged. The same input always gives the same UUID, so duplicates
 * can still be recognized.
 */
export function toValidUuid(bytes: Uint8Array): Uint8Array {
  return isValidUuid(bytes) ? bytes : toVersion4Uuid(bytes);
}

/** The number of characters in the text form of a UUID. */
export const uuidLength = 36;
