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

/** A message of a scheduler driver: the same call, from here on, as one over HTTP. */
export function receiveFromDriver(turn: Turn, pid: string, message: DriverMessage): void {
  switch (message.name) {
    case "mesos.scheduler.Call": {
      const { subscribe: asked, ...call } = message.body;
      if (call.type !== "SUBSCRIBE" || !asked) return handleSchedulerCall(turn, { kind: "driverCall", pid, call });
      const { force = false, ...wishes } = asked;
      return register(turn, pid, wishes, force, call.framework_id?.value);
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

/** @param callId the framework's id as the call has it, beside its description */
function register(
  turn: Turn,
  pid: string,
  asked: scheduler.Call_Subscribe,
  force: boolean,
  callId = asked.framework_info.id?.value,
): void {
  const connection = { kind: "driver", pid } as const;
  const wishes = { ...asked, framework_info: withPrincipal(turn, pid, asked.framework_info) };
  const problem =
    schedulerCallProblem({ type: "SUBSCRIBE", framework_id: { value: callId ?? "" }, subscribe: wishes }) ??
    driverAuthenticationProblem(turn, pid, wishes.framework_info) ??
    (turn.state.agentsByPid.has(pid) ? `An agent is registered at ${pid}` : undefined);
  if (problem !== undefined) return rejectSubscription(turn, connection, wishes.framework_info, problem);
  const frameworkId = callId === "" ? undefined : callId;
  const here = turn.state.frameworks.get(turn.state.frameworksByPid.get(pid) ?? "");
  // A driver repeats itself until it has heard the answer.
  if (here?.phase === "active" && frameworkId === undefined) return sendSubscribed(turn, here);
  // A pid is one scheduler: what was registered there before has left without a word.
  if (here && here.id !== frameworkId) driverDisconnected(turn, pid);
  subscribe(turn, { connection, frameworkId, wishes, force });
}
