/** The state for logging a check's results to the sandbox's stderr. Only failures and recoveries are logged. */
export interface CheckNotes {
  /** The last failure reason that was logged. Undefined if no failure has been logged since the last recovery. */
  readonly lastLogged?: string;
  readonly failuresInARow: number;
  /**
   * A timestamp that is used for rate limiting. Each logged line adds one minute to it. Nothing is logged while it is more than
   * nine minutes in the future. A flapping check can therefore log a burst of ten lines, and then one line per minute.
   */
  readonly paidUntilMs: number;
}

export const noNotes: CheckNotes = { failuresInARow: 0, paidUntilMs: 0 };

const lineIntervalMs = 60_000;
const maxBurstMs = 9 * lineIntervalMs;

/**
 * Processes one result and returns the line to log, if any.
 * @param name the check's name in the line
 * @param reason the failure reason, or undefined if the check passed
 */
export function noteCheck(
  notes: CheckNotes,
  name: string,
  reason: string | undefined,
  nowMs: number,
): { readonly next: CheckNotes; readonly line?: string } {
  const failuresInARow = reason === undefined ? 0 : notes.failuresInARow + 1;
  const next = { ...notes, failuresInARow };
  const shouldLog = reason !== notes.lastLogged || isPowerOfTen(failuresInARow);
  if (!shouldLog || notes.paidUntilMs - nowMs > maxBurstMs) return { next };
  const count = failuresInARow > 1 ? ` (${failuresInARow} failures in a row)` : "";
  return {
    next: { ...next, lastLogged: reason, paidUntilMs: Math.max(notes.paidUntilMs, nowMs) + lineIntervalMs },
    line: `${new Date(nowMs).toISOString()} mesolite: ${name} ${reason === undefined ? "passes again" : `failed: ${reason}${count}`}`,
  };
}

/** Whether the count is 10, 100, 1000 and so on. */
function isPowerOfTen(count: number): boolean {
  return count >= 10 && /^10*$/.test(String(count));
}
