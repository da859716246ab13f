import type { MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

/** What this reads of a Marathon's state. */
export type TermView = Pick<MarathonState, "deployments" | "startedAtMs">;

/** A busy or frozen Marathon may see to other things first: one whose disk has held it up finds all that has come meanwhile at once. */
const patienceMs = 60_000;
const patienceMoments = 50;

/**
 * A deployment that is not done in time is taken back. One with canaries may be paused meanwhile, and is not looked at; nor is what another
 * deployment returns to, which has no deadline.
 */
export class OverdueDeployments {
  /** Since when, and at how many moments, one has been overdue under this Marathon. */
  readonly #seen = new Map<string, { readonly sinceMs: number; lastMs: number; moments: number }>();

  stepped({ deployments, startedAtMs }: TermView, nowMs: number): void {
    for (const id of this.#seen.keys()) if (!deployments.has(id)) this.#seen.delete(id);
    for (const { plan } of deployments.values()) {
      const strategies = Object.values(plan.change.apps).flatMap(({ after }) => after?.upgradeStrategy ?? []);
      if (plan.isReturn || strategies.some(({ canary }) => canary)) continue;
      const seconds = Math.min(...strategies.map(({ deadlineSeconds }) => deadlineSeconds ?? Infinity));
      if (Math.max(Date.parse(plan.version), startedAtMs) + seconds * 1000 > nowMs) continue;
      const seen = this.#seen.get(plan.id) ?? { sinceMs: nowMs, lastMs: -Infinity, moments: 0 };
      this.#seen.set(plan.id, seen);
      if (nowMs > seen.lastMs) seen.moments++;
      seen.lastMs = nowMs;
      if (seen.moments > patienceMoments && nowMs > seen.sinceMs + patienceMs)
        throw new Violation("deadline", `deployment ${plan.id} had ${seconds} s, and goes on`);
    }
  }
}
