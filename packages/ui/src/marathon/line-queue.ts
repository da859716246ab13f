export interface LogLine {
  /** The formatted line, including its line break. */
  readonly text: string;
  /** Undefined if the agent has no time for the line. */
  readonly timeMs: number | undefined;
}

/**
 * Puts the lines of several logs in time order. The logs are polled at slightly different moments, so a poll may return a line but
 * miss an older line of another log. A line is therefore held until all logs have been polled once more.
 */
export class LineQueue {
  #lines: LogLine[] = [];
  /** The time of the newest line that the last `take` left in the queue. */
  #dueMs = 0;

  get isEmpty(): boolean {
    return this.#lines.length === 0;
  }

  add(lines: readonly LogLine[]): void {
    this.#lines = this.#lines.concat(lines);
  }

  /** Returns the text that can be shown after a poll. Lines without a time are never held. */
  take(amount: "due" | "all"): string {
    const timeOf = ({ timeMs = 0 }: LogLine): number => timeMs;
    const sorted = this.#lines.toSorted((a, b) => timeOf(a) - timeOf(b));
    const isDue = (line: LogLine): boolean => amount === "all" || timeOf(line) <= this.#dueMs;
    const due = sorted.filter(isDue);
    this.#lines = sorted.slice(due.length);
    this.#dueMs = this.#lines.at(-1)?.timeMs ?? 0;
    return due.map(({ text }) => text).join("");
  }
}
