import type { Random } from "@mesolite/base";

/** How an executor's process behaves: drawn when it starts. */
export interface ExecutorManners {
  /** From its start until it looks for its agent; undefined: it never does. */
  readonly registersAfterMs: number | undefined;
  /** It crashes this long after its start. */
  readonly diesAfterMs: number | undefined;
  /** It crashes when it has a task's end to tell: with the news, or right after it. */
  readonly diesTelling: "before" | "after" | undefined;
  /** Without a task for this long it exits; undefined: it waits until it is shut down. */
  readonly idleMs: number | undefined;
  /** It drops its connection this often and takes a new one. */
  readonly leavesEveryMs: number | undefined;
  /** It says that tasks which aren't its own have ended. */
  readonly claimsOthers: boolean;
  readonly ignoresKills: boolean;
  readonly hangsInShutdown: boolean;
}

export function drawExecutorManners(random: Random): ExecutorManners {
  const sometimes = (share: number, mostMs: number): number | undefined =>
    random.chance(share) ? random.int(mostMs) : undefined;
  return {
    registersAfterMs: random.chance(0.04) ? undefined : random.chance(0.1) ? random.int(90_000) : random.int(2_000),
    diesAfterMs: sometimes(0.1, 60_000),
    diesTelling: random.chance(0.1) ? random.pick(["before", "after"] as const) : undefined,
    idleMs: sometimes(0.5, 40_000),
    leavesEveryMs: random.chance(0.15) ? 1_000 + random.int(30_000) : undefined,
    claimsOthers: random.chance(0.15),
    ignoresKills: random.chance(0.05),
    hangsInShutdown: random.chance(0.15),
  };
}
