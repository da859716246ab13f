import { must } from "@mesolite/base";
import type { Offer, Offer_Operation, Resource } from "@mesolite/wire";
import { putNamed } from "../instances/named-records.ts";
import { agentOfOffer } from "../instances/provision.ts";
import type { Match } from "../matching/match-offer.ts";
import { volumeOf } from "../model/reservation.ts";
import { appIdOfTask, instanceIdOf } from "../model/task-id.ts";
import type { App } from "../runspec/app/app.ts";
import { namedMountsOf, sandboxPathOf, volumeNamesOf } from "../runspec/app/named-mounts.ts";
import type { NamedVolumeRecord, VolumeMounter } from "../state/volume-state.ts";
import { liveInstancesOf } from "../state/volume-users.ts";
import { log, type Turn } from "../turn.ts";
import { addVolumes } from "./reserve-operations.ts";
import { recentUploads, uploadTermsOf } from "./upload-changes.ts";

/** An offer, and the operations that have been planned for it. */
interface Accept {
  readonly offer: Offer;
  readonly operations: Offer_Operation[];
}

/** Returns a named volume as a resource, if it is offered or an earlier launch on the same offer creates it. */
export function offeredVolume({ offer, operations }: Accept, { volumes: [{ uuid }] }: NamedVolumeRecord): Resource | undefined {
  const isSame = (resource: Resource): boolean => resource.shared !== undefined && volumeOf(resource)?.uuid === uuid;
  return offer.resources?.find(isSame) ?? operations.flatMap(({ create }) => create?.volumes ?? []).find(isSame);
}

/** Creates the named volumes that a matched task lacks, and returns the match with all of its named volumes. */
export function withNamedVolumes(turn: Turn, spec: App, accept: Accept, match: Match): Match {
  const names = volumeNamesOf(spec);
  if (names.length === 0) return match;
  for (const [name, disk] of match.namedDisks ?? []) create(turn, spec, name, disk, accept);
  const mounts = namedMountsOf(spec);
  const volumes = names.map((name): Resource => {
    const record = must(turn.state.volumes.named.get(name), "record of a named volume");
    const resource = must(offeredVolume(accept, record), "named volume in the offer");
    const isWritable = mounts.some((mount) => mount.name === name && mount.isWritable);
    addMounter(turn, record, { appId: spec.id, configVersion: spec.versionInfo.lastConfigChangeAt, isWritable });
    return {
      ...resource,
      disk: { ...resource.disk, volume: { container_path: sandboxPathOf(name), mode: isWritable ? "RW" : "RO" } },
    };
  });
  const uploads = mounts.flatMap(({ name, upload, containerPath }) => {
    if (upload === undefined) return [];
    const earlier = recentUploads(turn.state, name).filter((hash) => hash !== upload);
    return [[containerPath, { earlier, terms: uploadTermsOf(turn.state, name, upload) }] as const];
  });
  return { ...match, resources: [...match.resources, ...volumes], uploads: new Map(uploads) };
}

/** The record is stored before the offer is accepted, so no other launch creates the same volume. */
function create(turn: Turn, { role }: App, name: string, disk: Resource, { offer, operations }: Accept): void {
  const { random, frameworkId, config } = turn.state;
  const uuid = random.uuid();
  const record: NamedVolumeRecord = {
    instanceId: instanceIdOf(name, uuid),
    appId: name,
    frameworkId: must(frameworkId, "framework id"),
    role,
    agent: agentOfOffer(offer),
    volumes: [{ containerPath: sandboxPathOf(name), uuid, name, sizeMiB: disk.scalar?.value, isPending: true }],
    sinceMs: turn.nowMs,
  };
  putNamed(turn, record);
  operations.push(
    ...addVolumes({ id: name, role }, [disk], record.volumes, { ...record, principal: config.principal }).operations,
  );
  log(turn, "info", `Creating volume ${name} on ${offer.hostname}`);
}

/** Also forgets the mounters that have no task left. */
function addMounter(turn: Turn, record: NamedVolumeRecord, mounter: VolumeMounter): void {
  const { mountedBy = [], strayTaskIds = [], agent } = record;
  if (mountedBy.some(({ appId, configVersion }) => appId === mounter.appId && configVersion === mounter.configVersion)) return;
  const strayApps = new Set(strayTaskIds.map(appIdOfTask));
  const live = mountedBy.filter((one) => strayApps.has(one.appId) || liveInstancesOf(turn.state, one, agent.agentId).length > 0);
  putNamed(turn, { ...record, mountedBy: [...live, mounter] });
}
