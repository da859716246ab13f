/** The number of consecutive failed logins that starts the first lockout. Fewer failures are tolerated as typos. */
const lockoutThreshold = 10;
/** The length of the first lockout. Each further failure doubles it. */
const firstLockoutMs = 1_000;
const maxLockoutMs = 30_000;
/** The failure count resets after this long without a failure or lockout. */
const resetAfterMs = 10 * 60_000;
/**
 * The maximum number of tracked (address, user name) pairs. A full table takes a few MB. To push an entry out of the table, an
 * attacker would have to make this many failed logins.
 */
const maxEntries = 10_000;
/**
 * The maximum length of a user name that is tracked separately. Longer names share one entry per address, which limits memory
 * use.
 */
const maxNameLength = 100;

interface Failures {
  readonly guesses: number;
  readonly pauseEndsMs: number;
}

/**
 * Throttles password guessing per client address and user name. Other clients can still log in, even from the same address if
 * they use a different name.
 */
export class LoginThrottle {
  private readonly rows = new Map<string, Failures>();

  /** Whether no failures are on record. */
  get isQuiet(): boolean {
    return this.rows.size === 0;
  }

  /** Returns how much longer logins with this address and name are locked out, or 0. */
  pauseMs(address: string, name: string, nowMs: number): number {
    return Math.max(0, (this.rows.get(keyOf(address, name))?.pauseEndsMs ?? 0) - nowMs);
  }

  /** @returns whether this failure starts the first lockout of the series */
  recordFailure(address: string, name: string, nowMs: number): boolean {
    const key = keyOf(address, name);
    const before = this.rows.get(key);
    const isOver = before === undefined || nowMs - before.pauseEndsMs > resetAfterMs;
    const guesses = isOver ? 1 : before.guesses + 1;
    const beyond = guesses - lockoutThreshold;
    const pauseMs = beyond < 0 ? 0 : Math.min(maxLockoutMs, firstLockoutMs * 2 ** beyond);
    this.rows.delete(key); // Reinsert the entry, so that the map stays ordered from oldest to newest.
    this.rows.set(key, { guesses, pauseEndsMs: nowMs + pauseMs });
    if (this.rows.size > maxEntries) this.rows.delete(this.rows.keys().next().value ?? "");
    return beyond === 0;
  }

  recordSuccess(address: string, name: string): void {
    this.rows.delete(keyOf(address, name));
  }
}

function keyOf(address: string, name: string): string {
  return name.length > maxNameLength ? address : `${address} ${name}`;
}
