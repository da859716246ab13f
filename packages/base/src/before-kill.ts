/**
 * A command that runs in a task before it is killed in an orderly way, to leave a load balancer, say. It travels as a label of the task, so
 * that whoever kills the task need not know of it: Mesos's own masters pass the label on, and Mesos's own agents over it.
 */
import { err, ok, type Result } from "./result.ts";

export interface BeforeKill {
  /** For `/bin/sh -c`, in the task's container and with its environment. */
  readonly command: string;
  /** The kill goes on when the command has ended, and after this time in any case. */
  readonly timeoutSeconds: number;
}

export const beforeKillLabel = "MESOLITE_BEFORE_KILL";

/** A day: what takes longer is no way to end. */
export const longestBeforeKillSeconds = 86_400;

/**
 * Markers in task status messages: the start of TASK_KILLING's while the command runs, and a part of TASK_KILLED's if it failed.
 * They are part of the protocol. Released agents send them and released Marathons look for them, so the text must not change.
 */
export const beforeKillRuns = "Its command before the kill runs";
export const beforeKillFailed = "Its command before the kill failed";

export function beforeKillText({ command, timeoutSeconds }: BeforeKill): string {
  return JSON.stringify({ command, timeoutSeconds });
}

/** @returns else a sentence about the label */
export function readBeforeKill(text: string): Result<BeforeKill> {
  const { command, timeoutSeconds } = fieldsOf(text);
  const isCommand = typeof command === "string" && command !== "" && !command.includes("\0");
  const isTime = typeof timeoutSeconds === "number" && timeoutSeconds > 0 && timeoutSeconds <= longestBeforeKillSeconds;
  if (isCommand && isTime) return ok({ command, timeoutSeconds });
  return err(
    `The task's ${beforeKillLabel} label must be {"command":"…","timeoutSeconds":…}, with a non-empty command and a timeout of at most ${longestBeforeKillSeconds} seconds`,
  );
}

function fieldsOf(text: string): Partial<Record<keyof BeforeKill, unknown>> {
  try {
    return (JSON.parse(text) as object | null) ?? {};
  } catch {
    return {};
  }
}
