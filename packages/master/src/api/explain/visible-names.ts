import type { HiddenRole } from "@mesolite/api";
import { taskScope, userOf, type Viewer } from "@mesolite/http-api";
import { seesFrameworkId, userOfTask } from "../../permissions/visibility.ts";
import type { TaskRecord } from "../../state/task.ts";
import type { ApiContext } from "../../views/context.ts";

export const hiddenRole: HiddenRole = "that is hidden from you";

export interface FrameworkNames {
  readonly frameworkId: string;
  readonly frameworkName: string;
  readonly role: string;
}

type Caller = Pick<ApiContext, "state" | "viewer">;

/** Returns the names of a framework and its role. Either name is hidden if the caller may not view it. */
export function visibleNames({ state, viewer }: Caller, of: Omit<FrameworkNames, "frameworkName">): FrameworkNames {
  const { frameworkId } = of;
  const role = visibleRole(viewer, of.role);
  if (!seesFrameworkId(viewer, state, frameworkId)) return { frameworkId: "", frameworkName: "a hidden framework", role };
  const framework = state.frameworks.get(frameworkId) ?? state.completedFrameworks.get(frameworkId)?.framework;
  return { frameworkId, frameworkName: framework?.info.name ?? frameworkId, role };
}

export function visibleRole(viewer: Viewer, role: string): string {
  return viewer.may("view_roles", role) ? role : hiddenRole;
}

/** @param task undefined if the task's user is unknown. The caller must then be allowed to view the tasks of the framework's user. */
export function seesTaskOf({ state, viewer }: Caller, frameworkId: string, task?: TaskRecord): boolean {
  const framework = state.frameworks.get(frameworkId) ?? state.completedFrameworks.get(frameworkId)?.framework;
  if (!framework) return viewer.mayAlways("view_frameworks") && viewer.mayAlways("view_tasks");
  const user = task ? userOfTask(task, framework.info) : userOf(framework.info.user);
  return (
    seesFrameworkId(viewer, state, frameworkId) && viewer.may("view_tasks", user, taskScope(framework.info, task?.id, task?.role))
  );
}
