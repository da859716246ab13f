import type { AgentInbound, AgentOutbound } from "@mesolite/agent";
import { unreachable } from "@mesolite/base";
import type { TaskStatus } from "@mesolite/wire";
import type { SimulatedNetwork } from "../platform/simulated-network.ts";
import type { ExecutorLink, ExecutorProcess } from "./executor-process.ts";
import type { ExecutorIds } from "./executor-streams.ts";

/** Where a driver is, and where its agent. */
export interface DriverPlace {
  readonly network: SimulatedNetwork;
  /** `127.0.0.1:40001`; nobody else ever had it. */
  readonly address: string;
  readonly machine: string;
  readonly agentPid: string;
}

/**
 * An old driver: speaks libprocess, registers once, and waits for its agent to ask when that one was away. It listens at its address until
 * its process ends.
 */
export function connectDriver(process: ExecutorProcess, ids: ExecutorIds, place: DriverPlace): ExecutorLink {
  const { network, address, machine, agentPid } = place;
  const pid = `executor(1)@${address}`;
  const framework_id = { value: ids.frameworkId };
  const executor_id = { value: ids.executorId };
  let hasRegistered = false;
  let isOver = false;
  const send = (message: AgentInbound): void => network.send(pid, agentPid, message);
  network.listen(address, {
    machine,
    incarnation: () => (isOver ? undefined : 1),
    receive: (_, message) => {
      const said = message as AgentOutbound;
      if (said.name === "mesos.internal.ExecutorRegisteredMessage") hasRegistered = true;
      if (said.name === "mesos.internal.ReconnectExecutorMessage") process.reconnect();
      else hear(process, said);
    },
    // Of an earlier connection it may hear when the agent is back already.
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
    speak: (data) =>
      send({
        name: "mesos.internal.ExecutorToFrameworkMessage",
        body: { agent_id: { value: "" }, framework_id, executor_id, data },
      }),
    leave: () => {},
    end: () => {
      isOver = true;
      network.processEnded(address);
    },
  };

  function updateOf(status: TaskStatus) {
    return { framework_id, executor_id, status, timestamp: status.timestamp ?? 0, uuid: status.uuid };
  }
}

/** The agent's messages in the words of the v1 API. */
function hear(process: ExecutorProcess, { name, body }: AgentOutbound): void {
  switch (name) {
    case "mesos.internal.ExecutorRegisteredMessage":
    case "mesos.internal.ExecutorReregisteredMessage":
      return process.hear({ type: "SUBSCRIBED" });
    case "mesos.internal.RunTaskMessage":
      return process.hear({ type: "LAUNCH", launch: { task: body.task } });
    case "mesos.internal.KillTaskMessage":
      return process.hear({ type: "KILL", kill: { task_id: body.task_id } });
    case "mesos.internal.StatusUpdateAcknowledgementMessage":
      return process.hear({ type: "ACKNOWLEDGED", acknowledged: { task_id: body.task_id, uuid: body.uuid } });
    case "mesos.internal.FrameworkToExecutorMessage":
      return process.hear({ type: "MESSAGE", message: { data: body.data } });
    case "mesos.internal.ShutdownExecutorMessage":
      return process.hear({ type: "SHUTDOWN" });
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
      return; // For masters, or heard already.
    default:
      return unreachable(name);
  }
}
