import { containsResources, type Resources } from "@mesolite/resources";
import type { Amounts } from "./resource-index.ts";
import { Refusals } from "./refusals.ts";
import type { Split } from "./split.ts";

/** Resources that a framework declined on an agent. No subset of them is offered to that framework again before `untilMs`. */
export interface OfferFilter {
  readonly client: number;
  readonly agent: number;
  readonly refused: Split;
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** All offer filters, indexed by client and agent and by expiry time. */
export class OfferFilters {
  private readonly byClient: (Map<number, OfferFilter[]> | undefined)[] = [];
  readonly refusals = new Refusals();
  /** How many filters each client has. */
  private readonly counts: number[] = [];
  private readonly live = new Set<OfferFilter>();
  /** A binary heap on `untilMs`; may still hold filters that were removed early. */
  private readonly heap: OfferFilter[] = [];

  add(filter: OfferFilter): void {
    const agents = (this.byClient[filter.client] ??= new Map<number, OfferFilter[]>());
    const list = agents.get(filter.agent);
    if (list === undefined) agents.set(filter.agent, [filter]);
    else agents.set(filter.agent, [...list.filter((old) => !this.supersedes(filter, old)), filter]);
    this.live.add(filter);
    this.counts[filter.client] = (this.counts[filter.client] ?? 0) + 1;
    this.refusals.add(filter.agent, filter.client, filter.refused);
    this.push(filter);
  }

  /** Returns a filter that blocks offering `want` and `extras`, if any. Assumes that expired filters have been removed. */
  blocking(client: number, agent: number, want: Float64Array, extras: Resources): OfferFilter | undefined {
    const list = this.byClient[client]?.get(agent);
    if (list === undefined) return undefined;
    for (const filter of list) if (covers(filter.refused, want, extras)) return filter;
    return undefined;
  }

  /**
   * Returns the blocking filter that expires last. This method is for read-only queries, so it ignores filters that have expired
   * at `nowMs` without removing them.
   */
  lastBlocking(client: number, agent: number, want: Float64Array, extras: Resources, nowMs: number): OfferFilter | undefined {
    let last: OfferFilter | undefined;
    for (const filter of this.byClient[client]?.get(agent) ?? []) {
      if (filter.untilMs > (last?.untilMs ?? nowMs) && covers(filter.refused, want, extras)) last = filter;
    }
    return last;
  }

  /** Returns the client's number of filters, for metrics. */
  countOf(client: number): number {
    return this.counts[client] ?? 0;
  }

  clearClient(client: number): void {
    for (const [agent, list] of this.byClient[client] ?? []) {
      for (const filter of list) this.forget(filter);
      this.refusals.remove(agent, client);
    }
    this.byClient[client] = undefined;
    this.compact();
  }

  clearAgent(agent: number): void {
    for (const agents of this.byClient) {
      for (const filter of agents?.get(agent) ?? []) this.forget(filter);
      agents?.delete(agent);
    }
    this.refusals.clearAgent(agent);
    this.compact();
  }

  /** Removes and returns the filters that have expired at `nowMs`. */
  expire(nowMs: number): OfferFilter[] {
    const expired: OfferFilter[] = [];
    for (let first = this.heap[0]; first !== undefined && first.untilMs <= nowMs; first = this.heap[0]) {
      this.pop();
      if (!this.forget(first)) continue;
      expired.push(first);
      this.unlink(first);
    }
    return expired;
  }

  /**
   * Removes the filter `old` if the new filter covers its resources and lasts at least as long. A framework that declines
   * repeatedly therefore has a single filter instead of one per offer.
   */
  private supersedes(filter: OfferFilter, old: OfferFilter): boolean {
    return old.untilMs <= filter.untilMs && isPart(old.refused, filter.refused) && this.forget(old);
  }

  /** Returns false if the filter was already removed. */
  private forget(filter: OfferFilter): boolean {
    if (!this.live.delete(filter)) return false;
    this.counts[filter.client]!--;
    return true;
  }

  private unlink(filter: OfferFilter): void {
    this.refusals.remove(filter.agent, filter.client);
    const agents = this.byClient[filter.client];
    const rest = agents?.get(filter.agent)?.filter((other) => other !== filter) ?? [];
    if (rest.length > 0) agents?.set(filter.agent, rest);
    else agents?.delete(filter.agent);
  }

  // Rebuilds the heap without the filters that have been removed. A removed filter otherwise stays in the heap until it expires,
  // which can take a year, so repeated REVIVE calls would fill the heap.
  private compact(): void {
    if (this.heap.length < 2 * this.live.size + 1024) return;
    this.heap.length = 0;
    for (const filter of this.live) this.push(filter);
  }

  private push(filter: OfferFilter): void {
    const heap = this.heap;
    let i = heap.push(filter) - 1;
    while (i > 0) {
      const parent = (i - 1) >> 1;
      if ((heap[parent] as OfferFilter).untilMs <= filter.untilMs) break;
      heap[i] = heap[parent] as OfferFilter;
      i = parent;
    }
    heap[i] = filter;
  }

  private pop(): void {
    const heap = this.heap;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    let i = 0;
    for (;;) {
      let child = 2 * i + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && heap[child + 1]!.untilMs < heap[child]!.untilMs) child++;
      if (heap[child]!.untilMs >= last.untilMs) break;
      heap[i] = heap[child]!;
      i = child;
    }
    heap[i] = last;
  }
}

function covers(refused: Split, want: Float64Array, extras: Resources): boolean {
  const plain: Amounts = refused.plain;
  for (let r = 0; r < want.length; r++) if (want[r]! > (plain[r] ?? 0)) return false;
  return extras.length === 0 || extras === refused.extras || containsResources(refused.extras, extras);
}

function isPart(part: Split, whole: Split): boolean {
  if (part === whole) return true;
  return part.plain.every((millis, r) => millis <= (whole.plain[r] ?? 0)) && containsResources(whole.extras, part.extras);
}
