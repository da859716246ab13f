/** The parts of a tar archive of regular files. */

const blockBytes = 512;

export const tarEnd: Uint8Array = Buffer.alloc(2 * blockBytes);

/** The header of an executable file that root owns. @param name at most 100 bytes */
export function tarHeader(name: string, sizeBytes: number): Buffer {
  const header = Buffer.alloc(blockBytes);
  const octal = (value: number, digits: number): string => `${value.toString(8).padStart(digits, "0")}\0`;
  header.write(name, 0);
  header.write(octal(0o755, 7) + octal(0, 7) + octal(0, 7), 100);
  header.write(octal(sizeBytes, 11), 124, 12); // From 8 GiB, a twelfth digit replaces the NUL.
  header.write(octal(0, 11), 136);
  header.write(" ".repeat(8), 148); // The checksum is computed with spaces in its own field.
  header.write("0", 156); // Type: regular file
  header.write("ustar\u000000", 257);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  header.write(octal(checksum, 6), 148);
  return header;
}

export function tarPadding(sizeBytes: number): Buffer {
  return Buffer.alloc((blockBytes - (sizeBytes % blockBytes)) % blockBytes);
}
