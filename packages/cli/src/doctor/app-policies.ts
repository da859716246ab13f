import { missingPolicyText } from "@mesolite/http-api";
import { agentTimeoutMs } from "../cluster/query-agents.ts";
import { bestEffort, marathonAt } from "../cluster/request.ts";

/** Warns of groups that have ACLs but no policy. Returns an empty text if there are none, or if Marathon does not respond. */
export async function appPolicyWarning(marathon: string): Promise<string> {
  const groups = (await bestEffort(marathonAt(marathon, agentTimeoutMs).info()))?.groupsWithoutPolicy;
  return groups?.length ? `\nWarning: ${missingPolicyText(groups)}\n` : "";
}
