import { type LogPattern, logPattern, SlowPatternError } from "@mesolite/api/log-pattern";
import { maxLogLineBytes } from "@mesolite/base";
import { unlessSlow } from "@mesolite/runtime/unless-slow";
import { CommandError } from "../report.ts";
import { pageBytes, startOfLines } from "./log-file.ts";
import { currentSize, type LogChoice, noteDeleted, type Reading } from "./task-logs.ts";

interface Line {
  readonly text: string;
  /** Undefined if the agent has no time for the line. */
  readonly timeMs: number | undefined;
  /** The offset after the line. */
  readonly end: number;
}

/** The time that a pattern may take for one page. */
const pageTimeoutMs = 5_000;

/** An unknown time has the width of a known one, so that the lines stay aligned. */
export function timeText(timeMs: number | undefined): string {
  return `${timeMs === undefined ? "-".padEnd(24) : new Date(timeMs).toISOString()} `;
}

/** One log of a task as a queue of lines with their times. It holds at most one page in memory. See timeline.ts. */
export class TimedLog {
  /** Whether any line has been printed, and whether one of them had no time. */
  readonly printed = { any: false, untimed: false };
  readonly #reading: Reading;
  readonly #options: LogChoice;
  readonly #pattern: LogPattern | undefined;
  readonly #label: () => string | undefined;
  readonly #onError: (error: unknown) => void;
  /** The size at the last measurement. Nothing beyond it is requested. */
  #size: number;
  /** The size at the measurement before the last. The lines up to this offset are due. */
  #dueSize = 0;
  /** Whether `#size` is final. */
  #isComplete = false;
  #isBusy = false;
  /** The lines that have been read but not printed, last first. */
  #lines: Line[] = [];
  #partial: Line | undefined;

  /** @param onError called when a request fails. The next measurement retries. */
  constructor(reading: Reading, options: LogChoice, label: () => string | undefined, onError: (error: unknown) => void) {
    this.#reading = reading;
    this.#options = options;
    this.#pattern = options.grep ? logPattern(options.grep, options.ignoreCase) : undefined;
    this.#label = label;
    this.#onError = onError;
    this.#size = reading.next;
  }

  /** The time of the next line, 0 if that time is unknown, or undefined if no line is queued. */
  get nextTimeMs(): number | undefined {
    const line = this.#lines.at(-1);
    return line && (line.timeMs ?? 0);
  }

  get hasDueLine(): boolean {
    const line = this.#lines.at(-1);
    return line !== undefined && line.end <= this.#dueSize;
  }

  get needsPage(): boolean {
    return !this.#isBusy && this.#lines.length === 0 && this.#reading.next < this.#size;
  }

  get isFinished(): boolean {
    return this.#isComplete && !this.#isBusy && this.#lines.length === 0 && this.#reading.next >= this.#size;
  }

  /** Moves to the first line that `--tail` and `--since` select. */
  seek(tail: number): Promise<void> {
    return this.#request(async () => {
      const { file } = this.#reading;
      const { since } = this.#options;
      const size = await file.size();
      const tailStart = tail === Number.POSITIVE_INFINITY ? 0 : await startOfLines(file, tail, size);
      this.#reading.next = Math.max(tailStart, since === undefined ? 0 : await file.startSince(since));
      this.#size = size;
    });
  }

  /**
   * Makes the output that is already known due, and checks for new output.
   * @param hasEnded whether the task has terminated, so that the log no longer grows
   */
  measure(hasEnded: boolean): Promise<void> {
    if (this.#isComplete) this.complete();
    if (this.#isComplete || this.#isBusy) return Promise.resolve();
    this.#dueSize = this.#size;
    return this.#request(async () => {
      try {
        this.#size = await currentSize(this.#reading);
      } finally {
        this.#isComplete = hasEnded;
      }
    });
  }

  /** Makes all known output due, including an unterminated last line. */
  complete(): void {
    this.#isComplete = true;
    this.#dueSize = Number.POSITIVE_INFINITY;
    this.#queuePartial();
  }

  readPage(): Promise<void> {
    return this.#request(async () => {
      const reading = this.#reading;
      const length = Math.min(pageBytes, this.#size - reading.next);
      const { text, next, times, deletedBytes = 0 } = await reading.file.read(reading.next, length, { times: true });
      // The file is missing or was truncated. The next measurement finds out which.
      if (next <= reading.next) return void (this.#size = reading.next);
      noteDeleted(reading, deletedBytes, this.#label());
      this.#queue(text, times, reading.next + deletedBytes, next);
      reading.next = next;
    });
  }

  /** Prints the next line, and the due lines after it up to the given time. */
  async printUntil(timeMs: number): Promise<void> {
    let text = "";
    for (let line = this.#lines.pop(); line;) {
      this.printed.any = true;
      this.printed.untimed ||= line.timeMs === undefined;
      if (this.#options.timestamps) text += timeText(line.timeMs);
      text += `${line.text}\n`;
      line = this.hasDueLine && (this.nextTimeMs ?? 0) <= timeMs ? this.#lines.pop() : undefined;
    }
    await this.#reading.output.write(Buffer.from(text), this.#label());
  }

  #queue(text: string, times: readonly (number | null)[] | undefined, start: number, next: number): void {
    let end = start;
    const lines = text.split("\n").map((part, index): Line => {
      // The sum is too large if the text has replacement characters.
      end = Math.min(next, end + Buffer.byteLength(part) + 1);
      const partial = index === 0 ? this.#partial : undefined;
      return partial ? { ...partial, text: partial.text + part, end } : { text: part, timeMs: times?.[index] ?? undefined, end };
    });
    const last = lines.at(-1);
    if (last && last.text.length <= maxLogLineBytes) lines.pop();
    this.#partial = last && last.text !== "" && last.text.length <= maxLogLineBytes ? last : undefined;
    this.#lines = this.#selected(lines).toReversed();
  }

  #queuePartial(): void {
    if (!this.#partial || !this.#isComplete || this.#reading.next < this.#size) return;
    this.#lines.unshift(...this.#selected([this.#partial]));
    this.#partial = undefined;
  }

  /** @throws CommandError */
  #selected(lines: readonly Line[]): readonly Line[] {
    const [{ since = 0, until = Infinity }, pattern] = [this.#options, this.#pattern];
    const inPeriod = lines.filter(({ timeMs }) => timeMs === undefined || (timeMs >= since && timeMs < until));
    if (!pattern) return inPeriod;
    const found = unlessSlow(pageTimeoutMs, () =>
      inPeriod.filter(({ text }) => pattern.nextCandidate(text, 0) >= 0 && pattern.matches(text)),
    );
    if (!found) throw new CommandError(new SlowPatternError().message);
    return found;
  }

  async #request(work: () => Promise<void>): Promise<void> {
    this.#isBusy = true;
    try {
      await work();
    } catch (error) {
      this.#size = this.#reading.next;
      this.#onError(error);
    } finally {
      this.#isBusy = false;
      this.#queuePartial();
    }
  }
}
