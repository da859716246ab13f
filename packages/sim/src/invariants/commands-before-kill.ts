import type { ExecutorRecord, TaskRun } from "@mesolite/agent";
import { beforeKillLabel, type CheckProbe, type CheckResult, type Random } from "@mesolite/base";
import { Violation } from "../violation.ts";

/**
 * Draws a pre-kill command for an app. `leave MS STATUS` exits with that status after MS, and `vanish` never reports a result.
 */
export function drawBeforeKill(random: Random): { readonly cmd: string; readonly timeoutSeconds: number } {
  const cmd = random.chance(0.2) ? "vanish" : `leave ${random.int(40_000)} ${random.pick([0, 0, 1])}`;
  return { cmd, timeoutSeconds: 1 + random.int(45) };
}

/**
 * Tracks which containers on one machine have started their pre-kill command. The commands keep running when the agent restarts,
 * so this record survives agent restarts too.
 */
export class CommandsBeforeKill {
  readonly #begun = new Set<string>();

  /**
   * Starts a pre-kill command.
   * @returns the command's duration and result, or undefined if the probe is not a pre-kill command or the command never reports
   * a result
   */
  begin(
    containerId: string,
    probe: CheckProbe,
    timeoutMs: number,
  ): { readonly inMs: number; readonly result: CheckResult } | undefined {
    if (!isBeforeKill(probe) || probe.command.kind !== "shell") return undefined;
    this.#begun.add(containerId);
    const [word, ms = "0", code = "0"] = probe.command.value.split(" ");
    if (word !== "leave") return undefined;
    if (Number(ms) > timeoutMs) return { inMs: timeoutMs, result: { kind: "failed", message: "it takes too long" } };
    return { inMs: Number(ms), result: { kind: "command", exitCode: Number(code) } };
  }

  /**
   * Called when the agent sends SIGTERM to a container.
   * @throws Violation if the pre-kill command was skipped without a reported reason
   */
  checkTerminated(owner: TaskRun | ExecutorRecord | undefined, isDraining: boolean): void {
    if (!owner || !("task" in owner) || !owner.kill || owner.startedAtMs === undefined) return;
    const { kill, containerId, startedAtMs, task } = owner;
    const hasCommand = task.info.labels?.labels?.some(({ key }) => key === beforeKillLabel) ?? false;
    const isOrderly = (kill.cause === "requested" || kill.cause === "unhealthy") && kill.startedAtMs > startedAtMs;
    if (!hasCommand || !isOrderly || isDraining || kill.commandProblem !== undefined || this.#begun.has(containerId)) return;
    throw new Violation("before the kill", `task ${task.info.task_id.value} was killed without running its pre-kill command`);
  }
}

export function isBeforeKill(probe: CheckProbe): probe is Extract<CheckProbe, { kind: "command" }> {
  return probe.kind === "command" && probe.keepsOutput === true;
}
