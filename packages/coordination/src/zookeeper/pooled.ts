import type { ZooKeeper } from "@mesolite/zookeeper";

/** Enough to hide the round trip, and few enough to hold large values in memory. */
const maxWidth = 500;

/**
 * Runs `work` on all items, as many at a time as the client can send without queueing them: on a slow server, queued requests would miss
 * their deadlines and delay the session's other requests. Returns the results in the order of the items.
 * Rejects with the first failure, and starts no more work after it.
 */
export function pooled<T, R>(
  items: readonly T[],
  client: Pick<ZooKeeper, "requestWindow">,
  work: (item: T) => Promise<R>,
): Promise<R[]> {
  return new Promise((resolve, reject) => {
    const results: R[] = [];
    let started = 0;
    let finished = 0;
    let hasFailed = false;
    const run = async (i: number): Promise<void> => {
      results[i] = await work(items[i] as T);
      finished++;
      fill();
    };
    const fail = (error: Error): void => {
      hasFailed = true;
      reject(error);
    };
    const fill = (): void => {
      if (finished === items.length) return resolve(results);
      const width = hasFailed ? 0 : Math.min(maxWidth, client.requestWindow());
      while (started < items.length && started - finished < width) run(started++).catch(fail);
    };
    fill();
  });
}
