import type { Resources } from "@mesolite/resources";
import type { Split } from "./split.ts";

/**
 * The number of declining clients at which an agent starts to track them in a bitset. With fewer clients, each client's filters
 * are checked directly.
 */
const BITSET_THRESHOLD = 8;

/** The clients that declined the same resources of an agent. */
interface Refusers {
  readonly part: Split;
  few: number[];
  many: Uint32Array | undefined;
}

/**
 * A fast path for filter checks. For each agent, this class remembers the most recently declined resources and the clients that
 * declined them. As long as the agent has no other free resources, a round can skip each of these clients by testing one bit
 * instead of checking its filters.
 */
export class Refusals {
  private readonly agents: (Refusers | undefined)[] = [];

  /**
   * Records that a client declined `part` of an agent. If `part` differs from the resources that were declined last, the earlier
   * clients are forgotten.
   */
  add(agent: number, client: number, part: Split): void {
    let refusers = this.agents[agent];
    if (refusers?.part !== part) this.agents[agent] = refusers = { part, few: [], many: undefined };
    if (refusers.many !== undefined) refusers.many = withBit(refusers.many, client);
    else if (!refusers.few.includes(client) && refusers.few.push(client) >= BITSET_THRESHOLD) {
      refusers.many = refusers.few.reduce(withBit, new Uint32Array(0));
      refusers.few = [];
    }
  }

  remove(agent: number, client: number): void {
    const refusers = this.agents[agent];
    if (refusers === undefined) return;
    if (refusers.many === undefined) refusers.few = refusers.few.filter((other) => other !== client);
    else if (client >> 5 < refusers.many.length) refusers.many[client >> 5]! &= ~(1 << (client & 31));
  }

  /** Whether the agent's declining clients are tracked in a bitset. */
  hasBitset(agent: number): boolean {
    return this.agents[agent]?.many !== undefined;
  }

  clearAgent(agent: number): void {
    this.agents[agent] = undefined;
  }

  /**
   * Returns a bitset of the clients that have declined all of the agent's free resources, or undefined if the fast path does not
   * apply.
   */
  coveringFree(agent: number, free: readonly Float64Array[], extras: Resources): Uint32Array | undefined {
    const refusers = this.agents[agent];
    if (refusers?.many === undefined) return undefined;
    const { part, many } = refusers;
    if (extras !== part.extras && extras.length > 0) return undefined;
    for (let r = 0; r < free.length; r++) if (free[r]![agent]! > (part.plain[r] ?? 0)) return undefined;
    return many;
  }
}

export function hasBit(bits: Uint32Array, client: number): boolean {
  return ((bits[client >> 5] ?? 0) & (1 << (client & 31))) !== 0;
}

function withBit(bits: Uint32Array, client: number): Uint32Array {
  const word = client >> 5;
  let wide = bits;
  if (word >= bits.length) {
    wide = new Uint32Array(Math.max(word + 1, 2 * bits.length));
    wide.set(bits);
  }
  wide[word]! |= 1 << (client & 31);
  return wide;
}
