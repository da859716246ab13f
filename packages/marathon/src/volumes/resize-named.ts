/**
 * Gives named volumes the size that their users declare. A task holds a volume of a fixed size, so the apps and pods that use it are
 * stopped for the change. This begins only when an offer shows that the change is possible, and never while a job uses the volume.
 */
import { isSameJson } from "@mesolite/base";
import type { Offer, Offer_Operation, Resource } from "@mesolite/wire";
import { requestKill } from "../instances/kill-service.ts";
import { wakeUsers } from "../instances/named-records.ts";
import { requestCleanup } from "../instances/volume-records.ts";
import { holderOf, volumeOf } from "../model/reservation.ts";
import { reservedMiB } from "../runspec/app/resident.ts";
import { isRunSpecId } from "../runspec/path-id.ts";
import { operationOfVolume } from "../state/volume-operation-state.ts";
import type { NamedResize, NamedVolumeRecord } from "../state/volume-state.ts";
import { declaredDisk, liveUsersOfVolume, usersOfVolume } from "../state/volume-users.ts";
import { log, type Turn, type ReadContext } from "../turn.ts";
import { resizeOperations } from "./reserve-operations.ts";
import { sizeAtLaunch } from "./volume-sizes.ts";

/** The master rejects the operation until the executors of the stopped tasks have exited. */
const retryWindowMs = 15_000;
/** Retries get an offer every few seconds. If the first one after the window is later than this, the agent or the master was away. */
const absenceMs = retryWindowMs + 6_000;
/** An absence starts the window again, and counts as a stop up to this limit, in case offers are always that rare. */
const maxStopsWithAbsences = 5;
/** Limits the restarts for a change that keeps failing. */
const maxStops = 2;
/** After that, the change is tried again only when the volume is unused, and at most this often. */
const retryIntervalMs = 300_000;

/** Returns the size that a volume should get now, if it has another. */
function dueSize({ state, nowMs }: ReadContext, { appId: name, volumes: [volume] }: NamedVolumeRecord): number | undefined {
  const disk = declaredDisk(state, name);
  if (volume.isPending || disk.type === "mount" || usersOfVolume(state, name).length === 0) return undefined;
  const sizeMiB = sizeAtLaunch(state.volumes, volume, reservedMiB(disk));
  if (sizeMiB === volume.sizeMiB || operationOfVolume(state, volume.uuid)) return undefined;
  const last = state.volumes.resizes.get(name);
  const users = liveUsersOfVolume(state, name);
  const hasFailed = last?.uuid === volume.uuid && last.sizeMiB === sizeMiB && !last.isHolding && last.stops >= maxStops;
  if (hasFailed && (users.length > 0 || nowMs < (last.stoppedAtMs ?? 0) + retryIntervalMs)) return undefined;
  return users.some(({ appId }) => isRunSpecId(appId)) ? undefined : sizeMiB;
}

/** Requests an offer of the volume's agent if the volume should change its size. */
export function requestResize(turn: Turn, name: string): void {
  const { named, cleanups } = turn.state.volumes;
  const record = named.get(name);
  if (record && !cleanups.has(record.instanceId) && dueSize(turn, record) !== undefined) requestCleanup(turn, record);
}

/** @returns whether the offer was accepted or declined */
export function resizeNamedVolumes(turn: Turn, offer: Offer): boolean {
  for (const resource of offer.resources ?? []) {
    const record = resource.shared && turn.state.volumes.named.get(volumeOf(resource)?.name ?? "");
    if (!record || record.instanceId !== holderOf(resource)?.instanceId) continue;
    const operations = advance(turn, record, resource, offer);
    if (!operations) continue;
    const response = { offer_ids: [offer.id], filters: { refuse_seconds: 0.5 } };
    turn.call(
      operations.length > 0 ? { type: "ACCEPT", accept: { ...response, operations } } : { type: "DECLINE", decline: response },
    );
    return true;
  }
  return false;
}

/** @returns undefined to leave the offer to others, or an empty list to get another offer soon */
function advance(
  turn: Turn,
  record: NamedVolumeRecord,
  resource: Resource,
  offer: Offer,
): readonly Offer_Operation[] | undefined {
  const { state, nowMs } = turn;
  const { resizes } = state.volumes;
  const {
    appId: name,
    volumes: [{ uuid }],
  } = record;
  const sizeMiB = dueSize(turn, record);
  const last = afterAbsence(resizes.get(name), nowMs);
  const same = last?.uuid === uuid && last.sizeMiB === sizeMiB ? last : undefined;
  const hasTimedOut = same?.isHolding && nowMs > (same.stoppedAtMs ?? nowMs) + retryWindowMs;
  if (sizeMiB === undefined || hasTimedOut || !(same?.isHolding || hasRoom(offer, resource, sizeMiB))) {
    if (!last?.isHolding) return undefined;
    if (hasTimedOut)
      log(turn, "warn", `Volume ${name} keeps its size, because its agent has no room or did not apply the change`);
    resizes.set(name, { ...last, isHolding: false, stops: hasTimedOut ? maxStops : last.stops });
    wakeUsers(turn, name);
    return undefined;
  }
  if (!same?.isHolding) log(turn, "info", `Resizing volume ${name}, which restarts its users`);
  const resize: NamedResize = same?.isHolding ? same : { uuid, sizeMiB, isHolding: true, stops: (same?.stops ?? 0) + 1 };
  const users = liveUsersOfVolume(state, name);
  for (const { id } of users) requestKill(turn, id);
  const isUnused = users.length === 0 && !record.strayTaskIds?.length;
  resizes.set(name, isUnused ? { ...resize, stoppedAtMs: resize.stoppedAtMs ?? nowMs } : resize);
  if (!isUnused) return undefined;
  requestCleanup(turn, record); // The next offer shows the result.
  // The free disk may be in another offer, while this one has only what the stopped tasks have freed.
  if (!hasRoom(offer, resource, sizeMiB)) return [];
  const { operations } = resizeOperations(resource, sizeMiB);
  // Disk that a rejected attempt has reserved is used again.
  return spareMiB(offer, resource) >= sizeMiB - (resource.scalar?.value ?? 0)
    ? operations.filter(({ reserve }) => !reserve)
    : operations;
}

function afterAbsence(resize: NamedResize | undefined, nowMs: number): NamedResize | undefined {
  const wasAbsent = resize?.isHolding && nowMs > (resize.stoppedAtMs ?? nowMs) + absenceMs;
  return wasAbsent && resize.stops < maxStopsWithAbsences ? { ...resize, stops: resize.stops + 1, stoppedAtMs: nowMs } : resize;
}

function hasRoom(offer: Offer, volume: Resource, sizeMiB: number): boolean {
  const growthMiB = sizeMiB - (volume.scalar?.value ?? 0);
  const freeMiB = diskMiB(offer, volume, ({ reservations = [] }) => reservations.length === 0);
  return volume.disk?.source?.type !== "MOUNT" && growthMiB <= Math.max(freeMiB, spareMiB(offer, volume));
}

function spareMiB(offer: Offer, volume: Resource): number {
  return diskMiB(offer, volume, (disk) => holderOf(disk)?.instanceId === holderOf(volume)?.instanceId);
}

/** Returns the offered space on the volume's disk that passes a test. */
function diskMiB({ resources = [] }: Offer, volume: Resource, test: (disk: Resource) => boolean): number {
  const isSameDisk = ({ name, disk }: Resource): boolean =>
    name === "disk" && !disk?.persistence && isSameJson(disk?.source, volume.disk?.source);
  return resources.find((one) => isSameDisk(one) && test(one))?.scalar?.value ?? 0;
}
