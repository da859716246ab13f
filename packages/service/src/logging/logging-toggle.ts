import type { Logger, LogLevel } from "@mesolite/runtime";

/**
 * The maximum delay of a Node timer, about 25 days. Durations are capped at this value, because a timer with a longer delay fires
 * immediately.
 */
const maxTimerMs = 2 ** 31 - 1;

/**
 * Implements `/logging/toggle`, which raises the verbosity temporarily. Level 0 is the level at startup, and 1 or more adds debug
 * lines.
 */
export class LoggingToggle {
  readonly #log: Logger;
  readonly #start: LogLevel;
  #level = 0;
  #resetTimer: NodeJS.Timeout | undefined;

  constructor(log: Logger) {
    this.#log = log;
    this.#start = log.level;
  }

  get level(): number {
    return this.#level;
  }

  set(level: number, durationMs: number): void {
    clearTimeout(this.#resetTimer);
    this.#level = level;
    this.#log.level = level > 0 ? "debug" : this.#start;
    if (level > 0) this.#resetTimer = setTimeout(() => this.set(0, 0), Math.min(Math.max(durationMs, 0), maxTimerMs)).unref();
  }
}
