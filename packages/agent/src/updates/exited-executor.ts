import type { Exit } from "@mesolite/base";
import type { internal } from "@mesolite/wire";
import { versionMessage } from "./resource-version.ts";
import { agentIdOf } from "../state/agent-state.ts";
import { send, type Turn } from "../state/turn.ts";

/**
 * Reports an executor's exit to the master. The master counts the executor's resources as used until it receives either this
 * message or a registration that omits the executor.
 */
export function sendExecutorExited(turn: Turn, frameworkId: string, executorId: string, exit: Exit): void {
  const { masterPid } = turn.state;
  const agentId = agentIdOf(turn.state);
  if (masterPid === undefined || agentId === undefined) return;
  const body: internal.ExitedExecutorMessage = {
    agent_id: { value: agentId },
    framework_id: { value: frameworkId },
    executor_id: { value: executorId },
    status: waitStatus(exit),
    resource_version_uuid: versionMessage(turn.state),
  };
  send(turn, masterPid, { name: "mesos.internal.ExitedExecutorMessage", body });
}

/** Encodes an exit as a wait(2) status. That format has no value for an unknown exit, so Apache Mesos uses -1. */
export function waitStatus(exit: Exit): number {
  switch (exit.kind) {
    case "exited":
      return exit.code << 8;
    case "signaled":
      return exit.signal;
    case "unknown":
      return -1;
  }
}
