/** Compares in constant time: the duration depends only on the length of `given`, not on how much of it matches. */
export function constantTimeEqual(given: Uint8Array, expected: Uint8Array): boolean {
  let difference = given.length ^ expected.length;
  for (let i = 0; i < given.length; i++) difference |= (given[i] as number) ^ (expected[i % expected.length] ?? 0);
  return difference === 0;
}
