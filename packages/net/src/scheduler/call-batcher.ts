/** The maximum number of calls per request. A master parses this many acknowledgements in a few milliseconds. */
const maxBatchSize = 2_000;

interface Waiting<Call, Outcome> {
  readonly call: Call;
  readonly resolve: (outcome: Outcome) => void;
}

/**
 * Batches idempotent calls such as acknowledgements. Calls that are added while a request is in flight are sent together after
 * its response, so the cost per call falls as the load rises.
 */
export class CallBatcher<Call, Outcome> {
  readonly #send: (calls: readonly Call[]) => Promise<Outcome>;
  #waiting: Waiting<Call, Outcome>[] = [];
  #isSending = false;

  /** @param send must not reject */
  constructor(send: (calls: readonly Call[]) => Promise<Outcome>) {
    this.#send = send;
  }

  add(call: Call): Promise<Outcome> {
    return new Promise((resolve) => {
      this.#waiting.push({ call, resolve });
      if (this.#isSending) return;
      this.#isSending = true;
      queueMicrotask(() => void this.#sendAll());
    });
  }

  /** Sends all queued calls now, so that they arrive before the caller's next call. */
  flush(): void {
    while (this.#waiting.length > 0) void this.#sendNext();
  }

  async #sendAll(): Promise<void> {
    while (this.#waiting.length > 0) await this.#sendNext();
    this.#isSending = false;
  }

  async #sendNext(): Promise<void> {
    const sent = this.#waiting.splice(0, maxBatchSize);
    const outcome = await this.#send(sent.map(({ call }) => call));
    for (const { resolve } of sent) resolve(outcome);
  }
}
