import type { Cause, WithoutText } from "@mesolite/api";
import { isComposeService, spanText } from "@mesolite/base";
import { downloadCommand, filesIdOf, filesLifetimeMs, holdsFiles } from "../model/left-files.ts";
import type { App } from "../runspec/app/app.ts";
import { awaitedFiles } from "../state/container-files.ts";
import type { MarathonState } from "../state/marathon-state.ts";

type DataOutsideVolumes = WithoutText<Extract<Cause, { kind: "dataOutsideVolumes" }>>;
type DataOfEndedTask = WithoutText<Extract<Cause, { kind: "dataOfEndedTask" }>>;

/** Returns a cause for the first running instance whose agent has found data in the container's writable layer. */
export function dataOutsideVolumes({ instances }: MarathonState, app: App): DataOutsideVolumes[] {
  for (const { condition, task } of isComposeService(app) ? instances.ofApp(app.id) : [])
    if (condition === "Running" && task?.layerData)
      return [{ kind: "dataOutsideVolumes", path: task.layerData, taskId: task.id }];
  return [];
}

export function dataOutsideVolumesText({ path }: DataOutsideVolumes): string {
  return `data accumulates in ${path}, which is not in a volume, so no backup has it, and the next release or a move starts without it. To keep it, copy it out with "mesolite cp" and then mount a volume there. If it is disposable, list the directory in "tmpfs"`;
}

/** A few tasks are enough for the reader. */
const maxEndedTasks = 3;

/** Returns the data that no running task has, starting with that for which an instance waits. */
export function dataOfEndedTasks(state: MarathonState, app: App, nowMs: number): DataOfEndedTask[] {
  const left = [...(state.containerFiles.byApp.get(app.id)?.values() ?? [])].flat().filter(({ dataPath }) => dataPath);
  if (left.length === 0) return [];
  const inUse = new Set(state.instances.ofApp(app.id).filter(holdsFiles).map(filesIdOf));
  const awaited = new Map(awaitedFiles(state, app).map(({ filesId, untilMs }) => [filesId, untilMs - nowMs]));
  return left
    .filter(({ filesId, endedAtMs }) => !inUse.has(filesId) && endedAtMs + filesLifetimeMs > nowMs)
    .sort((a, b) => Number(awaited.has(b.filesId)) - Number(awaited.has(a.filesId)) || b.endedAtMs - a.endedAtMs)
    .slice(0, maxEndedTasks)
    .map(({ filesId, dataPath: path = "", taskId, host, endedAtMs }) => {
      const times = { keptMs: endedAtMs + filesLifetimeMs - nowMs, waitMs: awaited.get(filesId) };
      return { kind: "dataOfEndedTask", path, taskId, host, command: downloadCommand(taskId, path), ...times };
    });
}

export function dataOfEndedTaskText({ path, command, host, keptMs, waitMs }: DataOfEndedTask): string {
  return waitMs === undefined
    ? `the data that an earlier container had in ${path} until ${spanText(filesLifetimeMs - keptMs)} ago stays on ${host} for ${spanText(keptMs)}. To get it, run "${command}"`
    : `waiting for ${host}, which has its data in ${path}. In ${spanText(waitMs)}, it starts elsewhere without that data. "mesolite drain ${host}" ends the wait`;
}
