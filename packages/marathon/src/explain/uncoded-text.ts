/**
 * Classifies messages that have no error code, because they come from Docker, from the store, or from Mesos or Mesolite agents of
 * any version. This is the only module in which `explain` parses message text.
 */
import type { Cause, TaskFailureKind } from "@mesolite/api";
import { beforeKillFailed, beforeKillRuns, machineOutOfMemory, storageLimitExceeded } from "@mesolite/base";

const failuresByReason: ReadonlyMap<string | undefined, TaskFailureKind> = new Map([
  ["REASON_CONTAINER_LIMITATION_MEMORY", "memoryLimit"],
  ["REASON_CONTAINER_LIMITATION_DISK", "diskLimit"],
]);

/** The first match wins. */
const failuresByMessage: readonly (readonly [RegExp, TaskFailureKind])[] = [
  [/^Memory limit exceeded/, "memoryLimit"],
  [/exited with status 127\b/, "commandNotFound"],
  [/exited with status 126\b/, "commandNotExecutable"],
  [/cannot use the persistent volume/, "volumeUnusable"],
  [/cannot get an address on the cluster network|the Docker network \S+( was not created| has outdated|:)/, "networkUnavailable"],
  [/cluster network|valid network name|the (Docker )?network "/, "networkRejected"],
  [/fetch/i, "fetchFailed"],
  [/\b(as|no) user\b/, "unknownUser"],
  [/\b(image|pull)/i, "imageFailed"],
  [/health check/i, "healthCheckFailed"],
];

/** Classifies a task's status update by its reason, or by its message if the reason is absent or too general. */
export function classifyTaskFailure({
  reason,
  message,
}: {
  readonly reason?: string;
  readonly message: string;
}): TaskFailureKind {
  // A task that fills its agent's disk is killed with the same reason as one that exceeds its own limit.
  if (message.includes("disk is full")) return "diskFull";
  if (message.startsWith(machineOutOfMemory)) return "machineOutOfMemory";
  if (message.includes(storageLimitExceeded)) return "teamDiskLimit";
  if (/^Persistent volume .* limit exceeded/.test(message)) return "volumeLimit";
  return failuresByReason.get(reason) ?? failuresByMessage.find(([pattern]) => pattern.test(message))?.[1] ?? "other";
}

export function reportsBeforeKillRunning(statusMessage = ""): boolean {
  return statusMessage.startsWith(beforeKillRuns);
}

export function reportsBeforeKillFailure(statusMessage: string): boolean {
  return statusMessage.includes(beforeKillFailed);
}

/** Whether the agent, rather than the task, wrote this line of the task's stderr. */
export function isAgentLogLine(line: string): boolean {
  return line.includes(" mesolite: ");
}

type UnknownField = Pick<Extract<Cause, { kind: "unknownField" }>, "path" | "suggestion" | "parent">;

/**
 * Extracts the parameters of an unknown-field warning from its text. The store and the recorded events contain only the text, and
 * their formats cannot change because they are already released.
 */
export function parseUnknownField(warning: string): UnknownField {
  return {
    path: /field (\/.*?) is ignored/.exec(warning)?.[1],
    suggestion: /did you mean (\S+)\?$/.exec(warning)?.[1],
    parent: /belongs in(?:to)? (\S+)$/.exec(warning)?.[1],
  };
}
