/** The last step of an operation. The data is safe by now. It ends when each app serves, so that the next replica can follow. */
import { oneLine } from "@mesolite/base";
import { missingHostData, missingHostDataText } from "../volumes/missing-host-data.ts";
import { counts, type Instance, isHealthy } from "../model/instance.ts";
import { destinationOf, type VolumeOperationRecord, type VolumeSet } from "../model/volume-operation.ts";
import type { App } from "../runspec/app/app.ts";
import { completionOf, endedOf, hasFailed } from "../state/completions.ts";
import { awaitedMigration, failedMigrationText, stoppedDependency } from "../state/due-migrations.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Turn } from "../turn.ts";
import { steadyMs } from "../versions/version-health.ts";
import { homeOf } from "./check-destination.ts";
import { endOperation } from "./end-operation.ts";
import { putMessage } from "./put-operation.ts";
import { startVolumeOperations } from "./start-operations.ts";
import { liveUsersOf } from "./volume-sets.ts";

/** The users may have to pull an image, and a database may have to replay its log. */
const startTimeoutMs = 600_000;
const slowStartMs = 15_000;
/** An app may fail a few times until a database that has moved with it is up. */
const maxFailures = 3;

export function awaitUsers(turn: Turn, record: VolumeOperationRecord): void {
  if (record.copiedFrom ?? record.isFill) return endOperation(turn, record, "done"); // The release waits for its users itself.
  const { state, nowMs } = turn;
  const migrations = (record.migrations ?? []).flatMap((id) => state.root.apps.get(id) ?? []);
  const due = migrations.filter(({ id }) => state.dueMigrations.has(id));
  const failed = due.find((app) => hasFailed(state, app));
  if (failed) return endOperation(turn, record, "failed", `The data was replaced, but ${failedMigrationText(failed.id)}`);
  const running = due.find(({ id }) => state.instances.tallyOf(id).running > 0);
  if (running) return putMessage(turn, record, `Running the migration ${running.id}`);
  const [postponed] = due.flatMap((app) => {
    const stopped = stoppedDependency(state, app);
    return stopped ? `${app.id} runs when ${stopped.id} is started` : [];
  });
  if (postponed !== undefined) return endOperation(turn, record, "done", postponed);
  const users = [...record.stops, ...(record.dependants ?? [])].flatMap((id) => state.root.apps.get(id) ?? []);
  // The restore of other data may take hours, and awaits the app itself.
  const needsOtherData = (app: App): boolean => !record.migrations && !!awaitedMigration(state, app);
  // Without checks, only uptime shows that an app works on another machine.
  const uptimeMs = record.wereHealthy ? steadyMs : undefined;
  const down = users.filter((app) => isDown(turn, record, app, uptimeMs) && !needsOtherData(app));
  const [awaited] = [...down.filter((app) => !awaitedMigration(state, app)), ...due, ...down];
  if (!awaited) return endOperation(turn, record, "done");
  const lost = missingHostData(state, awaited);
  if (lost) return endOperation(turn, record, "failed", `${awaited.id} has the new volumes, but ${missingHostDataText(lost)}`);
  const waitedMs =
    nowMs - Math.max(record.sinceMs, state.startedAtMs, ...migrations.map((app) => completionOf(state, app)?.atMs ?? 0));
  if (waitedMs < slowStartMs) return putMessage(turn, record, undefined);
  const isOverdue = waitedMs >= startTimeoutMs;
  const broken = down.filter(({ id }) => record.wereHealthy?.includes(id));
  const isHopeless = (app: App): boolean =>
    (state.queue.get(app.id)?.backoff?.failures ?? 0) >= maxFailures ||
    (isOverdue && !instancesOn(state, record, app.id).some(({ condition }) => condition === "Running"));
  // While all of them run, they may have recovered.
  const crashed = broken.find((app) => isDown(turn, record, app));
  if (crashed && broken.every(isHopeless) && moveBack(turn, record, crashed.id)) return;
  const advice = `\`mesolite explain ${awaited.id}\` shows why`;
  if (isOverdue)
    endOperation(
      turn,
      record,
      "failed",
      `${awaited.id} has the new volumes, but has not become healthy in 10 minutes. ${advice}`,
    );
  else putMessage(turn, record, `${awaited.id} has the new volumes, but is not healthy yet. ${advice}`);
}

/** Returns the apps that a move must not leave broken. */
export function healthyUsers(
  state: MarathonState,
  { kind, isReturn, sets }: VolumeOperationRecord,
): readonly string[] | undefined {
  if (kind !== "move" || isReturn) return undefined;
  const healthy = liveUsersOf(state, sets).filter((one) => isHealthy(one, !!state.root.apps.get(one.appId)?.healthChecks.length));
  return [...new Set(healthy.map(({ appId }) => appId))];
}

function ownSets({ sets }: VolumeOperationRecord, appId: string): readonly VolumeSet[] {
  return sets.filter(({ owner, isNamed, hostPath, current }) => owner === appId && !isNamed && !hostPath && current);
}

function instancesOn({ instances }: MarathonState, record: VolumeOperationRecord, appId: string): readonly Instance[] {
  const own = ownSets(record, appId);
  return (
    own.length === 0 ? instances.ofApp(appId) : own.flatMap(({ next }) => instances.get(next?.instanceId ?? "") ?? [])
  ).filter(counts);
}

/** @param uptimeMs how long an instance without health checks must have run */
function isDown({ state, nowMs }: Turn, record: VolumeOperationRecord, app: App, uptimeMs?: number): boolean {
  if (app.lifecycle === "once" || app.schedule || endedOf(state, app) === app.instances) return false;
  const hasChecks = app.healthChecks.length > 0;
  const isUp = (one: Instance): boolean =>
    isHealthy(one, hasChecks) && (hasChecks || !uptimeMs || one.sinceMs + uptimeMs <= nowMs);
  const instances = instancesOn(state, record, app.id);
  return ownSets(record, app.id).length === 0 ? !instances.some(isUp) : !instances.every(isUp);
}

/**
 * Starts a move in the other direction. The old copy is not reused, because a task may have written to the new one.
 * @returns false if that is impossible, as during a drain
 */
function moveBack(turn: Turn, record: VolumeOperationRecord, appId: string): boolean {
  const request = { kind: "move", target: record.sets[0]?.next?.volumes[0]?.uuid ?? "", to: homeOf(record)?.agentId } as const;
  if (!startVolumeOperations(turn, request, { isReturn: true }).ok) return false;
  const cause = oneLine(turn.state.failures.get(appId)?.message ?? "it was not launched", 300);
  endOperation(
    turn,
    record,
    "failed",
    `${appId} did not start on ${destinationOf(record)}, and returns to ${record.from} with its data: ${cause}`,
  );
  return true;
}
