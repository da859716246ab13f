import { onShutdownFramework } from "../executors/framework-messages.ts";
import { agentIdOf } from "../state/agent-state.ts";
import { countOpen } from "../state/executor-table.ts";
import { log, put, send, setTimer, type Turn } from "../state/turn.ts";
import { agentInfoKey } from "../store/store-keys.ts";
import { completeRun } from "../tasks/completion.ts";
import { forgetOperations } from "../updates/operation-updates.ts";
import { dropStream } from "../updates/task-updates.ts";

/** How long the agent waits after the last SIGKILL before it exits with containers still running. */
const shutdownTimeoutMs = 30_000;

/** Handles the master's request to shut this agent down. */
export function onShutdown(turn: Turn, message: string | undefined): void {
  log(turn, "warn", `Master ${turn.state.masterPid} asked this agent to shut down: ${message ?? "no reason given"}`);
  shutDown(turn);
}

/**
 * Handles an operator's request to remove this agent from the cluster. If a master is known, the agent notifies it first, so that
 * the master stops offering the agent's resources.
 */
export function onUnregisterRequested(turn: Turn): void {
  const { phase, masterPid } = turn.state;
  if (phase === "terminating" || phase === "cleaning") return;
  if (phase === "recovering")
    return log(turn, "warn", "Cannot unregister while containers are being recovered: retry in a moment");
  log(turn, "warn", "Unregistering on request: the agent is leaving the cluster and killing its tasks");
  const agentId = agentIdOf(turn.state);
  if (masterPid !== undefined && agentId !== undefined)
    send(turn, masterPid, { name: "mesos.internal.UnregisterSlaveMessage", body: { agent_id: { value: agentId } } });
  shutDown(turn);
}

/** Kills everything and deletes the agent ID, so that the next start registers as a new agent. */
function shutDown(turn: Turn): void {
  const { state } = turn;
  state.phase = "terminating";
  put(turn, agentInfoKey, undefined);
  forgetOperations(turn);
  for (const frameworkId of [...state.frameworks.keys()]) onShutdownFramework(turn, frameworkId, "agentShutdown");
  for (const stream of state.streams.values()) onShutdownFramework(turn, stream.frameworkId, "agentShutdown");
  setTimer(turn, "shutdown", lastDeadlineMs(turn) + shutdownTimeoutMs, { kind: "shutdownGraceExpired" });
}

/**
 * Returns the time at which the last container will get SIGKILL. This can be later than --executor_shutdown_grace_period allows,
 * because a task's kill policy or an executor's own grace period may be longer.
 */
function lastDeadlineMs({ state, nowMs }: Turn): number {
  let lastMs = nowMs + state.config.executorShutdownGracePeriodMs;
  for (const { runs, executors } of state.frameworks.values()) {
    for (const { kill } of [...runs.values(), ...executors.values()]) lastMs = Math.max(lastMs, kill?.deadlineMs ?? 0);
  }
  return lastMs;
}

/** Exits the process once the last container has terminated during a shutdown or cleanup. */
export function exitWhenDone(turn: Turn): void {
  const { state } = turn;
  if (state.phase === "terminating" && !turn.effects.some((effect) => effect.kind === "exit") && state.frameworks.size === 0) {
    turn.effects.push({
      kind: "exit",
      code: 0,
      message: "The agent was shut down on request: it will register as a new agent at its next start",
    });
  }
  if (state.phase === "cleaning" && countOpen(turn.state) === 0) {
    if (state.config.recover === "cleanup") forgetIdentity(turn);
    turn.effects.push({
      kind: "exit",
      code: 0,
      message:
        state.config.recover === "endTasks"
          ? "Recovery has killed all containers, and the agent keeps its ID"
          : "Recovery with --recover=cleanup has killed all containers: restart without that flag to register as a new agent",
    });
  }
}

/**
 * Deletes the agent ID and the pending updates. After a cleanup the agent restarts with a new ID, so no master would accept those
 * updates. Sandboxes are kept until the normal garbage collection removes them.
 */
function forgetIdentity(turn: Turn): void {
  put(turn, agentInfoKey, undefined);
  forgetOperations(turn);
  for (const framework of [...turn.state.frameworks.values()]) {
    for (const taskId of [...framework.runs.keys()]) completeRun(turn, framework.id, taskId);
  }
  for (const { frameworkId, taskId } of [...turn.state.streams.values()]) dropStream(turn, frameworkId, taskId);
}

export function onShutdownGraceExpired(turn: Turn): void {
  if (turn.state.phase !== "terminating") return;
  turn.effects.push({
    kind: "exit",
    code: 1,
    message: `The agent is shutting down, but ${countOpen(turn.state)} containers did not exit`,
  });
}
