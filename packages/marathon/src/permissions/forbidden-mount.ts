import type { Forbidden } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { volumeNamesOf } from "../runspec/app/named-mounts.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type Caller, forbidden } from "./permissions.ts";
import { runsSameCode } from "./runs-same-code.ts";

/** A caller who controls what a task runs has access to its named volumes. ACLs treat a volume like an app of the same name. */
export function forbiddenMount(
  state: Pick<MarathonState, "config">,
  caller: Caller,
  before: App | null | undefined,
  after: App | null | undefined,
): Forbidden | undefined {
  if (!after) return undefined;
  const refusal = volumeNamesOf(after)
    .map((name) => forbidden(state, caller, "update_apps", name))
    .find((found) => found);
  if (!refusal || (before && runsSameCode(before, after))) return undefined;
  return {
    ...refusal,
    message: `${refusal.message}. This permission is required to change the code of an app, pod or job that mounts the volume`,
  };
}
