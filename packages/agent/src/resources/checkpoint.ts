import {
  checkpointedOf,
  containsResources,
  isPersistentVolume,
  isSameVolume,
  normalize,
  rangesTotal,
  type Resources,
  resourcesEqual,
  toPostRefinement,
  unallocate,
  validateResources,
  withCheckpointed,
  scalarTotal,
} from "@mesolite/resources";
import { AgentInfo, type internal } from "@mesolite/wire";
import { destroyedPath, isMount, volumePath } from "../containers/task-volumes.ts";
import { reregister } from "../registration/registration.ts";
import { advertisedInfo, withoutClaimed } from "../state/advertised-info.ts";
import type { AgentState } from "../state/agent-state.ts";
import type { CheckpointedResources, VolumeStep } from "../state/checkpointed-resources.ts";
import { log, put, setTimer, type Turn } from "../state/turn.ts";
import { encodeCheckpointedResources } from "../store/agent-checkpoint.ts";
import { agentInfoKey, isUsableId, checkpointedResourcesKey } from "../store/store-keys.ts";

/** Returns the agent's total resources, with reservations and volumes applied. */
export function totalOf({ info, kept }: Pick<AgentState, "info" | "kept">): Resources {
  const given = info.resources ?? [];
  const total = withCheckpointed(given, kept.resources);
  return total.ok ? total.value : given; // `total` should never be an error, because the resources were validated when they were checkpointed and when the agent started.
}

/**
 * Handles the legacy message with which a master sends the full set of reservations and volumes instead of individual operations.
 * The set is persisted first. Then new volumes get a directory, and omitted volumes are deleted with their data.
 */
export function onCheckpointResources(turn: Turn, body: internal.CheckpointResourcesMessage): void {
  const { state } = turn;
  const resources = normalize(unallocate(toPostRefinement(body.resources ?? [])));
  if (resourcesEqual(resources, state.kept.resources)) return; // A duplicate.
  if (body.before && !resourcesEqual(normalize(toPostRefinement(body.before.resources ?? [])), state.kept.resources)) {
    log(turn, "warn", "The master's record of this agent's reservations and volumes is out of date: registering again");
    return reregister(turn);
  }
  const problem = checkpointResources(turn, resources);
  if (problem !== undefined) log(turn, "error", `Ignoring CheckpointResourcesMessage: ${problem}`);
}

/**
 * Checkpoints the reservations and volumes.
 * @returns an error message if they are invalid for this agent, in which case nothing changes
 */
export function checkpointResources(turn: Turn, resources: Resources): string | undefined {
  const { kept } = turn.state;
  const problem = checkpointProblem(turn.state, resources);
  if (problem !== undefined) return problem;
  const steps = volumeSteps(turn, kept.resources, resources);
  saveCheckpointed(turn, { ...kept, resources, steps: [...kept.steps, ...steps] });
  if (steps.length > 0) turn.effects.push({ kind: "arrangeVolumes", steps });
  turn.state.unclaimedVolumes = withoutClaimed(turn.state.unclaimedVolumes, turn.state.kept);
  if (changedInfo(turn.state)) setTimer(turn, "diskWatch", turn.nowMs + refreshDelayMs, { kind: "diskWatchDue" });
  return undefined;
}

/** Reregistering immediately would invalidate the launch that usually follows an operation. */
const refreshDelayMs = 1_000;

/** Reregisters if overcommitted resources have been unreserved, unclaimed volumes have been claimed, or Docker has returned. */
export function refreshInfo(turn: Turn): void {
  const info = turn.state.phase === "running" ? changedInfo(turn.state) : undefined;
  if (!info) return;
  turn.state.info = info;
  put(turn, agentInfoKey, AgentInfo.encode(info));
  reregister(turn);
}

/** A registration in progress keeps its info, because the master may confirm an earlier attempt. `refreshInfo` follows it. */
export function onDockerChanged(turn: Turn, isFailing: boolean): void {
  const { state } = turn;
  state.isDockerFailing = isFailing;
  if (state.phase === "recovering") state.info = changedInfo(state) ?? state.info;
  else refreshInfo(turn);
}

function changedInfo(state: AgentState): AgentInfo | undefined {
  const { resources, attributes } = advertisedInfo(state);
  const hasSameGpus = scalarTotal(resources ?? [], "gpus") === scalarTotal(state.info.resources ?? [], "gpus");
  return hasSameGpus && JSON.stringify(attributes) === JSON.stringify(state.info.attributes)
    ? undefined
    : { ...state.info, resources, attributes };
}

/**
 * Whether a task uses reservations or volumes that this agent does not have, or unreserved ports that it has reserved. This can
 * happen if the agent never received the master's message that changes them.
 */
export function usesUnknownResources({ kept }: AgentState, resources: Resources): boolean {
  const all = toPostRefinement(resources);
  if (unallocate(checkpointedOf(all)).some((used) => !containsResources(kept.resources, [used]))) return true;
  const ports = rangesTotal(
    all.filter(({ reservations }) => !reservations?.length),
    "ports",
  );
  return rangesTotal(kept.resources, "ports").some((held) =>
    ports.some(({ begin, end }) => begin <= held.end && held.begin <= end),
  );
}

function checkpointProblem({ info }: AgentState, resources: Resources): string | undefined {
  const problem = validateResources(resources);
  if (problem !== undefined) return problem;
  const unusable = resources.find(({ disk }) => disk?.persistence && !isUsableId(disk.persistence.id));
  if (unusable) return `'${unusable.disk?.persistence?.id}' is not a valid volume ID: it must be usable as a directory name`;
  const total = withCheckpointed(info.resources ?? [], resources);
  return total.ok ? undefined : total.error;
}

function volumeSteps({ random, state }: Turn, before: Resources, after: Resources): readonly VolumeStep[] {
  const { workDir } = state.config;
  const without = (volumes: Resources, others: Resources): Resources =>
    volumes.filter((volume) => isPersistentVolume(volume) && !others.some((other) => isSameVolume(volume, other)));
  const removed = without(before, after).map((volume): VolumeStep => {
    const id = random.uuid();
    return {
      kind: "remove",
      id,
      path: volumePath(workDir, volume),
      to: destroyedPath(workDir, volume, id),
      isMount: isMount(volume),
    };
  });
  const made = without(after, before).map((volume): VolumeStep => ({
    kind: "make",
    id: random.uuid(),
    path: volumePath(workDir, volume),
  }));
  return [...removed, ...made];
}

function saveCheckpointed(turn: Turn, kept: CheckpointedResources): void {
  turn.state.kept = kept;
  put(turn, checkpointedResourcesKey, encodeCheckpointedResources(kept));
}

/** After a restart, repeats the changes to volume directories that were persisted but may not have been performed. */
export function resumeVolumes(turn: Turn): void {
  const { steps, removing } = turn.state.kept;
  if (steps.length > 0) turn.effects.push({ kind: "arrangeVolumes", steps });
  for (const path of removing) turn.effects.push({ kind: "removePath", path });
}

/**
 * Retries the creation and removal of volume directories, which may have failed while the disk was full. A pending creation is
 * skipped if the volume has since been destroyed, and a pending removal is skipped if the volume has been created again.
 */
export function retryVolumeSteps(turn: Turn): void {
  const { kept, config } = turn.state;
  const inUse = new Set(kept.resources.filter(isPersistentVolume).map((volume) => volumePath(config.workDir, volume)));
  const steps = kept.steps.filter(({ kind, path }) => inUse.has(path) === (kind === "make"));
  if (steps.length > 0) turn.effects.push({ kind: "arrangeVolumes", steps });
}

/**
 * @param done the IDs of the completed directory changes. Failed changes are retried when the agent next starts, and until then
 * no task can use the affected volume
 */
export function onVolumesArranged(turn: Turn, done: readonly string[], problems: readonly string[]): void {
  const { kept } = turn.state;
  for (const problem of problems) log(turn, "error", `Failed to create or remove a persistent volume: ${problem}`);
  const finished = kept.steps.filter(({ id }) => done.includes(id));
  if (finished.length === 0) return;
  const moved = finished.flatMap((step) => (step.kind === "remove" ? [step.to] : []));
  saveCheckpointed(turn, {
    ...kept,
    steps: kept.steps.filter(({ id }) => !done.includes(id)),
    removing: [...kept.removing, ...moved],
  });
  for (const path of moved) turn.effects.push({ kind: "removePath", path });
}

/** @returns whether the path belonged to a destroyed volume. A failed deletion is retried at the next start */
export function onVolumeRemoved(turn: Turn, path: string, error: string | undefined): boolean {
  const { kept } = turn.state;
  if (!kept.removing.includes(path)) return false;
  if (error === undefined) saveCheckpointed(turn, { ...kept, removing: kept.removing.filter((other) => other !== path) });
  else log(turn, "warn", `Could not delete the destroyed volume ${path} yet: ${error}`);
  return true;
}
