import type { Range } from "./types.ts";

/** Inclusive integer ranges that are sorted, disjoint and not adjacent. Every function here returns this normal form. */
export type Ranges = readonly Range[];

/** Sorts and merges overlapping and adjacent ranges. Ranges with begin > end are dropped. */
export function coalesce(ranges: readonly Range[]): Ranges {
  if (isCoalesced(ranges)) return ranges;
  return remember(merge(ranges));
}

function merge(ranges: readonly Range[]): Ranges {
  const sorted = ranges.filter((r) => r.begin <= r.end).sort((a, b) => a.begin - b.begin);
  const merged: Range[] = [];
  for (const range of sorted) {
    const last = merged.at(-1);
    if (last !== undefined && range.begin <= last.end + 1) {
      if (range.end > last.end) merged[merged.length - 1] = { begin: last.begin, end: range.end };
    } else merged.push({ begin: range.begin, end: range.end });
  }
  return merged;
}

/**
 * Caches which long lists are already in normal form, so that they are not scanned again. An agent's ports can be fragmented into
 * thousands of ranges and queried thousands of times.
 */
const known = new WeakSet<Ranges>();
const minCachedLength = 64;

function remember(ranges: Ranges): Ranges {
  if (ranges.length >= minCachedLength) known.add(ranges);
  return ranges;
}

function isCoalesced(ranges: readonly Range[]): boolean {
  if (ranges.length >= minCachedLength && known.has(ranges)) return true;
  let previousEnd = -2;
  for (const range of ranges) {
    if (range.begin > range.end || range.begin <= previousEnd + 1) return false;
    previousEnd = range.end;
  }
  remember(ranges);
  return true;
}

/** Returns the index of the first range that ends at or after `number`, or the length if there is none. */
function firstEndingFrom(ranges: Ranges, number: number): number {
  let [low, high] = [0, ranges.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((ranges[middle] as Range).end < number) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The union of two range lists. */
export function addRanges(left: readonly Range[], right: readonly Range[]): Ranges {
  let sum = coalesce(left);
  const more = coalesce(right);
  if (more.length > maxIncrementalRanges) return coalesce([...sum, ...more]);
  for (const range of more)
    sum = replaced(sum, { begin: range.begin - 1, end: range.end + 1 }, (touched) => [united(range, touched)]);
  return sum;
}

/** Returns the numbers in `left` that are not in `right`. */
export function subtractRanges(left: readonly Range[], right: readonly Range[]): Ranges {
  let rest = coalesce(left);
  const cuts = coalesce(right);
  if (cuts.length > maxIncrementalRanges) return remember(subtractAll(rest, cuts));
  for (const cut of cuts) rest = replaced(rest, cut, (touched) => touched.flatMap((range) => without(range, cut)));
  return rest;
}

/**
 * The maximum number of ranges that are added or subtracted one at a time. Each such operation copies the list but examines only
 * the affected ranges.
 */
const maxIncrementalRanges = 4;

/** Returns a copy of the list in which the ranges that overlap `span` are replaced by the result of `by`. */
function replaced(ranges: Ranges, span: Range, by: (touched: Ranges) => readonly Range[]): Ranges {
  const from = firstEndingFrom(ranges, span.begin);
  let to = from;
  while (to < ranges.length && (ranges[to] as Range).begin <= span.end) to++;
  return remember(ranges.toSpliced(from, to - from, ...by(ranges.slice(from, to))));
}

/** Merges a range with the sorted ranges that it overlaps or adjoins. */
function united(range: Range, touched: Ranges): Range {
  const [first, last] = [touched[0] ?? range, touched.at(-1) ?? range];
  return { begin: Math.min(range.begin, first.begin), end: Math.max(range.end, last.end) };
}

function without({ begin, end }: Range, cut: Range): Range[] {
  const rest: Range[] = [];
  if (begin < cut.begin) rest.push({ begin, end: Math.min(end, cut.begin - 1) });
  if (end > cut.end) rest.push({ begin: Math.max(begin, cut.end + 1), end });
  return rest;
}

function subtractAll(left: Ranges, cuts: Ranges): Ranges {
  const result: Range[] = [];
  let first = 0;
  for (const range of left) {
    while (first < cuts.length && (cuts[first] as Range).end < range.begin) first++;
    let begin = range.begin;
    for (let i = first; i < cuts.length && begin <= range.end; i++) {
      const cut = cuts[i] as Range;
      if (cut.begin > range.end) break;
      if (cut.begin > begin) result.push({ begin, end: cut.begin - 1 });
      begin = Math.max(begin, cut.end + 1);
    }
    if (begin <= range.end) result.push({ begin, end: range.end });
  }
  return result;
}

/** Whether every number of `right` is in `left`. */
export function rangesContain(left: readonly Range[], right: readonly Range[]): boolean {
  const outer = coalesce(left);
  return coalesce(right).every((range) => {
    const candidate = outer[firstEndingFrom(outer, range.begin)];
    return candidate !== undefined && candidate.begin <= range.begin && candidate.end >= range.end;
  });
}

/** Returns whether both lists contain the same numbers. */
export function rangesEqual(left: readonly Range[], right: readonly Range[]): boolean {
  if (left === right) return true;
  const a = coalesce(left);
  const b = coalesce(right);
  return a.length === b.length && a.every((r, i) => r.begin === b[i]?.begin && r.end === b[i]?.end);
}

/** Formats ranges as in `[31000-32000, 33000-33001]`. */
export function formatRanges(ranges: readonly Range[]): string {
  return `[${ranges.map((r) => `${r.begin}-${r.end}`).join(", ")}]`;
}
