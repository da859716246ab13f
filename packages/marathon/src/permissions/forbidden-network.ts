import { appPolicyOf, grantText, listsNetwork } from "@mesolite/http-api";
import type { Forbidden } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { requestedNetworks } from "./joined-networks.ts";
import { type Caller, forbidden } from "./permissions.ts";
import { runsSameCode } from "./runs-same-code.ts";

/**
 * Keeps the deployer of a subgroup out of the other networks of its team. ACLs treat a network like an app of the same name,
 * unless the policy lists it.
 */
export function forbiddenNetwork(
  state: Pick<MarathonState, "config">,
  caller: Caller,
  before: App | null | undefined,
  after: App | null | undefined,
): Forbidden | undefined {
  if (!after) return undefined;
  for (const { id, mayBeDocker } of requestedNetworks(state.config, after)) {
    const refusal = mayBeDocker ? undefined : forbidden(state, caller, "update_apps", id);
    if (!refusal) continue;
    const found = appPolicyOf(state.config.acls, after.id);
    if (found && (found.policy.unrestricted || listsNetwork(found.policy, id))) continue;
    if (before && runsSameCode(before, after)) return undefined;
    const remedy = found ? `. ${grantText(found, "networks", id)}` : "";
    return { ...refusal, message: `${refusal.message}. This permission is required to join the network${remedy}` };
  }
  return undefined;
}
