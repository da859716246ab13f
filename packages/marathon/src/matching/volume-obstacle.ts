import { hasLiveTask } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { type NamedMount, namedMountsOf } from "../runspec/app/named-mounts.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { specOf } from "../state/spec-of.ts";
import { hasSuccessor, liveWriters, replacedWriters } from "../state/volume-hand-over.ts";
import { isVolumeLost } from "../state/volume-reports.ts";
import type { NamedVolumeRecord } from "../state/volume-state.ts";
import { discoveredCopies } from "../state/volume-users.ts";

export interface VolumeObstacle {
  readonly name: string;
  readonly why: "lost" | "copies" | "role" | "split" | "resizing" | "previousWriter";
  readonly host?: string;
  /** The volume's role, or the volume that is on another agent. */
  readonly other?: string;
}

/** Returns why no agent can run a definition with its named volumes, until a user does something about it. */
export function lastingObstacle(state: Pick<MarathonState, "volumes">, spec: App): VolumeObstacle | undefined {
  let first: NamedVolumeRecord | undefined;
  for (const { name } of namedMountsOf(spec)) {
    const record = state.volumes.named.get(name);
    if (!record && discoveredCopies(state, name).length > 0) return { name, why: "copies" };
    if (!record) continue;
    const { agentId, host } = record.agent;
    if (isVolumeLost(state.volumes, agentId, record.volumes[0].uuid)) return { name, host, why: "lost" };
    if (record.role !== spec.role) return { name, host, why: "role", other: record.role };
    first ??= record;
    if (first.agent.agentId !== agentId) return { name, host, why: "split", other: first.appId };
  }
  return undefined;
}

/** Returns why the named volumes of a definition prevent its launch now, whatever is offered. */
export function volumeObstacle(state: MarathonState, spec: App): VolumeObstacle | undefined {
  return lastingObstacle(state, spec) ?? namedMountsOf(spec).flatMap((mount) => passingObstacle(state, spec, mount) ?? [])[0];
}

function passingObstacle(state: MarathonState, spec: App, { name, isWritable }: NamedMount): VolumeObstacle | undefined {
  const record = state.volumes.named.get(name);
  if (!record) return undefined;
  const { host } = record.agent;
  if (state.volumes.resizes.get(name)?.isHolding) return { name, host, why: "resizing" };
  const mustWait = isWritable && (record.strayTaskIds?.length || hasRival(state, spec, record));
  return mustWait ? { name, host, why: "previousWriter" } : undefined;
}

/** A task waits for the writers of other apps that it replaces, and for those of its own app if that allows no over-capacity. */
function hasRival(state: MarathonState, spec: App, record: NamedVolumeRecord): boolean {
  const isOwnSurplus = (id: string): boolean => id === spec.id && isAtCapacity(state, specOf(state, id) ?? spec);
  return (
    liveWriters(state, record, isOwnSurplus).length > 0 ||
    replacedWriters(state, spec, record).length > 0 ||
    hasSuccessor(state, spec, record)
  );
}

function isAtCapacity({ instances }: MarathonState, app: App): boolean {
  if (app.sidecar) return false; // `followOwner` limits its writers.
  return app.upgradeStrategy.maximumOverCapacity === 0 && instances.countWhere(app.id, hasLiveTask) >= app.instances;
}
