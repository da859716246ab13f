/** Restored data brings the host names of its writers, also into another project or cluster. */
import { hostNameOf, keepRemoved, putReplicas, replicasOf, withReplica } from "../instances/replica-records.ts";
import type { Replica, VolumeWriter } from "../model/replica.ts";
import type { VolumeSet } from "../model/volume-operation.ts";
import type { App } from "../runspec/app/app.ts";
import { namedMountsOf } from "../runspec/app/named-mounts.ts";
import { hasReplicas, replicaNameOf } from "../runspec/app/replica-names.ts";
import { isResident } from "../runspec/app/resident.ts";
import { absoluteId, parentId, segmentsOf } from "../runspec/path-id.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { specsOfVolume } from "../state/volume-users.ts";
import type { Turn } from "../turn.ts";

/** The writers of a volume are part of a backup's tags. */
const maxWriters = 16;

/** Returns the number of the replica that the volumes of an instance belong to. */
export function replicaOf({ instances, volumes }: MarathonState, { current, parts }: VolumeSet): number | undefined {
  const id = current?.instanceId ?? "";
  return (instances.get(id) ?? volumes.retained.get(id))?.replica ?? parts[0]?.writers?.[0]?.number;
}

export function writersOf(state: MarathonState, set: VolumeSet): readonly VolumeWriter[] | undefined {
  const number = set.isNamed ? undefined : replicaOf(state, set);
  if (number !== undefined) return [{ service: serviceOf(set.owner), number, hostName: hostNameOf(state, set.owner, number) }];
  const records = [...state.replicas.values()].filter(({ data }) => data.includes(set.owner));
  const present = records.filter(({ removedAtMs }) => removedAtMs === undefined);
  const writers = (present.length > 0 ? present : records).flatMap(({ appId, replicas }) =>
    replicas.map((one) => ({ service: serviceOf(appId), number: one.number, hostName: one.hostName })),
  );
  return writers.length > 0 ? writers.sort((a, b) => a.number - b.number).slice(0, maxWriters) : undefined;
}

/** Gives the users of restored volumes the host names under which the data was written. */
export function restoreHostNames(turn: Turn, sets: readonly VolumeSet[]): void {
  const { state } = turn;
  const restored = sets.filter(({ parts }) => parts.every(({ writers }) => writers));
  const isRestored = (owner: string): boolean => restored.some((set) => set.owner === owner);
  const rename = (app: App, writers: readonly VolumeWriter[]): void => {
    // Another name would hide the data in the volumes that stay as they are.
    const keepsNamed = namedMountsOf(app).some(({ name, isWritable, upload }) => isWritable && !upload && !isRestored(name));
    if (keepsNamed || (isResident(app) && !isRestored(app.id))) return;
    putReplicas(turn, app, renamed(app.id, replicasOf(state, app), writers));
  };
  for (const set of restored) {
    const writers = set.parts[0]?.writers ?? [];
    if (!set.isNamed) {
      const [app, number] = [state.root.apps.get(set.owner), replicaOf(state, set)];
      if (app && hasReplicas(app) && writers[0] && number !== undefined) rename(app, [{ ...writers[0], number }]);
      continue;
    }
    const services = new Set(writers.map(({ service }) => service));
    const of = (service: string): readonly VolumeWriter[] => writers.filter((one) => one.service === service);
    const users = specsOfVolume(state, set.owner).filter((app) => hasReplicas(app) && writtenBy(app).includes(set.owner));
    for (const app of users) rename(app, users.length === 1 && services.size === 1 ? writers : of(serviceOf(app.id)));
    // The project is applied after the restore.
    for (const service of users.length === 0 ? services : []) {
      const appId = absoluteId(service, parentId(set.owner));
      const known = state.replicas.get(appId) ?? { appId, data: [set.owner], replicas: [] };
      if (!state.root.apps.has(appId) && known.data.includes(set.owner))
        keepRemoved(turn, { ...known, replicas: renamed(appId, known.replicas, of(service)) });
    }
  }
}

/** One backup can fill the volumes of several replicas, of which only one gets its name. */
function renamed(appId: string, known: readonly Replica[], writers: readonly VolumeWriter[]): readonly Replica[] {
  return writers.reduce((list, { number, hostName }) => {
    const isTaken = list.some((one) => one.hostName === hostName) || isDefaultOfAnother(appId, { number, hostName });
    return isTaken ? list : withReplica(appId, list, { number, hostName });
  }, known);
}

function isDefaultOfAnother(appId: string, { number, hostName }: Replica): boolean {
  const other = Number(hostName.split("-").at(-1));
  return other !== number && hostName === replicaNameOf(appId, other);
}

function writtenBy(app: App): readonly string[] {
  return namedMountsOf(app).flatMap(({ name, isWritable }) => (isWritable ? name : []));
}

function serviceOf(appId: string): string {
  return segmentsOf(appId).at(-1) ?? "";
}
