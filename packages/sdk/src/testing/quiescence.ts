// Capture the real functions at load time, because test runners replace the globals with fake clocks and this module needs real
// time.
const nextTurn = globalThis.setImmediate;
const realNowMs = globalThis.performance.now.bind(globalThis.performance);

/** An in-process framework counts as idle after this many event loop iterations without activity. */
const quietTurns = 8;

/**
 * Detects when the frameworks have finished reacting to their events, so that virtual time can advance. They have finished when
 * no request is open and no message has been sent for several event loop iterations. If any client has connected over HTTP, the
 * silence must also last a few milliseconds of real time.
 */
export class Quiescence {
  /** Counts the messages in both directions. */
  said = 0;
  readonly #quietMs: number;
  #openRequests = 0;
  #overHttp = false;
  #lastAtMs = 0;

  /** @param quietMs how long frameworks that use HTTP must be idle, in real milliseconds */
  constructor(quietMs: number) {
    this.#quietMs = quietMs;
  }

  /** Records a message to or from a framework. */
  stir(): void {
    this.said++;
    this.#lastAtMs = realNowMs();
  }

  /**
   * Records an HTTP request.
   * @returns a function to call when the response has been sent
   */
  request(): () => void {
    this.#overHttp = true;
    this.#openRequests++;
    this.stir();
    let isOpen = true;
    return () => {
      if (!isOpen) return;
      isOpen = false;
      this.#openRequests--;
      this.stir();
    };
  }

  /** @param quietMs overrides the required idle time, in real milliseconds */
  async settle(quietMs = this.#overHttp ? this.#quietMs : 0): Promise<void> {
    this.#lastAtMs = realNowMs();
    let { said } = this;
    for (let turns = 0; turns < quietTurns || this.#openRequests > 0 || realNowMs() - this.#lastAtMs < quietMs; turns++) {
      await turn();
      if (said === this.said) continue;
      said = this.said;
      turns = 0;
    }
  }
}

/** Yields to the event loop once. */
export function turn(): Promise<void> {
  return new Promise((resolve) => nextTurn(resolve));
}
