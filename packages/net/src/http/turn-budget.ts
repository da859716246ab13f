/**
 * The result of running one slice of streaming work. "blocked" removes the work from the queue, and the code that unblocks it
 * must add it again.
 */
export type SliceOutcome = "more" | "done" | "blocked";

/**
 * The time that all streams of the process together may use in one event loop iteration. With this value, the measured latency of
 * /health stays below 8 ms while five responses of 100,000 tasks each are being sent.
 */
const budgetMs = 4;

/** The clock and the scheduler, which tests replace. */
interface Turns {
  readonly nowMs: () => number;
  readonly next: (turn: () => void) => void;
}

const realTurns: Turns = { nowMs: () => performance.now(), next: (turn) => void setImmediate(turn) };

/**
 * Runs streaming work round robin, one slice at a time, within a shared time budget per event loop iteration. Slices are never
 * interrupted, so each should take much less than the budget.
 */
export class TurnBudget {
  #round: (() => SliceOutcome)[] = [];
  #scheduled = false;
  readonly #turns: Turns;

  constructor(turns: Turns = realTurns) {
    this.#turns = turns;
  }

  add(work: () => SliceOutcome): void {
    this.#round.push(work);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#scheduled || this.#round.length === 0) return;
    this.#scheduled = true;
    this.#turns.next(() => this.#turn());
  }

  #turn(): void {
    this.#scheduled = false;
    const deadlineMs = this.#turns.nowMs() + budgetMs;
    do {
      const work = this.#round.shift();
      if (!work) return;
      if (work() === "more") this.#round.push(work);
    } while (this.#turns.nowMs() < deadlineMs);
    this.#schedule();
  }
}

/** The process-wide budget for large responses and event streams. */
export const streamBudget = new TurnBudget();
