export interface OutageLogOptions {
  /**
   * How long an outage must last before it is logged. This keeps short outages, such as a leader lookup or an election, out of
   * the log. Defaults to 5 s.
   */
  readonly initialDelayMs?: number;
  /** The interval between log lines during an outage. Defaults to one minute. */
  readonly intervalMs?: number;
}

/** Logs one line per minute during an outage, no matter how often the outage is reported. Short outages are not logged. */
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

  /**
   * Marks the outage as over, either because it has ended or because it no longer matters. The next report starts a new outage.
   */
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
