export interface OutageLogOptions {
  /** Shorter outages, such as a leader lookup or election, are not logged. Defaults to 5 s. */
  readonly initialDelayMs?: number;
  /** The interval between log lines during an outage. Defaults to one minute. */
  readonly intervalMs?: number;
}

/** Logs one line per minute during an outage, however often it is reported, and nothing for a short outage. */
export class OutageLog {
  readonly #print: (message: string) => void;
  readonly #initialDelayMs: number;
  readonly #everyMs: number;
  #timer: NodeJS.Timeout | undefined;
  #sinceMs = 0;
  #problem = "";

  constructor(print: (message: string) => void, { initialDelayMs = 5_000, intervalMs = 60_000 }: OutageLogOptions = {}) {
    this.#print = print;
    this.#initialDelayMs = initialDelayMs;
    this.#everyMs = intervalMs;
  }

  /** Reports an outage. The latest reason is the one that is logged. */
  report(problem: string): void {
    this.#problem = problem;
    if (this.#timer) return;
    this.#sinceMs = Date.now();
    this.#wait(this.#initialDelayMs);
  }

  /** Ends the outage, because it is over or no longer matters. The next report starts a new one. */
  clear(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #wait(ms: number): void {
    this.#timer = setTimeout(() => {
      this.#print(`${this.#problem} (since ${new Date(this.#sinceMs).toISOString()}); retrying`);
      this.#wait(this.#everyMs);
    }, ms).unref();
  }
}
