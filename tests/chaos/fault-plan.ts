// Generates the sequence of faults from a seed.
import type { FaultKind, Role } from "./history.ts";

export interface PlannedFault {
  readonly role: Role;
  readonly fault: FaultKind;
  /** Selects the host when the target is not the leader. It is an index modulo the role's number of hosts. */
  readonly pick: number;
  /** The delay between the start of the previous fault and the start of this one. */
  readonly afterMs: number;
  readonly durationMs: number;
}

const roles: readonly Role[] = ["master", "marathon", "agent", "zookeeper"];
const kinds: readonly FaultKind[] = ["kill", "pause", "cut"];

/**
 * An infinite sequence. Each batch of twelve contains every combination of role and fault kind in random order. Pauses and
 * partitions last longer than the session timeout.
 */
export function* faultPlan(seed: number, sessionMs: number): Generator<PlannedFault, never> {
  const random = generator(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  for (;;) {
    const deck = roles.flatMap((role) => kinds.map((fault) => ({ role, fault })));
    while (deck.length > 0) {
      const [card] = deck.splice(below(deck.length), 1);
      if (!card) continue;
      const durationMs = card.fault === "kill" ? 500 + below(2500) : sessionMs + 1000 + below(2000);
      yield { ...card, pick: below(6), afterMs: 1500 + below(2000), durationMs };
    }
  }
}

/** mulberry32: 32 bits of state are enough to choose faults. */
export function generator(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}
