import { TimeSlices } from "@mesolite/service/discovery";

/** Visits every item, and lets the event loop run in between, so that a long list does not delay DNS responses. */
export async function forEachInSlices<Item>(items: Iterable<Item>, visit: (item: Item) => void): Promise<void> {
  const slices = new TimeSlices();
  for (const item of items) {
    visit(item);
    if (slices.isOver) await slices.next();
  }
}
