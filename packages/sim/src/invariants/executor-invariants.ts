import type { AgentState, ExecutorRecord, TaskRun } from "@mesolite/agent";
import type { ContainerSpec } from "@mesolite/base";
import type { MasterState } from "@mesolite/master";
import { isTerminal } from "@mesolite/wire";
import { Violation } from "../violation.ts";

/** The part of an agent's state that the checks read. */
export interface AgentView {
  readonly frameworks: ReadonlyMap<string, FrameworkView>;
}

interface FrameworkView {
  readonly runs: ReadonlyMap<string, TaskRun>;
  readonly executors: ReadonlyMap<string, ExecutorRecord>;
}

const isOpen = ({ phase }: Pick<TaskRun, "phase">): boolean => phase !== "ended";

/**
 * Checks these invariants each time an agent has handled an event:
 * - Every task has a live executor, and every default executor has a task. As in Apache Mesos, a custom executor may stay idle.
 * - If a task of a group terminates in any state but TASK_FINISHED, the others are terminal or being killed.
 * - No executor gets a longer grace period than it requested.
 */
export function checkExecutors(name: string, { frameworks }: AgentView): void {
  for (const { runs, executors } of frameworks.values()) {
    if (executors.size === 0) continue;
    const open = [...runs.values()].filter(isOpen);
    for (const run of open) checkHasExecutor(name, run, executors);
    checkGroups(name, [...runs.values()]);
    for (const executor of executors.values()) {
      const { kind, executorId, phase } = executor;
      checkGrace(name, executor);
      if (kind === "default" && phase !== "ended" && !open.some((run) => run.executorId === executorId))
        throw new Violation("executors", `executor ${executorId} on ${name} is still running without a task`);
    }
  }
}

/** Checks that an executor's grace period is no longer than the one it requested, even if the agent's default is longer. */
function checkGrace(name: string, { kill, info, executorId }: ExecutorRecord): void {
  const own = info.shutdown_grace_period;
  if (kill && own && kill.deadlineMs - kill.startedAtMs > own.nanoseconds / 1e6)
    throw new Violation("executors", `executor ${executorId} on ${name} has a longer grace period than it requested`);
}

function checkHasExecutor(name: string, { kind, executorId, task }: TaskRun, executors: FrameworkView["executors"]): void {
  if (kind === "command") return;
  const executor = executors.get(executorId);
  if (!executor || !isOpen(executor))
    throw new Violation(
      "executors",
      `task ${task.info.task_id.value} on ${name} is still running without its executor ${executorId}`,
    );
}

function checkGroups(name: string, runs: readonly TaskRun[]): void {
  const grouped = runs.filter(({ kind }) => kind === "grouped");
  for (const ended of grouped) {
    if (isOpen(ended) || !isTerminal(ended.task.state) || ended.task.state === "TASK_FINISHED") continue;
    const alone = grouped.find((run) => isOpen(run) && run.parentId === ended.parentId && run.group === ended.group && !run.kill);
    if (alone)
      throw new Violation(
        "groups",
        `task ${alone.task.info.task_id.value} on ${name} is still running, although ${ended.task.info.task_id.value} of its group terminated with ${ended.task.state}`,
      );
  }
}

/** The part of a machine's state that the quiescence check reads. */
export interface MachineView {
  readonly name: string;
  readonly agent: Pick<AgentState, "info" | "frameworks"> | undefined;
  /** All containers on the machine, including those that have exited. */
  readonly containers: readonly ContainerSpec[];
}

/**
 * Checks three things at quiescence: a machine has only the containers of live tasks and executors, no executor is being killed,
 * and the master tracks exactly the executors that the agent has.
 * @param mayIdle whether a framework's executors may be idle, because the framework does not shut them down
 */
export function checkExecutorsSettled(
  { name, agent, containers }: MachineView,
  booked: Pick<MasterState, "executors">,
  mayIdle: (frameworkId: string) => boolean,
): void {
  if (!agent) return;
  const frameworks = [...agent.frameworks.values()];
  const executors = frameworks.flatMap((framework) => [...framework.executors.values()]).filter(isOpen);
  const runs = frameworks.flatMap((framework) => [...framework.runs.values()]).filter(isOpen);
  const wanted = new Set([...executors, ...runs].map(({ containerId }) => containerId));
  const left = containers.find(({ containerId }) => !wanted.has(containerId));
  if (left) throw new Violation("executors", `${name} still holds container ${left.containerId} of ${left.taskId}`);
  for (const { kill, executorId, frameworkId } of executors) {
    const isIdle = !runs.some((run) => run.frameworkId === frameworkId && run.executorId === executorId);
    if (kill || (isIdle && !mayIdle(frameworkId)))
      throw new Violation(
        "executors",
        `executor ${executorId} on ${name} ${kill ? "has not terminated" : "was shut down, but is still running"}`,
      );
  }
  const known = [...(booked.executors.get(agent.info.id?.value ?? "")?.values() ?? [])].flatMap((byId) => [...byId.values()]);
  const here = executors.map(({ frameworkId, executorId }) => `${frameworkId}/${executorId}`).sort();
  const there = known.map(({ frameworkId, id }) => `${frameworkId}/${id}`).sort();
  if (here.join() !== there.join())
    throw new Violation("executors", `${name} has executors [${here.join(", ")}], but its master tracks [${there.join(", ")}]`);
}

/** Checks that restarting all daemons at quiescence neither stopped nor started an executor. */
export function checkExecutorsKept(before: readonly ContainerSpec[], after: readonly ContainerSpec[]): void {
  const ids = (all: readonly ContainerSpec[]): string =>
    all
      .map(({ containerId }) => containerId)
      .sort()
      .join();
  if (ids(before) !== ids(after))
    throw new Violation(
      "executors",
      `the executors changed: ${before.length} executors ran before the restart, ${after.length} after it`,
    );
}
