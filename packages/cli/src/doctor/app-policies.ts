import { missingPolicyText } from "@mesolite/http-api";
import { agentSilenceMs } from "../ask/ask-agents.ts";
import { ask } from "../ask/ask.ts";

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
