import { instanceIdsSchema, type PodInstance } from "@mesolite/api";
import { recordKills } from "../history/record-history.ts";
import { err, isSameJson, ok, type Result } from "@mesolite/base";
import { synchronousEdit, nextVersion, updateRoot } from "../deployments/update-root.ts";
import type { ApiRequestEvent } from "../messages.ts";
import type { Instance } from "../model/instance.ts";
import type { Refusal } from "../refusal.ts";
import { forbidden } from "../permissions/permissions.ts";
import type { App } from "../runspec/app/app.ts";
import { isSameConfig } from "../runspec/app/same-config.ts";
import { type PodAsApp, podAt } from "../runspec/kinds.ts";
import { absoluteId } from "../runspec/path-id.ts";
import { podAsApp } from "../runspec/pod/pod-as-app.ts";
import { newPod, readRawPod } from "../runspec/pod/read-pod.ts";
import { readJson } from "../runspec/read-json.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import type { ReadContext, Turn } from "../turn.ts";
import { deploymentHeader, flag, json, refusalResponse } from "./responses.ts";
import { idIsTaken, keepUnknownFields, put } from "./apps-write.ts";
import { prepareWithResponse, refused } from "./change-responses.ts";
import { podJson } from "./pods-read.ts";
import { attributeJson } from "./queue.ts";
import type { Change, Write } from "./request.ts";
import { killInstance } from "./tasks.ts";

export const createPod: Change = function* (now, _params, request) {
  const pod = podIn(now, request.body);
  if (!pod.ok) return refused(pod.error);
  const { id } = pod.value;
  const refusal = forbidden(now.state, request, "create_apps", id);
  if (refusal) return refused(refusal);
  const existing = now.state.root.apps.get(id);
  if (existing) return refused(idIsTaken(existing));
  const update = updateRoot(now, put([pod.value]), { by: request, force: flag(request.query, "force") });
  return yield* prepareWithResponse(update, (plan, turn) => {
    const stored = announcePod(turn, request, "pod_created_event", pod.value);
    return json(podJson(stored), 201, { ...deploymentHeader(plan), Location: `/v2/pods/${id}` });
  });
};

/** Replaces the whole pod, or creates it if it does not exist. */
export const putPod: Change = function* (now, [path = ""], request) {
  const id = absoluteId(path);
  const pod = podIn(now, request.body);
  if (!pod.ok) return refused(pod.error);
  if (pod.value.id !== id)
    return refused({ kind: "badRequest", message: `'${id}' does not match definition's id ('${pod.value.id}')` });
  const existing = now.state.root.apps.get(id);
  const refusal = forbidden(now.state, request, existing ? "update_apps" : "create_apps", id);
  if (refusal) return refused(refusal);
  if (existing && !existing.pod) return refused(idIsTaken(existing));
  const event = existing ? "pod_updated_event" : "pod_created_event";
  const edit = put([pod.value], existing && scalesManually(existing, pod.value, request.body) ? [id] : []);
  const update = updateRoot(now, edit, { by: request, force: flag(request.query, "force") });
  return yield* prepareWithResponse(update, (plan, turn) => {
    return json(podJson(announcePod(turn, request, event, pod.value)), 200, deploymentHeader(plan));
  });
};

/**
 * Pods have no partial updates, so a client scales a pod by sending back the definition that it has read. Its `version`
 * distinguishes such a request from a definition file, whose count must not override the autoscaler.
 */
function scalesManually(existing: App, sent: App, body: unknown): boolean {
  const { version } = body as { readonly version?: unknown };
  return version === existing.version && isSameJson(existing.autoscale, sent.autoscale) && isSameConfig(existing, sent);
}

export function podIn(
  now: ReadContext,
  body: unknown,
  version = nextVersion(now),
  groups = now.state.root.groups,
): Result<PodAsApp, Refusal> {
  const raw = readRawPod(body);
  if (!raw.ok) return raw;
  const pod = newPod(raw.value, "/", now.state.config, version, groups);
  return ok({ ...podAsApp(pod, { lastScalingAt: version, lastConfigChangeAt: version }), pod });
}

/**
 * Records the unknown fields of the request and publishes the pod event.
 * @returns the pod as it was stored
 */
export function announcePod(
  turn: Turn,
  request: ApiRequestEvent,
  event: "pod_created_event" | "pod_updated_event",
  pod: PodAsApp,
): PodAsApp {
  keepUnknownFields(turn, pod.id, request.unknownFields);
  turn.publish(event, { clientIp: request.remoteAddress, uri: request.path }, pod.id);
  return podAt(turn.state.root, pod.id) ?? pod;
}

export const deletePod: Change = function* (now, [path = ""], request) {
  const id = absoluteId(path);
  const refusal = forbidden(now.state, request, "delete_apps", id);
  if (refusal) return refused(refusal);
  if (!podAt(now.state.root, id)) return refused({ kind: "podNotFound", id });
  const removal = { id, withVolumes: flag(request.query, "deleteVolumes") };
  const edit = synchronousEdit((draft) => draft.apps.delete(id));
  const update = updateRoot(now, edit, { by: request, force: flag(request.query, "force"), removal });
  return yield* prepareWithResponse(update, (plan, turn) => {
    turn.publish("pod_deleted_event", { clientIp: request.remoteAddress, uri: request.path }, id);
    return { status: 202, headers: deploymentHeader(plan) };
  });
};

export const deletePodInstance: Write = (turn, [path = "", instanceId = ""], request) => {
  const killed = killAll(turn, absoluteId(path), [instanceId], request);
  return killed.ok ? json(killed.value[0]) : refusalResponse(killed.error);
};

export const deletePodInstances: Write = (turn, [path = ""], request) => {
  const ids = readJson(instanceIdsSchema, request.body);
  const killed = ids.ok ? killAll(turn, absoluteId(path), ids.value, request) : ids;
  return killed.ok ? json(killed.value) : refusalResponse(killed.error);
};

/**
 * Kills instances, which are then replaced. `wipe` also destroys their data. If any of the instances does not exist, none is
 * killed.
 */
function killAll(
  turn: Turn,
  podId: string,
  ids: readonly string[],
  request: ApiRequestEvent,
): Result<readonly PodInstance[], Refusal> {
  const { state } = turn;
  const refusal = forbidden(state, request, "update_apps", podId);
  if (refusal) return err(refusal);
  if (!podAt(state.root, podId)) return err({ kind: "podNotFound", id: podId });
  const missing = ids.find((id) => state.instances.get(id)?.appId !== podId);
  if (missing !== undefined)
    return err({ kind: "notFound", code: "instanceNotFound", message: `Pod '${podId}' has no instance '${missing}'` });
  const instances = ids.flatMap((id) => state.instances.get(id) ?? []);
  const shown = instances.map(instanceJson);
  recordKills(turn, instances);
  for (const instance of instances) killInstance(turn, instance, flag(request.query, "wipe"));
  return ok(shown);
}

function instanceJson({
  id,
  condition,
  sinceMs,
  healthy,
  goal,
  task,
  agent,
  runSpecVersion,
  unreachableStrategy,
}: Instance): PodInstance {
  return {
    instanceId: id,
    state: {
      condition,
      since: timestampOf(sinceMs),
      activeSince: task?.startedAtMs === undefined ? undefined : timestampOf(task.startedAtMs),
      healthy,
      goal,
    },
    agentInfo: agent && { ...agent, attributes: agent.attributes.map(attributeJson) },
    runSpecVersion,
    unreachableStrategy,
  };
}
