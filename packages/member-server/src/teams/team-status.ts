/** Adds the members, the usage and the warnings to the stored teams. */
import type { TeamStatus } from "@mesolite/api";
import type { MarathonClient, MasterClient } from "@mesolite/client";
import { type ClusterState, isWithinGroup, membersByTeam, storageProblem, teamNameOf, teamsOf } from "@mesolite/membership";
import { defaultShare, type Share, withShare } from "./role-shares.ts";

type Amounts = Share["limit"];

/** An entry of the master's `/roles`. The amounts include the sub-roles. */
export interface Role {
  readonly name: string;
  readonly weight: number;
  readonly quota: { readonly guarantee: Amounts; readonly limit: Amounts; readonly consumed: Amounts };
  readonly allocated: Amounts;
  readonly reserved: Amounts;
  readonly frameworks: readonly string[];
  readonly stored_mib?: number;
}

export async function readRoles({ connection }: MasterClient): Promise<ReadonlyMap<string, Role>> {
  const { roles } = await connection.get<{ readonly roles: readonly Role[] }>("/roles");
  return new Map(roles.map((role) => [role.name, role]));
}

export function shareOf(role: Role | undefined): Share {
  return role ? { guarantee: role.quota.guarantee, limit: role.quota.limit, weight: role.weight } : defaultShare;
}

/** Works without a leading master, but then reports no usage. */
export async function teamStatuses(state: ClusterState, master: MasterClient): Promise<readonly TeamStatus[]> {
  const [roles, metrics] = await Promise.all([
    readRoles(master).catch(() => undefined),
    readMetrics(master).catch(() => undefined),
  ]);
  const members = membersByTeam(state);
  const guaranteed = new Map<string, number>();
  for (const { quota } of roles?.values() ?? [])
    for (const [name, amount] of Object.entries(quota.guarantee)) guaranteed.set(name, (guaranteed.get(name) ?? 0) + amount);
  return teamsOf(state).map((stored) => {
    const role = roles?.get(stored.name);
    const { pending = [], ...team } = roles ? withShare(stored, shareOf(role)) : stored;
    const used = roles && (role?.quota.consumed ?? {});
    const warnings =
      pending.length > 0 ? [`The master has not applied the new ${pending.join(" and ")} yet. The cluster keeps trying`] : [];
    for (const [name, limit] of Object.entries(team.limit))
      if ((used?.[name] ?? 0) > limit)
        warnings.push(
          `The team uses ${name}=${used?.[name]}, above its limit of ${limit}. Its tasks keep running, and new ones wait`,
        );
    const storedMiB = roles && team.limit["disk"] !== undefined ? (role?.stored_mib ?? 0) : undefined;
    const storage = storageProblem(team, storedMiB ?? 0);
    if (storage) warnings.push(`${storage.title}. ${storage.cause}. ${storage.fix}`);
    for (const name of Object.keys(team.guarantee)) {
      const [sum, capacity] = [Number((guaranteed.get(name) ?? 0).toFixed(3)), metrics?.get(`master/${name}_total`) ?? Infinity];
      if (sum > capacity)
        warnings.push(
          `All guarantees add up to ${name}=${sum}, but the cluster has ${capacity}, so nothing is left for roles without a guarantee. Add machines, or lower a guarantee`,
        );
    }
    return {
      ...team,
      members: members.get(team.name) ?? [],
      used: storedMiB ? { ...used, disk: Math.max(storedMiB, used?.["disk"] ?? 0) } : used,
      storedMiB,
      warnings,
    };
  });
}

/** Warns about apps that are older than their team and still use another role, because the team's usage would be misleading. */
export async function withUncountedApps(teams: readonly TeamStatus[], marathon: MarathonClient): Promise<readonly TeamStatus[]> {
  const limited = teams.filter(({ guarantee, limit }) => Object.keys({ ...guarantee, ...limit }).length > 0);
  const uncounted = new Map(limited.map(({ name }) => [name, [] as string[]]));
  const apps =
    limited.length > 0 ? await marathon.apps.list({ fields: ["apps", "id", "role", "instances"] }).catch(() => []) : [];
  for (const { id, role = "*", instances } of apps)
    if (instances > 0 && !isWithinGroup(role, teamNameOf(id))) uncounted.get(teamNameOf(id))?.push(id);
  return teams.map((team) => {
    const count = uncounted.get(team.name)?.length ?? 0;
    // The apps are not named, because the deployer of a subgroup may not see all of them.
    const warning = `The quota does not count ${count} of its apps, whose role is not ${team.name}. An app without volumes moves to that role when it is changed and restarted`;
    return count === 0 ? team : { ...team, warnings: [...team.warnings, warning] };
  });
}

/** Uses the operator API, because a standby master responds to `/metrics/snapshot` with its own values. */
async function readMetrics(master: MasterClient): Promise<ReadonlyMap<string, number | undefined>> {
  const { response } = await master.call({ type: "GET_METRICS", get_metrics: {} });
  return new Map(response?.get_metrics?.metrics?.map(({ name, value }) => [name, value]));
}
