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
import { isRunSpecId } from "../runspec/job/run-spec.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { operationOfVolume } from "../state/volume-operation-state.ts";
import type { NamedResize, NamedVolumeRecord } from "../state/volume-state.ts";
import { declaredDisk, liveUsersOfVolume, usersOfVolume } from "../state/volume-users.ts";
import { log, type Turn } from "../turn.ts";
import { resizeOperations } from "./reserve-operations.ts";
import { sizeAtLaunch } from "./volume-sizes.ts";

/** The master rejects the operation until the executors of the stopped tasks have exited. An older master always rejects it. */
const retryWindowMs = 15_000;
/** Limits the restarts for a change that keeps failing. */
const maxStops = 2;

/** Returns the size that a volume should get now, if it has another. */
function dueSize(state: MarathonState, { appId: name, volumes: [volume] }: NamedVolumeRecord): number | undefined {
  const disk = declaredDisk(state, name);
  if (volume.isPending || disk.type === "mount" || usersOfVolume(state, name).length === 0) return undefined;
  const sizeMiB = sizeAtLaunch(state.volumes, volume, reservedMiB(disk));
  if (sizeMiB === volume.sizeMiB || operationOfVolume(state, volume.uuid)) return undefined;
  const last = state.volumes.resizes.get(name);
  if (last?.uuid === volume.uuid && last.sizeMiB === sizeMiB && !last.isHolding && last.stops >= maxStops) return undefined;
  return liveUsersOfVolume(state, name).some(({ appId }) => isRunSpecId(appId)) ? undefined : sizeMiB;
}

/** Requests an offer of the volume's agent if the volume should change its size. */
export function requestResize(turn: Turn, name: string): void {
  const { named, cleanups } = turn.state.volumes;
  const record = named.get(name);
  if (record && !cleanups.has(record.instanceId) && dueSize(turn.state, record) !== undefined) requestCleanup(turn, record);
}

/** @returns whether the offer was used */
export function resizeNamedVolumes(turn: Turn, offer: Offer): boolean {
  for (const resource of offer.resources ?? []) {
    const record = resource.shared && turn.state.volumes.named.get(volumeOf(resource)?.name ?? "");
    if (!record || record.instanceId !== holderOf(resource)?.instanceId) continue;
    const operations = advance(turn, record, resource, offer);
    if (operations.length === 0) continue;
    turn.call({ type: "ACCEPT", accept: { offer_ids: [offer.id], operations, filters: { refuse_seconds: 0.5 } } });
    return true;
  }
  return false;
}

function advance(turn: Turn, record: NamedVolumeRecord, resource: Resource, offer: Offer): readonly Offer_Operation[] {
  const { state, nowMs } = turn;
  const { resizes } = state.volumes;
  const {
    appId: name,
    volumes: [{ uuid }],
  } = record;
  const sizeMiB = dueSize(state, record);
  const last = resizes.get(name);
  const same = last?.uuid === uuid && last.sizeMiB === sizeMiB ? last : undefined;
  const hasTimedOut = same?.isHolding && nowMs > (same.sentAtMs ?? nowMs) + retryWindowMs;
  if (sizeMiB === undefined || hasTimedOut || !hasRoom(offer, resource, sizeMiB)) {
    if (!last?.isHolding) return [];
    if (hasTimedOut) log(turn, "warn", `Volume ${name} keeps its size, because the master or the agent did not apply the change`);
    resizes.set(name, { ...last, isHolding: false, stops: hasTimedOut ? maxStops : last.stops });
    wakeUsers(turn, name);
    return [];
  }
  if (!same?.isHolding) log(turn, "info", `Resizing volume ${name}, which restarts its users`);
  const resize: NamedResize = same?.isHolding ? same : { uuid, sizeMiB, isHolding: true, stops: (same?.stops ?? 0) + 1 };
  const users = liveUsersOfVolume(state, name);
  for (const { id } of users) requestKill(turn, id);
  const isUnused = users.length === 0 && !record.strayTaskIds?.length;
  resizes.set(name, isUnused ? { ...resize, sentAtMs: resize.sentAtMs ?? nowMs } : resize);
  if (!isUnused) return [];
  requestCleanup(turn, record); // The next offer shows the result.
  const { operations } = resizeOperations(resource, sizeMiB);
  // Disk that a rejected attempt has reserved is used again.
  return spareMiB(offer, resource) >= sizeMiB - (resource.scalar?.value ?? 0)
    ? operations.filter(({ reserve }) => !reserve)
    : operations;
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
