/** Persistent volumes over REST. Apache Marathon has no such routes. */
import type { Volume, VolumeList, VolumeResponse } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import { confirmPath } from "../instances/pin-hosts.ts";
import type { Refusal } from "../refusal.ts";
import { viewOf, type CanView } from "../permissions/permissions.ts";
import { jobPath } from "../runspec/job/run-spec.ts";
import { absoluteId, isWithin } from "../runspec/path-id.ts";
import { agentsOnHost } from "../state/known-agents.ts";
import { allVolumes, otherPlaces } from "../volumes/list-volumes.ts";
import { deletionRefusal, destroyVolumes } from "../volumes/remove-volumes.ts";
import { json, refusalResponse } from "./responses.ts";
import { arrayPieces, objectPieces } from "./json-pieces.ts";
import type { Preview, Read, Write } from "./request.ts";

/** Lists persistent volumes. `?app=` restricts the list to the volumes that one app, pod or group owns or mounts. */
export const listVolumes: Read = (state, _params, request) => {
  const canView = viewOf(state, request);
  const scope = absoluteId(request.query["app"]?.[0] ?? "/");
  const others = request.query["all"]?.[0] === "true" ? otherPlaces(state) : [];
  const visible = [...allVolumes(state), ...others]
    .filter(({ appId }) => canView(appId))
    .map((volume) => withVisibleUsers(volume, canView));
  // The old copies of a named volume have its `appId`, but no users.
  const mounted = new Set(
    visible.flatMap(({ id, name, usedBy }) => (usedBy?.some((user) => isWithin(pathOf(user), scope)) ? (name ?? id) : [])),
  );
  const volumes = visible.filter(({ id, appId, name }) => isWithin(appId, scope) || mounted.has(name ?? id));
  volumes.sort((a, b) => (a.persistenceId < b.persistenceId ? -1 : 1));
  const pieces = arrayPieces(volumes, (volume) => JSON.stringify(volume));
  return { status: 200, body: objectPieces<VolumeList>("volumes", pieces) };
};

function pathOf(userId: string): string {
  return userId.startsWith("/") ? userId : jobPath(userId);
}

function withVisibleUsers(volume: Volume, canView: CanView): Volume {
  return volume.usedBy ? { ...volume, usedBy: volume.usedBy.filter((id) => canView(pathOf(id))) } : volume;
}

function deletableVolume(...[state, [id = ""], request]: Parameters<Preview>): Result<Volume, Refusal> {
  const found = [...allVolumes(state), ...otherPlaces(state)].find((one) => one.id === id || one.persistenceId === id);
  const volume = found && withVisibleUsers(found, viewOf(state, request));
  if (!volume || !viewOf(state, request)(volume.appId))
    return err({ kind: "notFound", code: "volumeNotFound", message: `Volume '${id}' does not exist` });
  const refusal = deletionRefusal(state, request, volume);
  if (refusal) return err(refusal);
  if (volume.kind && volume.state !== "missing")
    return err({
      kind: "conflict",
      code: "inUse",
      message: `${volume.containerPath} is not one of Marathon's volumes, so Marathon does not delete it`,
    });
  if (volume.state !== "in-use") return ok(volume);
  const message = volume.usedBy
    ? `Volume ${volume.name} is in use by ${volume.usedBy.join(", ") || "a task"}. Stop or delete everything that mounts it, and wait for the tasks to end`
    : `Volume '${id}' is in use by ${volume.appId}. Scale down ${volume.appId}, wipe instance ${volume.instanceId}, or delete ${volume.appId}`;
  return err({ kind: "conflict", code: "inUse", message });
}

export const deleteVolume: { readonly write: Write; readonly preview: Preview } = {
  write: (turn, params, request) => {
    const volume = deletableVolume(turn.state, params, request, turn.nowMs);
    if (!volume.ok) return refusalResponse(volume.error);
    const { kind, appId, containerPath, host } = volume.value;
    // For a missing host path, this is the consent to start without its data.
    if (kind) for (const agent of agentsOnHost(turn.state.agents, host)) confirmPath(turn, appId, containerPath, agent, true);
    else destroyVolumes(turn, [volume.value]);
    return json<VolumeResponse>({ volume: { ...volume.value, state: "deleting" } }, 202);
  },
  preview: (state, params, request, nowMs) => {
    const volume = deletableVolume(state, params, request, nowMs);
    return volume.ok ? json<VolumeResponse>({ volume: volume.value }) : refusalResponse(volume.error);
  },
};
