/** The changes to the cluster's user accounts. */
import type { User, UserRequest } from "@mesolite/api";
import { ok, oneLine, type Result } from "@mesolite/base";
import { appPolicies } from "./access.ts";
import { type ClusterState, marathonPrincipal, type PasswordVerifiers, rootPrincipal, type UserRecord } from "./cluster-state.ts";
import { type Refusal, refuse } from "./refusal.ts";

/** Every daemon parses the ACLs of all users in one step after each change. These limits keep that step short. */
export const userLimits = { users: 200, groupsInTotal: 400, groupsPerUser: 20, unixUsersPerUser: 10 } as const;

const defaultUnixUser = "nobody";

const quoted = (text: string): string => JSON.stringify(oneLine(text, 100));

export function userOf({ name, role, groups, runAs }: UserRecord): User {
  return { name, role, groups, runAs };
}

export function addUser(state: ClusterState, request: UserRequest, password: PasswordVerifiers): Result<ClusterState, Refusal> {
  const user = withDefaults(request);
  const problem = nameProblem(user.name) ?? scopeProblem(user);
  if (problem !== undefined) return refuse("invalidField", problem);
  if (state.users.some(({ name }) => name === user.name))
    return refuse("alreadyExists", `The user ${user.name} already exists. To change its role, remove it and add it again`);
  const users = [...state.users, { ...user, ...password }];
  if (users.length > userLimits.users)
    return refuse("limitReached", `A cluster can have at most ${userLimits.users} users. Remove one first`);
  if (users.flatMap(({ groups }) => groups).length > userLimits.groupsInTotal)
    return refuse("limitReached", `All deployers together can have at most ${userLimits.groupsInTotal} groups`);
  const unusable = appPolicies(users).find((policy) => policy.users?.length === 0)?.apps[0];
  if (unusable !== undefined) return refuse("conflict", noSharedUserText(unusable, state.users));
  return ok({ ...state, users });
}

export function removeUser(state: ClusterState, name: string): Result<ClusterState, Refusal> {
  const user = state.users.find((one) => one.name === name);
  if (!user) return unknownUser(name);
  const users = state.users.filter((one) => one !== user);
  if (user.role === "admin" && !users.some(({ role }) => role === "admin"))
    return refuse("conflict", `${name} is the last user with the role admin. Add another one first`);
  return ok({ ...state, users });
}

export function setPassword(
  state: ClusterState,
  name: string,
  { passwordSha256, publicKey }: PasswordVerifiers,
): Result<ClusterState, Refusal> {
  if (!state.users.some((user) => user.name === name)) return unknownUser(name);
  return ok({ ...state, users: state.users.map((user) => (user.name === name ? { ...user, passwordSha256, publicKey } : user)) });
}

function noSharedUserText(group: string, users: readonly User[]): string {
  const others = users.filter(({ groups }) => groups.some((own) => `${group}/`.startsWith(`${own}/`)));
  const listed = oneLine(others.map(({ name, runAs }) => `${name} has ${runAs.join(",")}`).join("; "), 300);
  return `All deployers that can change ${group} need a Unix user in common (${listed}). Add that user to --run-as`;
}

function unknownUser(name: string): Result<never, Refusal> {
  return refuse("notFound", `The user ${quoted(name)} does not exist. \`mesolite user list\` shows all users`);
}

function withDefaults({ name, role, groups = [], runAs = [] }: UserRequest): User {
  return {
    name,
    role,
    groups: [...new Set(groups.map((group) => `/${group.replace(/^\/|\/$/g, "")}`))],
    runAs: role === "deployer" && runAs.length === 0 ? [defaultUnixUser] : [...new Set(runAs)],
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
  if (role !== "deployer")
    return groups.length + runAs.length > 0 ? `Only a deployer has groups and Unix users, but the role is ${role}` : undefined;
  if (groups.length === 0) return "A deployer needs at least one group, such as /shop";
  if (groups.length > userLimits.groupsPerUser) return `A deployer can have at most ${userLimits.groupsPerUser} groups`;
  if (runAs.length > userLimits.unixUsersPerUser) return `A deployer can have at most ${userLimits.unixUsersPerUser} Unix users`;
  return [...groups.map(groupProblem), ...runAs.map(unixUserProblem)].find((problem) => problem !== undefined);
}

function groupProblem(group: string): string | undefined {
  if (group === "/") return "A deployer cannot have the root group. Name a group such as /shop, or use the role admin";
  const isSegment = (segment: string): boolean => /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/.test(segment);
  if (group.length <= 100 && group.slice(1).split("/").every(isSegment)) return undefined;
  return `${quoted(group)} is not a valid group. Use up to 100 lowercase letters, digits, hyphens, dots and slashes, as in /shop/api`;
}

/** A UID alone is rejected, because an image would choose its groups. */
function unixUserProblem(user: string): string | undefined {
  if (/^(root|0+)(:|$)|:0+$/.test(user))
    return "The tasks of a deployer cannot run as root. Name another Unix user, or use the role admin";
  if (/^([a-z_][a-z0-9_-]{0,31}|[1-9]\d{0,8}:[1-9]\d{0,8})$/.test(user)) return undefined;
  return `${quoted(user)} is not a valid Unix user. Use a name, or UID:GID as in 1001:1001`;
}
