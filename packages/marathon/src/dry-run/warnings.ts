import type { App } from "../runspec/app/app.ts";
import { localVolumesOf } from "../runspec/app/resident.ts";
import type { Root } from "../runspec/root.ts";
import { steadyMs } from "../versions/version-health.ts";
import type { VolumeChange } from "./volume-changes.ts";

interface Planned {
  /** Running instances are replaced, and the deployment does not pause. */
  readonly replacesAll: boolean;
  readonly volumes: readonly VolumeChange[];
}

/** Settings of a valid definition that will not have the effect that its author probably expects. */
export function warningsOf(app: App, root: Root, { replacesAll, volumes }: Planned): readonly string[] {
  const { deadlineSeconds = Infinity, canary } = app.upgradeStrategy;
  const warnings = app.dependencies
    .filter((id) => !root.apps.has(id) && !root.groups.has(id))
    .map((id) => `the dependency ${id} does not exist and is ignored`);
  if (deadlineSeconds * 1000 <= steadyMs)
    warnings.push(
      `no new instance can meet the deadline of ${deadlineSeconds} s, because it counts only after ${steadyMs / 1000} s`,
    );
  if (replacesAll && canary && canary.instances >= app.instances)
    warnings.push("the canaries cover all instances, so the update runs without a pause");
  for (const { containerPath, persistent } of localVolumesOf(app)) {
    const reused = volumes.find(
      (one) => one.action === "reuse" && one.containerPath === containerPath && (one.sizeMiB ?? Infinity) < persistent.size,
    );
    if (reused)
      warnings.push(
        `the volume "${containerPath}" keeps its size of ${reused.sizeMiB} MiB, although the definition has ${persistent.size} MiB`,
      );
  }
  return warnings;
}
