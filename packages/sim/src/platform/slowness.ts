import type { Random } from "@mesolite/base";

/**
 * The operations that can be slowed down: framework calls and events, disk commits, agent recovery, launches (fetching), and
 * leader detection.
 */
export const slowKinds = ["slowCall", "slowCommit", "slowRecovery", "slowLaunch", "slowLeaderDetection"] as const;
export type SlowKind = (typeof slowKinds)[number];

/** The probability that an operation is slow, when slowness is enabled for its kind. */
const shares: Readonly<Record<SlowKind, number>> = {
  slowCall: 0.2,
  slowCommit: 0.3,
  slowRecovery: 0.8,
  slowLaunch: 0.4,
  slowLeaderDetection: 0.5,
};

const none: Readonly<Record<SlowKind, number>> = {
  slowCall: 0,
  slowCommit: 0,
  slowRecovery: 0,
  slowLaunch: 0,
  slowLeaderDetection: 0,
};

/**
 * Adds delays during the fault phase, so that short operations overlap with other events. Without the delays, an agent would
 * recover in a millisecond and never receive a message during recovery. Likewise, events would never queue up behind a disk write
 * and be handled in one batch.
 */
export class Slowness {
  /** The maximum extra delay for each kind. 0 disables it. */
  readonly maxMs: Record<SlowKind, number> = { ...none };
  /** The number of delayed operations of each kind. */
  readonly counts: Record<SlowKind, number> = { ...none };
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Draws the extra delay for one operation. */
  extraMs(kind: SlowKind): number {
    const maxMs = this.maxMs[kind];
    if (maxMs === 0 || !this.#random.chance(shares[kind])) return 0;
    this.counts[kind]++;
    return this.#random.int(maxMs);
  }

  /** Disables all extra delays. */
  end(): void {
    Object.assign(this.maxMs, none);
  }
}
