/** The conditions for an agent to get the volumes, other than its free resources. */
import { labelOf } from "@mesolite/base";
import { constraintMismatches } from "../matching/match-offer.ts";
import { networkMismatches } from "../matching/network-mismatches.ts";
import { platformMismatches } from "../matching/platform-mismatches.ts";
import { type PlacedInstance, placedInstances } from "../matching/placed-instances.ts";
import { type AgentInfo, isUnreachable } from "../model/instance.ts";
import type { Mismatch } from "../model/mismatch.ts";
import { machineOf, readsBackup, type VolumeOperationRecord } from "../model/volume-operation.ts";
import { mobilityOf } from "../relocation/mobility.ts";
import type { App } from "../runspec/app/app.ts";
import { hasNamedVolumes } from "../runspec/app/named-mounts.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { newerCopyOf, isMarkedOutdated } from "../state/newer-copies.ts";
import { isAgentAbsent, isAgentDown, keyOf, liveUsersOf, usersOf } from "./volume-sets.ts";

export function homeOf({ sets }: VolumeOperationRecord): AgentInfo | undefined {
  return sets.find(({ current }) => current)?.current?.agent;
}

/** Returns the instances that constraints are evaluated against: those that the operation leaves where they are. */
export function remainingOf(state: MarathonState, { sets }: VolumeOperationRecord, spec: App): PlacedInstance[] {
  if (hasNamedVolumes(spec) || spec.constraints.length === 0) return [];
  return placedInstances(state, spec).filter(({ id }) => !sets.some((set) => keyOf(set) === id));
}

export function destinationProblem(state: MarathonState, record: VolumeOperationRecord, agent: AgentInfo): string | undefined {
  if (state.evacuations.has(agent.agentId)) return `${machineOf(agent)} is being drained`;
  if (isAgentDown(state, agent.agentId)) return `${machineOf(agent)} is not reachable`;
  if (agent.agentId === homeOf(record)?.agentId || readsBackup(record)) return undefined;
  for (const { id, spec } of usersOf(state, record.sets)) {
    const [mismatch] = [
      ...constraintMismatches(spec, agent, remainingOf(state, record, spec), state.homeRegion),
      ...platformMismatches(state.config, spec, state.agents.byId.get(agent.agentId)?.agent ?? agent),
      ...networkMismatches(state.config, spec, state.agents.byId.get(agent.agentId)?.ip),
    ];
    if (mismatch) return `${id} cannot run on ${machineOf(agent)}: ${unfitText(mismatch)}`;
  }
  return undefined;
}

/** Host data stays behind only with the consent of a drain, or in a restore after its machine was lost. */
export function hostDataProblem(state: MarathonState, record: VolumeOperationRecord): string | undefined {
  const home = homeOf(record);
  if (!home || home.agentId === record.to?.agentId || state.evacuations.get(home.agentId)?.leaveData) return undefined;
  if (record.kind !== "move" && (isAgentDown(state, home.agentId) || !state.agents.byId.has(home.agentId))) return undefined;
  for (const { id, spec } of record.stops.length > 0 ? usersOf(state, record.sets) : []) {
    const paths = mobilityOf(spec).hostData.join(",");
    if (paths === "") continue;
    const remedy = `\`mesolite drain ${machineOf(home)} --move-volumes --leave-data\`, or give it the label ${labelOf("portablePaths")}=${paths}`;
    return `${id} also writes to ${paths} on ${machineOf(home)}, which cannot move. To leave that data behind, run ${remedy}`;
  }
  return undefined;
}

/** Returns the machine of the replaced data if its users may be running there, and cannot be stopped. */
export function unreachableHome(state: MarathonState, record: VolumeOperationRecord): string | undefined {
  const home = homeOf(record);
  if (!home || (record.kind !== "restore" && record.kind !== "import")) return undefined;
  // A new leader knows the agents only after its first poll.
  const isAbsent = (state.volumes.hasPolled ? isAgentAbsent : isAgentDown)(state, home.agentId);
  const mayRun = liveUsersOf(state, record.sets).some(isUnreachable) || (isAbsent && record.stops.length > 0);
  return mayRun ? machineOf(home) : undefined;
}

export function partitionText(machine: string): string {
  return `${machine} is not reachable. Make sure that it is powered off: if it is only cut off, its tasks keep running, and both copies accept writes`;
}

export function partitionProblem(state: MarathonState, record: VolumeOperationRecord): string | undefined {
  const machine = record.request.machineIsOff === false ? unreachableHome(state, record) : undefined;
  return machine && `${partitionText(machine)}. Then repeat the ${record.kind}, and confirm that`;
}

/** An operation would make outdated data the latest copy or backup. A restore from a source that the user has named settles the doubt. */
export function newerCopyProblem(state: MarathonState, { kind, request, sets }: VolumeOperationRecord): string | undefined {
  for (const set of kind === "export" || readsBackup(request) || request.from !== undefined ? [] : sets) {
    const newer = newerCopyOf(state, set.owner, set.current?.volumes);
    if (
      !newer &&
      (kind === "move" || kind === "backup") &&
      isMarkedOutdated(state, set.current?.volumes) &&
      usersOf(state, [set]).length > 0
    )
      return `${set.owner} has only an old copy of its data. The machine with the newer copy has not returned`;
    if (!newer || (kind === "backup" && newer.doubt === "conflicting" && liveUsersOf(state, [set]).length > 0)) continue;
    const user = usersOf(state, [set])[0]?.id;
    const advice = user === undefined ? "`mesolite volumes` lists it" : `\`mesolite explain ${user}\` shows how to choose one`;
    return `A newer copy of the data of ${set.owner} was found on ${machineOf(newer.agent)}. ${advice}`;
  }
  return undefined;
}

export function unfitText(mismatch: Mismatch): string {
  if ("needsPlatform" in mismatch) return "it has another architecture than the stored image, or cannot load it";
  if (mismatch.reason === "UnfulfilledConstraint")
    return mismatch.needsNetwork
      ? "it is not on the cluster network"
      : mismatch.needsDocker
        ? "it cannot run images"
        : `constraint ${mismatch.constraint.join(" ")} is not met`;
  if (mismatch.reason === "InsufficientPorts" && mismatch.missing.length > 0) return `port ${mismatch.missing[0]} is not free`;
  if ("available" in mismatch) {
    const resource = mismatch.reason.replace("Insufficient", "").replace("Network", "").toLowerCase();
    return `not enough ${resource} (needs ${mismatch.wanted}, offered ${mismatch.available})`;
  }
  if (mismatch.reason === "AgentMaintenance") return "isDiskFull" in mismatch ? "its disk is full" : "it is in maintenance";
  if (mismatch.reason === "DeclinedScarceResources") return "it is set aside for apps that request GPUs";
  return mismatch.reason === "UnfulfilledRole" ? "its free resources are reserved" : "its release does not support volumes";
}
