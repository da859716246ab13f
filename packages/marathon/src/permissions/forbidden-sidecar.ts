import { appPolicyOf } from "@mesolite/http-api";
import type { Forbidden } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import type { RootChange } from "../runspec/root.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { forbiddenByPolicy } from "./app-policies.ts";
import { forbiddenMount } from "./forbidden-mount.ts";
import { forbiddenNetwork } from "./forbidden-network.ts";
import { forbiddenSecret } from "./forbidden-secrets.ts";
import { type Caller, forbidden } from "./permissions.ts";
import { runsSameCode } from "./runs-same-code.ts";

/**
 * A sidecar runs in the namespaces of its owner, so it takes the permissions that a change of the owner's code takes.
 * @param changed the apps that the same request changes
 */
export function forbiddenSidecar(
  state: MarathonState,
  caller: Caller,
  before: App | null | undefined,
  after: App | null | undefined,
  changed: RootChange["apps"] = {},
): Forbidden | undefined {
  if (!after?.sidecar || (before && runsSameCode(before, after))) return undefined;
  const { of } = after.sidecar;
  const { config, root } = state;
  const owner = changed[of]?.after ?? root.apps.get(of);
  const refusal =
    forbidden(state, caller, "update_apps", of) ??
    forbiddenSecret(state, caller, undefined, owner) ??
    forbiddenMount(state, caller, undefined, owner) ??
    forbiddenNetwork(state, caller, undefined, owner) ??
    forbiddenByPolicy(config, undefined, owner);
  const isSamePolicy = appPolicyOf(config.acls, of)?.policy === appPolicyOf(config.acls, after.id)?.policy;
  if (!refusal && isSamePolicy) return undefined;
  return {
    kind: "forbidden",
    message: `'${after.id}' cannot be a sidecar of '${of}': ${refusal?.message ?? "their policies differ"}`,
  };
}
