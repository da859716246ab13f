/** A three-way merge of JSON values, with which a form saves the user's changes and keeps those that others made meanwhile. */
import { hashKey } from "@tanstack/react-query";

type Fields = Readonly<Record<string, unknown>>;

/** Ignores the order of fields. */
export function isSame(first: unknown, second: unknown): boolean {
  return hashKey([first]) === hashKey([second]);
}

/**
 * Applies the differences between `base` and `edited` to `latest`. Where both have changed the same value, the user's wins.
 * @param base what the form started from
 */
export function mergeEdit<Value>(base: Value, edited: Value, latest: Value): Value {
  if (isSame(base, edited)) return latest;
  if (isSame(base, latest)) return edited;
  const present = [base, edited, latest].filter((value) => value !== undefined);
  const merged = present.every(Array.isArray)
    ? mergeLists((base ?? []) as unknown[], (edited ?? []) as unknown[], (latest ?? []) as unknown[])
    : present.every(isObject) && mergeObjects((base ?? {}) as Fields, (edited ?? {}) as Fields, (latest ?? {}) as Fields);
  if (!merged) return edited;
  // Removing the last entry of a map or list removes the whole of it.
  return (Object.keys(merged).length === 0 && (edited === undefined || latest === undefined) ? undefined : merged) as Value;
}

function isObject(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function mergeObjects(...objects: readonly [Fields, Fields, Fields]): Fields {
  const [base, edited, latest] = objects.map((object) => new Map(Object.entries(object)));
  return Object.fromEntries(
    [...new Set(objects.flatMap((object) => Object.keys(object)))]
      .map((name) => [name, mergeEdit(base?.get(name), edited?.get(name), latest?.get(name))] as const)
      .filter(([, value]) => value !== undefined),
  );
}

function mergeLists(base: readonly unknown[], edited: readonly unknown[], latest: readonly unknown[]): readonly unknown[] {
  const [own, others] = [originsOf(base, edited), originsOf(base, latest)];
  const kept = own.filter((origin) => origin !== -1);
  if (
    !isSame(
      kept,
      kept.toSorted((a, b) => a - b),
    )
  )
    return edited; // The order is a property of the whole list.
  // An item has no origin once the user's version of it has been merged.
  const merged: { item: unknown; origin?: number }[] = latest
    .map((item, i) => ({ item, origin: others[i] ?? -1 }))
    .filter(({ origin }) => origin === -1 || own.includes(origin));
  let next = 0;
  for (const [i, origin] of own.entries()) {
    const item = edited[i];
    const at = merged.findIndex((one) => one.origin === origin && (origin !== -1 || isSameItem(one.item, item)));
    if (at !== -1) {
      merged[at] = { item: mergeEdit(base[origin], item, merged[at]?.item) };
      next = at + 1;
    } else if (!isSame(base[origin], item)) {
      // An addition follows its predecessor, but does not move the items that others have appended, to which an index may refer.
      while (merged[next]?.origin === -1) next++;
      merged.splice(next++, 0, { item });
    }
  }
  return merged.map(({ item }) => item);
}

function isSameItem(first: unknown, second: unknown): boolean {
  return isSame(first, second) || (nameOf(first) !== undefined && nameOf(first) === nameOf(second));
}

function nameOf(item: unknown): unknown {
  return isObject(item) ? (item["name"] ?? item["id"]) : undefined;
}

/**
 * Returns, for each item of `after`, the index of the item of `before` that it was, or -1 for a new item. That is an equal item,
 * or else one with the same name, or else the one whose place it has taken.
 */
export function originsOf(before: readonly unknown[], after: readonly unknown[]): number[] {
  const origins = after.map(() => -1);
  const taken = new Set<number>();
  const take = (i: number, origin: number | undefined): void => {
    if (origin === undefined || origin >= before.length || taken.has(origin)) return;
    origins[i] = origin;
    taken.add(origin);
  };
  for (const keyOf of [(item: unknown) => hashKey([item]), nameOf]) {
    const free = new Map<unknown, number[]>();
    for (const [origin, key] of before.map(keyOf).entries())
      if (key !== undefined && !taken.has(origin)) free.set(key, [...(free.get(key) ?? []), origin]);
    for (const [i, item] of after.entries()) if (origins[i] === -1) take(i, free.get(keyOf(item))?.shift());
  }
  for (const i of after.keys()) if (origins[i] === -1 && origins[i - 1] !== -1) take(i, (origins[i - 1] ?? -1) + 1);
  return origins;
}
