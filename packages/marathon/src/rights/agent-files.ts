/** Agents show Marathon what is in all sandboxes, and who asks by way of it sees that of his apps. */
import { appIdOfTask, instanceIdOfImportedExecutor } from "../model/task-id.ts";
import type { Forbidden } from "../refusal.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { forbidden, ruledId, viewOf, type Visitor } from "./rights.ts";

type Ruled = Pick<MarathonState, "config" | "frameworkId" | "instances">;

/** Why somebody may not look at a path of an agent. @param paths as often as the query names one */
export function forbiddenFile(state: Ruled, visitor: Visitor, paths: readonly string[]): Forbidden | undefined {
  if (!state.config.acls) return undefined;
  const [path = "", ...others] = paths; // Of several the agent may take another one.
  const [, frameworkId, executorId = ""] = /^.*?\/frameworks\/([^/]+)\/executors\/([^/]+)(?:\/|$)/.exec(path) ?? [];
  const isOwn = others.length === 0 && frameworkId === state.frameworkId && !path.split("/").includes("..");
  return isOwn
    ? forbidden(state, visitor, "view_apps", ruledId(appIdOfExecutor(state, executorId)))
    : { kind: "forbidden", message: "With --acls, Marathon gives access only to the sandboxes of its own tasks" };
}

function appIdOfExecutor({ instances }: Ruled, executorId: string): string {
  return instances.get(instanceIdOfImportedExecutor(executorId))?.appId ?? appIdOfTask(executorId);
}

/** Whether what a container of an agent uses is shown. */
export function seesStatistics(state: Ruled, visitor: Visitor): (frameworkId: string, executorId: string) => boolean {
  if (!state.config.acls) return () => true;
  const sees = viewOf(state, visitor);
  return (frameworkId, executorId) => frameworkId === state.frameworkId && sees(appIdOfExecutor(state, executorId));
}
