import type { AppState, Deployment, Plan } from "@mesolite/api";
import { bestEffort, marathonAt } from "../cluster/request.ts";
import { affectedBy, listDeployments, unfinishedIn } from "./deployments.ts";

const failingStates: ReadonlySet<AppState> = new Set(["crashing", "delayed", "unhealthy", "waiting"]);

/**
 * Returns the failing services of a project if its next release may replace the deployments that lock it, and otherwise none.
 * Those deployments must concern only this project, and wait only for failing services, so no canary or migration is cut short.
 */
export async function stuckServices(
  groupId: string,
  { deployments: locks }: Pick<Plan, "deployments">,
  marathon: string,
): Promise<readonly string[]> {
  if (locks.length === 0) return [];
  const client = marathonAt(marathon);
  const [all, summaries = [], group] = await Promise.all([
    listDeployments(marathon),
    bestEffort(client.apps.summaries({ app: groupId })),
    bestEffort(client.groups.get(groupId)),
  ]);
  const services = new Set(group?.apps?.flatMap(({ id, lifecycle }) => (lifecycle === "once" ? [] : id)));
  const failing = new Set(summaries.flatMap(({ id, state }) => (services.has(id) && failingStates.has(state) ? id : [])));
  const isOurs = (id: string): boolean => id.startsWith(`${groupId}/`);
  const isStuck = (deployment: Deployment): boolean =>
    locks.some(({ id }) => id === deployment.id) &&
    affectedBy(deployment).every(isOurs) &&
    unfinishedIn(deployment).every((id) => failing.has(id));
  const ours = all.filter((deployment) => affectedBy(deployment).some(isOurs));
  return ours.every(isStuck) ? ours.flatMap(unfinishedIn) : [];
}
