/** Relates groups to their teams, their Unix users and their app policies. */
import { type TeamPolicy, teamPolicySchema, type User, type Whoami } from "@mesolite/api";
import type { AppPolicy } from "@mesolite/http-api";
import { userOf } from "./accounts.ts";
import type { MachineView, TeamRecord } from "./cluster-state.ts";

export const defaultUnixUser = "nobody";

/** The policy of groups that are older than teams, and of a framework account without a group. */
export const strictPolicy: TeamPolicy = {};
export const newTeamPolicy: TeamPolicy = { container_root: true, private_tmp: true };

export function teamNameOf(group: string): string {
  return group.split("/")[1] ?? "";
}

export function teamNamesOf({ groups }: Pick<User, "groups">): string[] {
  return [...new Set(groups.map(teamNameOf))];
}

/** The deployer of a subgroup cannot see the whole team. @param team undefined for the cluster */
export function mayActForTeam({ role, groups }: Pick<Whoami, "role" | "groups">, team: string | undefined): boolean {
  return role === "admin" || (role === "deployer" && team !== undefined && groups.includes(`/${team}`));
}

/** Leaves out the warnings or problems of other teams. */
export function visibleTo<T extends { readonly team?: string | undefined }>(
  caller: Pick<Whoami, "role" | "groups">,
  all: readonly T[],
): T[] {
  return all.filter(({ team }) => team === undefined || caller.role === "viewer" || mayActForTeam(caller, team));
}

export function isWithinGroup(id: string, group: string): boolean {
  return id === group || id.startsWith(`${group}/`);
}

/** Returns the ACL entries for a group or role and everything below it. */
export function patternsOf(name: string): readonly string[] {
  return [name, `${name}/%`];
}

export function emptyTeam(name: string, policy: TeamPolicy): TeamRecord {
  return { name, guarantee: {}, limit: {}, weight: 1, preemptible: false, runAs: [], subgroups: {}, policy };
}

/** Returns all teams, sorted by name. */
export function teamsOf({ teams = [] }: Pick<MachineView, "teams">): readonly TeamRecord[] {
  return teams.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** Gives each group that has an account but no policy the Unix users of its accounts. A new team is strict. */
export function withPoliciesFor(users: MachineView["users"], teams: readonly TeamRecord[]): readonly TeamRecord[] {
  const byName = new Map(teams.map((team) => [team.name, team]));
  const uncovered = [...sharedUnixUsers(users.map(userOf))].filter(
    ([group]) => unixUsersIn(byName.get(teamNameOf(group)), group).length === 0,
  );
  return withUnixUsers(teams, uncovered, strictPolicy);
}

/** Sets the Unix users of groups. @param policy the policy of the teams that this creates */
export function withUnixUsers(
  teams: readonly TeamRecord[],
  groups: readonly (readonly [group: string, runAs: readonly string[]])[],
  policy: TeamPolicy,
): readonly TeamRecord[] {
  const byName = new Map(teams.map((team) => [team.name, team]));
  // Parents come first, so that a subgroup with the same Unix users needs no entry.
  for (const [group, runAs] of groups.toSorted(([a], [b]) => a.length - b.length)) {
    const name = teamNameOf(group);
    const team = byName.get(name) ?? emptyTeam(name, policy);
    if (unixUsersIn(team, group).toSorted().join() === runAs.toSorted().join()) continue;
    byName.set(name, group === `/${name}` ? { ...team, runAs } : { ...team, subgroups: { ...team.subgroups, [group]: runAs } });
  }
  return teamsOf({ teams: [...byName.values()] });
}

/** Returns, for each group that has an account, the Unix users that all accounts of the group and of its ancestors have. */
export function sharedUnixUsers(users: readonly User[]): ReadonlyMap<string, readonly string[]> {
  const byGroup = new Map<string, (readonly string[])[]>();
  for (const { groups, runAs } of users) for (const group of groups) byGroup.set(group, [...(byGroup.get(group) ?? []), runAs]);
  return new Map(
    [...byGroup.keys()].map((group) => {
      const lists = withAncestors(group).flatMap((id) => byGroup.get(id) ?? []);
      return [group, lists.reduce((common, list) => common.filter((user) => list.includes(user)))];
    }),
  );
}

/** Returns the Unix users that the policy of a group allows. The list is empty if the group has no policy. */
export function unixUsersIn(team: TeamRecord | undefined, group: string): readonly string[] {
  if (!team) return [];
  return (
    withAncestors(group)
      .map((id) => team.subgroups[id])
      .find(Boolean) ?? team.runAs
  );
}

/** Returns the Unix users of all tasks in some groups and their subgroups. */
export function unixUsersBelow(teams: readonly TeamRecord[], groups: readonly string[]): string[] {
  const users = groups.flatMap((group) => {
    const name = teamNameOf(group);
    const team = teams.find((one) => one.name === name);
    const below = Object.entries(team?.subgroups ?? {}).filter(([id]) => isWithinGroup(id, group));
    return [...unixUsersIn(team, group), ...below.flatMap(([, runAs]) => runAs)];
  });
  return [...new Set(users)];
}

/** The first matching policy applies, so subgroups come before their parents. */
export function appPoliciesOf({
  name,
  runAs,
  subgroups,
  limit,
  enforcesDiskLimit,
  preemptible,
  policy,
}: TeamRecord): readonly AppPolicy[] {
  const groups = Object.entries(subgroups).sort(([a], [b]) => (a < b ? 1 : -1));
  if (runAs.length > 0) groups.push([`/${name}`, runAs]);
  // The daemons reject a file with a member that they do not know, which a later release may have stored.
  const known = Object.entries(policy).filter(([member]) => Object.hasOwn(teamPolicySchema.fields, member));
  const common = {
    name: `the team ${name}`,
    team: name,
    role: name,
    ...(Object.keys(limit).length > 0 && { task_limits: limit }),
    ...(enforcesDiskLimit && { enforces_disk_limit: true }),
    ...(preemptible && { preemptible }),
    ...Object.fromEntries(known),
  };
  return groups.map(([group, users]) => ({
    ...common,
    apps: patternsOf(group),
    users,
    default_user: users[0] ?? defaultUnixUser,
  }));
}

/** Returns `/a/b` and `/a` for `/a/b`. */
function withAncestors(group: string): string[] {
  const segments = group.split("/");
  return segments.slice(1).map((_, index) => segments.slice(0, segments.length - index).join("/"));
}
