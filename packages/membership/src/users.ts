/** The changes to the cluster's user accounts. */
import type { User, UserRequest } from "@mesolite/api";
import { ok, oneLine, type Result } from "@mesolite/base";
import { storedUser, userOf } from "./accounts.ts";
import {
  type ClusterState,
  marathonPrincipal,
  type PasswordVerifiers,
  rootPrincipal,
  type TeamRecord,
  type UserRecord,
} from "./cluster-state.ts";
import { groupProblem, quoted, unixUsersProblem } from "./names.ts";
import { type Refusal, refuse } from "./refusal.ts";
import {
  defaultUnixUser,
  isWithinGroup,
  mayActForTeam,
  newTeamPolicy,
  sharedUnixUsers,
  strictPolicy,
  teamNameOf,
  teamsOf,
  unixUsersBelow,
  unixUsersIn,
  withUnixUsers,
} from "./team-groups.ts";
import { checkTeamsOf, withTeams } from "./teams.ts";

/** Every daemon parses the ACLs of all users in one step after each change. These limits keep that step short. */
export const userLimits = { users: 200, groupsInTotal: 400, groupsPerUser: 20 } as const;

/**
 * Also creates the teams of the user's groups, if `checkTeamsOf` allows it. Without `runAs`, the user gets the Unix users of its
 * groups. With it, those groups allow the Unix users that all their accounts have.
 */
export function addUser(
  state: ClusterState,
  request: UserRequest,
  password: PasswordVerifiers & Partial<Omit<UserRecord, "name" | "role" | "groups" | "runAs" | "framework">>,
): Result<ClusterState, Refusal> {
  const user = withDefaults(request);
  const problem = (password.token ? undefined : nameProblem(user.name)) ?? scopeProblem(user);
  if (problem !== undefined) return refuse("invalidField", problem);
  if (state.users.some(({ name }) => name === user.name))
    return refuse("alreadyExists", `The user ${user.name} already exists. To change its role, remove it and add it again`);
  const others = state.users.map(userOf);
  if (others.length >= userLimits.users)
    return refuse("limitReached", `A cluster can have at most ${userLimits.users} users and tokens. Remove one first`);
  if ([...others, user].flatMap(({ groups }) => groups).length > userLimits.groupsInTotal)
    return refuse("limitReached", `All deployers together can have at most ${userLimits.groupsInTotal} groups`);
  const [ownGroup] = request.groups?.length ? [] : user.groups;
  if (ownGroup !== undefined && others.some(({ groups }) => groups.some((group) => isWithinGroup(group, ownGroup))))
    return refuse("conflict", `The team ${teamNameOf(ownGroup)} has other members. To join it, add --group ${ownGroup}`);
  // The groups of single sign-on were checked when `login.roles` was set.
  const checked = checkTeamsOf(state, ownGroup === undefined && password.ssoSubject === undefined ? user.groups : []);
  if (!checked.ok) return checked;

  const previous = teamsOf(state);
  const unixUsers = user.runAs.length > 0 ? narrowedGroups(user, others) : newGroups(user, previous);
  const teams = withUnixUsers(previous, unixUsers, ownGroup === undefined ? newTeamPolicy : strictPolicy);
  const added = user.runAs.length > 0 ? user : { ...user, runAs: unixUsersBelow(teams, user.groups) };
  const [unusable] = [...sharedUnixUsers([...others, added])].find(([, shared]) => shared.length === 0) ?? [];
  if (unusable !== undefined) return refuse("conflict", noSharedUserText(unusable, others));
  return withTeams({ ...state, users: [...state.users, { ...storedUser(added), ...password }] }, teams);
}

type UnixUsersByGroup = Parameters<typeof withUnixUsers>[1];

function narrowedGroups(user: User, others: readonly User[]): UnixUsersByGroup {
  return [...sharedUnixUsers([...others, user])].filter(([group]) => user.groups.some((own) => isWithinGroup(group, own)));
}

function newGroups({ groups }: User, teams: readonly TeamRecord[]): UnixUsersByGroup {
  const teamOf = (group: string): TeamRecord | undefined => teams.find(({ name }) => name === teamNameOf(group));
  return groups.filter((group) => unixUsersIn(teamOf(group), group).length === 0).map((group) => [group, [defaultUnixUser]]);
}

export function removeUser(state: ClusterState, name: string): Result<ClusterState, Refusal> {
  const user = state.users.find((one) => one.name === name);
  if (!user) return unknownUser(name);
  const users = state.users.filter((one) => one !== user);
  // Single sign-on fails while its provider is down.
  const isLocalAdmin = ({ role, ssoSubject, suspension }: UserRecord): boolean =>
    role === "admin" && ssoSubject === undefined && !suspension;
  if (isLocalAdmin(user) && !users.some(isLocalAdmin))
    return refuse("conflict", `${name} is the last user with the role admin and a password. Add another one first`);
  return ok(withoutOrphanedAccess({ ...state, users }));
}

/** Revokes the tokens and the join tokens that their creators could no longer create. */
export function withoutOrphanedAccess(state: ClusterState): ClusterState {
  const mayCreate = (name: string, team?: string): boolean =>
    name.startsWith(rootPrincipal("")) || state.users.some((user) => user.name === name && mayActForTeam(user, team));
  return {
    ...state,
    users: state.users.filter(({ token, groups }) => !token || mayCreate(token.createdBy, teamNameOf(groups[0] ?? ""))),
    joinTokens: state.joinTokens.map((token) => (mayCreate(token.createdBy) ? token : { ...token, isRevoked: true })),
  };
}

/**
 * Also ends the user's sessions, suspends its tokens and revokes its join tokens, any of which a leaked password may have created.
 * The user itself is resumed, because only the caller has the new password.
 */
export function setPassword(
  state: ClusterState,
  name: string,
  { passwordSha256, publicKey, passwordSalt }: PasswordVerifiers,
  nowMs: number,
): Result<ClusterState, Refusal> {
  const found = state.users.find((user) => user.name === name);
  if (!found) return unknownUser(name);
  if (found.token ?? found.ssoSubject)
    return refuse("forbidden", `${name} ${found.token ? "is a token" : "uses single sign-on"}, and cannot have a password`);
  const changed = { ...found, passwordSha256, publicKey, passwordSalt, sessions: undefined, suspension: undefined };
  // This replaces an earlier reason, so that `user resume --all` leaves the tokens suspended.
  const suspension = { reason: "passwordReset", atMs: nowMs } as const;
  return ok({
    ...state,
    users: state.users.map((user) =>
      user === found ? changed : user.token?.createdBy === name ? { ...user, suspension } : user,
    ),
    joinTokens: state.joinTokens.map((token) => (token.createdBy === name ? { ...token, isRevoked: true } : token)),
  });
}

function noSharedUserText(group: string, users: readonly User[]): string {
  const others = users.filter(({ groups }) => groups.some((own) => isWithinGroup(group, own)));
  const listed = oneLine(others.map(({ name, runAs }) => `${name} has ${runAs.join(",")}`).join("; "), 300);
  return `All deployers that can change ${group} need a Unix user in common (${listed}). Add that user to --run-as, or omit the option`;
}

function unknownUser(name: string): Result<never, Refusal> {
  return refuse("notFound", `The user ${quoted(name)} does not exist. \`mesolite user list\` shows all users`);
}

function withDefaults({ name, role, groups = [], runAs = [] }: UserRequest): User {
  // A user name can have characters that a group cannot.
  const ownGroup = name
    .slice(0, 64)
    .replace(/[_@]/g, "-")
    .replace(/[.-]+$/, "");
  const named = role === "framework" && groups.length === 0 ? [ownGroup] : groups;
  return {
    name,
    role,
    groups: [...new Set(named.map((group) => `/${group.replace(/^\/|\/$/g, "")}`))],
    runAs: [...new Set(runAs)],
  };
}

/** A name has no slash, so it cannot be the principal of a machine. */
function nameProblem(name: string): string | undefined {
  if (!/^[a-z0-9][a-z0-9._@-]{0,63}$/.test(name))
    return `${quoted(name)} is not a valid user name. Use up to 64 lowercase letters, digits and the characters . _ @ -, and start with a letter or digit`;
  const isReserved = name === marathonPrincipal || name.startsWith(rootPrincipal(""));
  return isReserved ? `The name ${name} is reserved for the cluster's own principals. Choose another name` : undefined;
}

function scopeProblem({ role, groups, runAs }: User): string | undefined {
  if (role !== "deployer" && role !== "framework")
    return groups.length + runAs.length > 0
      ? `Only a deployer or a framework account has groups and Unix users, but the role is ${role}`
      : undefined;
  if (groups.length === 0) return "A deployer needs at least one group, such as /shop";
  if (groups.length > userLimits.groupsPerUser) return `A deployer can have at most ${userLimits.groupsPerUser} groups`;
  const problem = groups.map(groupProblem).find((found) => found !== undefined) ?? unixUsersProblem(runAs);
  const subgroup = role === "framework" ? groups.find((group) => group !== `/${teamNameOf(group)}`) : undefined;
  if (problem !== undefined || subgroup === undefined) return problem;
  return `A framework account belongs to a whole team. Use the group /${teamNameOf(subgroup)} instead of ${subgroup}`;
}
