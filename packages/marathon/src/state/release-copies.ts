/**
 * A release can copy the volume of an instance into a named volume. Until the copy has switched, the data is in the original, and
 * no task may mount the named volume. Afterwards it is in the named volume, and no earlier definition may mount the original.
 * A fill from a backup is such a copy without an original.
 */
import { dataSourceOf, type DataStep, dataStepsOf, type DeploymentPlan } from "../model/deployment.ts";
import type { App } from "../runspec/app/app.ts";
import { localVolumesOf } from "../runspec/app/resident.ts";
import { volumeNamesOf } from "../runspec/app/named-mounts.ts";
import type { MarathonState } from "./marathon-state.ts";
import { volumeOperationOf } from "./volume-operation-state.ts";
import type { NamedVolumeRecord } from "./volume-state.ts";

/** Returns the copies that have not switched, including those that have failed. */
export function pendingCopies(state: MarathonState, plan: DeploymentPlan): readonly DataStep[] {
  return dataStepsOf(plan).filter((copy) => !hasSwitched(state, copy));
}

export function hasSwitched(state: MarathonState, copy: DataStep): boolean {
  const named = state.volumes.named.get(copy.to);
  if ("from" in copy) return named?.copiedFrom?.version === copy.from.version;
  // Only a limited number of finished operations is kept.
  const step = volumeOperationOf(state, copy.operationId)?.step;
  return step === undefined ? named !== undefined : step === "starting" || step === "done";
}

/** Returns the pending copies of the deployment that changes an app. */
export function pendingCopiesOf(state: MarathonState, appId: string): readonly DataStep[] {
  return state.deployments.ofApp(appId).flatMap(({ plan }) => pendingCopies(state, plan));
}

/** Returns the app that has the original, and those that mount the named volume. */
export function appsOfCopy(copy: DataStep): readonly string[] {
  return "from" in copy ? [copy.from.appId, ...copy.users] : copy.users;
}

/** Returns an error message if a copy of the deployment has ended without switching. */
export function copyFailureOf(state: MarathonState, plan: DeploymentPlan): string | undefined {
  const failed = pendingCopies(state, plan).find(({ operationId }) => !state.volumeOperations.active.has(operationId));
  if (!failed) return undefined;
  const { message = "The copy was cancelled" } = volumeOperationOf(state, failed.operationId) ?? {};
  return `the data of ${dataSourceOf(failed)} was not copied to ${failed.to}, and is unchanged. ${message}`;
}

/** Returns the named volumes that have received the data of a definition since it was written, by the path of the original. */
export function successorsOf(
  { root, volumes }: MarathonState,
  app: App,
  writtenAt = app.versionInfo.lastConfigChangeAt,
): Map<string, NamedVolumeRecord> {
  const kept = localVolumesOf(root.apps.get(app.id) ?? {}).map(({ containerPath }) => containerPath);
  const dropped = localVolumesOf(app).flatMap(({ containerPath }) => (kept.includes(containerPath) ? [] : containerPath));
  const found = new Map<string, NamedVolumeRecord>();
  for (const record of dropped.length > 0 ? volumes.named.values() : []) {
    const from = record.copiedFrom;
    if (from?.appId !== app.id || !dropped.includes(from.containerPath)) continue;
    const since = found.get(from.containerPath)?.copiedFrom?.version ?? writtenAt;
    if (from.version > since) found.set(from.containerPath, record);
  }
  return found;
}

/** Whether a task of the definition would mount a volume that does not have its data yet, or no longer has it. */
export function isOnWrongSideOfCopy(state: MarathonState, spec: App): boolean {
  if (!spec.container?.volumes.length) return false;
  return pendingCopiesOf(state, spec.id).some(({ to }) => volumeNamesOf(spec).includes(to)) || successorsOf(state, spec).size > 0;
}
