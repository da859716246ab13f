import { errorMessage, type FileList, oneLine, type UploadLosses } from "@mesolite/base";
import type { UploadCheck, UploadChecks, UploadLookup } from "@mesolite/marathon";
import { agentAuthorization, clusterUrl, fetchText } from "@mesolite/net";

interface AgentAccess {
  readonly agentAddress: (agentId: string) => Promise<string | undefined>;
  readonly authorization?: (() => string) | undefined;
}

/** For all requests together. Clients wait for ten seconds, and an agent keeps a late result for the next attempt. */
const timeoutMs = 6_000;
const concurrency = 8;
const maxResponseBytes = 2 ** 16;

/**
 * Asks the agents what the uploads of a change would destroy, and whether the directories that it hides have files. Never rejects.
 * @param indexes the values of the query parameter `uploadIndex`
 */
export async function checkUploads(
  access: AgentAccess,
  lookups: readonly UploadLookup[],
  indexes: readonly string[],
): Promise<UploadChecks> {
  const endMs = performance.now() + timeoutMs;
  const check = async ({ agentId, query }: UploadLookup): Promise<UploadCheck> => {
    if (performance.now() >= endMs) throw new Error("other volumes took too long");
    const address = await access.agentAddress(agentId);
    if (address === undefined) throw new Error("it is not connected");
    const url = `${clusterUrl(address)}/volumes/${"uri" in query ? "files" : "directory"}`;
    const index = "uri" in query ? indexes.find((pair) => pair.startsWith(`${query.uri.slice(-64)}:`))?.slice(-64) : undefined;
    const { status, text } = await fetchText(url, {
      json: JSON.stringify({ ...query, index }),
      deadlineMs: Math.max(1, Math.ceil(endMs - performance.now())),
      maxBytes: maxResponseBytes,
      authorization: agentAuthorization(access.authorization?.(), url),
    });
    if (status !== 200) throw new Error(text || `status ${status}`);
    if (!("uri" in query)) return { kind: "listed", hasFiles: (JSON.parse(text) as { hasFiles?: unknown }).hasFiles !== false };
    const { conflicts, removals } = JSON.parse(text) as UploadLosses;
    return { kind: "compared", conflicts: listOf(conflicts), removals: listOf(removals) };
  };
  const failure = (error: unknown): UploadCheck => ({
    kind: "failed",
    reason: performance.now() >= endMs ? "it is unreachable, or still comparing" : oneLine(errorMessage(error), 300),
  });
  const checks: Record<string, UploadCheck> = {};
  const remaining = lookups.values();
  const work = async (): Promise<void> => {
    for (const lookup of remaining) checks[lookup.key] = await check(lookup).catch(failure);
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  return checks;
}

/** @throws if the list is malformed, which the core must not see */
function listOf(list: FileList | undefined): FileList | undefined {
  return (
    list && {
      count: Math.trunc(list.count),
      paths: list.paths.map((path) => oneLine(path, 200)),
      digest: oneLine(list.digest, 64),
    }
  );
}
