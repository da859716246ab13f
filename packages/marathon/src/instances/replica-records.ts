/** Remembers the host names of the replicas of Compose services. Instances and retained volumes have only the replica's number. */
import { fairSurplus, isSameJson, networkLabels } from "@mesolite/base";
import type { TaskStatus } from "@mesolite/wire";
import type { ReleaseCopy } from "../model/deployment.ts";
import { counts, type Instance } from "../model/instance.ts";
import type { Replica, ReplicaRecord } from "../model/replica.ts";
import type { App } from "../runspec/app/app.ts";
import { hostDataOf } from "../runspec/app/host-data.ts";
import { namedMountsOf, topGroupOf } from "../runspec/app/named-mounts.ts";
import { hasReplicas, replicaNameOf } from "../runspec/app/replica-names.ts";
import { parentId } from "../runspec/path-id.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { markEndpointChanged } from "../state/service-state.ts";
import { usersOfVolume } from "../state/volume-users.ts";
import { storeKeys } from "../store-keys.ts";
import type { Turn } from "../turn.ts";
import { chooseReplica, isBoundToHost } from "./choose-replica.ts";

/** A record is rewritten whole. Further replicas have the default names. */
const maxRemembered = 256;
/** The number of removed services that are remembered although Marathon has none of their volumes. */
const maxRemoved = 500;
const maxCommandLength = 200;

export function hostNameOf({ replicas }: MarathonState, appId: string, number: number): string {
  return replicas.get(appId)?.replicas.find((one) => one.number === number)?.hostName ?? replicaNameOf(appId, number);
}

/** Returns the replica number of an instance that is about to be launched, and records it. */
export function claimReplica(turn: Turn, app: App, instance: Instance, host: string): number {
  const { state } = turn;
  const known = replicasOf(state, app);
  const number = chooseReplica(state, app, state.instances.get(instance.id) ?? instance, host, known);
  putReplicas(turn, app, withReplica(app.id, known, { number, host: isBoundToHost(app) ? host : undefined }));
  return number;
}

/** Makes the host name permanent that an engine has generated for a task that was launched without one. */
export function keepGeneratedName(turn: Turn, instanceId: string, { container_status, task_id }: TaskStatus): void {
  const { state } = turn;
  const labels = container_status?.network_infos?.[0]?.labels?.labels;
  const hostName = labels?.find(({ key }) => key === networkLabels.generatedHostName)?.value;
  if (hostName === undefined || !/^[\da-f]{12}$/.test(hostName)) return;
  const instance = state.instances.get(instanceId);
  const app = instance?.task?.id === task_id.value ? state.root.apps.get(instance.appId) : undefined;
  if (!instance || !app || !hasReplicas(app)) return;
  const number = instance.replica;
  // An instance that returns after it was replaced must not rename its successor.
  if (number === undefined || state.instances.countWhere(app.id, (one) => one.replica === number) > 1) return;
  putReplicas(turn, app, withReplica(app.id, state.replicas.get(app.id)?.replicas ?? [], { number, hostName }));
  markEndpointChanged(state.services, instance);
}

/** Records that a service was removed, or which of its replicas remain after it was scaled down. */
export function settleReplicas(turn: Turn, appId: string): void {
  const { root, replicas, instances, deployments } = turn.state;
  const [app, record] = [root.apps.get(appId), replicas.get(appId)];
  if (!app || !hasReplicas(app)) return record && record.removedAtMs === undefined ? keepRemoved(turn, record) : undefined;
  if (instances.countOf(appId) > maxRemembered) return;
  const running = new Set(instances.ofApp(appId).flatMap((one) => (counts(one) ? (one.replica ?? []) : [])));
  if (running.size === 0 || running.size !== app.instances || deployments.hasApp(appId)) return;
  const all = [...running].reduce((list, number) => withReplica(appId, list, { number }), replicas.get(appId)?.replicas ?? []);
  const rank = ({ number }: Replica): number => Number(!running.has(number));
  putReplicas(
    turn,
    app,
    all.toSorted((a, b) => rank(a) - rank(b) || a.number - b.number),
  );
}

/** Returns the remembered replicas. A new service continues those of the removed service whose data it takes over. */
export function replicasOf(state: MarathonState, app: App): readonly Replica[] {
  const own = state.replicas.get(app.id);
  if (own && own.removedAtMs === undefined) return own.replicas;
  const { data, image } = traitsOf(app);
  const sharesData = (record: ReplicaRecord): boolean => record.data.some((one) => data.includes(one));
  const hasRun = state.instances.countWhere(app.id, ({ replica }) => replica !== undefined) > 0;
  if (data.length === 0 || hasRun || (own && sharesData(own))) return own?.replicas ?? [];
  const sharing = [...state.replicas.values()].filter(sharesData);
  const isPresent = ({ appId }: ReplicaRecord): boolean => state.root.apps.has(appId);
  const inUse = new Set(sharing.filter(isPresent).flatMap(({ replicas }) => replicas.map(({ hostName }) => hostName)));
  const rivals = data
    .flatMap((name) => usersOfVolume(state, name))
    .filter(({ id, spec }) => hasReplicas(spec) && !state.replicas.has(id));
  const [predecessor] = sharing
    .filter((one) => !isPresent(one) && !one.replicas.some(({ hostName }) => inUse.has(hostName)))
    .filter((one) => parentId(one.appId) === parentId(app.id) || one.image === image)
    .filter((one) => rivals.every(({ spec }) => likeness(one, spec) <= likeness(one, app)))
    .sort((a, b) => likeness(b, app) - likeness(a, app) || (b.removedAtMs ?? Infinity) - (a.removedAtMs ?? Infinity));
  return (predecessor ?? own)?.replicas ?? [];
}

/**
 * Records that a named volume gets the data of a replica whose service is being removed, or has been. The service that takes over
 * the volume then continues that replica.
 */
export function passOnReplica(turn: Turn, { from: { appId, instanceId }, to }: ReleaseCopy): void {
  const { root, replicas, instances, volumes } = turn.state;
  const number = (instances.get(instanceId) ?? volumes.retained.get(instanceId))?.replica;
  if (number === undefined) return;
  const [app, known] = [root.apps.get(appId), replicas.get(appId)];
  const traits = app ? traitsOf(app) : known;
  const first = { number, hostName: hostNameOf(turn.state, appId, number) };
  const others = known?.replicas.filter((one) => one.number !== number) ?? [];
  keepRemoved(turn, { ...traits, appId, replicas: [first, ...others], data: [...new Set([...(traits?.data ?? []), to])] });
}

function likeness(record: ReplicaRecord, app: App): number {
  const { data, image, command } = traitsOf(app);
  const shared = data.filter((one) => record.data.includes(one)).length;
  return shared && shared + 2 * Number(record.image === image) + Number(record.command === command);
}

function traitsOf(app: App): Pick<ReplicaRecord, "data" | "image" | "command"> {
  const named = namedMountsOf(app).flatMap(({ name, isWritable }) => (isWritable ? name : []));
  const external = app.container?.volumes.flatMap((volume) => volume.external?.name ?? []) ?? [];
  return {
    data: [...new Set([...named, ...external, ...hostDataOf(app)])],
    image: app.container?.docker?.image.split("@")[0]?.replace(/:[^/:]*$/, ""),
    command: (app.cmd ?? app.args?.join(" "))?.slice(0, maxCommandLength),
  };
}

export function withReplica(
  appId: string,
  known: readonly Replica[],
  change: Partial<Replica> & Pick<Replica, "number">,
): readonly Replica[] {
  const index = known.findIndex(({ number }) => number === change.number);
  if (index >= 0) return known.with(index, { ...known[index]!, ...change });
  return known.length < maxRemembered ? [...known, { hostName: replicaNameOf(appId, change.number), ...change }] : known;
}

export function putReplicas(turn: Turn, app: App, replicas: readonly Replica[]): void {
  putRecord(turn, app.id, replicaRecordOf(app, replicas));
}

/** Returns undefined if the service needs no record. */
export function replicaRecordOf(app: App, replicas: readonly Replica[]): ReplicaRecord | undefined {
  const traits = traitsOf(app);
  const isDefault = ({ number, hostName, host }: Replica): boolean =>
    number <= app.instances && host === undefined && hostName === replicaNameOf(app.id, number);
  const isNeeded = traits.data.length > 0 || !replicas.every(isDefault);
  return isNeeded ? { appId: app.id, replicas, ...traits } : undefined;
}

export function keepRemoved(turn: Turn, record: ReplicaRecord): void {
  const { replicas, volumes } = turn.state;
  putRecord(turn, record.appId, { ...record, removedAtMs: turn.nowMs });
  const removed = [...replicas.values()].filter(({ removedAtMs }) => removedAtMs !== undefined);
  if (removed.length <= maxRemoved) return;
  const unused = removed.filter(
    ({ appId, data }) => volumes.retained.ofApp(appId).length === 0 && !data.some((name) => volumes.named.has(name)),
  );
  unused.sort((a, b) => (a.removedAtMs ?? 0) - (b.removedAtMs ?? 0));
  for (const { appId } of fairSurplus(unused, maxRemoved, (one) => topGroupOf(one.appId))) putRecord(turn, appId, undefined);
}

function putRecord(turn: Turn, appId: string, record: ReplicaRecord | undefined): void {
  const { replicas } = turn.state;
  if (isSameJson(replicas.get(appId), record)) return;
  if (record) replicas.set(appId, record);
  else replicas.delete(appId);
  turn.persist(storeKeys.replicas(appId), record);
}
