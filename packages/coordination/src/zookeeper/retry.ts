import { setTimeout as sleep } from "node:timers/promises";
import { isZooKeeperError } from "@mesolite/zookeeper";
import { isRetryable } from "./errors.ts";

/** The delay between attempts. The client reconnects by itself, so this only avoids hammering a server that rejects requests. */
const retryDelayMs = 50;

/**
 * Retries after connection loss and similar errors, until there is a response or an error that is not retryable (including the
 * end of the session).
 * @param timeoutMs after this time, the last error is thrown instead of starting another attempt
 */
export async function withRetry<T>(request: () => Promise<T>, timeoutMs = Infinity): Promise<T> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    try {
      return await request();
    } catch (error) {
      if (!isRetryable(error) || performance.now() + retryDelayMs >= deadlineMs) throw error;
    }
    await sleep(retryDelayMs);
  }
}

/** Like {@link withRetry} for an idempotent write, which is also retried after an unknown outcome. */
export function retryIdempotent<T>(write: () => Promise<T>): Promise<T> {
  return withRetry(async () => {
    for (;;) {
      try {
        return await write();
      } catch (error) {
        if (!isZooKeeperError(error, "OutcomeUnknown")) throw error;
      }
      await sleep(retryDelayMs);
    }
  });
}
