import { fairSurplus } from "@mesolite/base";
import { recordHistory } from "../history/record-history.ts";
import { minPollIntervalMs, recordDeletion, requestCleanup } from "../instances/volume-records.ts";
import { topGroupOf } from "../runspec/app/named-mounts.ts";
import { resetDelay } from "../scaling/launch-backoff.ts";
import { dataStepsOf } from "../model/deployment.ts";
import { isIrreversible, isReplacing, partialCopiesOf, type VolumeOperationRecord } from "../model/volume-operation.ts";
import { wantRevive } from "../state/revive-state.ts";
import { storeKeys } from "../store-keys.ts";
import { log, setTimer, type Turn } from "../turn.ts";
import { pollWithin } from "../volumes/track-named.ts";
import { enterStep } from "./put-operation.ts";
import { recordVerification } from "./record-verification.ts";

/** The number of finished operations that are kept, for scheduled backups and for the others. It covers the largest request. */
const maxFinished = 250;

/** @returns false if it is too late, because the operation has ended or has switched to the new volumes */
export function cancelVolumeOperation(turn: Turn, { id }: Pick<VolumeOperationRecord, "id">): boolean {
  const record = turn.state.volumeOperations.active.get(id);
  if (!record || isIrreversible(record)) return false;
  endOperation(turn, record, "cancelled");
  return true;
}

/** Unless the operation has switched, its new volumes are destroyed, and the users continue with the old ones. */
export function endOperation(
  turn: Turn,
  record: VolumeOperationRecord,
  step: "done" | "failed" | "cancelled",
  message?: string,
): void {
  const { active, finished } = turn.state.volumeOperations;
  const { id, kind, target, principal, sets } = record;
  if (kind === "verify" && step !== "cancelled") recordVerification(turn, record, step === "done");
  discardCopies(turn, record);
  stopRequestingOffers(turn, record);
  const outcome = `${step === "done" ? "is done" : step === "failed" ? "failed" : "was cancelled"}${message ? `: ${message}` : ""}`;
  log(turn, step === "failed" ? "warn" : "info", `The ${kind} of ${target} (volume operation ${id}) ${outcome}`);
  const wasStopped = record.step === "stopping" || record.step === "finishing";
  if (wasStopped || record.holdsRuns || sets.some(({ current }) => !current)) resumeUsers(turn, record);
  for (const { owner } of sets)
    if (turn.state.volumes.retained.ofApp(owner).some(({ doubt }) => doubt)) turn.touchedApps.add(owner);
  for (const appId of record.stops.filter((one) => turn.state.root.apps.has(one))) {
    turn.touchedApps.add(appId);
    const detail = `it keeps its old volumes, because their ${kind} ${outcome}`;
    if (wasStopped) recordHistory(turn, appId, { code: "restarted", principal, detail });
  }
  enterStep(turn, { ...record, finishedAtMs: turn.nowMs }, step, message);
  for (const { plan } of step === "done" ? [] : turn.state.deployments.ofApps(record.stops))
    if (dataStepsOf(plan).some(({ operationId }) => operationId === id))
      setTimer(turn, `failed/${plan.id}`, turn.nowMs, { kind: "deploymentOverdue", deploymentId: plan.id });
  const similar = [...finished.values()].filter(({ isScheduled }) => !isScheduled === !record.isScheduled);
  for (const old of fairSurplus(similar, maxFinished, ({ target }) => topGroupOf(target))) {
    finished.delete(old.id);
    turn.persist(storeKeys.volumeOperation(old.id), undefined);
  }
  // The same fault would stop the other replicas too.
  if (step !== "failed" || kind !== "move") return;
  for (const later of [...active.values()].filter((one) => one.batch === record.batch && one.step === "waiting"))
    endOperation(turn, later, "cancelled", "The move of an earlier instance failed");
}

/** Destroys the new volumes, which no task has used. Their other reservations have no owner then, and are released too. */
export function discardCopies(turn: Turn, record: VolumeOperationRecord): void {
  for (const copy of partialCopiesOf(record)) {
    recordDeletion(turn, copy);
    requestCleanup(turn, copy);
    pollWithin(turn, minPollIntervalMs);
  }
}

/** Returns the key under which an operation waits for the offers of a role. */
export function offerRequestId({ id }: VolumeOperationRecord, role: string): string {
  return `${id} ${role}`;
}

export function stopRequestingOffers({ state }: Turn, record: VolumeOperationRecord): void {
  if (!isReplacing(record)) return;
  for (const role of [state.config.mesosRole, ...record.sets.map((set) => set.role)])
    state.volumes.cleanups.delete(offerRequestId(record, role));
}

/** The users are down, so neither a launch backoff nor the minimum interval between REVIVE calls may delay them. */
export function resumeUsers(turn: Turn, { stops, sets, migrations = [], dependants = [] }: VolumeOperationRecord): void {
  const { root, revive } = turn.state;
  for (const appId of [...stops, ...migrations, ...dependants]) if (root.apps.has(appId)) resetDelay(turn, appId);
  for (const { role } of sets) wantRevive(turn, role);
  revive.lastAtMs = -Infinity;
}
