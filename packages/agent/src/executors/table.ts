import { type Exit, type Limitation, type RecoveredContainer, unreachable } from "@mesolite/base";
import { configOfExecutor } from "../state/config.ts";
import type { ContainerAddressed, ContainerExited, ContainerLaunchFailed, ContainerStarted } from "../state/event.ts";
import type { ExecutorRecord } from "../state/executor-record.ts";
import { findExecutor, isOpen, tasksOf } from "../state/executor-table.ts";
import { type KillIntent, taskIdOf, type TaskRun } from "../state/task-run.ts";
import { log, type Turn } from "../state/turn.ts";
import { saveExecutor } from "../store/executor-checkpoint.ts";
import { requestKill } from "../tasks/end-run.ts";
import { withGeneratedHostName } from "../tasks/generated-host-name.ts";
import { shutdownGraceMs } from "../tasks/kill-policy.ts";
import { containerSizeOf } from "../tasks/resize-executor.ts";
import { adopt, endAsGone, relaunch, runAddressed, runExited, runLaunchFailed, runStarted } from "./container-events.ts";
import { adoptCustom, customExited, customGone, customLaunchFailed, customStarted, endUnstarted } from "./custom/container.ts";
import { shutDownCustom } from "./custom/shutdown.ts";
import { adoptGroup, groupExited, groupGone, groupLaunchFailed, groupStarted } from "./default/container.ts";
import { launchExecutor } from "./start-executor.ts";

/** The owner of a container. Every kind of owner handles the same container events. */
type Owner = TaskRun | ExecutorRecord;

interface ContainerHandlers<Kind extends Owner> {
  readonly started: (turn: Turn, owner: Kind, event: ContainerStarted) => void;
  readonly launchFailed: (turn: Turn, owner: Kind, event: ContainerLaunchFailed) => void;
  readonly exited: (turn: Turn, owner: Kind, exit: Exit, limitation: Limitation | undefined) => void;
  /**
   * After an agent restart, one of the next three handlers is called for each container: `found` if it is still running, `gone`
   * if it has disappeared, and `neverStarted` if it was never started.
   */
  readonly found: (turn: Turn, owner: Kind, pid: number | undefined) => void;
  readonly gone: (turn: Turn, owner: Kind) => void;
  readonly neverStarted: (turn: Turn, owner: Kind) => void;
}

const taskHandlers: ContainerHandlers<TaskRun> = {
  started: runStarted,
  launchFailed: runLaunchFailed,
  exited: runExited,
  found: adopt,
  gone: endAsGone,
  neverStarted: relaunch,
};

const customExecutorHandlers: ContainerHandlers<ExecutorRecord> = {
  started: customStarted,
  launchFailed: customLaunchFailed,
  exited: customExited,
  found: adoptCustom,
  gone: customGone,
  neverStarted: relaunchExecutor,
};

const groupHandlers: ContainerHandlers<ExecutorRecord> = {
  started: groupStarted,
  launchFailed: groupLaunchFailed,
  exited: groupExited,
  found: adoptGroup,
  gone: groupGone,
  neverStarted: relaunchExecutor,
};

/** Calls `act` with the owner and the handlers for its kind. */
function withHandlers(owner: Owner, act: <Kind extends Owner>(handlers: ContainerHandlers<Kind>, owner: Kind) => void): void {
  switch (owner.kind) {
    case "command":
    case "grouped":
    case "hosted":
      return act(taskHandlers, owner);
    case "custom":
      return act(customExecutorHandlers, owner);
    case "default":
      return act(groupHandlers, owner);
    default:
      return unreachable(owner);
  }
}

export function onContainerAddressed(turn: Turn, { containerId, network }: ContainerAddressed): void {
  const owner = turn.state.containers.get(containerId);
  if (owner?.phase !== "launching") return;
  if ("task" in owner) runAddressed(turn, { ...owner, network });
  else saveExecutor(turn, { ...owner, network }); // The executor may send a status before its start is reported.
}

export function onContainerStarted(turn: Turn, event: ContainerStarted): void {
  const owner = turn.state.containers.get(event.containerId);
  if (owner) return withHandlers(owner, (handlers, known) => handlers.started(turn, known, event));
  log(turn, "error", `Container ${event.containerId} started, but belongs to no task of this agent: killing it`);
  turn.effects.push({ kind: "killContainer", containerId: event.containerId, signal: "SIGKILL" });
}

export function onContainerLaunchFailed(turn: Turn, event: ContainerLaunchFailed): void {
  const owner = turn.state.containers.get(event.containerId);
  if (owner) withHandlers(owner, (handlers, known) => handlers.launchFailed(turn, known, event));
}

export function onContainerExited(turn: Turn, { containerId, exit, limitation }: Omit<ContainerExited, "kind">): void {
  const owner = turn.state.containers.get(containerId);
  if (owner) return handleExit(turn, owner, exit, limitation);
  // The container has no owner: either it was unknown to the agent and has been killed, or its framework is gone. Destroy it
  // here, because nothing else would clean it up.
  turn.effects.push({ kind: "destroyContainer", containerId });
}

/** Handles a container exit and logs any limitation, so that the agent's log explains why the task was killed. */
function handleExit(turn: Turn, owner: Owner, exit: Exit, limitation: Limitation | undefined): void {
  const name = "task" in owner ? `Task ${taskIdOf(owner)}` : `Executor ${owner.executorId}`;
  // Log only the first line of the message. The remaining lines are statistics.
  const [reason] = limitation?.message.split("\n", 1) ?? [];
  if (reason !== undefined) log(turn, "warn", `${name} of framework ${owner.frameworkId} was killed: ${reason}`);
  withHandlers(owner, (handlers, known) => handlers.exited(turn, known, exit, limitation));
}

/** Handles the recovered state of a container after an agent restart. */
export function onContainerFound(turn: Turn, containerId: string, state: RecoveredContainer): void {
  const stored = turn.state.containers.get(containerId);
  if (!stored || !isOpen(stored)) return;
  const found = state.kind === "running" && state.network ? { ...stored, network: state.network } : stored;
  const owner = "task" in found && "generatedHostName" in state ? withGeneratedHostName(found, state.generatedHostName) : found;
  if (state.kind === "exited") return handleExit(turn, owner, state.exit, state.limitation);
  withHandlers(owner, (handlers, known) => {
    switch (state.kind) {
      case "running":
        return handlers.found(turn, known, state.pid);
      case "neverStarted":
        return handlers.neverStarted(turn, known);
      case "gone":
        return handlers.gone(turn, known);
      default:
        return unreachable(state);
    }
  });
}

function relaunchExecutor(turn: Turn, executor: ExecutorRecord): void {
  if (executor.kill) return endUnstarted(turn, executor);
  const spec = executor.spec && { ...executor.spec, ...containerSizeOf(turn, executor) };
  const retried: ExecutorRecord = { ...executor, spec, phase: "launching", attempt: executor.attempt + 1 };
  saveExecutor(turn, retried);
  launchExecutor(turn, retried);
}

/** Shuts down an executor with all its tasks. A command task counts as its own executor. */
export function shutDownExecutor(turn: Turn, owner: Owner, cause: KillIntent["cause"]): void {
  switch (owner.kind) {
    case "command":
    case "grouped": {
      const group = owner.kind === "grouped" ? findExecutor(turn.state, owner.frameworkId, owner.executorId) : undefined;
      const config = configOfExecutor(turn.state.config, group?.info);
      return requestKill(turn, owner, cause, shutdownGraceMs(config, owner.task.info));
    }
    case "hosted":
      return; // The task's terminal state is reported by its executor.
    case "custom":
      return shutDownCustom(turn, owner, cause);
    case "default": {
      const framework = turn.state.frameworks.get(owner.frameworkId);
      for (const run of framework ? tasksOf(framework, owner.executorId) : []) shutDownExecutor(turn, run, cause);
      return;
    }
    default:
      return unreachable(owner);
  }
}
