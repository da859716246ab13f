/**
 * Runs the volume operations. A move, a restore and an import have the same steps: reserve new volumes, fill them while the users
 * run, stop the users, copy the last changes, switch, and start the users. Nothing writes to the old volumes but their users, and
 * no user gets the new ones before the switch. A failure at any step therefore only has to discard the new volumes.
 */
import { isWithinShare, unreachable } from "@mesolite/base";
import { requestKill } from "../instances/kill-service.ts";
import { scalarNames, wantedAmount } from "../matching/match-offer.ts";
import type { TransferReportedEvent } from "../messages.ts";
import { hasLiveTask, type Instance, isUnreachable } from "../model/instance.ts";
import { volumesExcept } from "../model/reservation.ts";
import {
  destinationOf,
  isIrreversible,
  isReplacing,
  machineOf,
  readsBackup,
  type VolumeOperationRecord,
} from "../model/volume-operation.ts";
import { topGroupOf } from "../runspec/app/named-mounts.ts";
import { isRunSpecId } from "../runspec/path-id.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { isKillRequested } from "../state/kill-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { setTimer, type Turn } from "../turn.ts";
import { recordBackup } from "../volume-backups/plan-backup.ts";
import { awaitUsers, healthyUsers } from "./await-users.ts";
import { hookProblem } from "./backup-hooks.ts";
import { destinationProblem, newerCopyProblem, partitionProblem } from "./check-destination.ts";
import { planMigrations } from "./dependent-migrations.ts";
import { endOperation, resumeUsers } from "./end-operation.ts";
import { nextTransfer, workerOf } from "./next-transfer.ts";
import { unsavedWarning } from "./operation-warnings.ts";
import { enterStep, putMessage, putOperation } from "./put-operation.ts";
import { advanceReserving } from "./reserve-volumes.ts";
import { restartIfAgentLost } from "./start-operations.ts";
import { switchVolumes } from "./switch-volumes.ts";
import { companionsOf, instanceSet, isAgentDown, keyOf, liveUsersOf, namedSet, usersOf } from "./volume-sets.ts";

/** Only timeouts and retries wait for this timer. Everything else continues in the step of its event. */
const checkIntervalMs = 1_000;
/** A team's limit for each kind of transfer. More would only compete for the same disk. */
const maxTransfersPerAgent = 2;
/** While the users run, the retries outlast the restart of a machine. While they are stopped, every retry is downtime. */
const retryDelaysMs = [500, 2_000, 5_000, 15_000, 30_000, 60_000, 60_000];
const finalRetryDelaysMs = [200, 1_000, 3_000];

/** A transfer continues on its agent during a failover, and the request for it is idempotent. */
function resumeTransfers({ state: { volumeOperations }, effects }: Turn): void {
  for (const { id, order } of volumeOperations.active.values())
    if (order) effects.push({ kind: "startTransfer", operationId: id, order });
  volumeOperations.hasResumed = true;
}

/** Called after every event. It does nothing unless an operation or one of its users has changed. */
export function advanceVolumeOperations(turn: Turn): void {
  const { volumeOperations: operations, hasRegistered } = turn.state;
  if (operations.active.size === 0 || !hasRegistered) return;
  if (!operations.hasResumed) resumeTransfers(turn);
  for (const appId of [...turn.touchedApps])
    for (const { id } of operations.find("user", appId)) advance(turn, operations.active.get(id));
  while (operations.isDue) {
    operations.isDue = false;
    const earlier = new Map<string, VolumeOperationRecord>();
    for (const record of operations.active.values()) {
      // Replicas restart one after another, but an app that does not start must not keep a later request from repairing it.
      const isAwaited = (other: VolumeOperationRecord | undefined): boolean =>
        other !== undefined && (other.step !== "starting" || (record.kind === "move" && other.kind === "move"));
      const sets = readsBackup(record) ? [] : record.sets;
      const awaited = sets.map(({ owner }) => earlier.get(owner)).find(isAwaited);
      for (const { owner } of sets) earlier.set(owner, record);
      if (awaited && record.step === "waiting")
        putMessage(turn, record, `Waiting for an earlier ${awaited.kind} of ${awaited.target}`);
      else advance(turn, record);
    }
    setTimer(turn, "volume-operations", turn.nowMs + checkIntervalMs, { kind: "volumeOperationCheck" });
  }
}

function advance(turn: Turn, record: VolumeOperationRecord | undefined): void {
  if (!record) return;
  const change = record.step === "starting" ? undefined : changeOf(turn.state, record);
  if (change !== undefined) return endOperation(turn, record, "failed", change);
  if (restartIfAgentLost(turn, record)) return;
  switch (record.step) {
    case "waiting":
      return void enterStep(turn, record, isReplacing(record) ? "reserving" : "copying");
    case "reserving":
      return advanceReserving(turn, record);
    case "copying":
      if (!runTransfers(turn, record)) return;
      return isReplacing(record) ? prepareStop(turn, record) : endOperation(turn, record, "done");
    case "stopping":
      return stopUsers(turn, record);
    case "finishing":
      return runTransfers(turn, record) ? finish(turn, record) : undefined;
    case "starting":
      if (!record.marksOldCopies) return awaitUsers(turn, record);
      return isAgentDown(turn.state, workerOf(record)) || runTransfers(turn, record) ? releaseUsers(turn, record) : undefined;
    case "planned":
    case "done":
    case "failed":
    case "cancelled":
      return;
    default:
      return unreachable(record.step);
  }
}

/** Returns an error message if the volumes are no longer as the operation found them. */
function changeOf(state: MarathonState, record: VolumeOperationRecord): string | undefined {
  // Retries would delay the restore that is likely to follow.
  if (!isReplacing(record) && isAgentDown(state, workerOf(record)))
    return `${destinationOf(record) ?? record.from} is not reachable`;
  for (const set of readsBackup(record) ? [] : record.sets) {
    const problem = isReplacing(record) ? undefined : hookProblem(state, set);
    if (problem !== undefined) return problem;
    if (set.hostPath) continue;
    const now = (set.isNamed ? namedSet(state, set.owner) : instanceSet(state, keyOf(set)))?.current?.volumes ?? [];
    const planned = set.current?.volumes ?? [];
    if (volumesExcept(planned, now).length > 0) return `A volume of ${set.owner} was deleted meanwhile`;
    if (isReplacing(record) && volumesExcept(now, planned).length > 0)
      return `${set.owner} got another volume meanwhile. Try again`;
  }
  return newerCopyProblem(state, record);
}

/** @returns whether the step has completed all its transfers */
function runTransfers(turn: Turn, record: VolumeOperationRecord): boolean {
  const { state, nowMs } = turn;
  const { kind, step, passes } = record;
  if (record.order || nowMs < (record.retryAtMs ?? 0)) return false;
  const agentId = workerOf(record);
  const similar = state.volumeOperations.find("agent", agentId).filter((other) => other.kind === kind);
  const own = similar.filter((other) => topGroupOf(other.sets[0]?.owner ?? "") === topGroupOf(record.sets[0]?.owner ?? ""));
  if (
    step === "copying" &&
    passes === 0 &&
    !["export", "import", "download"].includes(kind) &&
    !isWithinShare(own.length, similar.length, maxTransfersPerAgent)
  ) {
    putMessage(turn, record, "Waiting for other transfers on the same agent");
    return false;
  }
  const transfer = nextTransfer(state, record);
  const activity = transfer?.kind === "pull" ? `Getting the image ${transfer.image}` : undefined;
  const message = record.retryAtMs === undefined ? activity : record.message;
  if (transfer) putOperation(turn, { ...record, message, order: { id: state.random.uuid(), agentId, transfer } });
  return !transfer;
}

export function onTransferReported(turn: Turn, { operationId, transferId, status }: TransferReportedEvent): void {
  const { state, nowMs } = turn;
  const record = state.volumeOperations.active.get(operationId);
  if (record?.order?.id !== transferId) return;
  if (status.state === "running") {
    if (status.doneBytes > 0) putMessage(turn, record, undefined);
    return void state.volumeOperations.progress.set(operationId, status);
  }
  const { transfer } = record.order;
  const idle = { ...record, order: undefined, message: undefined };
  if (status.state === "failed") {
    const message = status.message ?? "The transfer failed";
    const delayMs = (record.step === "copying" || transfer.kind === "hostRestore" ? retryDelaysMs : finalRetryDelaysMs)[
      record.failures
    ];
    if (!status.isRetryable || delayMs === undefined)
      return transfer.kind === "outdate" ? releaseUsers(turn, record) : endOperation(turn, record, "failed", message);
    putOperation(turn, {
      ...idle,
      failures: record.failures + 1,
      retryAtMs: nowMs + delayMs,
      message: `Retrying after an error: ${message}`,
    });
    return setTimer(turn, `volume-operations/${operationId}`, nowMs + delayMs, { kind: "volumeOperationCheck" });
  }
  if (transfer.kind === "pull")
    return void putOperation(turn, { ...idle, pulledImages: [...(record.pulledImages ?? []), transfer.image] });
  if (transfer.kind !== "backup") return void putOperation(turn, { ...idle, passes: record.passes + 1 });
  const id = status.snapshotId;
  if (id === undefined) return endOperation(turn, record, "failed", "The agent did not report the ID of the backup");
  recordBackup(turn, { id, timeMs: nowMs, tags: transfer.tags });
  const warning = [status.message, unsavedWarning(state, record)].filter(Boolean).join(". ") || undefined;
  endOperation(turn, { ...record, backup: { id, time: timestampOf(nowMs) } }, "done", warning);
}

function isLost({ missing }: MarathonState, instance: Instance): boolean {
  return isUnreachable(instance) || missing.sinceMs.has(instance.agent?.agentId ?? "");
}

/** Returns an error message if the users could not start with the new volumes, because something has changed during the copy. */
function switchProblem(state: MarathonState, record: VolumeOperationRecord): string | undefined {
  const agent = record.sets[0]!.next!.agent;
  const problem = destinationProblem(state, record, agent) ?? partitionProblem(state, record);
  if (problem !== undefined || record.kind !== "move") return problem;
  const left = companionsOf(state, record.sets).find(({ current }) => current?.agent.agentId !== agent.agentId);
  if (left) return `The volumes of ${left.owner} must now move too. Try again`;
  const grown = usersOf(state, record.sets).find(({ id, spec, isJob }) => {
    const checked = record.checkedAmounts?.[id];
    return !isJob && spec.instances > 0 && scalarNames.some((name) => wantedAmount(spec, name) > (checked?.[name] ?? 0));
  });
  return grown && `${grown.id} now needs more resources than were reserved on ${machineOf(agent)}. Try again`;
}

/** Job runs and migrations are not interrupted, and the apps keep running until the last one has finished. */
function prepareStop(turn: Turn, record: VolumeOperationRecord): void {
  const { state } = turn;
  const problem = switchProblem(state, record);
  if (problem !== undefined) return endOperation(turn, record, "failed", problem);
  if (record.copiedFrom && usersOf(state, record.sets).every(({ id, isJob }) => isJob || awaitsItsStep(state, id)))
    return putMessage(turn, record, "Waiting for the earlier steps of the release");
  const mustFinish = ({ appId }: Instance): boolean => isRunSpecId(appId) || state.root.apps.get(appId)?.lifecycle === "once";
  const related = planMigrations(state, record);
  const migrating = (related.migrations ?? []).flatMap((id) => state.instances.ofApp(id)).filter(hasLiveTask);
  const run = [...instancesToStop(state, record), ...migrating].find((one) => mustFinish(one) && !isLost(state, one));
  if (run && !record.holdsRuns) return void putOperation(turn, { ...record, holdsRuns: true });
  if (run)
    return putMessage(turn, record, `Waiting for the ${isRunSpecId(run.appId) ? "job run" : "migration"} ${run.appId} to finish`);
  const stops = record.copiedFrom ? record.stops : usersOf(state, record.sets).map(({ id }) => id);
  enterStep(turn, { ...record, ...related, stops, wereHealthy: healthyUsers(state, record) }, "stopping");
}

/** The first action for a new app launches nothing, so it does not count. */
function awaitsItsStep({ deployments }: MarathonState, appId: string): boolean {
  return deployments
    .ofApp(appId)
    .some(({ lastSteps, stepIndex, early }) => (lastSteps.get(appId) ?? 0) > stepIndex && !early.has(appId));
}

function instancesToStop(state: MarathonState, { sets, copiedFrom }: VolumeOperationRecord): readonly Instance[] {
  const source = copiedFrom && state.instances.get(copiedFrom.instanceId);
  return [...liveUsersOf(state, sets), ...(source && hasLiveTask(source) ? [source] : [])];
}

/** The instances keep their goal, so they start again however the operation ends. */
function stopUsers(turn: Turn, record: VolumeOperationRecord): void {
  const { state } = turn;
  const live = instancesToStop(state, record);
  const reachable = live.filter((one) => !isLost(state, one));
  if (reachable.length < live.length && nextTransfer(state, record)?.kind === "copy")
    return endOperation(turn, record, "failed", `${record.from} is not reachable, so the last changes cannot be copied`);
  const dependants = (record.dependants ?? []).flatMap((id) => state.instances.ofApp(id));
  reachable.push(...dependants.filter((one) => hasLiveTask(one) && !isLost(state, one)));
  for (const { id } of reachable) if (!isKillRequested(state.kills, id)) requestKill(turn, id);
  if (reachable.length === 0) enterStep(turn, record, "finishing");
}

function finish(turn: Turn, record: VolumeOperationRecord): void {
  const problem = isIrreversible(record) ? undefined : switchProblem(turn.state, record);
  if (problem === undefined) switchVolumes(turn, record);
  else endOperation(turn, record, "failed", problem);
}

/** If the old agent has not responded, it is told when it next reports its volumes. */
function releaseUsers(turn: Turn, record: VolumeOperationRecord): void {
  resumeUsers(turn, enterStep(turn, { ...record, marksOldCopies: undefined }, "starting"));
}
