/** Returns whether both arrays contain the same bytes. Returns false if `left` is undefined. */
export function sameBytes(left: Uint8Array | undefined, right: Uint8Array): boolean {
  if (left?.length !== right.length) return false;
  for (let i = 0; i < right.length; i++) if (left[i] !== right[i]) return false;
  return true;
}
