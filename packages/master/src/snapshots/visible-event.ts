import { isComposeTask, seesValues, type TaskScope, type Viewer, withHiddenValues } from "@mesolite/http-api";
import type { master } from "@mesolite/wire";
import { seesFramework } from "../permissions/visibility.ts";
import { visibleAgent } from "./agent-message.ts";

/** The users that task ACLs are checked against. */
export interface TaskUsers {
  readonly framework: string;
  readonly task: string;
  readonly scope?: TaskScope;
}

export interface Published {
  readonly event: master.Event;
  /** Set for task events when ACLs are configured. */
  readonly users?: TaskUsers;
}

/**
 * Filters an event for a subscriber in the same way as GET_STATE. Returns undefined if the subscriber may not see its subject.
 */
export function visibleEvent(viewer: Viewer, { event, users }: Published): master.Event | undefined {
  if (viewer.seesAll) return event;
  const { agent_added, framework_added, framework_updated, framework_removed } = event;
  if (agent_added) return { ...event, agent_added: { agent: visibleAgent(viewer, agent_added.agent) } };
  const framework = (framework_added ?? framework_updated)?.framework.framework_info ?? framework_removed?.framework_info;
  if (framework) return seesFramework(viewer, framework) ? event : undefined;
  if (!users) return event;
  if (!viewer.may("view_frameworks", users.framework) || !viewer.may("view_tasks", users.task, users.scope)) return undefined;
  const task = event.task_added?.task;
  const isHidden = task && isComposeTask(task) && !seesValues(viewer, users.task, users.scope);
  return isHidden ? { ...event, task_added: { task: withHiddenValues(task) } } : event;
}
