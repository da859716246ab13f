/** Collects items and returns the first `count` of them, sorted by `compare`. */
export interface FirstOf<T> {
  add(item: T): void;
  /** Returns the sorted items and empties the collection. Yields periodically, so that other work can run. */
  take(): Generator<void, T[], undefined>;
}

/** The number of items to pop between two yields. On a heap of 100,000 items, this takes about a millisecond. */
const itemsPerPause = 500;

/** Keeps a heap of `count` items, so that finding the first 100 of 200,000 costs little more than a linear scan. */
export function firstOf<T>(count: number, compare: (left: T, right: T) => number): FirstOf<T> {
  // A max-heap: the item that sorts last is at the top.
  const heap: T[] = [];
  return {
    add(item) {
      if (heap.length < count) siftUp(heap, item, compare);
      else if (count > 0 && compare(item, heap[0] as T) < 0) siftDown(heap, item, compare);
    },
    *take() {
      const items: T[] = [];
      while (heap.length > 0) {
        items.push(takeTop(heap, compare));
        if (items.length % itemsPerPause === 0) yield;
      }
      return items.reverse();
    },
  };
}

function siftUp<T>(heap: T[], item: T, compare: (left: T, right: T) => number): void {
  let at = heap.length;
  heap.push(item);
  while (at > 0) {
    const parent = (at - 1) >> 1;
    if (compare(heap[parent] as T, item) >= 0) break;
    heap[at] = heap[parent] as T;
    at = parent;
  }
  heap[at] = item;
}

/** Removes and returns the item that sorts last. */
function takeTop<T>(heap: T[], compare: (left: T, right: T) => number): T {
  const top = heap[0] as T;
  const last = heap.pop() as T;
  if (heap.length > 0) siftDown(heap, last, compare);
  return top;
}

/** Replaces the item at the top of the heap with `item`, and restores the heap order. */
function siftDown<T>(heap: T[], item: T, compare: (left: T, right: T) => number): void {
  let at = 0;
  for (;;) {
    let child = 2 * at + 1;
    if (child >= heap.length) break;
    if (child + 1 < heap.length && compare(heap[child + 1] as T, heap[child] as T) > 0) child++;
    if (compare(heap[child] as T, item) <= 0) break;
    heap[at] = heap[child] as T;
    at = child;
  }
  heap[at] = item;
}
