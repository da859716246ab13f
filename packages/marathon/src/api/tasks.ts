import { type KilledTask, taskIdsSchema, type TaskList } from "@mesolite/api";
import { recordKills } from "../history/record-history.ts";
import { requestKill } from "../instances/kill-service.ts";
import { withoutFiles } from "../instances/left-files.ts";
import { releaseHost } from "../instances/pin-hosts.ts";
import { decommission } from "../instances/update-instance.ts";
import type { ApiResponse, ApiRequestEvent } from "../messages.ts";
import { hasLiveTask, isLaunching, isSuspended, isUnreachable, type Instance } from "../model/instance.ts";
import { instanceIdOfTask } from "../model/task-id.ts";
import { taskHost } from "../model/reachable-host.ts";
import { forbidden, viewOf } from "../permissions/permissions.ts";
import { appAt } from "../runspec/kinds.ts";
import { absoluteId, isRunSpecId } from "../runspec/path-id.ts";
import { readJson } from "../runspec/read-json.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { ReadContext, Turn } from "../turn.ts";
import { wipeInstance } from "../volumes/remove-volumes.ts";
import { flag, json, text } from "./responses.ts";
import { appsBelow } from "./apps-read.ts";
import { scaleDown } from "./apps-write.ts";
import { prepareWithResponse, refused } from "./change-responses.ts";
import type { PreparedChange } from "./change-state.ts";
import type { Change, Read } from "./request.ts";
import { taskJson, taskList } from "./task-json.ts";
import { textTasks } from "./tasks-text.ts";

export const listTasks: Read = (state, _params, request) => {
  const { query, headers } = request;
  const canView = viewOf(state, request);
  if (headers["accept"]?.includes("text/plain")) return text(textTasks(state, appsBelow(state, "/", request)));
  const wanted = new Set<string>(
    [...(query["status"] ?? []), ...(query["status[]"] ?? [])]
      .map((status) => status.toLowerCase())
      .filter((status) => status === "running" || status === "staging"),
  );
  const instances = [...state.instances.all()].filter(
    (instance) =>
      !instance.task?.containers &&
      !isRunSpecId(instance.appId) &&
      canView(instance.appId) &&
      (wanted.size === 0 || wanted.has(statusOf(instance))),
  );
  return taskList(state, instances);
};

function statusOf(instance: Instance): string {
  if (instance.condition === "Running") return "running";
  return isLaunching(instance) ? "staging" : "other";
}

export const deleteTasks: Change = function* (now, _params, request) {
  const body = readJson(taskIdsSchema, request.body);
  if (!body.ok) return refused(body.error);
  const bad = body.value.ids.find((id) => instanceIdOfTask(id) === undefined);
  if (bad !== undefined) {
    const message = `Invalid task id '${bad}'. [a task id looks like app.instance-<uuid>._app.1]`;
    return refused({ kind: "badRequest", message });
  }
  const instances = [...new Set(body.value.ids.flatMap((id) => findInstance(now.state, id) ?? []))];
  return yield* killTasks(now, instances, request);
};

/** Finds an instance by its own ID or by the ID of a current task, which may be that of a pod's container. */
function findInstance(state: MarathonState, id: string): Instance | undefined {
  const instance = state.instances.get(instanceIdOfTask(id) ?? id);
  const isContainer = instance?.task?.containers?.some(({ task }) => task.id === id);
  return instance && (instance.id === id || instance.task?.id === id || isContainer) ? instance : undefined;
}

export const deleteAppTasks: Change = function* (now, [path = ""], request) {
  const id = absoluteId(path);
  const refusal = forbidden(now.state, request, "update_apps", id);
  if (refusal) return refused(refusal);
  if (!appAt(now.state.root, id)) return refused({ kind: "appNotFound", id });
  const host = request.query["host"]?.[0];
  const instances = now.state.instances
    .ofApp(id)
    .filter((instance) => !host || host === "*" || [instance.agent?.host, taskHost(instance.agent)].includes(host));
  return yield* killTasks(now, instances, request);
};

export const deleteAppTask: Change = function* (now, [path = "", taskId = ""], request) {
  const id = absoluteId(path);
  const refusal = forbidden(now.state, request, "update_apps", id);
  if (refusal) return refused(refusal);
  if (!appAt(now.state.root, id)) return refused({ kind: "appNotFound", id });
  const instance = findInstance(now.state, taskId);
  if (!instance || instance.appId !== id) return refused({ kind: "taskNotFound", id: taskId });
  const task = taskJson(now.state, instance);
  const finish = yield* killTasks(now, [instance], request);
  const make = (turn: Turn): ApiResponse => {
    const response = finish.make(turn);
    return response.status === 200 && !flag(request.query, "scale") ? json<KilledTask>({ task }) : response;
  };
  return { ...finish, make };
};

/**
 * Killed tasks are normally replaced. With `scale`, the apps are scaled down instead. With `wipe`, the instance itself is removed
 * and a new one replaces it.
 */
function* killTasks(now: ReadContext, instances: readonly Instance[], request: ApiRequestEvent): Sliced<PreparedChange> {
  const { query } = request;
  for (const appId of new Set(instances.map((instance) => instance.appId))) {
    const refusal = forbidden(now.state, request, "update_apps", appId);
    if (refusal) return refused(refusal);
  }
  const scale = flag(query, "scale");
  const wipe = flag(query, "wipe");
  if (scale && wipe) return refused({ kind: "badRequest", message: "You cannot use scale and wipe at the same time." });
  const withTask = instances.filter((instance) => instance.task !== undefined);
  if (scale)
    return yield* prepareWithResponse(
      scaleDown(now, byApp(withTask.filter(isWanted)), { by: request, force: flag(query, "force") }),
    );
  return { make: (turn) => killNow(turn, withTask, wipe) };
}

/** A suspended instance does not count toward the app's instance count. */
function isWanted(instance: Instance): boolean {
  return !isSuspended(instance);
}

function killNow(turn: Turn, withTask: readonly Instance[], wipe: boolean): ApiResponse {
  const tasks = withTask.flatMap((instance) => taskJson(turn.state, instance) ?? []);
  recordKills(turn, withTask);
  for (const instance of withTask) killInstance(turn, instance, wipe);
  return json<TaskList>({ tasks });
}

/**
 * Kills an instance at a client's request. An unreachable instance cannot be killed, so it is removed instead, unless it has
 * persistent volumes.
 */
export function killInstance(turn: Turn, instance: Instance, wipe: boolean): void {
  if (wipe && instance.agent) releaseHost(turn, instance.appId, instance.agent.host);
  if (wipe) wipeInstance(turn, withoutFiles(turn, instance));
  else if (isUnreachable(instance) && !instance.reservation) decommission(turn, instance);
  else if (hasLiveTask(instance)) requestKill(turn, instance.id);
}

function byApp(instances: readonly Instance[]): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, string[]>();
  for (const { id, appId } of instances) {
    const ids = found.get(appId);
    if (ids) ids.push(id);
    else found.set(appId, [id]);
  }
  return found;
}
