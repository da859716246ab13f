import type { MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

/** The part of Marathon's state that the check reads. */
export type TermView = Pick<MarathonState, "deployments" | "startedAtMs">;

/**
 * An overdue deployment is a violation only after it has been observed for longer than `graceMs` and at more than `graceMoments`
 * distinct times. The tolerance is needed because a busy or frozen Marathon may handle other events before it acts on the
 * deadline. After a disk stall, for example, it receives its whole backlog at once.
 */
const graceMs = 60_000;
const graceMoments = 50;

/**
 * Checks that a deployment that misses its deadline is rolled back. Deployments with canaries are skipped because they may be
 * paused, and rollbacks are skipped because they have no deadline.
 */
export class OverdueDeployments {
  /**
   * Tracks each overdue deployment. `sinceMs` is when the deployment was first observed to be overdue in this Marathon. `moments`
   * counts the distinct times at which it has been observed since then.
   */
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
