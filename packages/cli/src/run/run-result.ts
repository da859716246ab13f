import type { FinishedJobRun, JobRunTask } from "@mesolite/api";
import { machineOutOfMemory, signalNames } from "@mesolite/base";

/** The exit status if the command has none of its own, as for `docker run`. */
export const noExitStatus = 125;
/** As for timeout(1). */
const timeLimitStatus = 124;

export interface RunResult {
  readonly exitStatus: number;
  /** Absent if the exit status says everything. */
  readonly problem?: string | undefined;
}

/** Mesos reports how a command has exited only in the text of its last status update. */
const exitPattern = /^(?:Command|Container) (?:exited with status ([1-9]\d*)|terminated with signal ([^.]+))/;

export function hasExited({ message = "" }: JobRunTask): boolean {
  return exitPattern.test(message);
}

export function failureOf({ reason, lastTask }: Pick<FinishedJobRun, "reason" | "lastTask">): RunResult {
  if (reason === "timeLimit") return { exitStatus: timeLimitStatus, problem: "the run has reached its time limit" };
  if (reason !== undefined) return { exitStatus: noExitStatus, problem: "the run was canceled" };
  const { message = "no message", rank } = lastTask ?? {};
  const problem = `${rank === undefined ? "the run" : `rank ${rank}`} failed: ${message}`;
  if (message.startsWith("Memory limit exceeded") || message.startsWith(machineOutOfMemory))
    return {
      exitStatus: noExitStatus,
      problem: `${problem.replace(/\s*MEMORY STATISTICS.*/s, "")}. Request more memory with --mem`,
    };
  const [, code, signal] = exitPattern.exec(message) ?? [];
  if (code !== undefined) return { exitStatus: Number(code), problem: rank === undefined ? undefined : problem };
  const [number] = Object.entries(signalNames).find(([, name]) => name === signal) ?? [];
  return { exitStatus: number === undefined ? noExitStatus : 128 + Number(number), problem };
}
