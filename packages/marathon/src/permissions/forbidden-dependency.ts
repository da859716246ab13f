import type { Forbidden } from "../refusal.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { forbidden, type Caller } from "./permissions.ts";

/**
 * Returns an error if the caller adds a dependency without permission to view the target of that dependency.
 * @param isGroup whether an ID refers to a group, in which case permission to view everything below the group is enough
 */
export function forbiddenDependency(
  state: Pick<MarathonState, "config">,
  caller: Caller,
  before: readonly string[] | undefined,
  after: readonly string[] | undefined,
  isGroup: (id: string) => boolean = () => false,
): Forbidden | undefined {
  const kept = new Set(before);
  for (const id of after ?? []) {
    const refusal = kept.has(id) ? undefined : forbidden(state, caller, "view_apps", id);
    if (!refusal || (isGroup(id) && !forbidden(state, caller, "view_apps", `${id === "/" ? "" : id}/%`))) continue;
    return { ...refusal, message: `${refusal.message}. This permission is required to add '${id}' as a dependency` };
  }
  return undefined;
}
