/**
 * A command that runs inside a task before a graceful kill, for example to deregister from a load balancer. It is stored in a
 * task label, so the caller that kills the task does not need to know about it. Apache Mesos masters forward the label, and
 * Apache Mesos agents ignore it.
 */
import { beforeKillLabel } from "./own-labels.ts";
import { err, ok, type Result } from "./result.ts";

export interface BeforeKill {
  /** Runs with `/bin/sh -c` in the task's container and with the task's environment. */
  readonly command: string;
  /** The kill proceeds when the command exits or when this timeout expires. */
  readonly timeoutSeconds: number;
}

/** The longest timeout that a command may have: one day. */
export const maxBeforeKillSeconds = 86_400;

/**
 * Marker texts in task status messages. While the before-kill command runs, the TASK_KILLING message starts with
 * `beforeKillRuns`. If the command failed, the TASK_KILLED message contains `beforeKillFailed`. These texts are part of the
 * protocol and must not change: released agents send them, and released Marathon versions look for them.
 */
export const beforeKillRuns = "Its command before the kill runs";
export const beforeKillFailed = "Its command before the kill failed";

export function beforeKillText({ command, timeoutSeconds }: BeforeKill): string {
  return JSON.stringify({ command, timeoutSeconds });
}

/** Parses the label's value. Returns an error message if it is invalid. */
export function readBeforeKill(text: string): Result<BeforeKill> {
  const { command, timeoutSeconds } = fieldsOf(text);
  const isCommand = typeof command === "string" && command !== "" && !command.includes("\0");
  const isTime = typeof timeoutSeconds === "number" && timeoutSeconds > 0 && timeoutSeconds <= maxBeforeKillSeconds;
  if (isCommand && isTime) return ok({ command, timeoutSeconds });
  return err(
    `The task's ${beforeKillLabel} label must be {"command":"…","timeoutSeconds":…}, with a non-empty command and a timeout of at most ${maxBeforeKillSeconds} seconds`,
  );
}

function fieldsOf(text: string): Partial<Record<keyof BeforeKill, unknown>> {
  try {
    return (JSON.parse(text) as object | null) ?? {};
  } catch {
    return {};
  }
}
