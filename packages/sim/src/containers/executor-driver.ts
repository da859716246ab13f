import type { AgentInbound, AgentOutbound } from "@mesolite/agent";
import { unreachable } from "@mesolite/base";
import type { TaskStatus } from "@mesolite/wire";
import type { SimulatedNetwork } from "../platform/simulated-network.ts";
import type { ExecutorLink, ExecutorProcess } from "./executor-process.ts";
import type { ExecutorIds } from "./executor-streams.ts";

/** The addresses of an executor driver and its agent. */
export interface DriverLocation {
  readonly network: SimulatedNetwork;
  /** For example `127.0.0.1:40001`. Addresses are never reused. */
  readonly address: string;
  readonly machine: string;
  readonly agentPid: string;
}

/**
 * Simulates a legacy executor driver. It uses libprocess, registers once, and after an agent restart waits for the agent's
 * reconnect request. It listens on its address until its process exits.
 */
export function connectDriver(process: ExecutorProcess, ids: ExecutorIds, location: DriverLocation): ExecutorLink {
  const { network, address, machine, agentPid } = location;
  const pid = `executor(1)@${address}`;
  const framework_id = { value: ids.frameworkId };
  const executor_id = { value: ids.executorId };
  let hasRegistered = false;
  let hasExited = false;
  const send = (message: AgentInbound): void => network.send(pid, agentPid, message);
  network.listen(address, {
    machine,
    incarnation: () => (hasExited ? undefined : 1),
    receive: (_, message) => {
      const outbound = message as AgentOutbound;
      if (outbound.name === "mesos.internal.ExecutorRegisteredMessage") hasRegistered = true;
      if (outbound.name === "mesos.internal.ReconnectExecutorMessage") process.reconnect();
      else forwardToProcess(process, outbound);
    },
    // Ignore the notification if the link is up. The failure of an earlier connection can be reported after the agent has
    // reconnected.
    linkBroken: () => network.isLinked(address, agentPid) || process.abandoned(),
  });
  return {
    subscribe: ({ tasks, updates }) => {
      network.link(address, agentPid);
      if (!hasRegistered) return send({ name: "mesos.internal.RegisterExecutorMessage", body: { framework_id, executor_id } });
      const body = { framework_id, executor_id, tasks, updates: updates.map(updateOf) };
      send({ name: "mesos.internal.ReregisterExecutorMessage", body });
    },
    update: (status) => send({ name: "mesos.internal.StatusUpdateMessage", body: { update: updateOf(status), pid } }),
    sendMessage: (data) =>
      send({
        name: "mesos.internal.ExecutorToFrameworkMessage",
        body: { agent_id: { value: "" }, framework_id, executor_id, data },
      }),
    leave: () => {},
    end: () => {
      hasExited = true;
      network.processEnded(address);
    },
  };

  function updateOf(status: TaskStatus) {
    return { framework_id, executor_id, status, timestamp: status.timestamp ?? 0, uuid: status.uuid };
  }
}

/** Translates the agent's libprocess messages to v1 API events. */
function forwardToProcess(process: ExecutorProcess, { name, body }: AgentOutbound): void {
  switch (name) {
    case "mesos.internal.ExecutorRegisteredMessage":
    case "mesos.internal.ExecutorReregisteredMessage":
      return process.receive({ type: "SUBSCRIBED" });
    case "mesos.internal.RunTaskMessage":
      return process.receive({ type: "LAUNCH", launch: { task: body.task } });
    case "mesos.internal.KillTaskMessage":
      return process.receive({ type: "KILL", kill: { task_id: body.task_id } });
    case "mesos.internal.StatusUpdateAcknowledgementMessage":
      return process.receive({ type: "ACKNOWLEDGED", acknowledged: { task_id: body.task_id, uuid: body.uuid } });
    case "mesos.internal.FrameworkToExecutorMessage":
      return process.receive({ type: "MESSAGE", message: { data: body.data } });
    case "mesos.internal.ShutdownExecutorMessage":
      return process.receive({ type: "SHUTDOWN" });
    case "mesos.internal.RegisterSlaveMessage":
    case "mesos.internal.ReregisterSlaveMessage":
    case "mesos.internal.UpdateSlaveMessage":
    case "mesos.internal.PongSlaveMessage":
    case "mesos.internal.StatusUpdateMessage":
    case "mesos.internal.UpdateOperationStatusMessage":
    case "mesos.internal.ExitedExecutorMessage":
    case "mesos.internal.UnregisterSlaveMessage":
    case "mesos.internal.ExecutorToFrameworkMessage":
    case "mesos.internal.ReconnectExecutorMessage":
      return; // These messages are meant for masters or were handled by the caller.
    default:
      return unreachable(name);
  }
}
