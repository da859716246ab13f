import { Allocator, type ExplainRequest, type RoleExplanation } from "@mesolite/allocator";
import { assert, type Core, Random, unreachable } from "@mesolite/base";
import { isOutstanding } from "./accounting/offers.ts";
import { completeDrains } from "./agents/drain.ts";
import { pingDue, pongReceived } from "./agents/ping.ts";
import { agentResponded, probeAgents } from "./agents/probe.ts";
import { recoveredAgentsTimedOut } from "./agents/recovered-agents.ts";
import { declareUnreachable, removeNext } from "./agents/removal-rate.ts";
import { unregisterAgent } from "./agents/remove.ts";
import { applyWhitelist } from "./agents/sync.ts";
import { agentDisconnected } from "./agents/unreachable.ts";
import {
  authenticationEnded,
  authenticationTimedOut,
  awaitAuthentication,
  forgetAuthentication,
} from "./authentication/exchanges.ts";
import { continueJob } from "./continue-job.ts";
import type { MasterEffect } from "./effects.ts";
import type { MasterEvent, SchedulerSubscribed } from "./events.ts";
import { driverLinkBroken, failoverTimedOut, schedulerTaskEnded, streamClosed } from "./frameworks/disconnect.ts";
import { countDriverMessage } from "./frameworks/driver-message-counts.ts";
import { reauthorizeFrameworks } from "./frameworks/reauthorize.ts";
import { subscribe } from "./frameworks/subscribe.ts";
import { runAllocation, scheduleAllocation } from "./offers/allocate.ts";
import { allocatorRecoveryTimedOut } from "./offers/allocator-recovery.ts";
import { makeAllocator } from "./offers/create-allocator.ts";
import { rescindOffer } from "./offers/recover-offers.ts";
import { operationUpdated } from "./operations/update.ts";
import { handleOperatorCall } from "./operator-calls/table.ts";
import { addSubscriber } from "./outbox/operator-events.ts";
import { sendHeartbeat } from "./outbox/scheduler-events.ts";
import type { LinkBroken, MessageReceived } from "./protocol/inbound.ts";
import { registerAgent } from "./registration/register.ts";
import { reregisterAgent } from "./registration/reregister.ts";
import { updateAgent } from "./registration/update.ts";
import { closeMigrationWindow } from "./registry/migration-window.ts";
import { collectRegistryGarbage } from "./registry/registry.ts";
import { handleSchedulerCall } from "./schedulers/call-queue.ts";
import { receiveFromDriver } from "./schedulers/driver-receive.ts";
import { takeThrottled, throttle } from "./schedulers/rate-limits.ts";
import { offerCompleteHolds } from "./sharing/holds.ts";
import { updatePreemptibleRoles } from "./sharing/preemptible-roles.ts";
import { reviewRequests } from "./sharing/review.ts";
import { start } from "./start.ts";
import { type MasterState, newMasterState } from "./state/master-state.ts";
import { executorExited, messageFromExecutor } from "./tasks/executors.ts";
import { statusUpdated } from "./tasks/update.ts";
import { finishTurn, type Turn } from "./turn.ts";
import { flushUsage } from "./usage/ledger.ts";

/**
 * The leading master as a state machine. An instance covers one term, from its election (the first event) to the loss of
 * leadership.
 *
 * Resource providers are not supported yet. Scheduler and operator calls that need them are rejected with an error message.
 */
export class Master implements Core<MasterEvent, MasterEffect> {
  /** Read-only outside the core. Views take a snapshot by holding references to its records. */
  readonly state: MasterState = newMasterState();
  private deciding = { allocator: new Allocator(), random: new Random(0) };

  /** Read-only outside the core. Provides shares, filters and totals for metrics. */
  get allocator(): Allocator {
    return this.deciding.allocator;
  }

  step(event: MasterEvent, nowMs: number): readonly MasterEffect[] {
    assert(
      (event.kind === "started") !== this.state.started,
      `unexpected event ${event.kind}: the master's 'started' flag is ${this.state.started}`,
    );
    if (event.kind === "started")
      this.deciding = { allocator: makeAllocator(event.flags, event.masterInfo), random: new Random(event.seed) };
    const turn: Turn = { state: this.state, ...this.deciding, nowMs, effects: [], puts: [] };
    handle(turn, event);
    completeDrains(turn);
    scheduleAllocation(turn);
    return finishTurn(turn);
  }

  /** Explains, by role and agent, why a framework gets no further offers. Returns undefined for an unknown framework. */
  explain(request: ExplainRequest, nowMs: number): readonly RoleExplanation[] | undefined {
    return this.allocator.explain(request, nowMs);
  }
}

function handle(turn: Turn, event: MasterEvent): void {
  switch (event.kind) {
    case "started":
      return start(turn, event);
    case "messageReceived":
      countDriverMessage(turn, event.from, "received");
      return throttle(turn, event) ? undefined : handlePeerEvent(turn, event);
    case "linkBroken":
      return throttle(turn, event) ? undefined : handlePeerEvent(turn, event);
    case "throttleDue":
      return takeThrottled(turn, event.key).forEach((due) => handlePeerEvent(turn, due));
    case "authenticationEnded":
      return resumeRegistration(turn, authenticationEnded(turn, event));
    case "authenticationTimedOut":
      return resumeRegistration(turn, authenticationTimedOut(turn, event.pid));
    case "schedulerSubscribed":
      return subscribeOverHttp(turn, event);
    case "schedulerCall":
      return handleSchedulerCall(turn, event);
    case "schedulerStreamClosed":
      return streamClosed(turn, event.streamId);
    case "operatorCall":
      return handleOperatorCall(turn, event);
    case "operatorSubscribed":
      return addSubscriber(turn, event);
    case "operatorStreamClosed":
      return void turn.state.subscribers.delete(event.streamId);
    case "aclsChanged":
      turn.state.flags = { ...turn.state.flags, acls: event.acls };
      updatePreemptibleRoles(turn);
      return reauthorizeFrameworks(turn);
    case "restartsAnnounced":
      return void (turn.state.restartingAgents = event.agentIds);
    case "whitelistRead":
      return applyWhitelist(turn, event.hosts);
    case "allocationDue":
      offerCompleteHolds(turn);
      return runAllocation(turn, event.batch);
    case "sharingDue":
      return reviewRequests(turn);
    case "pingDue":
      return pingDue(turn, event.agentId, event.observer);
    case "probeDue":
      return probeAgents(turn, event);
    case "agentReregisterTimedOut":
      return reregisterTimedOut(turn, event.agentId);
    case "recoveredAgentsTimedOut":
      return recoveredAgentsTimedOut(turn);
    case "migrationWindowEnded":
      return closeMigrationWindow(turn);
    case "removalDue":
      return removeNext(turn);
    case "allocatorRecoveryTimedOut":
      return allocatorRecoveryTimedOut(turn);
    case "registryGcDue":
      return collectRegistryGarbage(turn);
    case "usageFlushDue":
    case "stopping":
      return flushUsage(turn);
    case "heartbeatDue":
      return sendHeartbeat(turn, event.streamId);
    case "schedulerTaskEnded":
      return schedulerTaskEnded(turn, event.taskId);
    case "failoverTimedOut":
      return failoverTimedOut(turn, event.frameworkId);
    case "jobDue":
      return continueJob(turn, event.job);
    case "offerTimedOut":
      return offerTimedOut(turn, event.offerId);
    default:
      return unreachable(event);
  }
}

function subscribeOverHttp(turn: Turn, { streamId, frameworkId, subscribe: request }: SchedulerSubscribed): void {
  subscribe(turn, { connection: { kind: "http", streamId }, frameworkId, request, force: true });
}

function handlePeerEvent(turn: Turn, event: MessageReceived | LinkBroken): void {
  if (event.kind === "messageReceived") {
    countDriverMessage(turn, event.from, "processed");
    return receive(turn, event);
  }
  forgetAuthentication(turn, event.pid);
  agentDisconnected(turn, event.pid);
  driverLinkBroken(turn, event.pid);
}

/**
 * Processes a registration that was waiting for authentication. The message was already counted in the metrics when it arrived.
 */
function resumeRegistration(turn: Turn, registration: MessageReceived | undefined): void {
  if (registration) receive(turn, registration);
}

function receive(turn: Turn, event: MessageReceived): void {
  if (awaitAuthentication(turn, event)) return;
  const { from, message } = event;
  switch (message.name) {
    case "mesos.internal.RegisterSlaveMessage":
      return registerAgent(turn, from, message.body);
    case "mesos.internal.ReregisterSlaveMessage":
      return reregisterAgent(turn, from, message.body);
    case "mesos.internal.UnregisterSlaveMessage":
      return unregisterAgent(turn, from, message.body);
    case "mesos.internal.UpdateSlaveMessage":
      return updateAgent(turn, from, message.body);
    case "mesos.internal.UpdateOperationStatusMessage":
      return operationUpdated(turn, from, message.body);
    case "mesos.internal.StatusUpdateMessage":
      return statusUpdated(turn, message.body);
    case "mesos.internal.ExitedExecutorMessage":
      return executorExited(turn, message.body);
    case "mesos.internal.ExecutorToFrameworkMessage":
      return messageFromExecutor(turn, message.body);
    case "mesos.internal.PongSlaveMessage":
      if (event.isProbeReply) return agentResponded(turn, turn.state.agentsByPid.get(from) ?? "");
      return pongReceived(turn, from, message.body);
    default:
      return receiveFromDriver(turn, from, message);
  }
}

function reregisterTimedOut(turn: Turn, agentId: string): void {
  const agent = turn.state.agents.get(agentId);
  if (!agent || agent.connected) return;
  declareUnreachable(turn, agentId, { kind: "away", because: "the agent did not reregister in time after disconnecting" });
}

function offerTimedOut(turn: Turn, offerId: string): void {
  const offer = turn.state.offers.get(offerId);
  // The empty filter makes the timeout count as a decline. Without a filter, the same offer would be made again immediately.
  if (isOutstanding(turn.state, offer)) rescindOffer(turn, offer, {});
}
