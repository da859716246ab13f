import type { ZooKeeper } from "@mesolite/zookeeper";

/**
 * The maximum number of concurrent requests. It is high enough to hide the round-trip time, and low enough that the responses fit
 * in memory even if the values are large.
 */
const maxWidth = 500;

/**
 * Runs `work` on all items concurrently and returns the results in the order of the items. Concurrency is limited to what the
 * client can send without queueing, because on a slow server queued requests would miss their deadlines and delay the session's
 * other requests. Rejects with the first failure, and starts no more work after that.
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
