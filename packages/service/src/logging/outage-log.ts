export interface OutageLogOptions {
  /** An outage that is shorter is not worth a line: a leader is being looked up, or elected. Default 5 s. */
  readonly patienceMs?: number;
  /** Between two lines while it lasts. Default a minute. */
  readonly everyMs?: number;
}

/** One line a minute while something stays away, however often it is tried, and none when it is back soon. */
export class OutageLog {
  readonly #print: (message: string) => void;
  readonly #patienceMs: number;
  readonly #everyMs: number;
  #timer: NodeJS.Timeout | undefined;
  #sinceMs = 0;
  #problem = "";

  constructor(print: (message: string) => void, { patienceMs = 5_000, everyMs = 60_000 }: OutageLogOptions = {}) {
    this.#print = print;
    this.#patienceMs = patienceMs;
    this.#everyMs = everyMs;
  }

  /** It is away, for this reason; the last one counts. */
  tell(problem: string): void {
    this.#problem = problem;
    if (this.#timer) return;
    this.#sinceMs = Date.now();
    this.#wait(this.#patienceMs);
  }

  /** It is back, or nobody waits for it any more: the next outage is another one. */
  over(): void {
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
