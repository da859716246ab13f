import { isSameJson } from "@mesolite/base";
import type { Forbidden } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { routeSecrets, namedSecrets } from "../runspec/secret-uses.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { forbidden, secretPath, type Caller } from "./permissions.ts";
import { runsSameCode } from "./runs-same-code.ts";

/**
 * A caller who controls what a task runs can read the task's secrets, and therefore needs permission for each of those secrets.
 */
export function forbiddenSecret(
  state: Pick<MarathonState, "config">,
  caller: Caller,
  before: App | null | undefined,
  after: App | null | undefined,
): Forbidden | undefined {
  if (!state.config.acls || !after) return undefined;
  const refusal = namedSecrets(after)
    .map((name) => forbidden(state, caller, "update_apps", secretPath(name)))
    .find((found) => found);
  if (!refusal || (before && runsSameCode(before, after))) return undefined;
  return {
    ...refusal,
    message: `${refusal.message}. This permission is required to change the code of an app, pod or job that uses the secret`,
  };
}

/** A caller who controls the routes or the code of an app decides what the proxies serve under its certificates, and sees its passwords. */
export function forbiddenRouteSecret(
  state: Pick<MarathonState, "config">,
  caller: Caller,
  before: App | null | undefined,
  after: App | null | undefined,
): Forbidden | undefined {
  const refusal = (after ? routeSecrets(after) : [])
    .map((name) => forbidden(state, caller, "update_apps", secretPath(name)))
    .find((found) => found);
  if (!refusal || (before && after && isSameJson(before.expose, after.expose) && runsSameCode(before, after))) return undefined;
  return {
    ...refusal,
    message: `${refusal.message}. This permission is required to change the routes or the code of an app or pod that uses the secret as a certificate or for basicAuth`,
  };
}
