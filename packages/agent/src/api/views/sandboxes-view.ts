import { executorDirectoryOf, scopeOfSummary, usersOfSummary } from "../../sandboxes/sandbox-summary.ts";
import type { GcEntry, TaskSummary } from "../../state/agent-state.ts";
import type { ApiContext } from "../context.ts";

/** The maximum number of tasks in a response. A client narrows its pattern to find older ones. */
const maxTasks = 100;
/** The number of sandboxes that are searched before the event loop may run. */
const sandboxesPerSlice = 2000;

/**
 * Serializes GET /files/sandboxes: the terminated tasks whose sandboxes still exist, newest first. A task is listed only if the
 * caller may read its sandbox.
 */
export function* sandboxesParts(context: ApiContext, query: ReadonlyMap<string, string>): Generator<string, void, undefined> {
  const { state, viewer } = context;
  const matches = wildcardMatcher(query.get("task_id") ?? "*");
  const isVisible = ({ summary }: GcEntry, { containerId }: TaskSummary): boolean => {
    const users = usersOfSummary(summary, containerId);
    return users.length === 0
      ? viewer.mayAlways("access_sandboxes")
      : users.every((user) => viewer.may("access_sandboxes", user, scopeOfSummary(summary)));
  };
  const found: unknown[] = [];
  const entries = [...state.gc.values()].toReversed();
  for (const [index, entry] of entries.entries()) {
    if (found.length >= maxTasks) break;
    if (index % sandboxesPerSlice === sandboxesPerSlice - 1) yield "";
    if (entry.key === undefined || entry.removing) continue;
    for (const task of entry.summary?.tasks ?? [taskOfOldEntry(entry)])
      if (matches(task.id) && isVisible(entry, task)) found.push(taskJson(context, entry, task));
  }
  yield JSON.stringify({ tasks: found.slice(0, maxTasks) });
}

/** An entry that an earlier release stored may have only a path. The executor of a command task has the task's ID. */
export function taskOfOldEntry({ path, completedAtMs }: GcEntry): TaskSummary {
  return { id: executorDirectoryOf(path).split("/")[4] ?? "", state: "TASK_UNKNOWN", timestamp: completedAtMs / 1000 };
}

/** Returns the virtual path of a terminated task's sandbox. */
export function sandboxPathOf({ state }: ApiContext, { path }: GcEntry, task: TaskSummary): string {
  const directory = executorDirectoryOf(path);
  const [, , frameworkId = "", , executorId = ""] = directory.split("/");
  const framework = state.frameworks.get(frameworkId);
  const isReplaced = framework?.runs.has(executorId) || framework?.executors.has(executorId);
  // `latest` also resolves a sandbox that the agent created under a previous agent ID.
  const run = !isReplaced && state.newestSandboxes.get(directory) === path ? "latest" : path.slice(path.lastIndexOf("/") + 1);
  return `${directory}/runs/${run}${task.containerId === undefined ? "" : `/tasks/${task.id}`}`;
}

function taskJson(context: ApiContext, entry: GcEntry, task: TaskSummary): unknown {
  const [, , frameworkId = "", , executorId = ""] = executorDirectoryOf(entry.path).split("/");
  return {
    task_id: task.id,
    framework_id: frameworkId,
    executor_id: executorId,
    state: task.state,
    timestamp: task.timestamp,
    message: task.message,
    path: sandboxPathOf(context, entry, task),
  };
}

/** In the pattern, `*` matches any text. Matching never backtracks. */
function wildcardMatcher(pattern: string): (text: string) => boolean {
  const [first = "", ...middle] = pattern.split(/\*+/);
  const last = middle.pop();
  if (last === undefined) return (text) => text === first;
  return (text) => {
    if (!text.startsWith(first)) return false;
    let at = first.length;
    for (const part of middle) {
      const found = text.indexOf(part, at);
      if (found < 0) return false;
      at = found + part.length;
    }
    return text.length - last.length >= at && text.endsWith(last);
  };
}
