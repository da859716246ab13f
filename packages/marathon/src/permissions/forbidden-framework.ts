import { appPolicyOf, policyOfRole } from "@mesolite/http-api";
import type { Forbidden } from "../refusal.ts";
import { jobPath, type StoredJob } from "../runspec/job/run-spec.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { isInLimitedGroup } from "./joined-networks.ts";

/**
 * A framework has the policy, the networks and the files of its whole team. A job under any other policy, or one that the deployer
 * of a subgroup can change, would gain access by registering one. This is also checked at each launch.
 */
export function forbiddenFramework({ config }: Pick<MarathonState, "config">, { id, run }: StoredJob): Forbidden | undefined {
  const policy = run.framework ? appPolicyOf(config.acls, jobPath(id))?.policy : undefined;
  if (!policy || (policy.unrestricted && policy.role === undefined)) return undefined;
  if (policy === policyOfRole(config.acls, policy.role ?? "")?.policy && !isInLimitedGroup(config, jobPath(id))) return undefined;
  return { kind: "forbidden", message: `'${id}' cannot register a framework. That needs a job in the top-level group of a team` };
}
