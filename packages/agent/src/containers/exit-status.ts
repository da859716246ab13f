import { type Exit, type Limitation, signalNames } from "@mesolite/base";
import type { TaskState, TaskStatus_Reason, TaskStatus_Source } from "@mesolite/wire";
import { type FrameworkRecord, hasCapability } from "../state/framework-record.ts";
import type { TaskRun } from "../state/task-run.ts";
import { containerizerOf } from "./container-spec.ts";

/** The fields of a terminal status update. */
export interface TerminalStatus {
  readonly state: TaskState;
  readonly message: string;
  readonly reason?: TaskStatus_Reason;
  readonly source: TaskStatus_Source;
  readonly healthy?: boolean;
}

/**
 * Builds the terminal status of a started command. Messages match Apache Mesos, such as `Command exited with status 1` or
 * `Container terminated with signal Killed`.
 */
export function terminalStatusOf(run: TaskRun, exit: Exit, limitation: Limitation | undefined): TerminalStatus {
  if (limitation) {
    return { state: "TASK_FAILED", message: limitation.message, reason: limitation.reason, source: "SOURCE_AGENT" };
  }
  const message = `${containerizerOf(run.task.info) === "docker" ? "Container" : "Command"} ${describeExit(exit)}`;
  const kill = run.kill;
  if (kill?.cause === "completionTime") {
    return { state: "TASK_FAILED", message, reason: "REASON_MAX_COMPLETION_TIME_REACHED", source: "SOURCE_EXECUTOR" };
  }
  if (kill) {
    const healthy = kill.cause === "unhealthy" ? { healthy: false } : {};
    const fullMessage = [message, kill.reason, kill.commandProblem].filter((part) => part !== undefined).join(". ");
    return { state: "TASK_KILLED", message: fullMessage, source: "SOURCE_EXECUTOR", ...healthy };
  }
  if (exit.kind === "exited" && exit.isInterrupted) {
    const ending = { reason: "REASON_EXECUTOR_TERMINATED", source: "SOURCE_EXECUTOR" } as const;
    if (exit.code !== 0) return { state: "TASK_FAILED", message, ...ending };
    return { state: "TASK_FINISHED", message: `${message}, but the Docker Engine stopped it or was restarted`, ...ending };
  }
  if (exit.kind === "exited" && exit.code === 0) return { state: "TASK_FINISHED", message, source: "SOURCE_EXECUTOR" };
  if (exit.kind === "unknown") {
    return { state: "TASK_FAILED", message, reason: "REASON_EXECUTOR_TERMINATED", source: "SOURCE_AGENT" };
  }
  return { state: "TASK_FAILED", message, source: "SOURCE_EXECUTOR" };
}

/** Returns a phrase such as `exited with status 1` or `terminated with signal Killed`. */
export function describeExit(exit: Exit): string {
  switch (exit.kind) {
    case "exited":
      return `exited with status ${exit.code}`;
    case "signaled":
      return `terminated with signal ${signalNames[exit.signal] ?? `Unknown signal ${exit.signal}`}`;
    case "unknown":
      return "terminated with an unknown exit status";
  }
}

/** The terminal status of a task that was running when the host rebooted. */
export function goneByReboot(framework: FrameworkRecord): TerminalStatus {
  return {
    state: hasCapability(framework.info, "PARTITION_AWARE") ? "TASK_GONE" : "TASK_LOST",
    source: "SOURCE_AGENT",
    reason: "REASON_AGENT_RESTARTED",
    message: "The machine rebooted while the task was running",
  };
}
