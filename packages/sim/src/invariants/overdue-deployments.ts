import type { MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

/** The part of Marathon's state that the check reads. */
export type TermView = Pick<MarathonState, "deployments" | "startedAtMs">;

/**
 * How long, and at how many distinct times, a deployment may be seen past its deadline. A busy or frozen Marathon may handle
 * other events first; after a disk stall, for example, it receives the whole backlog at once.
 */
const graceMs = 60_000;
const graceMoments = 50;

/**
 * Checks that a deployment that misses its deadline is rolled back. Deployments with canaries are skipped because they may be
 * paused, and rollbacks are skipped because they have no deadline.
 */
export class OverdueDeployments {
  /** For each overdue deployment, when it was first seen overdue in this Marathon, and at how many distinct times since. */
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
      if (seen.moments > graceMoments && nowMs > seen.sinceMs + graceMs)
        throw new Violation("deadline", `deployment ${plan.id} is still running after its deadline of ${seconds} s`);
    }
  }
}
