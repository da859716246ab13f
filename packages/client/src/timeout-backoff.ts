import { ClientError } from "./client-error.ts";

const maxFactor = 8;
/** A server closes a connection whose TLS handshake takes longer. */
const maxTimeoutMs = 30_000;

/**
 * The state of a loop that repeats a request. A request that is cancelled and sent again goes to the end of a slow server's queue,
 * so the timeout doubles each time no server has responded, although one has accepted the connection. The first attempt on each
 * server, and every attempt on a dead machine, keeps the normal timeout, so that a failover takes no longer.
 */
export class TimeoutBackoff {
  #factor = 1;
  #wasSlow = false;

  /** Scales a timeout, or the delay before the next attempt. */
  scale(ms: number): number {
    return Math.max(ms, Math.min(ms * this.#factor, maxTimeoutMs));
  }

  /** Records that a server has accepted a connection, but has not responded in time. */
  recordSlowServer(): void {
    this.#wasSlow = true;
  }

  /** @param request covers the attempts on all servers */
  async observe<T>(request: Promise<T>): Promise<T> {
    let next = 1;
    try {
      return await request;
    } catch (error) {
      if (this.#wasSlow && error instanceof ClientError && error.status === 0) next = Math.min(2 * this.#factor, maxFactor);
      throw error;
    } finally {
      this.#factor = next;
      this.#wasSlow = false;
    }
  }
}
