/** The Prometheus series of single apps, jobs and certificates. */
import { type Notice, prometheusLabelValue as escaped } from "@mesolite/http-api";
import type { CanView } from "../permissions/permissions.ts";
import type { App } from "../runspec/app/app.ts";
import { jobPath } from "../runspec/job/run-spec.ts";
import { completionOf } from "../state/completions.ts";
import { instancesOf } from "../state/coverage.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { appNotices, otherNotices } from "./list-notices.ts";

export function* appMetrics(state: MarathonState, nowMs: number, canView: CanView): Generator<string> {
  const apps: App[] = [];
  const problems = new Set<string>();
  const add = (notice: Notice | undefined): void =>
    void (notice && problems.add(`marathon_problem{kind="${notice.kind}",id="${escaped(notice.id)}"} 1\n`));
  yield "# TYPE marathon_app_instances_wanted gauge\n";
  for (const app of state.root.apps.values()) {
    if (!canView(app.id)) continue;
    apps.push(app);
    appNotices(state, app, nowMs).forEach(add);
    const wanted = Math.max(0, instancesOf(state, app) - (completionOf(state, app)?.complete ?? 0));
    yield `marathon_app_instances_wanted{app_id="${escaped(app.id)}"} ${wanted}\n`;
  }
  yield "# TYPE marathon_app_instances_running gauge\n";
  for (const { id } of apps)
    yield `marathon_app_instances_running{app_id="${escaped(id)}"} ${state.instances.tallyOf(id).running}\n`;
  for (const [outcome, field] of [
    ["success", "lastSuccessAtMs"],
    ["failure", "lastFailureAtMs"],
  ] as const) {
    const name = `marathon_job_last_${outcome}_timestamp_seconds`;
    yield `# TYPE ${name} gauge\n`;
    for (const id of state.jobs.jobs.keys())
      if (canView(jobPath(id))) yield `${name}{job_id="${escaped(id)}"} ${(state.jobs.histories.get(id)?.[field] ?? 0) / 1000}\n`;
  }
  for (const notice of otherNotices(state, nowMs, canView)) add(notice);
  yield "# TYPE marathon_problem gauge\n";
  yield* problems;
  yield* certificateExpiries(state, canView);
}

/** A host without a usable certificate has the value 0, so that one alert covers missing and expiring certificates. */
function* certificateExpiries({ certificates: { statuses } }: MarathonState, canView: CanView): Generator<string> {
  const name = "marathon_certificates_expiry_gauge_seconds";
  if (statuses.size > 0) yield `# TYPE ${name} gauge\n`;
  for (const { host, secret, expiresAt, services } of statuses.values()) {
    const seconds = expiresAt === undefined ? 0 : Date.parse(expiresAt) / 1000;
    if (services.some(canView))
      yield `${name}{host="${escaped(host)}",source="${secret === undefined ? "acme" : `secret:${escaped(secret)}`}"} ${seconds}\n`;
  }
}
