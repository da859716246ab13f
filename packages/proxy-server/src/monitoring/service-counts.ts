import type { TrafficCounts } from "@mesolite/api";
import type { Traffic } from "../traffic.ts";

/** An agent keeps no more series. */
const maxServices = 2_000;

/** Counts the HTTP requests of each service for the agent's history. Unlike the series of a route, the counts outlast a release. */
export class ServiceCounts {
  readonly #startedAtMs = Date.now();
  readonly #services = new Map<string, [requests: number, errors: number, timed: number, seconds: number]>();

  add({ claim, status, isLongLived }: Traffic, durationMs: number): void {
    if (!claim || status === 0) return;
    let counts = this.#services.get(claim.service.id);
    if (!counts && this.#services.size >= maxServices) return;
    if (!counts) this.#services.set(claim.service.id, (counts = [0, 0, 0, 0]));
    counts[0]++;
    if (status >= 500) counts[1]++;
    if (isLongLived) return;
    counts[2]++;
    counts[3] += durationMs / 1_000;
  }

  forget(id: string): void {
    this.#services.delete(id);
  }

  current(): TrafficCounts {
    return { startedAtMs: this.#startedAtMs, services: Object.fromEntries(this.#services) };
  }
}
