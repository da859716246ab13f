import { must, unreachable, type Core } from "@mesolite/base";
import { type ChangeState, newChangeState } from "./api/change-state.ts";
import { continueChange, performWrite, queueChange, resumeAfterAgentList, rollBackOverdue } from "./api/perform-change.ts";
import { onImagesChanged } from "./api/images-changed.ts";
import { onSecretKeysChanged, storeReencryption } from "./api/rotate-secret-keys.ts";
import { recordUsage } from "./autoscale/instance-usage.ts";
import { recordRequestRates } from "./autoscale/request-rates.ts";
import { makeAutoscaleDecisions, startAutoscaleRound, updateAutoscaler } from "./autoscale/run-autoscalers.ts";
import { withAcls } from "./config.ts";
import { onPauseEnded } from "./deployments/promote.ts";
import { resumeDeployments } from "./deployments/run-deployments.ts";
import { advanceDrain, onAgentChecked, resumeDrains } from "./evacuation/run-drains.ts";
import { onHealthCheckDue, onHealthProbed } from "./health/health-checks.ts";
import { retryKills } from "./instances/kill-service.ts";
import { checkOverdue, checkScale, checkUnreachable, overdueInitialDelayMs } from "./instances/periodic-checks.ts";
import { queueReturnedAgents, reconcile, reconcileReturnedAgents, reconcileUnconfirmed } from "./instances/reconcile.ts";
import { decommission, expungeInstance, retire } from "./instances/update-instance.ts";
import { onCronTimer, onClockSet, setCronTimer } from "./jobs/cron-scheduler.ts";
import { resumeScheduledApps } from "./jobs/scheduled-apps.ts";
import { onRunStartDue, setStartDeadline } from "./jobs/start-run.ts";
import { resumeExpiries } from "./releases/expire-project.ts";
import { onBackoffEnded } from "./scaling/launch-backoff.ts";
import { refreshLaunchTokens } from "./launch-queue/launch-tokens.ts";
import { onReviveTimer } from "./launch-queue/revive.ts";
import { onRequestTimer } from "./launch-queue/send-requests.ts";
import type { MarathonEffect, MarathonEvent, MarathonTimer, ProbeResult } from "./messages.ts";
import { hasLiveTask, isScheduled } from "./model/instance.ts";
import { canDecrypt } from "./model/stored-secret.ts";
import { recordPostgresVersion } from "./objections/database-versions.ts";
import { completeProbe } from "./probes/probe-queue.ts";
import { onReadinessCheckDue, onReadinessProbed } from "./probes/readiness-checks.ts";
import { watchHealth } from "./probes/watch-health.ts";
import { recoverState } from "./recover.ts";
import { isResident } from "./runspec/app/resident.ts";
import { onHostPathsChecked } from "./scheduler/host-paths-checked.ts";
import { onNetworkChanged } from "./scheduler/network-changed.ts";
import { onCallFailed, onDisconnected, onSchedulerEvent, subscribe } from "./scheduler/scheduler-events.ts";
import { onVolumesMeasured } from "./scheduler/volumes-measured.ts";
import { pruneEarlierValues, resumeEarlierValues } from "./secrets/keep-earlier-values.ts";
import { onCertificatesChecked, storeAcmeChange } from "./secrets/record-certificates.ts";
import { continueIndexingClaims, republishNetworks, startIndexingClaims } from "./services/publish-services.ts";
import { resumeEndpoints } from "./services/resume-endpoints.ts";
import {
  continueKillingReleased,
  onDrainTimedOut,
  onWatchClosed,
  onWatcherExpired,
  onWatchOpened,
  onWatchReported,
  resumeWatchers,
} from "./services/watchers.ts";
import { settle } from "./settle.ts";
import { runToCompletion, type Sliced } from "./slices.ts";
import type { MarathonState } from "./state/marathon-state.ts";
import { storeKeys } from "./store-keys.ts";
import { readStoredRecords, type StoredRecords } from "./stored-records.ts";
import { log, setTimer, Turn } from "./turn.ts";
import { awaitMissingData } from "./volume-operations/await-missing-data.ts";
import { onBackupsChecked } from "./volume-backups/run-schedule.ts";
import { confirmListed, reserveFromOffers } from "./volume-operations/reserve-volumes.ts";
import { onTransferReported } from "./volume-operations/run-operations.ts";
import { startVolumeOperations } from "./volume-operations/start-operations.ts";
import { unreserveOnDrained } from "./volume-operations/switch-volumes.ts";
import { onReservationsListed, pollReservations } from "./volumes/poll-reservations.ts";

/** Marathon as a state machine. It keeps applications running through the Mesos v1 scheduler API. */
export class Marathon implements Core<MarathonEvent, MarathonEffect> {
  #state: MarathonState | undefined;
  readonly #changes = newChangeState();
  #preloaded: StoredRecords | undefined;

  /** The state that read requests use. Available after the first event. */
  get state(): MarathonState {
    return must(this.#state, "Marathon's state (before the first event)");
  }

  /** Prepares the index of claims for reads and changes. This only fills a cache, so a driver may run it between steps. */
  *indexClaims(): Sliced<void> {
    if (this.#state) yield* this.#state.root.tally.indexClaims();
  }

  /**
   * Parses the store that the `started` event will contain. This is optional. Without it, that one step parses all instances, which
   * takes longer than a ZooKeeper session lasts if there are a million.
   */
  *preload(recovered: ReadonlyMap<string, Uint8Array>): Sliced<void> {
    this.#preloaded = yield* readStoredRecords(recovered);
  }

  step(event: MarathonEvent, nowMs: number): readonly MarathonEffect[] {
    if (event.kind === "started") return this.#start(event, nowMs);
    return this.#step(nowMs, (turn) => handle(turn, event, this.#changes));
  }

  #start({ config, seed, recovered }: StartedEvent, nowMs: number): readonly MarathonEffect[] {
    const records = this.#preloaded?.recovered === recovered ? this.#preloaded : runToCompletion(readStoredRecords(recovered));
    this.#preloaded = undefined;
    this.#state = recoverState(config, seed, records, nowMs);
    return this.#step(nowMs, (turn) => onStarted(turn, records));
  }

  #step(nowMs: number, apply: (turn: Turn) => void): readonly MarathonEffect[] {
    this.state.steps++;
    const turn = new Turn(this.state, nowMs);
    apply(turn);
    settle(turn);
    return turn.finish();
  }
}

type StartedEvent = Extract<MarathonEvent, { readonly kind: "started" }>;

function handle(turn: Turn, event: Exclude<MarathonEvent, StartedEvent>, changes: ChangeState): void {
  switch (event.kind) {
    case "schedulerEvent":
      onSchedulerEvent(turn, event.event);
      return event.event.offers && reserveFromOffers(turn, event.event.offers.offers ?? []);
    case "schedulerDisconnected":
      return onDisconnected(turn);
    case "schedulerCallFailed":
      return onCallFailed(turn, event);
    case "agentChecked":
      return onAgentChecked(turn, event);
    case "apiRequest":
      return performWrite(changes, turn, event);
    case "probeFinished":
      return onProbeFinished(turn, event.probeId, event.result);
    case "reservationsListed":
      onReservationsListed(turn, event.agents);
      confirmListed(turn, event.agents);
      unreserveOnDrained(turn, event.agents);
      return resumeAfterAgentList(changes, turn);
    case "missingAgentsListed":
      queueReturnedAgents(turn, new Set(event.agents.map(({ id }) => id)));
      turn.state.missing = {
        sinceMs: new Map(event.agents.map(({ id, sinceMs }) => [id, sinceMs])),
        removalPause: event.removalPause,
        ...(turn.state.isAdopted && { awaited: new Set(event.agents.filter((one) => one.awaitsAdoption).map(({ id }) => id)) }),
      };
      turn.state.instances.setMissingAgents(new Set(turn.state.missing.sinceMs.keys()));
      return turn.publish("missing_agents_changed", { missing: event.agents.length });
    case "backupsChecked":
      awaitMissingData(turn);
      return onBackupsChecked(turn, event, startVolumeOperations);
    case "transferReported":
      return onTransferReported(turn, event);
    case "usageMeasured":
      return recordUsage(turn, event);
    case "volumesMeasured":
      return onVolumesMeasured(turn, event);
    case "hostPathsChecked":
      return onHostPathsChecked(turn, event);
    case "clockSet":
      return onClockSet(turn, event.aheadMs);
    case "aclsChanged":
      turn.state.config = withAcls(turn.state.config, event.acls);
      return republishNetworks(turn);
    case "networkChanged":
      return onNetworkChanged(turn, event.network);
    case "imagesChanged":
      return onImagesChanged(turn, event);
    case "acmeRecordChanged":
      storeAcmeChange(turn, event.change);
      return void turn.effects.push({ kind: "reply", requestId: event.requestId, status: 204 });
    case "secretKeysChanged":
      return onSecretKeysChanged(turn, event.keyIds);
    case "recordsReencrypted":
      for (const record of event.records) storeReencryption(turn, record);
      return void turn.effects.push({ kind: "reply", requestId: event.requestId, status: 204 });
    case "postgresInspected":
      return recordPostgresVersion(turn, event.digests, event.version);
    case "certificatesChecked":
      return onCertificatesChecked(turn, event);
    case "eventStreamAttached":
      return turn.onBehalfOf(event.principal, () =>
        turn.publish("event_stream_attached", { remoteAddress: event.remoteAddress }),
      );
    case "eventStreamDetached":
      return turn.onBehalfOf(event.principal, () =>
        turn.publish("event_stream_detached", { remoteAddress: event.remoteAddress }),
      );
    case "watchOpened":
      return onWatchOpened(turn, event.watcher);
    case "watchClosed":
      return onWatchClosed(turn, event.watcherId);
    case "watchReported":
      recordRequestRates(turn, event.watcherId, event.report);
      return onWatchReported(turn, event.watcherId, event.report);
    case "timer":
      return onTimer(turn, event.timer, changes);
    default:
      return unreachable(event);
  }
}

/**
 * Recovers after a start: resumes pending kills and deployments, and schedules reconciliation with the master. Recovery kills
 * only the instances that were already being stopped.
 */
function onStarted(turn: Turn, { migrated }: StoredRecords): void {
  const { state, nowMs } = turn;
  const { config } = state;
  if (state.frameworkId === undefined && [...state.instances.all()].some(hasLiveTask)) {
    turn.effects.push({ kind: "exit", code: 108, message: lostFrameworkId });
    return;
  }
  for (const { key, value } of migrated) turn.persist(key, value);
  startIndexingClaims(turn);
  resumeWatchers(turn);
  resumeEndpoints(turn);
  awaitMissingData(turn);
  for (const instance of [...state.instances.all()]) {
    turn.touchedApps.add(instance.appId);
    if (instance.goal === "Decommissioned") decommission(turn, instance);
    if (instance.goal === "Stopped") retire(turn, instance);
    if (instance.condition === "Running") watchHealth(turn, instance);
    // If the store was restored from an older copy, an instance that appears unplaced may already have volumes on an agent.
    // Replace it with an instance that has a new ID, so that a second set of volumes is not created under the same ID.
    const isUnplaced = isScheduled(instance) && !instance.reservation;
    if (isUnplaced && isResident(state.root.apps.get(instance.appId) ?? {})) expungeInstance(turn, instance);
  }
  logUndecryptableSecrets(turn);
  resumeDeployments(turn);
  for (const { id, autoscale } of state.root.apps.values()) if (autoscale) updateAutoscaler(turn, id);
  for (const active of state.jobs.runs.all()) {
    turn.touchedApps.add(active.spec.id);
    setStartDeadline(turn, active);
  }
  resumeScheduledApps(turn);
  resumeExpiries(turn);
  resumeEarlierValues(turn);
  setCronTimer(turn);
  resumeDrains(turn);
  turn.persist(storeKeys.root, state.root.version);
  turn.persist(storeKeys.healthRecordedAfter, state.healthRecordedAfter);
  turn.persist(storeKeys.accessRulesCheckedAfter, state.accessRulesCheckedAfter);
  setTimer(turn, "scale-check", nowMs + config.scaleAppsInitialDelayMs, { kind: "scaleCheck" });
  setTimer(turn, "reconcile", nowMs + config.reconciliationInitialDelayMs, { kind: "reconcile" });
  setTimer(turn, "overdue", nowMs + overdueInitialDelayMs, { kind: "overdueCheck" });
  setTimer(turn, "unreachable", nowMs + config.taskLostExpungeInitialDelayMs, { kind: "unreachableCheck" });
  refreshLaunchTokens(turn);
  subscribe(turn);
}

/**
 * Logs the secrets that cannot be decrypted. They stay in the store until Marathon has the right key or a client sets them again.
 */
function logUndecryptableSecrets(turn: Turn): void {
  const { state } = turn;
  const undecryptable = [...state.secrets.values()].filter((secret) => !canDecrypt(state, secret)).map(({ name }) => name);
  if (undecryptable.length === 0) return;
  const names = `${undecryptable.slice(0, 10).join(", ")}${undecryptable.length > 10 ? `, and ${undecryptable.length - 10} more` : ""}`;
  const message = `Cannot decrypt ${undecryptable.length} of the stored secrets with the current key: ${names}. Apps and jobs that use them will not launch`;
  log(turn, "error", `${message}. Start Marathon with the --secret_key_file that encrypted them, or set them again`);
}

const lostFrameworkId =
  "the store contains running instances but no framework ID. Registering as a new framework would launch all of them a second time. " +
  "Restore the key framework-id, or delete the keys under instances/";

function onTimer(turn: Turn, timer: MarathonTimer, changes: ChangeState): void {
  switch (timer.kind) {
    case "scaleCheck":
      return checkScale(turn);
    case "reconcile":
      if (timer.scope === "launches") return reconcileUnconfirmed(turn);
      return timer.scope ? reconcileReturnedAgents(turn) : reconcile(turn);
    case "pollReservations":
      return pollReservations(turn);
    case "overdueCheck":
      return checkOverdue(turn);
    case "unreachableCheck":
      return checkUnreachable(turn);
    case "killRetry":
      return retryKills(turn);
    case "evacuationCheck":
      return advanceDrain(turn, timer.agentId);
    case "drainTimedOut":
      return onDrainTimedOut(turn, timer.instanceId);
    case "watcherExpired":
      return onWatcherExpired(turn, timer.watcherId);
    case "publishServices":
      continueIndexingClaims(turn);
      return continueKillingReleased(turn); // Changes are published after every event.
    case "revive":
      return onReviveTimer(turn);
    case "sendRequests":
      return onRequestTimer(turn);
    case "backoffEnded":
      return onBackoffEnded(turn, timer.appId);
    case "unsettledApps":
      return turn.touchUnsettled();
    case "steadyCheck":
      return void turn.touchedApps.add(timer.appId);
    case "expiryDue":
    case "isolationDue":
      return queueChange(changes, turn, timer);
    case "earlierValuesDue":
      return pruneEarlierValues(turn, timer.group);
    case "deploymentOverdue":
      return rollBackOverdue(changes, turn, timer.deploymentId);
    case "pauseEnded":
      return onPauseEnded(turn, timer.deploymentId, timer.appId);
    case "changeContinued":
      return continueChange(changes, turn);
    case "agentListOverdue":
      return resumeAfterAgentList(changes, turn);
    case "matchOffers":
      turn.state.matchProgress.awaitsNextBatch = false;
      return; // The offers are matched at the end of the step.
    case "moveCheck":
      return; // Moves are advanced after every event.
    case "volumeOperationCheck":
      turn.state.volumeOperations.isDue = true;
      return;
    case "launchTokens":
      return refreshLaunchTokens(turn);
    case "autoscaleRound":
      return startAutoscaleRound(turn);
    case "autoscaleDecisions":
      return makeAutoscaleDecisions(turn, changes.inProgress !== undefined);
    case "cronTick":
      return onCronTimer(turn);
    case "runStartDue":
      return onRunStartDue(turn, timer.specId);
    case "healthCheck":
      return onHealthCheckDue(turn, timer.instanceId, timer.index);
    case "readinessCheck":
      return onReadinessCheckDue(turn, timer.instanceId, timer.index);
    default:
      return unreachable(timer);
  }
}

function onProbeFinished(turn: Turn, probeId: string, result: ProbeResult): void {
  const probe = completeProbe(turn, probeId);
  if (!probe || turn.state.instances.get(probe.instanceId)?.task?.id !== probe.taskId) return;
  if (probe.purpose === "health") onHealthProbed(turn, probe.instanceId, probe.index, result);
  else onReadinessProbed(turn, probe.instanceId, probe.index, result);
}
