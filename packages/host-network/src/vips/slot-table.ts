import { weightedSlots } from "./balancer.ts";
import type { VipBackend } from "./virtual-ips.ts";

export interface Candidate extends Pick<VipBackend, "endpointId" | "weight" | "rank"> {
  /** `ADDRESS:PORT` */
  readonly target: string;
}

export interface SlotChange {
  readonly sizeBefore: number;
  readonly size: number;
  /** The slots whose target has changed. */
  readonly slots: readonly { readonly slot: number; readonly before: string | undefined; readonly after: string | undefined }[];
}

/** The slots from which one port of a VIP draws a backend. While the weights are equal, a backend changes at most two slots. */
export class SlotTable {
  readonly #candidates = new Map<string, readonly Candidate[]>();
  #slots: Candidate[] = [];
  /** Present while the weights are equal, so that each backend has one slot. */
  #positions: Map<Candidate, number> | undefined;
  readonly #slotCounts = new Map<string, number>();

  get size(): number {
    return this.#slots.length;
  }

  has(target: string): boolean {
    return this.#slotCounts.has(target);
  }

  /** Replaces the candidates of the given endpoints, or of all. */
  update(candidates: readonly Candidate[], endpointIds?: readonly string[]): SlotChange {
    const sizeBefore = this.size;
    const removed = endpointIds?.flatMap((id) => this.#candidates.get(id) ?? []);
    const added = candidates.filter(({ weight }) => weight > 0);
    for (const id of endpointIds ?? this.#candidates.keys()) this.#candidates.delete(id);
    for (const one of added) this.#candidates.set(one.endpointId, this.#candidates.get(one.endpointId)?.concat(one) ?? [one]);

    const previous = new Map<number, string | undefined>();
    const touch = (slot: number): void => void (previous.has(slot) || previous.set(slot, this.#slots[slot]?.target));
    if (!removed || !this.#patch(removed, added, touch)) this.#refill(touch);
    const slots = Array.from(previous, ([slot, before]) => ({ slot, before, after: this.#slots[slot]?.target })).filter(
      ({ before, after }) => before !== after,
    );
    for (const { before, after } of slots) {
      this.#count(before, -1);
      this.#count(after, 1);
    }
    return { sizeBefore, size: this.size, slots };
  }

  /** Returns false if the change affects the other backends. `touch` is called before a slot changes. */
  #patch(removed: readonly Candidate[], added: readonly Candidate[], touch: (slot: number) => void): boolean {
    const [slots, positions] = [this.#slots, this.#positions];
    if (!positions || !slots[0]) return false;
    const { weight, rank = 0 } = slots[0];
    const joining = added.filter((one) => (one.rank ?? 0) <= rank);
    if (joining.some((one) => (one.rank ?? 0) < rank || one.weight !== weight)) return false;
    const put = (slot: number, candidate: Candidate): void => {
      touch(slot);
      slots[slot] = candidate;
      positions.set(candidate, slot);
    };
    for (const candidate of joining) put(slots.length, candidate);
    for (const candidate of removed) {
      const slot = positions.get(candidate);
      if (slot === undefined) continue;
      put(slot, slots.at(-1) ?? candidate);
      touch(slots.length - 1);
      slots.pop();
      positions.delete(candidate);
    }
    return slots.length > 0;
  }

  #refill(touch: (slot: number) => void): void {
    const slots = weightedSlots([...this.#candidates.values()].flat());
    for (let slot = 0; slot < Math.max(slots.length, this.size); slot++) touch(slot);
    this.#slots = [...slots];
    const isUniform = slots.every(({ weight }) => weight === slots[0]?.weight);
    this.#positions = isUniform ? new Map(slots.map((candidate, slot) => [candidate, slot])) : undefined;
  }

  #count(target: string | undefined, change: number): void {
    if (target === undefined) return;
    const count = (this.#slotCounts.get(target) ?? 0) + change;
    if (count === 0) this.#slotCounts.delete(target);
    else this.#slotCounts.set(target, count);
  }
}
