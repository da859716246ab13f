import type { AgentEvent, AgentState, ExecutorRecord } from "@mesolite/agent";

/** Events that concern a single executor of any kind. */
export const executorEvents = [
  "containerExited",
  "containerLaunchFailed",
  "containerStarted",
  "executorDisconnected",
  "executorSilent",
  "executorSpoke",
  "executorSubscribed",
  "executorUpdated",
  "killGraceExpired",
] as const;

/** The states of an executor as the agent sees it. `alone` means running but not connected. */
export const executorStates = ["unknown", "launching", "alone", "connected", "killed", "ended"] as const;

/**
 * Returns the executor state and event name for coverage, or undefined if the event concerns no executor. Driver messages map to
 * the equivalent v1 API events.
 */
export function executorCell(
  state: AgentState,
  event: AgentEvent,
): { readonly state: (typeof executorStates)[number]; readonly event: string } | undefined {
  switch (event.kind) {
    case "containerExited":
    case "containerLaunchFailed":
    case "containerStarted":
    case "killGraceExpired":
    case "executorSilent": {
      const owner = state.containers.get(event.containerId);
      if (owner ? "task" in owner : event.kind !== "executorSilent") return undefined;
      return { state: stateOf(owner as ExecutorRecord | undefined), event: event.kind };
    }
    case "executorSubscribed":
    case "executorUpdated":
    case "executorSpoke": {
      const executor = state.frameworks.get(event.frameworkId)?.executors.get(event.executorId);
      return { state: stateOf(executor), event: event.kind };
    }
    case "executorDisconnected": {
      const all = [...state.frameworks.values()].flatMap(({ executors }) => [...executors.values()]);
      const executor = all.find(({ connection }) => connection?.kind === "stream" && connection.streamId === event.streamId);
      return { state: stateOf(executor), event: event.kind };
    }
    case "messageReceived":
      return driverMessageCell(state, event.message);
    default:
      return undefined;
  }
}

function driverMessageCell(state: AgentState, { name, body }: Extract<AgentEvent, { kind: "messageReceived" }>["message"]) {
  const cell = (frameworkId: string, executorId: string, event: string) => ({
    state: stateOf(state.frameworks.get(frameworkId)?.executors.get(executorId)),
    event,
  });
  switch (name) {
    case "mesos.internal.RegisterExecutorMessage":
    case "mesos.internal.ReregisterExecutorMessage":
      return cell(body.framework_id.value, body.executor_id.value, "executorSubscribed");
    case "mesos.internal.StatusUpdateMessage":
      return cell(body.update.framework_id.value, body.update.executor_id?.value ?? "", "executorUpdated");
    case "mesos.internal.ExecutorToFrameworkMessage":
      return cell(body.framework_id.value, body.executor_id.value, "executorSpoke");
    default:
      return undefined;
  }
}

function stateOf(executor: ExecutorRecord | undefined): (typeof executorStates)[number] {
  if (!executor) return "unknown";
  if (executor.phase === "ended") return "ended";
  if (executor.kill) return "killed";
  if (executor.connection) return "connected";
  return executor.phase === "launching" ? "launching" : "alone";
}
