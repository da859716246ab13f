import type { Random } from "@mesolite/base";

/** The behavior of an executor process, chosen at random when it starts. */
export interface ExecutorBehavior {
  /** The delay before the executor registers with its agent. If undefined, it never registers. */
  readonly registersAfterMs: number | undefined;
  /** The executor crashes this long after it starts. */
  readonly diesAfterMs: number | undefined;
  /** The executor crashes just before or just after it sends a terminal status update. */
  readonly crashesOnTerminalUpdate: "before" | "after" | undefined;
  /** The executor exits after this long without a task. If undefined, it runs until it is shut down. */
  readonly idleMs: number | undefined;
  /** The interval at which the executor drops its connection and reconnects. */
  readonly leavesEveryMs: number | undefined;
  /** The executor sends terminal updates for tasks that it does not own. */
  readonly claimsOthers: boolean;
  readonly ignoresKills: boolean;
  readonly hangsInShutdown: boolean;
}

export function drawExecutorBehavior(random: Random): ExecutorBehavior {
  const sometimes = (share: number, maxMs: number): number | undefined => (random.chance(share) ? random.int(maxMs) : undefined);
  return {
    registersAfterMs: random.chance(0.04) ? undefined : random.chance(0.1) ? random.int(90_000) : random.int(2_000),
    diesAfterMs: sometimes(0.1, 60_000),
    crashesOnTerminalUpdate: random.chance(0.1) ? random.pick(["before", "after"] as const) : undefined,
    idleMs: sometimes(0.5, 40_000),
    leavesEveryMs: random.chance(0.15) ? 1_000 + random.int(30_000) : undefined,
    claimsOthers: random.chance(0.15),
    ignoresKills: random.chance(0.05),
    hangsInShutdown: random.chance(0.15),
  };
}
