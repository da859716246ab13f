/** Chooses the tasks that run a volume's `before` and `after` commands. */
import { type BackupHook, oneLine } from "@mesolite/base";
import type { Instance } from "../model/instance.ts";
import type { VolumePart, VolumeSet } from "../model/volume-operation.ts";
import type { App } from "../runspec/app/app.ts";
import { absoluteId, parentId } from "../runspec/path-id.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { declarationsOf, liveUsersOf } from "./volume-sets.ts";

const defaultHookTimeoutSeconds = 600;

export function hooksOf(state: MarathonState, set: VolumeSet, part: VolumePart): readonly BackupHook[] {
  const declarations = declarationsOf(state, set, part);
  return declarations.flatMap(({ spec, containerPath, isWritable = true, backup = {} }) => {
    const { before, after, runIn, timeoutSeconds = defaultHookTimeoutSeconds } = backup;
    if (before === undefined && after === undefined) return [];
    // A Compose file gives the same settings to all services that mount the volume.
    const belongsToWriter = declarations.some(
      (one) => one.isWritable && one.backup?.before === before && one.backup?.after === after,
    );
    if (runIn === undefined ? !isWritable && belongsToWriter : !hasName(spec, runIn)) return [];
    const instance = liveUsersOf(state, [set]).find(({ appId, condition }) => appId === spec.id && condition === "Running");
    const taskId = instance && taskMounting(spec, instance, containerPath);
    return taskId === undefined
      ? []
      : { frameworkId: state.frameworkId ?? "", taskId, before, after, timeoutMs: timeoutSeconds * 1000 };
  });
}

/** After a typo in `runIn`, every backup would silently have the same old dump. */
export function hookProblem(state: MarathonState, set: VolumeSet): string | undefined {
  for (const declarations of set.parts.map((part) => declarationsOf(state, set, part))) {
    const names = declarations.flatMap(({ backup }) => backup?.runIn ?? []);
    const unknown = names.find((name) => !declarations.some(({ spec, backup }) => backup?.runIn === name && hasName(spec, name)));
    if (unknown !== undefined)
      return `backup.runIn is "${oneLine(unknown, 100)}", but no app of that name mounts the volume with these settings`;
  }
  return undefined;
}

function hasName(app: App, name: string): boolean {
  return absoluteId(name, parentId(app.id)) === app.id || app.compose?.service === name;
}

/** In a pod, the commands run in the first running container that mounts the volume. */
function taskMounting({ pod }: App, { task }: Instance, volume: string): string | undefined {
  if (!pod) return task?.id;
  const names = pod.containers.flatMap(({ name, volumeMounts }) => (volumeMounts.some((one) => one.name === volume) ? name : []));
  return task?.containers?.find(({ name, condition }) => condition === "Running" && names.includes(name))?.task.id;
}
