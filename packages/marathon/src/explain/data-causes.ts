import type { Cause, WithoutText } from "@mesolite/api";
import { escalatesAtMs } from "../instances/periodic-checks.ts";
import { type Instance, isScheduled, isUnreachable } from "../model/instance.ts";
import { isForeignAgent } from "../model/mismatch.ts";
import { machineOf } from "../model/volume-operation.ts";
import type { App } from "../runspec/app/app.ts";
import { volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { hostPathsOf } from "../state/host-paths.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { newerCopyOf, supersedes, isMarkedOutdated } from "../state/newer-copies.ts";
import { pendingCopiesOf } from "../state/release-copies.ts";
import { operationBlocking, operationBlockingAll, operationOfVolume } from "../state/volume-operation-state.ts";
import { isVolumeLost } from "../state/volume-reports.ts";
import { mountedVolumes } from "../volumes/mounted-volumes.ts";
import { volumesAtLaunch } from "../volumes/reuse-retained.ts";
import { startsEmptyAtMs } from "../volumes/settle-volumes.ts";

export type WaitsForData = WithoutText<Extract<Cause, { kind: "waitsForData" }>>;

/** The maximum number of agents to list. The first few are enough for the reader. */
const maxAgents = 10;

/** @param waitsForOffers whether the instances without a task are waiting only for offers */
export function dataCauses(state: MarathonState, app: App, waitsForOffers: boolean, nowMs: number): WaitsForData[] {
  const byAgent = new Map<string, WaitsForData>();
  for (const instance of state.instances.ofApp(app.id)) {
    const why = waitReasonOf(state, app, instance, waitsForOffers, nowMs);
    if (!why) continue;
    const { agentId = "", host = "" } = instance.agent ?? {};
    const key = `${agentId} ${why.why}`;
    const known = byAgent.get(key);
    if (!known && byAgent.size === maxAgents) continue;
    // A restore of the app would also replace the data of its other instances.
    const target = state.instances.countOf(app.id) === 1 ? app.id : instance.reservation?.volumes[0]?.uuid.slice(0, 8);
    const first = known ?? { kind: "waitsForData", instances: 0, agentId, host, taskId: instance.task?.id ?? "", target, ...why };
    byAgent.set(key, { ...first, instances: first.instances + 1 });
  }
  return [...byAgent.values(), ...namedDataCauses(state, app)];
}

/** Reports the named volumes that are lost, or whose agent is absent while instances need it. */
export function namedDataCauses(state: MarathonState, app: App): WaitsForData[] {
  const { volumes, instances, agents } = state;
  return volumeNamesOf(app).flatMap((name): WaitsForData[] => {
    const record = volumes.named.get(name);
    if (!record || refillOf(state, record.volumes) || newerCopyOf(state, name, record.volumes)) return [];
    const [{ agentId, host }, { uuid }] = [record.agent, record.volumes[0]];
    const { counted, scheduled, unreachable } = instances.tallyOf(app.id);
    const cause = { kind: "waitsForData", instances: counted, agentId, host, taskId: "", volume: name, target: name } as const;
    if (isVolumeLost(volumes, agentId, uuid))
      return [{ ...cause, ...whyMissing(state, agentId, record.volumes), volumeId: uuid }];
    return scheduled + unreachable > 0 && !agents.byId.has(agentId) ? [{ ...cause, why: "unreachable" }] : [];
  });
}

type Operation = ReturnType<typeof operationOfVolume>;

/** Reports the operation on an app's volumes that keeps one of its instances from running. */
export function operationCauses(
  state: MarathonState,
  app: App,
): WithoutText<Extract<Cause, { kind: "waitsForVolumeOperation" }>>[] {
  const { active } = state.volumeOperations;
  if (active.size === 0) return [];
  const copy = pendingCopiesOf(state, app.id).find(({ users }) => users.includes(app.id));
  let found = copy && active.get(copy.operationId);
  for (const instance of state.instances.ofApp(app.id)) found ??= awaitedOperation(state, app, instance);
  if (!found) return [];
  const { id: operationId, kind: operation, target, message, copiedFrom } = found;
  return [{ kind: "waitsForVolumeOperation", operationId, operation, target, message, copiesApp: copiedFrom?.appId }];
}

export function delayCauses(state: MarathonState, app: App): WithoutText<Extract<Cause, { kind: "volumeOperationDelayed" }>>[] {
  if (state.volumeOperations.active.size === 0) return [];
  const found = mountedVolumes(state, app)
    .flatMap(({ volume }) => state.volumeOperations.find("volume", volume.uuid))
    .find(({ step, message }) => step !== "waiting" && message !== undefined);
  if (!found) return [];
  const { id: operationId, kind: operation, target, message = "" } = found;
  return [{ kind: "volumeOperationDelayed", operationId, operation, target, message }];
}

export function newerCopyCauses(state: MarathonState, app: App): WithoutText<Extract<Cause, { kind: "newerVolumeCopy" }>>[] {
  const copies = [app.id, ...volumeNamesOf(app)]
    .flatMap((owner) => state.volumes.retained.ofApp(owner))
    .filter(({ doubt }) => doubt);
  return copies.slice(0, maxAgents).map(({ agent, doubt, volumes }) => {
    const older = mountedVolumes(state, app).find(({ volume }) => supersedes(volumes, [volume]));
    const newer = volumes.find((one) => !older || supersedes([one], [older.volume]));
    // A restore of the app copies all volumes of its only instance together.
    const isWhole = volumes.length > 1 && state.instances.countOf(app.id) === 1;
    const target = isWhole || !older ? app.id : older.volume.uuid.slice(0, 8);
    return {
      kind: "newerVolumeCopy",
      host: machineOf(agent),
      volumeId: newer?.uuid ?? "",
      target,
      needsChoice: doubt === "conflicting",
    };
  });
}

export function oldCopyCauses(state: MarathonState, app: App): WithoutText<Extract<Cause, { kind: "oldVolumeCopy" }>>[] {
  const found = mountedVolumes(state, app).find(
    ({ owner, volume }) =>
      isMarkedOutdated(state, [volume]) && !newerCopyOf(state, owner.appId, [volume]) && !refillOf(state, [volume]),
  );
  return found ? [{ kind: "oldVolumeCopy", host: machineOf(found.owner.agent), volumeId: found.volume.uuid }] : [];
}

export function divergedCauses(state: MarathonState, app: App): WithoutText<Extract<Cause, { kind: "divergedCopy" }>>[] {
  return [app.id, ...volumeNamesOf(app)]
    .flatMap((owner) => state.volumes.retained.ofApp(owner))
    .filter(({ divergence }) => divergence === "written")
    .slice(0, maxAgents)
    .map(({ agent, volumes }) => ({ kind: "divergedCopy", host: machineOf(agent), volumeId: volumes[0]?.uuid ?? "" }));
}

function awaitedOperation(state: MarathonState, app: App, instance: Instance): Operation {
  if (instance.goal !== "Running" || !(isScheduled(instance) || isUnreachable(instance))) return undefined;
  const named = volumeNamesOf(app).flatMap((name) => state.volumes.named.get(name)?.volumes ?? []);
  const volumes = [
    ...(instance.reservation?.volumes ?? []),
    ...named,
    ...hostPathsOf(state, [app]).map(({ id }) => ({ uuid: id })),
  ];
  return operationBlocking(state, instance) ?? operationBlockingAll(state, app) ?? refillOf(state, volumes);
}

/** Returns the restore or import that replaces one of the volumes, and therefore makes their loss irrelevant. */
function refillOf(state: MarathonState, volumes: readonly { readonly uuid: string }[]): Operation {
  return volumes
    .map(({ uuid }) => operationOfVolume(state, uuid))
    .find((one) => one?.kind === "restore" || one?.kind === "import");
}

type WaitReason = Pick<WaitsForData, "why" | "leftMs" | "mismatches" | "volumeId" | "isAgentGone" | "diskProblem">;

function whyMissing(
  { volumes: { reports } }: MarathonState,
  agentId: string,
  lost: readonly { readonly uuid: string }[],
): WaitReason {
  const diskProblem = lost.map(({ uuid }) => reports.get(uuid)?.diskProblem).find(Boolean);
  return { why: "missing", isAgentGone: reports.ofAgent(agentId) === "gone", diskProblem };
}

function lossOf(state: MarathonState, app: App, instance: Instance, nowMs: number): WaitReason | undefined {
  const agentId = instance.agent?.agentId ?? "";
  const all = volumesAtLaunch(state, app, instance);
  const lost = all.filter(({ uuid }) => isVolumeLost(state.volumes, agentId, uuid));
  if (lost.length === 0) return undefined;
  const atMs = Math.min(startsEmptyAtMs(state, app, instance), escalatesAtMs(state, instance));
  return {
    ...whyMissing(state, agentId, lost),
    // Wiping the instance is one command for all its volumes, but it would also destroy those that still exist.
    volumeId: lost.length > 1 && lost.length === all.length ? undefined : lost[0]?.uuid,
    leftMs: atMs === Infinity ? undefined : Math.max(0, atMs - nowMs),
  };
}

function waitReasonOf(
  state: MarathonState,
  app: App,
  instance: Instance,
  waitsForOffers: boolean,
  nowMs: number,
): WaitReason | undefined {
  if (!instance.reservation || instance.goal !== "Running" || awaitedOperation(state, app, instance)) return undefined;
  if (newerCopyOf(state, app.id, instance.reservation.volumes)) return undefined;
  if (isMarkedOutdated(state, instance.reservation.volumes)) return undefined;
  const loss = lossOf(state, app, instance, nowMs);
  if (loss) return loss;
  if (isUnreachable(instance)) {
    const atMs = escalatesAtMs(state, instance);
    return atMs === Number.POSITIVE_INFINITY ? { why: "unreachable" } : { why: "unreachable", leftMs: Math.max(0, atMs - nowMs) };
  }
  if (!waitsForOffers || !isScheduled(instance)) return undefined;
  const last = state.queue.get(instance.appId)?.stats.lastOffers.get(instance.agent?.agentId ?? "");
  const mismatches = last?.mismatches.filter((mismatch) => !isForeignAgent(mismatch)) ?? [];
  return mismatches.length > 0 ? { why: "doesNotFit", mismatches } : { why: "notOffered" };
}
