import type { Exit, Limitation } from "@mesolite/base";
import { describeExit, goneByReboot } from "../../containers/exit-status.ts";
import { requestLaunch } from "../../gpus/request-launch.ts";
import type { ContainerLaunchFailed, ContainerStarted } from "../../state/event.ts";
import type { ExecutorRecord } from "../../state/executor-record.ts";
import { openMembers } from "../../state/executor-table.ts";
import type { Turn } from "../../state/turn.ts";
import { saveExecutor } from "../../store/executor-checkpoint.ts";
import { endGroupExecutor } from "../../tasks/end-run.ts";
import { fitExecutor, resizeExecutor } from "../../tasks/resize-executor.ts";

// Handles the events of a task group's parent container.

export function groupStarted(turn: Turn, executor: ExecutorRecord, { pid, network }: ContainerStarted): void {
  if (executor.phase !== "launching") return;
  const started: ExecutorRecord = { ...executor, phase: "running", pid, network };
  saveExecutor(turn, started);
  fitExecutor(turn, started);
  launchMembers(turn, started);
}

export function groupLaunchFailed(turn: Turn, executor: ExecutorRecord, event: ContainerLaunchFailed): void {
  if (executor.phase !== "launching") return;
  turn.state.counters.containerLaunchErrors++;
  const reason = event.reason ?? "REASON_CONTAINER_LAUNCH_FAILED";
  const message = `Failed to launch container: ${event.message}`;
  endGroupExecutor(
    turn,
    executor,
    { kind: "exited", code: 1 },
    { state: "TASK_FAILED", source: "SOURCE_AGENT", reason, message },
  );
}

export function groupExited(turn: Turn, executor: ExecutorRecord, exit: Exit, limitation: Limitation | undefined): void {
  if (executor.phase === "ended") return;
  const reason = limitation?.reason ?? "REASON_EXECUTOR_TERMINATED";
  const message = limitation?.message ?? `The task group's container ${describeExit(exit)}`;
  endGroupExecutor(turn, executor, exit, { state: "TASK_FAILED", source: "SOURCE_AGENT", reason, message });
}

/** Adopts a running parent container. The containers of its tasks are recovered individually. */
export function adoptGroup(turn: Turn, executor: ExecutorRecord, pid: number | undefined): void {
  const known: ExecutorRecord = { ...executor, phase: "running", pid: pid ?? executor.pid };
  saveExecutor(turn, known);
  resizeExecutor(turn, known);
}

export function groupGone(turn: Turn, executor: ExecutorRecord): void {
  const framework = turn.state.frameworks.get(executor.frameworkId);
  if (!turn.state.rebooted || !framework) return groupExited(turn, executor, { kind: "unknown" }, undefined);
  endGroupExecutor(turn, executor, { kind: "unknown" }, goneByReboot(framework));
}

/** Launches the container of each task in the group exactly once. Does nothing until the parent container is running. */
export function launchMembers(turn: Turn, executor: ExecutorRecord): void {
  if (executor.phase !== "running") return;
  for (const { phase, spec, attempt } of openMembers(turn, executor)) {
    if (phase === "launching" && spec) requestLaunch(turn, { spec, attempt });
  }
}
