import type { Viewer } from "@mesolite/http-api";
import type { master } from "@mesolite/wire";
import { seesFramework } from "../permissions/visibility.ts";
import { seenAgent } from "./agent-message.ts";

/** Of whom rules about a task speak. */
export interface TaskUsers {
  readonly framework: string;
  readonly task: string;
}

export interface Published {
  readonly event: master.Event;
  /** Where there are rules: of an event about a task. */
  readonly users?: TaskUsers;
}

/** What a subscriber hears of an event: the same of which GET_STATE tells him; undefined when he may not see what it is about. */
export function seenEvent(viewer: Viewer, { event, users }: Published): master.Event | undefined {
  if (viewer.seesAll) return event;
  const { agent_added, framework_added, framework_updated, framework_removed } = event;
  if (agent_added) return { ...event, agent_added: { agent: seenAgent(viewer, agent_added.agent) } };
  const framework = (framework_added ?? framework_updated)?.framework.framework_info ?? framework_removed?.framework_info;
  if (framework) return seesFramework(viewer, framework) ? event : undefined;
  if (!users) return event;
  return viewer.may("view_frameworks", users.framework) && viewer.may("view_tasks", users.task) ? event : undefined;
}
