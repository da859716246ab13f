import type { scheduler } from "@mesolite/wire";
import { restartDiscovery } from "../every-agent/update-coverage.ts";
import { resumeKills } from "../instances/kill-service.ts";
import { reconcileInstances, reconcileAgent, reconcileUnconfirmed, scheduleReconciliation } from "../instances/reconcile.ts";
import { expungeInstance, putInstance } from "../instances/update-instance.ts";
import { frameworkInfo, wantedRoles } from "../launch-queue/framework-info.ts";
import { addOffers } from "../launch-queue/process-offers.ts";
import { suppressedAtStart } from "../launch-queue/revive.ts";
import { resendRequests } from "../launch-queue/send-requests.ts";
import type { SchedulerCallFailedEvent } from "../messages.ts";
import { withOnly } from "../model/containers.ts";
import { hasLiveTask, type Instance } from "../model/instance.ts";
import { instanceIdOfTask } from "../model/task-id.ts";
import { publishStep } from "../outbox/deployment-events.ts";
import { forgetAgent } from "../state/coverage.ts";
import { removeKnownAgent } from "../state/known-agents.ts";
import { storeKeys } from "../store-keys.ts";
import { log, type Turn } from "../turn.ts";
import { pollReservations } from "../volumes/poll-reservations.ts";
import { onFrameworkMessage, onStatusUpdate } from "./status-update.ts";

/** Handles an event from the master's scheduler stream. Event types that Marathon does not use are ignored. */
export function onSchedulerEvent(turn: Turn, event: scheduler.Event): void {
  switch (event.type) {
    case "SUBSCRIBED":
      if (event.subscribed) onSubscribed(turn, event.subscribed);
      return;
    case "OFFERS":
      return addOffers(turn, event.offers?.offers ?? []);
    case "RESCIND":
      turn.state.offers.delete(event.rescind?.offer_id.value ?? "");
      turn.state.spread.skipped.delete(event.rescind?.offer_id.value ?? "");
      return;
    case "UPDATE":
      if (event.update) onStatusUpdate(turn, event.update.status);
      return;
    case "FAILURE":
      return onFailure(turn, event.failure);
    case "MESSAGE":
      if (event.message)
        onFrameworkMessage(turn, event.message.executor_id.value, event.message.agent_id.value, event.message.data);
      return;
    case "ERROR":
      return onError(turn, event.error?.message ?? "");
    case "INVERSE_OFFERS":
      return declineInverse(turn, event.inverse_offers?.inverse_offers ?? []);
    default:
      return;
  }
}

/** FAILURE reports either a lost agent or a terminated executor. Only lost agents matter here. */
function onFailure(turn: Turn, failure: scheduler.Event_Failure | undefined): void {
  if (!failure?.agent_id || failure.executor_id) return;
  for (const appId of forgetAgent(turn.state, failure.agent_id.value)) turn.touchedApps.add(appId);
  turn.state.spread.agents.delete(failure.agent_id.value);
  removeKnownAgent(turn.state.agents, failure.agent_id.value);
  reconcileAgent(turn, failure.agent_id.value);
}

function onSubscribed(turn: Turn, subscribed: scheduler.Event_Subscribed): void {
  const { state } = turn;
  const frameworkId = subscribed.framework_id.value;
  const master = subscribed.master_info;
  const address = master?.address?.hostname ?? master?.address?.ip ?? master?.hostname;
  state.masterUrl = address === undefined ? undefined : `${address}:${master?.address?.port ?? master?.port ?? 5050}`;
  state.homeRegion = master?.domain?.fault_domain?.region?.name;
  if (state.frameworkId !== frameworkId) turn.persist(storeKeys.frameworkId, frameworkId);
  const isNew = state.frameworkId === undefined;
  state.frameworkId = frameworkId;
  state.isSubscribed = true;
  state.requests.sent = undefined; // The master forgets a framework's requests when it subscribes.
  log(turn, "info", `Connected to master ${state.masterUrl ?? "at an unknown address"} as framework ${frameworkId}`);
  if (isNew) turn.publish("scheduler_registered_event", { frameworkId, master: state.masterUrl });
  else turn.publish("scheduler_reregistered_event", { master: state.masterUrl });
  if (!state.hasRegistered) {
    for (const deployment of state.deployments.values()) publishStep(turn, "deployment_info", deployment);
  }
  // The scheduler client reconnects without waiting for pending store writes, so it may have subscribed with stale roles. Clearing
  // `subscribedRoles` forces an UPDATE_FRAMEWORK.
  else state.subscribedRoles = [];
  state.hasRegistered = true;
  resumeKills(turn);
  reconcileUnconfirmed(turn);
  scheduleReconciliation(turn);
  restartDiscovery(turn);
  state.volumes.pollSinceMs = turn.nowMs;
  pollReservations(turn);
}

/** Opens the scheduler stream, at startup and after each disconnect. */
export function subscribe(turn: Turn): void {
  const { state } = turn;
  const roles = wantedRoles(state);
  state.subscribedRoles = roles;
  state.acceptsRevocable = state.jobs.runs.hasRevocable;
  turn.effects.push({
    kind: "subscribe",
    frameworkInfo: frameworkInfo(state, roles),
    suppressedRoles: suppressedAtStart(turn, roles),
  });
}

/** Offers become invalid when the connection is lost. */
export function onDisconnected(turn: Turn): void {
  const { state } = turn;
  if (state.isSubscribed) turn.publish("scheduler_disconnected_event", {});
  state.isSubscribed = false;
  state.offers.clear();
  state.spread.skipped.clear();
  state.spread.roles.clear();
  subscribe(turn);
}

/**
 * Handles an error from the master, which is always fatal. If the master has removed the framework, the framework ID and the
 * tasks are gone. After its restart, Marathon then registers a new framework and relaunches everything. Instances with persistent
 * volumes return to their agents.
 */
function onError(turn: Turn, message: string): void {
  const isRemoved = /removed|completed/i.test(message);
  if (isRemoved) {
    for (const instance of [...turn.state.instances.all()]) {
      const isKept = instance.reservation?.isConfirmed && instance.goal !== "Decommissioned";
      if (!isKept) expungeInstance(turn, instance);
      else if (hasLiveTask(instance)) putInstance(turn, { ...instance, condition: "Gone", sinceMs: turn.nowMs });
    }
    turn.persist(storeKeys.frameworkId, undefined);
  }
  turn.effects.push({ kind: "exit", code: isRemoved ? 110 : 106, message: `Mesos rejected this framework: ${message}` });
}

function declineInverse(turn: Turn, offers: readonly { readonly id: { readonly value: string } }[]): void {
  if (offers.length === 0) return;
  turn.call({
    type: "DECLINE_INVERSE_OFFERS",
    decline_inverse_offers: { inverse_offer_ids: offers.map((offer) => ({ value: offer.id.value })) },
  });
}

/**
 * Handles a failed call. If the master rejected an ACCEPT, the tasks never existed and their instances are relaunched. If it is
 * unknown whether the ACCEPT arrived, the tasks are reconciled, either immediately or after the reconnect. If the master never
 * reports on a task, the launch times out after `--task_launch_confirm_timeout`.
 */
export function onCallFailed(turn: Turn, { call, outcome, message }: SchedulerCallFailedEvent): void {
  const isRefused = outcome === "refused";
  // Not logged: agents retry unacknowledged updates, and thousands of acknowledgements may fail together.
  if (call.type === "ACKNOWLEDGE" && !isRefused) return;
  log(turn, "warn", `${call.type ?? "call"} ${isRefused ? "was rejected by" : "may not have reached"} the master: ${message}`);
  if (call.type === "REQUEST" && !isRefused) resendRequests(turn);
  const unconfirmed = unconfirmedOf(turn, call);
  if (!isRefused) {
    if (turn.state.isSubscribed) reconcileInstances(turn, unconfirmed);
    return;
  }
  for (const instance of unconfirmed) {
    if (instance.goal !== "Running") expungeInstance(turn, instance);
    else {
      // The master rejected the call, so it did not create any reservations either. Keep only a confirmed reservation.
      const reservation = instance.reservation?.isConfirmed ? instance.reservation : undefined;
      putInstance(turn, { ...instance, condition: "Dropped", sinceMs: turn.nowMs, reservation });
    }
  }
}

/** Returns the instances that a call launches and that have had no status update yet. */
function unconfirmedOf(turn: Turn, call: scheduler.Call): readonly Instance[] {
  const launched = (call.accept?.operations ?? []).flatMap(({ launch, launch_group }) => [
    ...(launch?.task_infos ?? []),
    // A task group launches atomically, so it is enough to check its first task.
    ...(launch_group?.task_group.tasks?.slice(0, 1) ?? []),
  ]);
  return launched.flatMap(({ task_id: { value: id } }) => {
    const instance = turn.state.instances.get(instanceIdOfTask(id) ?? "");
    return instance?.condition === "Provisioned" && withOnly(instance, id) ? [instance] : [];
  });
}
