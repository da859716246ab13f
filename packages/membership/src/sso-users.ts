/** Keeps the account of a person from single sign-on in line with the provider's groups. */
import type { User } from "@mesolite/api";
import { isSameJson, ok, type Result } from "@mesolite/base";
import type { ClusterState, PasswordVerifiers, UserRecord } from "./cluster-state.ts";
import { groupProblem } from "./names.ts";
import { type Refusal, refuse } from "./refusal.ts";
import { settingsOf } from "./settings/index.ts";
import { teamsOf } from "./team-groups.ts";
import { addUser, withoutOrphanedAccess } from "./users.ts";

export type SsoRoles = readonly (readonly [providerGroup: string, grant: string])[];

export interface SsoIdentity {
  readonly subject: string;
  readonly name: string;
  readonly groups: readonly string[];
}

/** Parses `GROUP=admin,GROUP=viewer,GROUP=/team`. A group may contain commas and equal signs, as a name from LDAP does. */
export function parseSsoRoles(text: string): SsoRoles | undefined {
  const matches = [...text.matchAll(/(.+?)= *(admin|viewer|\/[^,= ]*) *(?:,|$)/gy)];
  const rules = matches.map(([, group = "", grant = ""]) => [group.trim(), grant] as const);
  const isValid = ([group, grant]: SsoRoles[number]): boolean =>
    (!group.includes("=") || /^\w+=[^,]+(, *\w+=[^,]+)*$/.test(group)) &&
    (!grant.startsWith("/") || groupProblem(grant) === undefined);
  return rules.length > 0 && matches.map(([all]) => all).join("") === text && rules.every(isValid) ? rules : undefined;
}

/** An account has one role, so the strongest one wins. */
function accessOf(roles: SsoRoles, { groups }: Pick<SsoIdentity, "groups">): Pick<User, "role" | "groups"> | undefined {
  const grants = [...new Set(roles.filter(([group]) => groups.includes(group)).map(([, grant]) => grant))].sort();
  const deployed = grants.filter((grant) => grant.startsWith("/"));
  if (grants.includes("admin")) return { role: "admin", groups: [] };
  return deployed.length > 0
    ? { role: "deployer", groups: deployed }
    : grants.length > 0
      ? { role: "viewer", groups: [] }
      : undefined;
}

/**
 * Creates, updates or removes the account. The subject identifies it, because people can often choose their name at the provider.
 * @param password the verifiers of a password that nobody has
 */
export function withSsoUser(
  state: ClusterState,
  roles: SsoRoles,
  identity: SsoIdentity,
  password: PasswordVerifiers,
): Result<ClusterState, Refusal> {
  const access = accessOf(roles, identity);
  const known = state.users.find(({ ssoSubject }) => ssoSubject === identity.subject);
  const ssoGroups = keptGroups(roles, identity.groups);
  if (known?.role === access?.role && String(known?.groups) === String(access?.groups)) {
    const isCurrent = !known || isSameJson(known.ssoGroups, ssoGroups);
    return ok(
      isCurrent ? state : { ...state, users: state.users.map((user) => (user === known ? { ...user, ssoGroups } : user)) },
    );
  }
  const name =
    known?.name ??
    identity.name
      .toLowerCase()
      .replace(/[^a-z\d._@-]+/g, "-")
      .replace(/^[^a-z\d]+/, "")
      .slice(0, 64);
  const others = { ...state, teams: teamsOf(state), users: state.users.filter((user) => user !== known) };
  if (others.users.some((user) => user.name === name))
    return refuse(
      "conflict",
      `Another account has the name ${name}. An administrator can remove it with \`mesolite user remove ${name}\``,
    );
  const changed = access
    ? addUser(others, { name, ...access }, { ...password, ssoSubject: identity.subject, ssoGroups })
    : ok(others);
  return changed.ok ? ok(withoutOrphanedAccess(changed.value)) : changed;
}

/** A provider can send hundreds of groups. Those that no rule names matter only after a change of the rules. */
const maxOtherGroupChars = 500;

function keptGroups(roles: SsoRoles, groups: readonly string[]): readonly string[] {
  let otherChars = 0;
  const isNamed = (group: string): boolean => roles.some(([name]) => name === group);
  return [...new Set(groups)].sort().filter((group) => isNamed(group) || (otherChars += group.length + 3) <= maxOtherGroupChars);
}

/** Gives each account the role that `login.roles` now grants to its groups, or removes it. */
export function withCurrentSsoRoles(before: ClusterState, after: ClusterState): ClusterState {
  const [earlier = [], roles] = [before, after].map((state) => {
    const text = settingsOf(state).values["login.roles"];
    return text ? parseSsoRoles(text) : [];
  });
  if (!roles) return after;
  const dropped = earlier.flatMap(([group, grant]) =>
    roles.some((rule) => rule[0] === group && rule[1] === grant) ? [] : grant,
  );
  // An account without its groups may owe its role to any rule that has been dropped.
  const mayHaveLost = ({ role, groups }: UserRecord): boolean => [role, ...groups].some((grant) => dropped.includes(grant));
  let state = after;
  for (const user of after.users) {
    const { name, ssoSubject: subject, ssoGroups, passwordSha256, publicKey, secretSalt } = user;
    if (subject === undefined || (!ssoGroups && !mayHaveLost(user))) continue;
    const password = { passwordSha256, publicKey, secretSalt };
    const changed = withSsoUser(state, roles, { subject, name, groups: ssoGroups ?? [] }, password);
    state = changed.ok
      ? changed.value
      : { ...state, teams: teamsOf(state), users: state.users.filter((one) => one.name !== name) };
  }
  return state;
}
