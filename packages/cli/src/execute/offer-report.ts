import { formatResources, isRevocable, type Resources } from "@mesolite/resources";
import { describeShortfalls, type Shortfall } from "@mesolite/sdk";
import type { Offer } from "@mesolite/wire";

interface Miss {
  readonly hostname: string;
  readonly shortfalls: readonly Shortfall[];
}

/** Explains why no offer has matched so far, from the latest mismatch of each agent. */
export class OfferReport {
  readonly #wanted: Resources;
  readonly #misses = new Map<string, Miss>();

  constructor(wanted: Resources) {
    this.#wanted = wanted;
  }

  missed({ agent_id, hostname }: Offer, shortfalls: readonly Shortfall[]): void {
    this.#misses.set(agent_id.value, { hostname, shortfalls });
  }

  /** Returns the explanation as a one-line message. */
  message(): string {
    const hint = " Revocable CPUs are offered only by agents with --resource_estimator, while their tasks leave CPUs unused.";
    return this.#mismatch() + (this.#wanted.some(isRevocable) ? hint : "");
  }

  #mismatch(): string {
    const wanted = `required: ${formatResources(this.#wanted)}`;
    const closest = [...this.#misses.values()].reduce<Miss | undefined>(
      (best, miss) => (best && missing(best) <= missing(miss) ? best : miss),
      undefined,
    );
    if (!closest)
      return `Still waiting: no offers received (${wanted}). Either no agent is registered, or all resources are in use or reserved for other roles.`;
    const count =
      this.#misses.size === 1
        ? "the only agent that made an offer"
        : `the best match of ${this.#misses.size} agents that made offers`;
    return `Still waiting: no offer fits (${wanted}). On ${closest.hostname} (${count}): ${describeShortfalls(closest.shortfalls)}.`;
  }
}

function missing(miss: Miss): number {
  return miss.shortfalls.length;
}
