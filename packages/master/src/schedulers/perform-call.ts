import { must } from "@mesolite/base";
import { teamOf } from "@mesolite/http-api";
import type { scheduler } from "@mesolite/wire";
import { acceptOffers } from "../accept/accept-offers.ts";
import { withPrincipal } from "../authentication/admission.ts";
import { removeFramework } from "../frameworks/remove.ts";
import { revive, suppress } from "../frameworks/revive.ts";
import { updateFramework } from "../frameworks/update.ts";
import { declineOffers } from "../offers/recover-offers.ts";
import { recordInverseOfferResponses } from "../offers/inverse-offers.ts";
import { acknowledgeOperation } from "../operations/acknowledge.ts";
import { reconcileOperations } from "../operations/reconcile.ts";
import { sendEvent } from "../outbox/scheduler-events.ts";
import { frameworkPermissions } from "../permissions/calls.ts";
import { permissionProblem } from "../permissions/permission.ts";
import { assignTeam } from "../permissions/team-framework.ts";
import type { DriverCalled, SchedulerCalled } from "../protocol/inbound.ts";
import { noteDeclined, noteRevived } from "../sharing/assumed-demand.ts";
import { setRequests } from "../sharing/requests.ts";
import { driverPid, type FrameworkRecord, isConnected, noteRefusal } from "../state/framework.ts";
import { messageToExecutor, shutDownExecutor } from "../tasks/executors.ts";
import { killTask } from "../tasks/kill.ts";
import { reconcile } from "../tasks/reconcile.ts";
import { acknowledgeUpdate } from "../tasks/update.ts";
import { count, logPeer, reply, type Turn } from "../turn.ts";
import { withTeamRole } from "./with-team-role.ts";

type Called = SchedulerCalled | DriverCalled;

/** Performs a scheduler call. An HTTP call gets exactly one reply, and its results follow as events. */
export function performCall(turn: Turn, event: Called): void {
  const { call } = event;
  const framework = turn.state.frameworks.get(call.framework_id?.value ?? "");
  if (!framework) return replyToCall(turn, event, 400, "Framework cannot be found");
  const problem = callerProblem(framework, event);
  if (problem) return replyToCall(turn, event, problem[0], problem[1]);
  countCall(framework, call);
  perform(turn, framework, event);
}

/** Replies to a call with a status and an optional error message. A driver expects no reply, so its errors are only logged. */
export function replyToCall(turn: Turn, event: Called, status: number, message?: string): void {
  if (event.kind === "schedulerCall") return reply(turn, event.requestId, status, message);
  if (message === undefined) return;
  const { call, pid } = event;
  logPeer(turn, pid, `Ignoring ${call.type} from the driver at ${pid} for framework ${call.framework_id?.value}: ${message}`);
}

function callerProblem(framework: FrameworkRecord, event: Called): [status: number, message: string] | undefined {
  if (event.kind === "schedulerCall") return clientProblem(framework, event);
  if (!isConnected(framework)) return [403, "Framework is not subscribed"];
  return driverPid(framework) === event.pid ? undefined : [403, "Framework is subscribed on a different connection"];
}

function clientProblem(framework: FrameworkRecord, event: SchedulerCalled): [status: number, message: string] | undefined {
  const { principal } = framework.info;
  if (event.principal !== undefined && event.principal !== principal) {
    return [
      400,
      `Authenticated principal '${event.principal}' does not match principal '${principal ?? ""}' set in 'FrameworkInfo'`,
    ];
  }
  if (!isConnected(framework)) return [403, "Framework is not subscribed"];
  if (framework.connection.kind !== "http") return [403, "Framework is not connected via HTTP"];
  if (event.streamId === undefined) return [400, "All non-subscribe calls should include the 'Mesos-Stream-Id' header"];
  if (event.streamId === framework.connection.streamId) return undefined;
  return [
    400,
    `The stream ID '${event.streamId}' included in this request didn't match the stream ID currently associated with framework ID ${framework.id}`,
  ];
}

function countCall(framework: FrameworkRecord, call: scheduler.Call): void {
  const { metrics } = framework;
  const type = (call.type ?? "UNKNOWN").toLowerCase();
  metrics.calls++;
  metrics.callsByType.set(type, (metrics.callsByType.get(type) ?? 0) + 1);
}

function perform(turn: Turn, framework: FrameworkRecord, event: Called): void {
  const { call } = event;
  const type = call.type ?? "UNKNOWN";
  switch (type) {
    case "UPDATE_FRAMEWORK":
      return update(turn, framework, event);
    case "UNKNOWN":
    case "SUBSCRIBE": // A valid SUBSCRIBE reaches the core as a separate event, never through this function.
      return replyToCall(turn, event, 501, `A call of type ${type} is not supported on this connection`);
    default:
      replyToCall(turn, event, 202);
      return accepted(turn, framework, withTeamRole(call, teamOf(framework.info)), type);
  }
}

function update(turn: Turn, framework: FrameworkRecord, event: Called): void {
  const requested = field(event.call.update_framework);
  const pid = event.kind === "driverCall" ? event.pid : "";
  const { acls } = turn.state.flags;
  const { principal = framework.info.principal } = withPrincipal(turn, pid, requested.framework_info);
  const assigned = assignTeam(acls, { ...requested, framework_info: { ...requested.framework_info, principal } }, framework.info);
  const settings = assigned.ok ? assigned.value : requested;
  const forbidden = assigned.ok
    ? permissionProblem(acls, framework.info.principal, frameworkPermissions(settings.framework_info))
    : assigned.error;
  if (forbidden !== undefined) noteRefusal(framework, forbidden, turn.nowMs);
  const problem = forbidden ?? updateFramework(turn, framework, settings);
  if (problem === undefined) return replyToCall(turn, event, 200);
  replyToCall(turn, event, forbidden === undefined ? 400 : 403, problem);
  // A scheduler driver does not receive replies to its calls, so send the error as an event.
  if (event.kind === "driverCall") sendEvent(turn, framework, { type: "ERROR", error: { message: problem } });
}

type Accepted = Exclude<scheduler.Call_Type, "UPDATE_FRAMEWORK" | "UNKNOWN" | "SUBSCRIBE">;

/** Performs a call that has already been answered with 202. */
function accepted(turn: Turn, framework: FrameworkRecord, call: scheduler.Call, type: Accepted): void {
  switch (type) {
    case "TEARDOWN":
      count(turn, "messages_unregister_framework");
      return removeFramework(turn, framework, "its scheduler requested a teardown");
    case "ACCEPT":
      if ((call.accept?.operations ?? []).length === 0) noteDeclined(turn, framework, call.accept?.offer_ids ?? []);
      return acceptOffers(turn, framework, field(call.accept));
    case "DECLINE":
      noteDeclined(turn, framework, call.decline?.offer_ids ?? []);
      return declineOffers(turn, framework, call.decline?.offer_ids ?? [], call.decline?.filters);
    case "REVIVE":
      noteRevived(turn, framework.id);
      return revive(turn, framework, call.revive?.roles);
    case "SUPPRESS":
      return suppress(turn, framework, call.suppress?.roles);
    case "KILL":
      return killTask(turn, framework, field(call.kill));
    case "SHUTDOWN":
      return shutDownExecutor(turn, framework, field(call.shutdown));
    case "ACKNOWLEDGE":
      return acknowledgeUpdate(turn, framework, field(call.acknowledge));
    case "RECONCILE":
      return reconcile(turn, framework, field(call.reconcile));
    case "MESSAGE":
      return messageToExecutor(turn, framework, field(call.message));
    case "REQUEST":
      return setRequests(turn, framework, field(call.request).requests ?? []);
    case "ACKNOWLEDGE_OPERATION_STATUS":
      return acknowledgeOperation(turn, framework, field(call.acknowledge_operation_status));
    case "RECONCILE_OPERATIONS":
      return reconcileOperations(turn, framework, field(call.reconcile_operations));
    case "ACCEPT_INVERSE_OFFERS": {
      const { inverse_offer_ids, filters } = field(call.accept_inverse_offers);
      return recordInverseOfferResponses(turn, framework, "ACCEPT", inverse_offer_ids, filters);
    }
    case "DECLINE_INVERSE_OFFERS": {
      const { inverse_offer_ids, filters } = field(call.decline_inverse_offers);
      return recordInverseOfferResponses(turn, framework, "DECLINE", inverse_offer_ids, filters);
    }
  }
}

/** `schedulerCallProblem` has already checked that the field is present. */
function field<T>(value: T | undefined): T {
  return must(value, "the call's own field");
}
