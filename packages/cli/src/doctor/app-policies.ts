import { missingPolicyText } from "@mesolite/http-api";
import { agentTimeoutMs } from "../cluster/query-agents.ts";
import { bestEffort, marathonAt } from "../cluster/request.ts";

/**
 * Returns a warning about groups that have ACLs but no policy. Returns an empty string if there are no such groups, or if Marathon
 * does not respond.
 */
export async function appPolicyWarning(marathon: string): Promise<string> {
  const groups = (await bestEffort(marathonAt(marathon, agentTimeoutMs).info()))?.groupsWithoutPolicy;
  return groups?.length ? `\nWarning: ${missingPolicyText(groups)}\n` : "";
}
