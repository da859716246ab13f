import type { scheduler } from "@mesolite/wire";
import { driverAuthenticationProblem, withPrincipal } from "../authentication/admission.ts";
import { beginAuthentication } from "../authentication/exchanges.ts";
import { deactivateFramework, driverDisconnected } from "../frameworks/disconnect.ts";
import { rejectSubscription, subscribe, sendSubscribed } from "../frameworks/subscribe.ts";
import type { DriverMessage } from "../protocol/driver-messages.ts";
import { schedulerCallProblem } from "../protocol/validate-call.ts";
import type { Turn } from "../turn.ts";
import { handleSchedulerCall } from "./call-queue.ts";
import { callOf } from "./driver-call.ts";

/** Handles a message from a scheduler driver by converting it to the same call as over HTTP. */
export function receiveFromDriver(turn: Turn, pid: string, message: DriverMessage): void {
  switch (message.name) {
    case "mesos.scheduler.Call": {
      const { subscribe: requested, ...call } = message.body;
      if (call.type !== "SUBSCRIBE" || !requested) return handleSchedulerCall(turn, { kind: "driverCall", pid, call });
      const { force = false, ...request } = requested;
      return register(turn, pid, request, force, call.framework_id?.value);
    }
    case "mesos.internal.RegisterFrameworkMessage":
      return register(turn, pid, { framework_info: message.body.framework }, false);
    case "mesos.internal.ReregisterFrameworkMessage":
      return register(turn, pid, { framework_info: message.body.framework }, message.body.failover);
    case "mesos.internal.DeactivateFrameworkMessage":
      return deactivateFramework(turn, pid, message.body.framework_id.value);
    case "mesos.internal.AuthenticateMessage":
      return beginAuthentication(turn, pid, message.body.pid);
    default:
      return handleSchedulerCall(turn, { kind: "driverCall", pid, call: callOf(message) });
  }
}

/** @param callId the call's `framework_id`, which is separate from the ID in `framework_info` */
function register(
  turn: Turn,
  pid: string,
  requested: scheduler.Call_Subscribe,
  force: boolean,
  callId = requested.framework_info.id?.value,
): void {
  const connection = { kind: "driver", pid } as const;
  const request = { ...requested, framework_info: withPrincipal(turn, pid, requested.framework_info) };
  const problem =
    schedulerCallProblem({ type: "SUBSCRIBE", framework_id: { value: callId ?? "" }, subscribe: request }) ??
    driverAuthenticationProblem(turn, pid, request.framework_info) ??
    (turn.state.agentsByPid.has(pid) ? `The address ${pid} is already in use by a registered agent` : undefined);
  if (problem !== undefined) return rejectSubscription(turn, connection, request.framework_info, problem);
  const frameworkId = callId === "" ? undefined : callId;
  const registered = turn.state.frameworks.get(turn.state.frameworksByPid.get(pid) ?? "");
  // This is a retry: a scheduler driver repeats its registration until it receives the response.
  if (registered?.phase === "active" && frameworkId === undefined) return sendSubscribed(turn, registered);
  // Only one scheduler can run at a pid. If a different framework was registered at this pid, its scheduler must have
  // disconnected without notice.
  if (registered && registered.id !== frameworkId) driverDisconnected(turn, pid);
  subscribe(turn, { connection, frameworkId, request, force });
}
