import { type ServiceDefinition, watchProtocol } from "@mesolite/api";
import { inTurns } from "@mesolite/base";
import type { Traffic } from "../traffic.ts";

/** A shorter period would give a noisy rate. It is below the report interval, so that every regular report has rates. */
const minPeriodMs = watchProtocol.reportIntervalMs - 1_000;

/** More instances would not serve these requests. */
const rejections = new Set<Traffic["reason"]>(["address_denied", "login_required", "rate_limited", "maintenance"]);

interface Counter {
  requests: number;
  sinceMs: number;
}

/** Counts the HTTP requests of the services that Marathon scales by their request rate. */
export class RequestRates {
  readonly #counters = new Map<string, Counter>();
  readonly #nowMs: () => number;

  constructor(nowMs = (): number => performance.now()) {
    this.#nowMs = nowMs;
  }

  update(id: string, service: Pick<ServiceDefinition, "countsRequests"> | undefined): void {
    if (!service?.countsRequests) this.#counters.delete(id);
    else if (!this.#counters.has(id)) this.#counters.set(id, { requests: 0, sinceMs: this.#nowMs() });
  }

  add({ protocol, claim, reason }: Traffic): void {
    if (reason && rejections.has(reason)) return;
    const counter = claim && protocol !== "TCP" ? this.#counters.get(claim.service.id) : undefined;
    if (counter) counter.requests++;
  }

  /** Returns the requests per second of each service since its last result, or undefined if no result is due. */
  take(): Record<string, number> | undefined {
    const nowMs = this.#nowMs();
    const rates: [string, number][] = [];
    for (const [id, counter] of inTurns(this.#counters, ([service]) => service.split("/")[1])) {
      if (rates.length === watchProtocol.maxRequestRates) break;
      if (nowMs - counter.sinceMs < minPeriodMs) continue;
      rates.push([id, (counter.requests * 1000) / (nowMs - counter.sinceMs)]);
      counter.requests = 0;
      counter.sinceMs = nowMs;
    }
    return rates.length > 0 ? Object.fromEntries(rates) : undefined;
  }
}
