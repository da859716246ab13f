import type { FrameworkInfo, scheduler } from "@mesolite/wire";
import { offersOfFramework } from "../accounting/offers.ts";
import { forgetDeclineFilters, giveBack, takeBack } from "../offers/give-back.ts";
import { withdrawFromFramework } from "../offers/inverse-offers.ts";
import { deliver, heartbeatIntervalMs, tell } from "../outbox/scheduler-events.ts";
import { registrationRights } from "../permissions/calls.ts";
import { rightsProblem } from "../permissions/permission.ts";
import { describeFramework } from "../state/framework-info.ts";
import { addressOf, driverPid, type FrameworkRecord, newFrameworkMetrics, type OpenConnection } from "../state/framework.ts";
import { clearTimer, count, log, logPeer, type Turn } from "../turn.ts";
import { broadcastFrameworkUpdate } from "./agent-messages.ts";
import { closeConnection, openConnection, startHeartbeat } from "./connection.ts";
import { putFramework } from "./sync.ts";
import { frameworkProblem } from "./validate-framework.ts";

/** A SUBSCRIBE, from whichever door it came. */
export interface Subscription {
  readonly connection: OpenConnection;
  readonly frameworkId?: string | undefined;
  readonly wishes: scheduler.Call_Subscribe;
  /** Takes the framework over from a scheduler elsewhere. Always so over HTTP. */
  readonly force: boolean;
}

/** SUBSCRIBE: a new framework, the return of a known one, or of one that only agents and its own scheduler remember. */
export function subscribe(turn: Turn, subscription: Subscription): void {
  const { connection, wishes } = subscription;
  const info = wishes.framework_info;
  const id = (subscription.frameworkId ?? info.id?.value) || undefined;
  count(turn, id === undefined ? "messages_register_framework" : "messages_reregister_framework");
  const known = id === undefined ? undefined : turn.state.frameworks.get(id);
  const problem = subscriptionProblem(turn, subscription, id, known);
  if (problem !== undefined) return rejectSubscription(turn, connection, info, problem);
  if (known) failOver(turn, known, subscription);
  else addFramework(turn, id ?? nextFrameworkId(turn), subscription);
}

function subscriptionProblem(
  turn: Turn,
  subscription: Subscription,
  id: string | undefined,
  known: FrameworkRecord | undefined,
): string | undefined {
  const { flags, completedFrameworks } = turn.state;
  const { wishes, connection } = subscription;
  if (id !== undefined && completedFrameworks.has(id)) return "Framework has been removed";
  const { principal } = wishes.framework_info;
  const rights = registrationRights(wishes.framework_info);
  const problem = frameworkProblem(flags, wishes) ?? rightsProblem(flags.acls, principal, rights);
  if (problem !== undefined) return problem;
  // A framework may get one, and over HTTP keeps it where nobody asks for it: or locking a cluster, and opening it again, would shut out who runs there.
  const isKept = principal === undefined && connection.kind === "http";
  if (known?.info.principal !== undefined && known.info.principal !== principal && !isKept)
    return "Changing framework's principal is not allowed.";
  return known && isOvertaken(known, subscription) ? "Framework failed over" : undefined;
}

/** Another scheduler has taken the framework over since this one was subscribed. Of a recovered one nobody knows where its scheduler was. */
function isOvertaken(known: FrameworkRecord, { connection, force }: Subscription): boolean {
  return !force && known.phase !== "recovered" && driverPid(known) !== addressOf(connection);
}

/** Over HTTP the 200 has been sent: the problem is an event on the stream, which then ends. */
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

function addFramework(turn: Turn, id: string, { connection, wishes }: Subscription): void {
  const framework: FrameworkRecord = {
    ...describeFramework(id, wishes.framework_info, wishes),
    id,
    phase: "active",
    connection,
    registeredAtMs: turn.nowMs,
    metrics: newFrameworkMetrics(),
  };
  log(turn, "info", `Framework ${id} (${framework.info.name}) subscribed`);
  start(turn, framework, connection);
}

/** The scheduler comes back: what was offered to its former life is free, and only the new connection counts. */
function failOver(turn: Turn, known: FrameworkRecord, { connection: asked, wishes }: Subscription): void {
  const connection = asked.kind === "driver" && driverPid(known) === asked.pid ? { ...asked, isBack: true as const } : asked;
  const isSame = addressOf(known.connection) === addressOf(connection);
  const offers = offersOfFramework(turn, known.id);
  withdrawFromFramework(turn, known.id);
  if (isSame) takeBack(turn, offers);
  else {
    closeConnection(turn, known, "Framework failed over");
    giveBack(turn, offers);
  }
  turn.allocator.setFrameworkActive(known.id, false, turn.nowMs); // Forgets what its former life declined.
  forgetDeclineFilters(turn, offers);
  clearTimer(turn, { kind: "failoverTimedOut", frameworkId: known.id });
  // User and checkpoint cannot change while tasks run under them: silently kept, as the original does.
  const { principal = known.info.principal } = wishes.framework_info;
  const info = { ...wishes.framework_info, principal, user: known.info.user, checkpoint: known.info.checkpoint };
  const { offerConstraints: _, ...kept } = known;
  const framework: FrameworkRecord = {
    ...kept,
    ...describeFramework(known.id, info, wishes),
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
  tellSubscribed(turn, framework);
  startHeartbeat(turn, connection);
}

/** The answer to SUBSCRIBE. */
export function tellSubscribed(turn: Turn, framework: FrameworkRecord): void {
  tell(turn, framework, {
    type: "SUBSCRIBED",
    subscribed: {
      framework_id: { value: framework.id },
      heartbeat_interval_seconds: heartbeatIntervalMs / 1_000,
      master_info: turn.state.masterInfo,
    },
  });
}
