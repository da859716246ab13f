/**
 * A release can copy the volume of an instance into a named volume. Until the copy has switched, the data is in the original, and
 * no task may mount the named volume. Afterwards it is in the named volume, and no earlier definition may mount the original.
 */
import type { DeploymentPlan, ReleaseCopy } from "../model/deployment.ts";
import type { App } from "../runspec/app/app.ts";
import { localVolumesOf } from "../runspec/app/resident.ts";
import { volumeNamesOf } from "../runspec/app/named-mounts.ts";
import type { MarathonState } from "./marathon-state.ts";
import { volumeOperationOf } from "./volume-operation-state.ts";
import type { NamedVolumeRecord } from "./volume-state.ts";

/** Returns the copies that have not switched, including those that have failed. */
export function pendingCopies(state: MarathonState, { copies = [] }: DeploymentPlan): readonly ReleaseCopy[] {
  return copies.filter((copy) => !hasSwitched(state, copy));
}

export function hasSwitched(state: MarathonState, { to, from }: ReleaseCopy): boolean {
  return state.volumes.named.get(to)?.copiedFrom?.version === from.version;
}

/** Returns the pending copies of the deployment that changes an app. */
export function pendingCopiesOf(state: MarathonState, appId: string): readonly ReleaseCopy[] {
  return state.deployments.ofApp(appId).flatMap(({ plan }) => pendingCopies(state, plan));
}

/** Returns the app that has the original, and those that mount the named volume. */
export function appsOfCopy({ from, users }: ReleaseCopy): readonly string[] {
  return [from.appId, ...users];
}

/** Returns an error message if a copy of the deployment has ended without switching. */
export function copyFailureOf(state: MarathonState, plan: DeploymentPlan): string | undefined {
  const failed = pendingCopies(state, plan).find(({ operationId }) => !state.volumeOperations.active.has(operationId));
  if (!failed) return undefined;
  const { message = "The copy was cancelled" } = volumeOperationOf(state, failed.operationId) ?? {};
  return `the data of ${failed.from.appId} was not copied to ${failed.to}, and is unchanged. ${message}`;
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
