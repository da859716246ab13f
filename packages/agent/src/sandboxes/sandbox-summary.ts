import { appOfScope, type TaskScope, userOf } from "@mesolite/http-api";
import { type FrameworkInfo, isTerminal } from "@mesolite/wire";
import type { GcEntry, SandboxSummary, TaskSummary } from "../state/agent-state.ts";
import { containerOfTask, tasksOf } from "../state/executor-table.ts";
import type { FrameworkRecord } from "../state/framework-record.ts";
import type { SandboxOwner } from "../state/sandbox-path.ts";
import type { TaskRecord, TaskRun } from "../state/task-run.ts";
import { ownerScope } from "../state/owner-scope.ts";

// An agent keeps up to 50,000 summaries in memory, so each must be small.
const maxTasks = 20;
const maxMessageLength = 200;

/** Summarizes a completed executor. The users are the same that ACLs are checked against while the executor runs. */
export function summarizeSandbox(owner: SandboxOwner, framework: FrameworkInfo): SandboxSummary {
  return { ...summarize(owner, framework.user, []), ...roleOf(owner, framework) };
}

/** Summarizes an executor that was still active when the agent gave up its ID. The agent kills it without a status update. */
export function summarizeAbandoned(framework: FrameworkRecord, owner: SandboxOwner, nowMs: number): SandboxSummary {
  const active = "task" in owner ? [] : tasksOf(framework, owner.executorId);
  const { users, tasks } = summarize(owner, framework.info.user, active);
  const gone = { state: "TASK_GONE", timestamp: nowMs / 1000, message: "The agent has registered with a new ID" } as const;
  return {
    users,
    ...roleOf(owner, framework.info),
    tasks: tasks.map((task) => (isTerminal(task.state) ? task : { ...task, ...gone })),
  };
}

function roleOf(owner: SandboxOwner, framework: FrameworkInfo): Pick<SandboxSummary, "role"> {
  const scope = ownerScope(framework, owner);
  const { role = "*" } = scope;
  return role === "*" || appOfScope(scope) !== undefined ? {} : { role };
}

export function scopeOfSummary(summary: SandboxSummary | undefined): TaskScope {
  return summary?.role === undefined ? { id: summary?.tasks[0]?.id } : { role: summary.role };
}

function summarize(owner: SandboxOwner, frameworkUser: string | undefined, active: readonly TaskRun[]): SandboxSummary {
  const userOfTask = ({ info }: TaskRecord): string => userOf(info.command?.user, info.executor?.command?.user, frameworkUser);
  if ("task" in owner) return { users: [userOfTask(owner.task)], tasks: [summarizeTask(owner.task)] };
  const all = [...owner.completedTasks.map((task) => ({ task, containerId: containerOfTask(task) })), ...active];
  const newest = all.slice(-maxTasks);
  if (owner.kind !== "default")
    return { users: [userOf(owner.info.command?.user, frameworkUser)], tasks: newest.map(({ task }) => summarizeTask(task)) };
  return {
    users: [...new Set(all.map(({ task }) => userOfTask(task)))],
    tasks: newest.map(({ task, containerId }) => ({ ...summarizeTask(task), containerId, user: userOfTask(task) })),
  };
}

function summarizeTask({ info, state, statuses }: TaskRecord): TaskSummary {
  const { timestamp = 0, message } = statuses.at(-1) ?? {};
  return { id: info.task_id.value, state, timestamp, message: message?.slice(0, maxMessageLength) };
}

/**
 * Returns the users whose files can be found at a path in a completed sandbox, or an empty list if they are unknown.
 * @param nested the nested container whose sandbox contains the path
 */
export function usersOfSummary(summary: SandboxSummary | undefined, nested: string | undefined): readonly string[] {
  const user = nested === undefined ? undefined : summary?.tasks.find(({ containerId }) => containerId === nested)?.user;
  return user === undefined ? (summary?.users ?? []) : [user];
}

/** Returns the virtual path of an executor's directory, which is the key of `newestSandboxes`. */
export function executorDirectory(frameworkId: string, executorId: string): string {
  return `/frameworks/${frameworkId}/executors/${executorId}`;
}

/** Returns the `executorDirectory` of a sandbox path, which ends with `/frameworks/ID/executors/ID/runs/ID`. */
export function executorDirectoryOf(sandbox: string): string {
  const end = sandbox.lastIndexOf("/runs/");
  let start = end;
  for (let segments = 0; segments < 4; segments++) start = sandbox.lastIndexOf("/", start - 1);
  return sandbox.slice(start, end);
}

/** Builds `newestSandboxes` from the stored entries, oldest first. */
export function indexSandboxes(entries: readonly GcEntry[]): Map<string, string> {
  return new Map(entries.map(({ path }) => [executorDirectoryOf(path), path]));
}
