import type { App, MarathonEvent, MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";
import { isLive } from "./over-capacity.ts";

/** The part of Marathon's state that the check reads. */
export type AutoscalingView = Pick<MarathonState, "root" | "instances" | "config">;

/** The clock of a simulated process is up to 1% fast or slow. */
const clockMargin = 1.02;

interface Before {
  readonly app: App;
  /** When this leader first saw the app. */
  readonly sinceMs: number;
  /** The tasks that counted towards the instance count. */
  readonly tasks: readonly { readonly id: string; readonly agentId: string }[];
}

/**
 * Checks the apps with a CPU target after every event of the leader. Their instance count stays within its limits, and an update of
 * the definition does not change it. The autoscaler creates no version. It scales down only if the leader has watched the app for
 * the whole delay, and has a recent measurement of every task.
 */
export class SafeAutoscaling {
  readonly scalings = { up: 0, down: 0 };
  #before = new Map<string, Before>();
  /** The last result from each agent in the current term. */
  readonly #measured = new Map<string, { readonly atMs: number; readonly taskIds: ReadonlySet<string> }>();

  stepped(view: AutoscalingView, event: MarathonEvent, nowMs: number): void {
    if (event.kind === "started") {
      this.#before.clear();
      this.#measured.clear();
    }
    if (event.kind === "usageMeasured")
      this.#measured.set(event.agentId, { atMs: nowMs, taskIds: new Set(event.samples.map(({ executorId }) => executorId)) });
    const after = new Map<string, Before>();
    for (const app of view.root.apps.values()) {
      if (!app.autoscale) continue;
      const { id, instances, autoscale } = app;
      if (instances !== 0 && (instances < autoscale.minInstances || instances > autoscale.maxInstances))
        throw new Violation("autoscale", `${id} has ${instances} instances, which is outside its limits`);
      const before = this.#before.get(id);
      if (before && before.app.instances !== instances) this.#checkChange(view, before, app, event, nowMs);
      const tasks = view.instances.ofApp(id).flatMap((one) => {
        const counts = isLive(one) && one.goal === "Running" && one.condition !== "UnreachableInactive";
        return counts ? { id: one.task?.id ?? "", agentId: one.agent?.agentId ?? "" } : [];
      });
      after.set(id, { app, sinceMs: before?.sinceMs ?? nowMs, tasks });
    }
    this.#before = after;
  }

  #checkChange({ config }: AutoscalingView, before: Before, app: App, event: MarathonEvent, nowMs: number): void {
    const change = `${app.id} went from ${before.app.instances} to ${app.instances} instances`;
    if (event.kind !== "timer" || event.timer.kind !== "autoscaleDecisions") {
      const isUpdate = before.app.versionInfo.lastConfigChangeAt !== app.versionInfo.lastConfigChangeAt;
      if (isUpdate && before.app.instances > 0 && app.instances > 0) throw new Violation("autoscale", `${change} in an update`);
      return;
    }
    if (app.version !== before.app.version) throw new Violation("autoscale", `${change}, and got a new version`);
    if (app.instances > before.app.instances) return void this.scalings.up++;
    this.scalings.down++;
    if ((nowMs - before.sinceMs) * clockMargin < (app.autoscale?.scaleDownDelaySeconds ?? 0) * 1000)
      throw new Violation("autoscale", `${change} before the leader had watched it for the whole delay`);
    const maxAgeMs = 1.5 * config.autoscaleIntervalMs * clockMargin;
    for (const { id, agentId } of before.tasks) {
      const measured = this.#measured.get(agentId);
      if (!measured?.taskIds.has(id) || nowMs - measured.atMs > maxAgeMs)
        throw new Violation("autoscale", `${change} without a recent measurement of ${id}`);
    }
  }
}
