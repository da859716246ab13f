/** What a sandbox's stderr is told of a check: that it fails and why, that it passes again, never a line for each result. */
export interface CheckNotes {
  /** The reason that was told last; undefined: all is well, as far as anybody was told. */
  readonly told?: string;
  readonly failuresInARow: number;
  /** Each line costs a minute, of which ten may be owed: a check that changes all the time gets one line a minute. */
  readonly paidUntilMs: number;
}

export const noNotes: CheckNotes = { failuresInARow: 0, paidUntilMs: 0 };

const linePriceMs = 60_000;
const mostOwedMs = 9 * linePriceMs;

/**
 * Takes in one result.
 * @param name how the line calls the check
 * @param reason why it is not good; undefined: it is
 */
export function noteCheck(
  notes: CheckNotes,
  name: string,
  reason: string | undefined,
  nowMs: number,
): { readonly next: CheckNotes; readonly line?: string } {
  const failuresInARow = reason === undefined ? 0 : notes.failuresInARow + 1;
  const next = { ...notes, failuresInARow };
  const isNews = reason !== notes.told || isRound(failuresInARow);
  if (!isNews || notes.paidUntilMs - nowMs > mostOwedMs) return { next };
  const count = failuresInARow > 1 ? ` (${failuresInARow} failures in a row)` : "";
  return {
    next: { ...next, told: reason, paidUntilMs: Math.max(notes.paidUntilMs, nowMs) + linePriceMs },
    line: `${new Date(nowMs).toISOString()} mesolite: ${name} ${reason === undefined ? "passes again" : `failed: ${reason}${count}`}`,
  };
}

/** 10, 100, 1000, … */
function isRound(count: number): boolean {
  return count >= 10 && /^10*$/.test(String(count));
}
