import { missingPolicyText } from "@mesolite/http-api";
import { agentSilenceMs } from "../cluster/query-agents.ts";
import { ask } from "../cluster/request.ts";

/** Warns of groups that have ACLs but no policy. Returns an empty text if there are none, or if Marathon does not respond. */
export async function appPolicyWarning(marathon: string): Promise<string> {
  const info = await ask<{ groupsWithoutPolicy?: readonly string[] } | null>(
    `${marathon}/v2/info`,
    "--marathon",
    undefined,
    agentSilenceMs,
  );
  const groups = info.kind === "found" ? info.answer?.groupsWithoutPolicy : undefined;
  return groups?.length ? `\nWarning: ${missingPolicyText(groups)}\n` : "";
}
