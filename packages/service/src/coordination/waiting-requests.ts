import type { ServerResponse } from "node:http";
import { isResponseClosed } from "@mesolite/net/node-internals";

/**
 * How long a request waits for a leader. It is below the 10 s for which a standby waits for a response by default, because a
 * forwarded request may wait on a daemon that has just lost leadership.
 */
export const maxWaitMs = 8_000;
/** Each waiting request holds a connection. Further requests get the error for a missing leader immediately. */
const maxWaiting = 1_000;
const pollIntervalMs = 10;
/** Resuming all requests in one turn would block the event loop. */
const maxResumedPerPoll = 25;

/** Holds requests while the daemon that must serve them is briefly unavailable, and resumes them in the order of their arrival. */
export class WaitingRequests {
  readonly #mayWait: () => boolean;
  /** Each function returns whether its request has stopped waiting. */
  readonly #polls = new Set<() => boolean>();
  #timer: NodeJS.Timeout | undefined;

  /** @param mayWait returns false if the interruption is not expected to end soon */
  constructor(mayWait: () => boolean = () => true) {
    this.#mayWait = mayWait;
  }

  /**
   * Resolves to true when `isReady` returns true, and to false at a limit or when the client has disconnected.
   * @param sinceMs when the request arrived, from `performance.now()`
   */
  until(isReady: () => boolean, response: ServerResponse, sinceMs = performance.now()): Promise<boolean> {
    return new Promise((resolve) => {
      const poll = (): boolean => {
        if (isResponseClosed(response)) resolve(false);
        else if (isReady()) resolve(true);
        else if (performance.now() - sinceMs >= maxWaitMs || !this.#mayWait()) resolve(false);
        else return false;
        return true;
      };
      if (poll()) return;
      if (this.#polls.size >= maxWaiting) return resolve(false);
      this.#polls.add(poll);
      this.#timer ??= setInterval(() => this.#pollAll(), pollIntervalMs);
    });
  }

  #pollAll(): void {
    let resumed = 0;
    for (const poll of this.#polls) {
      if (!poll()) continue;
      this.#polls.delete(poll);
      if (++resumed === maxResumedPerPoll) break;
    }
    if (this.#polls.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }
}
