/** Keeps the account of a person from single sign-on in line with what the provider says about that person. */
import type { User } from "@mesolite/api";
import { isSameJson, ok, oneLine, type Result } from "@mesolite/base";
import type { ClusterState, PasswordVerifiers, UserRecord } from "./cluster-state.ts";
import { groupProblem } from "./names.ts";
import { type Refusal, refuse } from "./refusal.ts";
import { settingsOf } from "./settings/setting-values.ts";
import { withSuspended } from "./suspension.ts";
import { addUser, withoutOrphanedAccess } from "./users.ts";

/** A rule names a group of the provider, an e-mail address, or a domain as `@example.com`. */
export type SsoRoles = readonly (readonly [people: string, grant: string])[];

/** A list is undefined if the provider has not sent it, which does not mean that it is empty. */
export interface SsoIdentity {
  readonly subject: string;
  readonly name: string;
  readonly groups?: readonly string[] | undefined;
  /** The verified e-mail address and `@DOMAIN`, in lowercase. */
  readonly addresses?: readonly string[] | undefined;
}

/** The provider's response to a refresh token. Without an identity or a rejection, it has confirmed nothing. */
export interface SsoCheck {
  readonly identity?: SsoIdentity | undefined;
  readonly isRejected?: true;
  /** Encrypted. It replaces the one that was used. */
  readonly refreshToken: string | undefined;
}

type Access = Pick<User, "role" | "groups">;

/** A provider can send hundreds of groups. Those that no rule names matter only after a change of the rules. */
const maxOtherGroupChars = 500;
/** The refresh tokens share ZooKeeper's 1 MB with the rest of the state. Beyond this, an account is confirmed only by its logins. */
const maxRefreshTokenChars = 300_000;

/** Parses `GROUP=admin,GROUP=viewer,GROUP=/team`. A group may contain commas and equal signs, as a name from LDAP does. */
export function parseSsoRoles(text: string): SsoRoles | undefined {
  const matches = [...text.matchAll(/(.+?)= *(admin|viewer|\/[^,= ]*) *(?:,|$)/gy)];
  const rules = matches.map(([, people = "", grant = ""]) => [people.trim().replace(/^\*@/, "@"), grant] as const);
  const isValid = ([people, grant]: SsoRoles[number]): boolean =>
    (!people.includes("=") || /^\w+=[^,]+(, *\w+=[^,]+)*$/.test(people)) &&
    (!grant.startsWith("/") || groupProblem(grant) === undefined);
  return rules.length > 0 && matches.map(([all]) => all).join("") === text && rules.every(isValid) ? rules : undefined;
}

/** Returns undefined if the stored setting is invalid. */
function rolesOf(state: ClusterState): SsoRoles | undefined {
  const text = settingsOf(state).values["login.roles"];
  return text ? parseSsoRoles(text) : [];
}

/** Whether the account would lose access without the rules for its e-mail address. */
export function hasRuleForAddress(state: ClusterState, { ssoGroups: groups, ssoAddresses: addresses }: UserRecord): boolean {
  const roles = rolesOf(state) ?? [];
  return !isSameAccess(accessOf(roles, { groups, addresses }), accessOf(roles, { groups }));
}

/** An account has one role, so the strongest one wins. Some providers name their groups by e-mail addresses. */
function accessOf(roles: SsoRoles, { groups = [], addresses = [] }: Partial<SsoIdentity>): Access | undefined {
  const matching = roles.filter(([people]) => groups.includes(people) || addresses.includes(people.toLowerCase()));
  const grants = [...new Set(matching.map(([, grant]) => grant))].sort();
  const deployed = grants.filter((grant) => grant.startsWith("/"));
  if (grants.includes("admin")) return { role: "admin", groups: [] };
  return deployed.length > 0
    ? { role: "deployer", groups: deployed }
    : grants.length > 0
      ? { role: "viewer", groups: [] }
      : undefined;
}

function isSameAccess(a: Access | undefined, b: Access | undefined): boolean {
  return a?.role === b?.role && String(a?.groups) === String(b?.groups);
}

/** Whether the account may owe its role to a list that the provider has not sent this time. */
function isIncomplete(roles: SsoRoles, identity: SsoIdentity, known: UserRecord): boolean {
  const { groups = known.ssoGroups, addresses = known.ssoAddresses } = identity;
  return !isSameAccess(groups ? accessOf(roles, { groups, addresses }) : known, accessOf(roles, identity));
}

/** Says why the provider's claims give no access, or too little to decide. */
export function ssoRefusalText({ name, groups, addresses }: SsoIdentity): string {
  const ofGroups = groups
    ? `names none of your groups (${oneLine(groups.join(", "), 300) || "none"})`
    : "cannot be applied to your groups, because the provider sent no list of them";
  const ofAddress = addresses
    ? `No rule grants your role to ${oneLine(addresses.join(" or "), 200)}`
    : "The provider sent no verified e-mail address";
  const hint = groups
    ? ""
    : ". Nothing was changed. An administrator can check login.scopes and login.groups_claim, have the provider send fewer groups, or add a rule for your address";
  return `${oneLine(name, 100)} cannot log in. The setting login.roles ${ofGroups}. ${ofAddress}${hint}`;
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
  if (known && isIncomplete(roles, identity, known)) return refuse("forbidden", ssoRefusalText(identity));
  const claims = { ssoGroups: keptGroups(roles, identity.groups ?? []), ssoAddresses: identity.addresses };
  if (isSameAccess(known, access)) {
    const isCurrent =
      !known || (isSameJson(known.ssoGroups, claims.ssoGroups) && isSameJson(known.ssoAddresses, claims.ssoAddresses));
    return ok(isCurrent ? state : withChanged(state, known, claims));
  }
  const name =
    known?.name ??
    identity.name
      .toLowerCase()
      .replace(/[^a-z\d._@-]+/g, "-")
      .replace(/^[^a-z\d]+/, "")
      .slice(0, 64);
  const others = { ...state, users: state.users.filter((user) => user !== known) };
  if (others.users.some((user) => user.name === name))
    return refuse(
      "conflict",
      `Another account has the name ${name}. An administrator can remove it with \`mesolite user remove ${name}\``,
    );
  const { suspension, ssoConfirmedAtMs, ssoRefreshToken } = known ?? {};
  const record = { ...password, ssoSubject: identity.subject, ...claims, suspension, ssoConfirmedAtMs, ssoRefreshToken };
  const changed = access ? addUser(others, { name, ...access }, record) : ok(others);
  return changed.ok ? ok(withoutOrphanedAccess(changed.value)) : changed;
}

/** @param refreshToken encrypted. Some providers issue one only at the first login, so the previous one stays otherwise */
export function withSsoLogin(
  before: ClusterState,
  identity: SsoIdentity,
  { password, refreshToken, nowMs }: { password: PasswordVerifiers; refreshToken: string | undefined; nowMs: number },
): Result<ClusterState, Refusal> {
  const isTheirs = ({ ssoSubject }: UserRecord): boolean => ssoSubject === identity.subject;
  const changed = withSsoUser(before, rolesOf(before) ?? [], identity, password);
  if (!changed.ok) return changed;
  const isHeld = before.suspendsSsoRules && !before.users.some(isTheirs);
  const state = isHeld ? withSuspended(changed.value, isTheirs, { reason: "rebuild", atMs: nowMs }) : changed.value;
  const user = state.users.find(isTheirs);
  if (!user) return changed;
  const storedChars = state.users.reduce((sum, one) => sum + (one === user ? 0 : (one.ssoRefreshToken?.length ?? 0)), 0);
  const fits = refreshToken !== undefined && storedChars + refreshToken.length <= maxRefreshTokenChars;
  return ok(confirmed(withChanged(state, user, fits ? { ssoRefreshToken: refreshToken } : {}), user.name, nowMs));
}

/**
 * Applies the provider's response to a refresh token. It never removes the account: a provider also rejects a token that has merely
 * expired, and no person is present to notice a mistake.
 * @param used the stored token. The response is stale if a login has replaced it
 */
export function withSsoCheck(before: ClusterState, used: string, check: SsoCheck, nowMs: number): ClusterState {
  const known = before.users.find(({ ssoRefreshToken }) => ssoRefreshToken === used);
  if (!known) return before;
  const [{ identity, refreshToken: ssoRefreshToken }, roles] = [check, rolesOf(before)];
  const isUsable = roles && identity && identity.subject === known.ssoSubject && !isIncomplete(roles, identity, known);
  if (check.isRejected || (isUsable && !accessOf(roles, identity)))
    return unconfirmed(withChanged(before, known, { ssoRefreshToken, sessions: undefined }), [known.name], nowMs);
  const state = withChanged(before, known, { ssoRefreshToken });
  const changed = isUsable && withSsoUser(state, roles, identity, passwordOf(known));
  return changed && changed.ok ? confirmed(changed.value, known.name, nowMs) : state;
}

/** Suspends the people whom the provider has not confirmed for `maxMs`. Returns `before` if nothing changes. */
export function withoutUnconfirmed(before: ClusterState, maxMs: number, nowMs: number): ClusterState {
  // The time of an account without a confirmation begins now.
  const undated = before.users.filter(({ ssoSubject, ssoConfirmedAtMs }) => ssoSubject && ssoConfirmedAtMs === undefined);
  const state = undated.reduce((next, user) => withChanged(next, user, { ssoConfirmedAtMs: nowMs }), before);
  const overdue = state.users.filter(
    ({ ssoConfirmedAtMs = nowMs, suspension }) => !suspension && nowMs - ssoConfirmedAtMs > maxMs,
  );
  return unconfirmed(
    state,
    overdue.map(({ name }) => name),
    nowMs,
  );
}

function unconfirmed(state: ClusterState, names: readonly string[], nowMs: number): ClusterState {
  return withSuspended(state, ({ name, token }) => names.includes(token?.createdBy ?? name), { reason: "provider", atMs: nowMs });
}

/** Lifts only the suspensions that the provider has caused. */
function confirmed(state: ClusterState, person: string, nowMs: number): ClusterState {
  const users = state.users.map((user) => {
    const isLifted = user.suspension?.reason === "provider" && (user.token?.createdBy ?? user.name) === person;
    return { ...user, ...(isLifted && { suspension: undefined }), ...(user.name === person && { ssoConfirmedAtMs: nowMs }) };
  });
  return { ...state, users };
}

function withChanged(state: ClusterState, user: UserRecord, change: Partial<UserRecord>): ClusterState {
  return { ...state, users: state.users.map((one) => (one === user ? { ...one, ...change } : one)) };
}

function passwordOf({ passwordSha256, publicKey, secretSalt }: UserRecord): PasswordVerifiers & Pick<UserRecord, "secretSalt"> {
  return { passwordSha256, publicKey, secretSalt };
}

function keptGroups(roles: SsoRoles, groups: readonly string[]): readonly string[] {
  let otherChars = 0;
  const isNamed = (group: string): boolean => roles.some(([name]) => name === group);
  return [...new Set(groups)].sort().filter((group) => isNamed(group) || (otherChars += group.length + 3) <= maxOtherGroupChars);
}

/** Gives each account the role that `login.roles` now grants to its groups and its address, or removes it. */
export function withCurrentSsoRoles(before: ClusterState, after: ClusterState): ClusterState {
  const [earlier = [], roles] = [before, after].map(rolesOf);
  if (!roles) return after;
  const dropped = earlier.flatMap(([group, grant]) =>
    roles.some((rule) => rule[0] === group && rule[1] === grant) ? [] : grant,
  );
  // An account without its groups may owe its role to any rule that has been dropped.
  const mayHaveLost = ({ role, groups }: UserRecord): boolean => [role, ...groups].some((grant) => dropped.includes(grant));
  let state = after;
  for (const user of after.users) {
    const { name, ssoSubject: subject, ssoGroups, ssoAddresses: addresses } = user;
    if (subject === undefined || (!ssoGroups && !mayHaveLost(user))) continue;
    const changed = withSsoUser(state, roles, { subject, name, groups: ssoGroups ?? [], addresses }, passwordOf(user));
    state = changed.ok ? changed.value : { ...state, users: state.users.filter((one) => one.name !== name) };
  }
  return state;
}
