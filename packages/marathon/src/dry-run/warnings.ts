import type { LabelIssue, PlanWarning, VolumeChange, WithoutText } from "@mesolite/api";
import { warningText } from "../explain/messages.ts";
import type { App } from "../runspec/app/app.ts";
import { localVolumesOf, reservedMiB } from "../runspec/app/resident.ts";
import type { Root } from "../runspec/root.ts";
import { steadyMs } from "../versions/version-health.ts";

interface Planned {
  /** Running instances are replaced, and the deployment does not pause. */
  readonly replacesAll: boolean;
  readonly volumes: readonly VolumeChange[];
  readonly labelIssues: readonly LabelIssue[];
}

/** Returns warnings about settings that are valid but probably do not have the intended effect. */
export function warningsOf(app: App, root: Root, { replacesAll, volumes, labelIssues }: Planned): readonly PlanWarning[] {
  const { deadlineSeconds = Infinity, canary } = app.upgradeStrategy;
  const warnings: WithoutText<PlanWarning>[] = app.dependencies
    .filter((id) => !root.apps.has(id) && !root.groups.has(id))
    .map((dependency) => ({ code: "missingDependency", dependency }));
  if (deadlineSeconds * 1000 <= steadyMs)
    warnings.push({ code: "deadlineTooShort", deadlineSeconds, minSeconds: steadyMs / 1000 });
  if (replacesAll && canary && canary.instances >= app.instances) warnings.push({ code: "canariesCoverAll" });
  for (const { containerPath, persistent } of localVolumesOf(app)) {
    const reused = volumes.find(
      (one) => one.action === "reuse" && one.containerPath === containerPath && (one.sizeMiB ?? Infinity) < reservedMiB(persistent),
    );
    if (reused?.sizeMiB !== undefined)
      warnings.push({ code: "volumeKeepsSize", containerPath, sizeMiB: reused.sizeMiB, requestedMiB: reservedMiB(persistent) });
  }
  for (const issue of labelIssues) warnings.push({ code: "ignoredLabel", ...issue });
  return warnings.map((warning) => ({ ...warning, text: warningText(warning) }));
}
