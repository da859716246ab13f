import { oneLine } from "@mesolite/base";
import { ClientError } from "@mesolite/client";
import { isWithinGroup } from "@mesolite/membership";
import { ClusterError } from "../cluster-error.ts";
import type { MemberContext } from "../member-context.ts";
import { defaultShare, writeShare } from "./role-shares.ts";
import { readRoles, type Role, shareOf } from "./team-status.ts";

type Context = Pick<MemberContext, "master" | "marathon">;

/**
 * Removes the quota and weight of a team's role.
 * @throws ClusterError if anything would lose the team's policy, or if a later team of this name would inherit a volume
 */
export async function releaseRole(context: Context, team: string): Promise<void> {
  try {
    const roles = await readRoles(context.master());
    const remains = await remainsOf(context, team, roles);
    if (remains !== undefined) throw new ClusterError("conflict", `The team ${team} still has ${remains}`);
    await writeShare(context.master(), team, shareOf(roles.get(team)), defaultShare);
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    throw new ClusterError("unavailable", `The team ${team} was not removed: ${error.message}. Run \`mesolite cluster status\``);
  }
}

async function remainsOf(context: Context, team: string, roles: ReadonlyMap<string, Role>): Promise<string | undefined> {
  const marathon = context.marathon();
  const listed = (ids: readonly string[]): string => oneLine([...new Set(ids)].join(", "), 300);
  const ownIds = (items: readonly { readonly id: string }[]): string[] =>
    items.map(({ id }) => id).filter((id) => isWithinGroup(id, `/${team}`));
  const [apps, pods, jobs, deployments, { frameworkId }] = await Promise.all([
    marathon.apps.list({ fields: ["apps", "id"] }),
    marathon.pods.list(),
    marathon.jobs.list(),
    marathon.deployments.list(),
    marathon.connection.get<{ readonly frameworkId?: string }>("/v2/info"),
  ]);
  const definitions = ownIds([...apps, ...pods, ...jobs.map(({ id }) => ({ id: `/${id.replaceAll(".", "/")}` }))]);
  if (definitions.length > 0)
    return `apps, pods or jobs, which would run without its policy: ${listed(definitions)}. Remove them first`;
  // A rollback would restore the apps that a deployment is removing.
  if (ownIds(deployments.flatMap((one) => [...one.affectedApps, ...one.affectedPods]).map((id) => ({ id }))).length > 0)
    return "a deployment in progress. Retry when it has finished";
  const frameworks = [...roles.values()]
    .flatMap((role) => (isWithinGroup(role.name, team) ? role.frameworks : []))
    .filter((id) => id !== frameworkId);
  if (frameworks.length > 0) return `frameworks: ${listed(frameworks)}. Tear them down first, for example in the master's web UI`;
  const { allocated = {}, reserved = {} } = roles.get(team) ?? {};
  if (Object.keys(allocated).length > 0) return "running tasks. Retry when they have stopped";
  if (Object.keys(reserved).length > 0)
    return "volumes or reservations. See `mesolite volumes`, and the agents in the master's web UI";
  return undefined;
}
