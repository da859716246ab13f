import type { ApiRequest } from "@mesolite/http-api";
import { executorDirectory, executorDirectoryOf, summarizeAbandoned } from "../../sandboxes/sandbox-summary.ts";
import type { TaskSummary } from "../../state/agent-state.ts";
import type { LogSearchResult, TaskSandbox } from "../api-result.ts";
import type { ApiContext } from "../context.ts";
import { sandboxPathOf, taskOfOldEntry } from "./sandboxes-view.ts";

/** Handles GET /files/search. The agent server reads the logs, and checks the caller's permission for each. */
export function searchedLogs({ query }: ApiRequest, context: ApiContext): LogSearchResult {
  const { state, nowMs } = context;
  const frameworkId = query.get("framework_id") ?? "";
  function* sandboxes(appId: string, sinceMs: number): Generator<TaskSandbox | undefined> {
    // Marathon's task IDs start with the app's ID, in which `_` replaces `/`. That ID may also have dots.
    const prefix = appId.slice(1).replaceAll("/", "_");
    const isWanted = ({ id }: TaskSummary): boolean =>
      id.startsWith(prefix) && (prefix === "" || /^(_|\.(instance-|marathon-)?[\da-f]{8}-)/.test(id.slice(prefix.length)));
    const framework = state.frameworks.get(frameworkId);
    const commands = [...(framework?.runs.values() ?? [])].filter(({ executorId }) => !framework?.executors.has(executorId));
    const seen = new Set<string>();
    for (const owner of [...commands, ...(framework?.executors.values() ?? [])])
      for (const task of framework ? summarizeAbandoned(framework, owner, nowMs).tasks.filter(isWanted) : []) {
        const nested = task.containerId === undefined ? "" : `/tasks/${task.id}`;
        seen.add(task.id);
        yield { taskId: task.id, path: `${executorDirectory(frameworkId, owner.executorId)}/runs/latest${nested}` };
      }
    for (const entry of state.gc.values()) {
      yield undefined;
      if (entry.key === undefined || entry.removing || entry.completedAtMs < sinceMs) continue;
      if (!executorDirectoryOf(entry.path).startsWith(executorDirectory(frameworkId, ""))) continue;
      for (const task of (entry.summary?.tasks ?? [taskOfOldEntry(entry)]).filter(isWanted))
        if (!seen.has(task.id))
          yield { taskId: task.id, path: sandboxPathOf(context, entry, task), endedAtMs: entry.completedAtMs };
    }
  }
  return { kind: "searchLogs", sandboxes, keptSinceMs: Math.round(nowMs - state.gcMaxAgeMs) };
}
