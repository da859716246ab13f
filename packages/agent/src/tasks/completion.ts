import { type FrameworkInfo, internal } from "@mesolite/wire";
import { evictOldest, scheduleSandboxGc } from "../sandboxes/sandbox-gc.ts";
import { summarizeSandbox } from "../sandboxes/sandbox-summary.ts";
import type { AgentState } from "../state/agent-state.ts";
import type { AgentConfig } from "../state/config.ts";
import type { ExecutorRecord } from "../state/executor-record.ts";
import { replaceExecutor, tasksOf } from "../state/executor-table.ts";
import { type FrameworkRecord, isIdle, newFramework } from "../state/framework-record.ts";
import { sandboxOf, type SandboxOwner } from "../state/sandbox-path.ts";
import type { TaskRun } from "../state/task-run.ts";
import { put, type Turn } from "../state/turn.ts";
import { encodeCompletedExecutor } from "../store/executor-checkpoint.ts";
import { encodeRecord } from "../store/record-codec.ts";
import { executorKey, frameworkKey, taskInfoKey, taskRunKey } from "../store/store-keys.ts";
import { encodeTaskInfo, encodeTaskRun } from "../store/task-checkpoint.ts";
import { dropStream } from "../updates/task-updates.ts";

/** MAX_COMPLETED_FRAMEWORKS in Apache Mesos. */
const maxCompletedFrameworks = 50;

/** MAX_COMPLETED_TASKS_PER_EXECUTOR in Apache Mesos. */
const maxCompletedTasks = 200;

/**
 * Completes a task whose terminal update has been acknowledged, or never will be. Only the task's history record and its sandbox
 * remain.
 */
export function completeRun(turn: Turn, frameworkId: string, taskId: string): void {
  const { state } = turn;
  const framework = state.frameworks.get(frameworkId);
  const run = framework?.runs.get(taskId);
  if (!framework || !run) return;
  framework.runs.delete(taskId);
  if (run.kind !== "hosted") state.containers.delete(run.containerId);
  put(turn, taskInfoKey(frameworkId, taskId), undefined);
  put(turn, taskRunKey(frameworkId, taskId), undefined);
  dropStream(turn, frameworkId, taskId);
  if (run.kind === "command") addCompleted(turn, framework, run);
  else leaveExecutor(turn, framework, run);
  // Measure the disk now. The sandbox may be filling the disk, and the next periodic check may be a minute away.
  if (run.task.statuses.at(-1)?.reason === "REASON_CONTAINER_LIMITATION_DISK") turn.effects.push({ kind: "measureDisk" });
  retireWhenIdle(turn, framework);
}

function leaveExecutor(turn: Turn, framework: FrameworkRecord, run: TaskRun): void {
  const executor = framework.executors.get(run.executorId);
  if (!executor) return;
  const updated = { ...executor, completedTasks: [...executor.completedTasks, run.task].slice(-maxCompletedTasks) };
  replaceExecutor(turn.state, updated);
  completeExecutor(turn, updated);
}

/** Completes an executor once its container has terminated and all its tasks have completed. */
export function completeExecutor(turn: Turn, executor: ExecutorRecord): void {
  const framework = turn.state.frameworks.get(executor.frameworkId);
  if (!framework || executor.phase !== "ended" || tasksOf(framework, executor.executorId).length > 0) return;
  framework.executors.delete(executor.executorId);
  turn.state.containers.delete(executor.containerId);
  put(turn, executorKey(executor.frameworkId, executor.executorId), undefined);
  addCompleted(turn, framework, executor);
  retireWhenIdle(turn, framework);
}

function retireWhenIdle(turn: Turn, framework: FrameworkRecord): void {
  if (isIdle(framework) && turn.state.frameworks.get(framework.id) === framework) retireFramework(turn, framework);
}

function addCompleted(turn: Turn, framework: FrameworkRecord, owner: SandboxOwner): void {
  const { config } = turn.state;
  const details = "agentId" in owner ? encodeCompletedExecutor(owner, config.workDir) : encodeCompleted(owner, config);
  scheduleSandboxGc(turn, owner, { completedAtMs: turn.nowMs, summary: summarizeSandbox(owner, framework.info) }, details);
  evictOldest(turn);
  // If the disk is full, measure it now. The result triggers garbage collection, which then removes the sandbox immediately.
  if (turn.state.diskShortage !== undefined) turn.effects.push({ kind: "measureDisk" });
  const all = [...framework.completedExecutors, owner];
  framework.completedExecutors = newestShown(all, config);
  for (const evicted of all.slice(0, all.length - framework.completedExecutors.length)) dropDetails(turn, evicted);
}

/** Returns the newest of a framework's completed executors, up to the configured limit. */
export function newestShown(executors: readonly SandboxOwner[], config: AgentConfig): readonly SandboxOwner[] {
  return executors.slice(Math.max(0, executors.length - config.maxCompletedExecutorsPerFramework));
}

/** Combines the task's two records into one, so that a restarted agent can still show the task. */
function encodeCompleted(run: TaskRun, { workDir }: AgentConfig): Uint8Array {
  const { executorId, containerId } = run;
  const info = encodeTaskInfo({ executorId, containerId, sandboxDir: sandboxOf(run, workDir) }, run);
  return encodeRecord({ infoLength: info.length }, joined(info, encodeTaskRun(run)));
}

function joined(a: Uint8Array, b: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(a.length + b.length);
  bytes.set(a);
  bytes.set(b, a.length);
  return bytes;
}

/**
 * Drops the stored details of an executor that the API no longer shows. The record's header is kept, because the sandbox can
 * still be read and has to be garbage-collected.
 */
function dropDetails(turn: Turn, owner: SandboxOwner): void {
  const entry = turn.state.gc.get(sandboxOf(owner, turn.state.config.workDir));
  if (entry) scheduleSandboxGc(turn, owner, entry, new Uint8Array(0));
}

/**
 * Moves a framework that has no executors left to `completedFrameworks`. If that map is over its limit, the oldest frameworks are
 * evicted. A framework with pending updates is never evicted.
 */
export function retireFramework(turn: Turn, framework: FrameworkRecord): void {
  const { state } = turn;
  state.frameworks.delete(framework.id);
  framework.terminating = false;
  state.completedFrameworks.set(framework.id, framework);
  if (state.completedFrameworks.size <= maxCompletedFrameworks) return;
  const awaited = new Set([...state.streams.values()].map((stream) => stream.frameworkId));
  for (const oldest of state.completedFrameworks.values()) {
    if (state.completedFrameworks.size <= maxCompletedFrameworks) break;
    if (!awaited.has(oldest.id)) evictFramework(turn, oldest);
  }
}

function evictFramework(turn: Turn, framework: FrameworkRecord): void {
  turn.state.completedFrameworks.delete(framework.id);
  put(turn, frameworkKey(framework.id), undefined);
  for (const executor of framework.completedExecutors) dropDetails(turn, executor);
}

/** Reactivates a completed framework for a new launch. */
export function reviveFramework(state: AgentState, frameworkId: string): FrameworkRecord | undefined {
  const framework = state.completedFrameworks.get(frameworkId);
  if (!framework) return undefined;
  state.completedFrameworks.delete(frameworkId);
  state.frameworks.set(frameworkId, framework);
  return framework;
}

export function saveFramework(turn: Turn, framework: FrameworkRecord): void {
  put(
    turn,
    frameworkKey(framework.id),
    internal.Archive_Framework.encode({ framework_info: framework.info, pid: framework.pid }),
  );
}

/**
 * Records a framework that has a pending status update but no tasks or executors on this agent. The agent lists recorded
 * frameworks when it registers. If the master has removed the framework, it then tells the agent to drop the framework too.
 * Without this, the agent would retry the update forever.
 */
export function rememberFramework(turn: Turn, info: FrameworkInfo, frameworkId: string, pid: string | undefined): void {
  if (turn.state.frameworks.has(frameworkId) || turn.state.completedFrameworks.has(frameworkId)) return;
  const framework = newFramework(info, frameworkId, pid);
  saveFramework(turn, framework);
  retireFramework(turn, framework);
}
