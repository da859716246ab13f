import type { Deployment } from "@mesolite/api";
import { ifAvailable, marathonAt, optional } from "../cluster/request.ts";

/** The deployments in progress. Apache Marathon ignores `embed`. */
export async function listDeployments(marathon: string): Promise<readonly Deployment[]> {
  return (await optional(marathonAt(marathon).deployments.list({ embed: ["waitsFor"] }))) ?? [];
}

// oxlint-disable-next-line typescript/no-useless-default-assignment -- Apache Marathon may omit the field.
export function affectedBy({ affectedApps, affectedPods = [] }: Deployment): readonly string[] {
  return [...affectedApps, ...affectedPods];
}

/** The apps that a deployment is waiting for. */
export function unfinishedIn({ waitsFor, currentActions }: Deployment): readonly string[] {
  return waitsFor?.map(({ app }) => app) ?? currentActions.map(({ pod = "", app = pod }) => app);
}

/**
 * Returns why a recent deployment failed. Returns undefined if the deployment did not fail, or if Marathon does not provide its
 * recent events.
 */
export async function failureOf(marathon: string, deploymentId: string | undefined): Promise<string | undefined> {
  for (const event of (await ifAvailable(marathonAt(marathon).recentEvents({ types: ["deployment_failed"] }))) ?? [])
    if (event.eventType === "deployment_failed" && event.id === deploymentId) return event.reason;
  return undefined;
}
