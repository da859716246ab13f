/** Persistent volumes over REST. Apache Marathon has no such routes. */
import type { Volume, VolumeList, VolumeResponse } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import type { Refusal } from "../refusal.ts";
import { viewOf, type CanView } from "../permissions/permissions.ts";
import { jobPath } from "../runspec/job/run-spec.ts";
import { absoluteId, isWithin } from "../runspec/path-id.ts";
import { allVolumes } from "../volumes/list-volumes.ts";
import { deletionRefusal, destroyVolumes } from "../volumes/remove-volumes.ts";
import { json, refusalResponse } from "./responses.ts";
import { arrayPieces, objectPieces } from "./json-pieces.ts";
import type { Preview, Read, Write } from "./request.ts";

/** Lists persistent volumes. `?app=` restricts the list to the volumes that one app, pod or group owns or mounts. */
export const listVolumes: Read = (state, _params, request) => {
  const canView = viewOf(state, request);
  const scope = absoluteId(request.query["app"]?.[0] ?? "/");
  const visible = [...allVolumes(state)].filter(({ appId }) => canView(appId)).map((volume) => withVisibleUsers(volume, canView));
  // The old copies of a named volume have its `appId`, but no users.
  const mounted = new Set(
    visible.flatMap(({ appId, usedBy }) => (usedBy?.some((id) => isWithin(pathOf(id), scope)) ? appId : [])),
  );
  const volumes = visible.filter(({ appId, name }) => isWithin(appId, scope) || (name !== undefined && mounted.has(appId)));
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
  const found = [...allVolumes(state)].find((one) => one.id === id || one.persistenceId === id);
  const volume = found && withVisibleUsers(found, viewOf(state, request));
  if (!volume || !viewOf(state, request)(volume.appId))
    return err({ kind: "notFound", code: "volumeNotFound", message: `Volume '${id}' does not exist` });
  const refusal = deletionRefusal(state, request, volume);
  if (refusal) return err(refusal);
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
    destroyVolumes(turn, [volume.value]);
    return json<VolumeResponse>({ volume: { ...volume.value, state: "deleting" } }, 202);
  },
  preview: (state, params, request, nowMs) => {
    const volume = deletableVolume(state, params, request, nowMs);
    return volume.ok ? json<VolumeResponse>({ volume: volume.value }) : refusalResponse(volume.error);
  },
};
