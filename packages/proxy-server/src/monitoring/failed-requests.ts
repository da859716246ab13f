import { type RequestFailure, requestFailureReasons, watchProtocol } from "@mesolite/api";
import type { Traffic } from "../traffic.ts";

const keepMs = 5 * 60_000;

/** Counts the recent errors of each service, which `mesolite explain` shows to users who cannot read the proxy's log. */
export class FailedRequests {
  /** Least recent first. */
  readonly #entries = new Map<string, { readonly failure: RequestFailure; readonly atMs: number }>();

  add(traffic: Pick<Traffic, "reason" | "claim">, nowMs: number): void {
    const [service, reason] = [traffic.claim?.service.id, requestFailureReasons.find((one) => one === traffic.reason)];
    if (!service || !reason) return;
    const key = `${service} ${reason}`;
    const count = (this.#entries.get(key)?.failure.count ?? 0) + 1;
    this.#entries.delete(key);
    this.#entries.set(key, { failure: { service, reason, count }, atMs: nowMs });
    if (this.#entries.size > watchProtocol.maxFailedRequests) this.#entries.delete(this.#entries.keys().next().value!);
  }

  forget(service: string): void {
    if (this.#entries.size > 0) for (const reason of requestFailureReasons) this.#entries.delete(`${service} ${reason}`);
  }

  recent(nowMs: number): RequestFailure[] {
    for (const [key, { atMs }] of this.#entries) if (nowMs - atMs > keepMs) this.#entries.delete(key);
    return [...this.#entries.values()].map(({ failure }) => failure);
  }
}
