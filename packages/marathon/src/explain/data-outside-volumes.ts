import type { Cause, WithoutText } from "@mesolite/api";
import { isComposeService } from "@mesolite/base";
import type { App } from "../runspec/app/app.ts";
import type { MarathonState } from "../state/marathon-state.ts";

type DataOutsideVolumes = WithoutText<Extract<Cause, { kind: "dataOutsideVolumes" }>>;

/** Returns a cause for the first running instance whose agent has found data in the container's writable layer. */
export function dataOutsideVolumes({ instances }: MarathonState, app: App): DataOutsideVolumes[] {
  for (const { condition, task } of isComposeService(app) ? instances.ofApp(app.id) : [])
    if (condition === "Running" && task?.layerData)
      return [{ kind: "dataOutsideVolumes", path: task.layerData, taskId: task.id }];
  return [];
}

export function dataOutsideVolumesText({ path }: DataOutsideVolumes): string {
  return `data accumulates in ${path}, which is not in a volume, so the next crash, restart or update discards it. To keep it, copy it out with "mesolite cp" and then mount a volume there. If it is disposable, list the directory in "tmpfs"`;
}
