/** Returns a membership test for `items`. It uses a Set if there are many queries, to avoid quadratic time. */
function lookup(items: readonly string[], queries: readonly string[]): (item: string) => boolean {
  if (queries.length < 8) return (item) => items.includes(item);
  const known = new Set(items);
  return (item) => known.has(item);
}

/** The union of two item lists; the order of first appearance is kept. */
export function addSets(left: readonly string[], right: readonly string[]): readonly string[] {
  const isKnown = lookup(left, right);
  const missing = right.filter((item) => !isKnown(item));
  return missing.length === 0 ? left : [...left, ...missing];
}

/** Returns the items of `left` that are not in `right`. */
export function subtractSets(left: readonly string[], right: readonly string[]): readonly string[] {
  const isTaken = lookup(right, left);
  return left.filter((item) => !isTaken(item));
}

/** Whether every item of `right` is in `left`. */
export function setContains(left: readonly string[], right: readonly string[]): boolean {
  return right.every(lookup(left, right));
}

/** Formats a set as in `{a, b}`. */
export function formatSet(items: readonly string[]): string {
  return `{${items.join(", ")}}`;
}
