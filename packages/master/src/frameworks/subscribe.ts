import type { FrameworkInfo, scheduler } from "@mesolite/wire";
import { offersOfFramework } from "../accounting/offers.ts";
import { forgetDeclineFilters, recoverOffers, rescindOffers } from "../offers/recover-offers.ts";
import { rescindFrameworkInverseOffers } from "../offers/inverse-offers.ts";
import { deliver, heartbeatIntervalMs, sendEvent } from "../outbox/scheduler-events.ts";
import { frameworkPermissions } from "../permissions/calls.ts";
import { permissionProblem } from "../permissions/permission.ts";
import { assignTeam, foreignIdProblem, frameworkIdSuffix } from "../permissions/team-framework.ts";
import { isAdoptedBy } from "../state/adoption.ts";
import { describeFramework } from "../state/framework-info.ts";
import { addressOf, driverPid, type FrameworkRecord, newFrameworkMetrics, type OpenConnection } from "../state/framework.ts";
import { hasRunEnded, runEndedText } from "../state/run-task.ts";
import { clearTimer, count, log, logPeer, type Turn } from "../turn.ts";
import { broadcastFrameworkUpdate } from "./agent-messages.ts";
import { closeConnection, openConnection, startHeartbeat } from "./connection.ts";
import { putFramework } from "./sync.ts";
import { frameworkProblem } from "./validate-framework.ts";

/** A SUBSCRIBE call, received over HTTP or from a driver. */
export interface Subscription {
  readonly connection: OpenConnection;
  readonly frameworkId?: string | undefined;
  readonly request: scheduler.Call_Subscribe;
  /** Whether to take the framework over from a scheduler at another address. Always true over HTTP. */
  readonly force: boolean;
}

/**
 * Handles SUBSCRIBE. There are three cases: the framework is new, this master already knows it, or it was registered with a
 * previous master.
 */
export function subscribe(turn: Turn, given: Subscription): void {
  const { connection, request } = given;
  const info = request.framework_info;
  const id = (given.frameworkId ?? info.id?.value) || undefined;
  count(turn, id === undefined ? "messages_register_framework" : "messages_reregister_framework");
  const known = id === undefined ? undefined : turn.state.frameworks.get(id);
  const isOwn = info.principal === undefined || info.principal === known?.info.principal;
  const assigned = assignTeam(turn.state.flags.acls, request, isOwn ? known?.info : undefined);
  if (!assigned.ok) return rejectSubscription(turn, connection, info, assigned.error);
  const subscription = { ...given, request: assigned.value };
  const problem = subscriptionProblem(turn, subscription, id, known);
  if (problem !== undefined) return rejectSubscription(turn, connection, info, problem);
  if (known) failOver(turn, known, subscription);
  else addFramework(turn, id ?? nextFrameworkId(turn) + frameworkIdSuffix(assigned.value.framework_info), subscription);
}

function subscriptionProblem(
  turn: Turn,
  subscription: Subscription,
  id: string | undefined,
  known: FrameworkRecord | undefined,
): string | undefined {
  const { flags, completedFrameworks } = turn.state;
  const { request, connection } = subscription;
  if (id !== undefined && completedFrameworks.has(id)) return "Framework has been removed";
  const { principal } = request.framework_info;
  if (hasRunEnded(turn.state, principal)) return runEndedText;
  const permissions = frameworkPermissions(request.framework_info);
  const isAdopted = isAdoptedBy(turn.state.adoption, id, principal);
  const problem =
    frameworkProblem(flags, request) ??
    permissionProblem(flags.acls, principal, permissions) ??
    (id && !isAdopted ? foreignIdProblem(request.framework_info, id, known?.info) : undefined);
  if (problem !== undefined) return problem;
  // A framework may change its principal only in an adoption. A framework without a principal may add one. A framework that
  // resubscribes over HTTP without a principal keeps its previous principal. Without these exceptions, enabling or disabling
  // authentication would lock out running frameworks.
  const isKept = principal === undefined && connection.kind === "http";
  if (known?.info.principal !== undefined && known.info.principal !== principal && !isKept && !isAdopted)
    return "Changing framework's principal is not allowed.";
  return known && isSuperseded(known, subscription) ? "Framework failed over" : undefined;
}

/**
 * Whether another scheduler has taken over the framework since this scheduler last subscribed. Never true for a recovered
 * framework, because its previous address is unknown.
 */
function isSuperseded(known: FrameworkRecord, { connection, force }: Subscription): boolean {
  return !force && known.phase !== "recovered" && driverPid(known) !== addressOf(connection);
}

/**
 * Rejects a subscription. Over HTTP, the 200 status has already been sent, so the error is sent as an event and the stream is
 * then closed.
 */
export function rejectSubscription(turn: Turn, connection: OpenConnection, info: FrameworkInfo, message: string): void {
  const line = `Subscription of framework '${info.name}' was rejected: ${message}`;
  if (connection.kind === "http") log(turn, "warn", line);
  else logPeer(turn, connection.pid, line);
  deliver(turn, connection, info.id?.value ?? "", { type: "ERROR", error: { message } });
  if (connection.kind === "http") turn.effects.push({ kind: "closeStream", streamId: connection.streamId });
}

function nextFrameworkId(turn: Turn): string {
  return `${turn.state.masterInfo.id}-${String(turn.state.next.framework++).padStart(4, "0")}`;
}

function addFramework(turn: Turn, id: string, { connection, request }: Subscription): void {
  const framework: FrameworkRecord = {
    ...describeFramework(id, request.framework_info, request),
    id,
    phase: "active",
    connection,
    registeredAtMs: turn.nowMs,
    metrics: newFrameworkMetrics(),
  };
  log(turn, "info", `Framework ${id} (${framework.info.name}) subscribed`);
  start(turn, framework, connection);
}

/**
 * Handles a resubscription. Offers made to the previous subscription are recovered, and only the new connection is used from now
 * on.
 */
function failOver(turn: Turn, known: FrameworkRecord, { connection: requested, request }: Subscription): void {
  const connection =
    requested.kind === "driver" && driverPid(known) === requested.pid ? { ...requested, isBack: true as const } : requested;
  const isSame = addressOf(known.connection) === addressOf(connection);
  const offers = offersOfFramework(turn, known.id);
  rescindFrameworkInverseOffers(turn, known.id);
  if (isSame) rescindOffers(turn, offers);
  else {
    closeConnection(turn, known, "Framework failed over");
    recoverOffers(turn, offers);
  }
  turn.allocator.setFrameworkActive(known.id, false, turn.nowMs); // Clears the filters of the previous subscription.
  forgetDeclineFilters(turn, offers);
  clearTimer(turn, { kind: "failoverTimedOut", frameworkId: known.id });
  // The `user` and `checkpoint` fields cannot change, because running tasks depend on them. As in Mesos, the old values are
  // silently kept.
  const { principal = known.info.principal } = request.framework_info;
  const info = { ...request.framework_info, principal, user: known.info.user, checkpoint: known.info.checkpoint };
  const { offerConstraints: _, ...kept } = known;
  const framework: FrameworkRecord = {
    ...kept,
    ...describeFramework(known.id, info, request),
    phase: "active",
    connection,
    registeredAtMs: known.registeredAtMs === 0 ? turn.nowMs : known.registeredAtMs,
    reregisteredAtMs: turn.nowMs,
  };
  log(turn, "info", `Framework ${known.id} (${info.name}) resubscribed`);
  start(turn, framework, connection);
  broadcastFrameworkUpdate(turn, framework);
}

function start(turn: Turn, framework: FrameworkRecord, connection: OpenConnection): void {
  putFramework(turn, framework);
  openConnection(turn, framework.id, connection);
  sendSubscribed(turn, framework);
  startHeartbeat(turn, connection);
}

/** Sends SUBSCRIBED. */
export function sendSubscribed(turn: Turn, framework: FrameworkRecord): void {
  sendEvent(turn, framework, {
    type: "SUBSCRIBED",
    subscribed: {
      framework_id: { value: framework.id },
      heartbeat_interval_seconds: heartbeatIntervalMs / 1_000,
      master_info: turn.state.masterInfo,
    },
  });
}
