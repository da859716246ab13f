/** What the cluster API needs to know about the artifact store, which Marathon runs. */
import { setTimeout as sleep } from "node:timers/promises";
import type { ArtifactList, ClusterWarning, Machine } from "@mesolite/api";
import { ClientError, type MarathonClient } from "@mesolite/client";
import { hostAndPort } from "@mesolite/membership";
import { ClusterError } from "../cluster-error.ts";

/** No file has this path, so the response has only the state of the store. */
function readStore({ connection }: MarathonClient, signal: AbortSignal): Promise<ArtifactList> {
  return connection.get("/v2/artifacts", { query: { path: "/.none" }, signal });
}

/** Returns nothing if Marathon does not respond, because another warning reports that. */
export async function artifactWarnings(marathon: MarathonClient, signal: AbortSignal): Promise<ClusterWarning[]> {
  const store = await readStore(marathon, signal).catch(() => undefined);
  return (store?.warnings ?? []).map((text) => ({ code: "artifactStore", text }));
}

/**
 * Waits until every artifact of a running master has a copy on another one. A Marathon that is down does not block the removal,
 * which may be part of its repair.
 * @throws ClusterError
 */
export async function requireOtherCopies(
  marathon: MarathonClient,
  { name, ip, ports }: Pick<Machine, "name" | "ip" | "ports">,
  timeoutMs = 6_000,
): Promise<void> {
  const signal = AbortSignal.timeout(timeoutMs);
  let onlyCopies = 0;
  while (!signal.aborted) {
    try {
      const { replicas } = await readStore(marathon, signal);
      onlyCopies = replicas.find(({ address }) => address === hostAndPort(ip, ports.marathon))?.onlyCopies ?? 0;
      if (onlyCopies === 0) return;
    } catch (error) {
      // The store is disabled.
      if (error instanceof ClientError && !error.isTransient) return;
    }
    await sleep(500, undefined, { signal }).catch(() => undefined);
  }
  if (onlyCopies > 0)
    throw new ClusterError(
      "conflict",
      `${name} has the only copy of ${onlyCopies === 1 ? "1 artifact" : `${onlyCopies} artifacts`}. Retry when \`mesolite cluster status\` no longer reports missing copies`,
    );
}
