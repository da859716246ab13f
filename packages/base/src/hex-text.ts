/** Returns the bytes as hexadecimal, for example to use a UUID as a map key. */
export function hexText(bytes: Uint8Array): string {
  let text = "";
  for (const byte of bytes) text += byte.toString(16).padStart(2, "0");
  return text;
}
