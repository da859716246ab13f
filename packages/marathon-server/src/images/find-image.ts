import type { ImageInspection } from "@mesolite/api";
import type { ImageQuery, ImageReport } from "@mesolite/base";

export interface ImageAgent {
  readonly host: string;
  /** Whether the agent has an instance of the app. */
  readonly isInUse: boolean;
  readonly ask: (pull: ImageQuery["pull"]) => Promise<ImageReport>;
}

/** Limits the concurrent requests. In a larger cluster, an image must come from a registry. */
const maxAgents = 50;

/**
 * Looks for an image on the agents, and has one of them pull it if necessary. The order of the agents is stable, so a repeated
 * request finds the pull that an earlier one started.
 */
export async function findImage(
  agents: readonly ImageAgent[],
  { forcesPull, locates }: { readonly forcesPull: boolean; readonly locates: boolean },
): Promise<ImageInspection> {
  const asked = agents
    .toSorted((a, b) => Number(b.isInUse) - Number(a.isInUse) || (a.host < b.host ? -1 : 1))
    .slice(0, maxAgents);
  const reports = await Promise.all(asked.map(async (agent) => ({ ...agent, ...(await agent.ask("never")) })));
  const failures = reports.filter((one) => one.state === "failed");
  const [failure] = failures;
  // An agent of the app that cannot inspect images cannot copy the app's anonymous volumes either.
  if (failure && (failure.isInUse || failures.length === reports.length)) return failedOn(failure.host, failure.message);
  if (reports.length === 0) return { state: "failed", message: "no active agent runs images and meets the constraints" };
  const holders = reports.filter((one) => one.state === "found");
  const image = forcesPull ? undefined : holders[0]?.image;
  const copies = holders.map((one) => ({ host: one.host, id: one.image.id }));
  const puller = reports.find(({ state }) => state === "missing" || (forcesPull && state === "found"));
  if (image && !(locates && puller)) return { state: "found", image, copies };
  const pulled = await puller?.ask(forcesPull ? "always" : "missing");
  if (pulled?.state === "found") return { ...pulled, copies };
  if (!puller || pulled?.state !== "failed") return { state: "pending" };
  if (image) return { state: "found", image, copies, onlyOn: holders.map(({ host }) => host).toSorted() };
  return reports.some(({ state }) => state === "pending") ? { state: "pending" } : failedOn(puller.host, pulled.message);
}

function failedOn(host: string, message: string): ImageInspection {
  return { state: "failed", message: `on ${host}: ${message}` };
}
