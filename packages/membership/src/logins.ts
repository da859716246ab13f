/** The credentials that expire. A session is another password of a user, and a named token is a deployer of its own. */
import type { NamedToken, Session, Whoami } from "@mesolite/api";
import { ok, type Result, tokenPrincipalPrefix } from "@mesolite/base";
import type { ClusterState, PasswordVerifiers, SessionRecord, ViewedUser } from "./cluster-state.ts";
import { type Refusal, refuse } from "./refusal.ts";
import { teamNameOf, teamsOf } from "./team-groups.ts";
import { addUser, withoutOrphanedAccess } from "./users.ts";

/** Beyond a limit, the oldest session ends. Refusing the new one could lock out an administrator. */
const sessionLimits = { perUser: 10, total: 400 };
const maxTokensPerTeam = 20;
/** An expired token stays in the list, which then explains why a pipeline fails. */
const expiredTokenMs = 7 * 86_400_000;

export function isTokenName(principal: string): boolean {
  return principal.startsWith(tokenPrincipalPrefix);
}

/** Each machine applies this with its own clock, so that credentials also expire without a quorum. */
export function unexpired<U extends ViewedUser>(users: readonly U[], nowMs: number): U[] {
  const isValid = ({ expiresAtMs }: { readonly expiresAtMs: number }): boolean => nowMs < expiresAtMs;
  return users
    .filter(({ token }) => !token || isValid(token))
    .map((user) => (user.sessions ? { ...user, sessions: user.sessions.filter(isValid) } : user));
}

export function nextExpiryMs(users: readonly ViewedUser[], nowMs: number): number {
  const expiring = unexpired(users, nowMs).flatMap(({ token, sessions = [] }) => token ?? sessions);
  return Math.min(...expiring.map(({ expiresAtMs }) => expiresAtMs));
}

export function sessionsFor(
  { users }: ClusterState,
  { principal, role }: Pick<Whoami, "principal" | "role">,
  nowMs: number,
): Session[] {
  return unexpired(users, nowMs)
    .filter(({ name }) => role === "admin" || name === principal)
    .flatMap(({ name: user, sessions = [] }) =>
      sessions.map(({ id, client, from, createdAtMs, expiresAtMs }) => ({ id, user, client, from, createdAtMs, expiresAtMs })),
    );
}

export function addSession(state: ClusterState, name: string, session: SessionRecord): ClusterState {
  const all = sessionsFor(state, { principal: name, role: "admin" }, session.createdAtMs).sort(
    (a, b) => b.createdAtMs - a.createdAtMs,
  );
  const surplus = all.filter(({ user }) => user === name).slice(sessionLimits.perUser - 1);
  const kept = new Set(
    all
      .filter((one) => !surplus.includes(one))
      .slice(0, sessionLimits.total - 1)
      .map(({ id }) => id),
  );
  const { users } = withoutSessions(state, ({ id }) => !kept.has(id));
  return {
    ...state,
    users: users.map((user) => (user.name === name ? { ...user, sessions: [...(user.sessions ?? []), session] } : user)),
  };
}

export function withoutSessions(state: ClusterState, isEnded: (session: SessionRecord) => boolean): ClusterState {
  if (!state.users.some(({ sessions }) => sessions?.some(isEnded))) return state;
  return { ...state, users: state.users.map((user) => ({ ...user, sessions: user.sessions?.filter((one) => !isEnded(one)) })) };
}

export function namedTokens({ users }: ClusterState): NamedToken[] {
  return users.flatMap(({ name, groups: [group = ""], token, suspension }) =>
    token
      ? { name: name.slice(tokenPrincipalPrefix.length), team: teamNameOf(group), principal: name, ...token, suspension }
      : [],
  );
}

/** An expired token of the team gives up its name. */
export function addToken(
  before: ClusterState,
  { name, team, ...token }: NamedToken,
  password: PasswordVerifiers,
): Result<ClusterState, Refusal> {
  if (!/^[a-z\d][a-z\d.-]{0,39}$/.test(name))
    return refuse("invalidField", "A token's name consists of up to 40 lowercase letters, digits, dots and hyphens");
  if (!teamsOf(before).some((one) => one.name === team))
    return refuse("notFound", "The team does not exist. `mesolite team list` shows all teams, and `mesolite team add` adds one");
  if (token.projects?.length === 0 || token.projects?.some((project) => !/^[a-z\d][a-z\d.-]{0,62}\*?$/.test(project)))
    return refuse("invalidField", "Name each project without its team, such as shop, or by its beginning, such as 'shop-pr-*'");
  const old = namedTokens(before).find((one) => one.name === name && one.team === team);
  if (old && token.createdAtMs < old.expiresAtMs)
    return refuse("alreadyExists", `The token ${name} already exists. Choose another name`);
  const state = { ...before, users: before.users.filter((user) => user.name !== old?.principal) };
  const account = freeTokenName(state, name, team);
  if (namedTokens(state).filter((one) => one.team === team).length >= maxTokensPerTeam)
    return refuse("limitReached", `A team can have at most ${maxTokensPerTeam} tokens. Revoke one first`);
  // A limited token has only a subgroup without apps, so no rule for the whole team applies to it.
  const group = token.projects ? `/${team}/${name}.token` : `/${team}`;
  const added = addUser(
    state,
    { name: tokenPrincipalPrefix + account, role: "deployer", groups: [group] },
    { ...password, token: account === name ? token : { ...token, name } },
  );
  // The creator may have been removed since it was authenticated.
  return added.ok ? ok(withoutOrphanedAccess(added.value)) : added;
}

/** A token contains the name of its account, which must be unique in the cluster. */
function freeTokenName({ users }: ClusterState, name: string, team: string): string {
  const numbered = users.map((_, i) => `${name}.${team}.${i + 2}`);
  return (
    [name, `${name}.${team}`, ...numbered].find((one) => !users.some((user) => user.name === tokenPrincipalPrefix + one)) ?? name
  );
}

/** Records the uses of tokens, and drops those that expired long ago. Returns `state` if nothing changes. */
export function withTokenUses(
  state: ClusterState,
  uses: readonly (readonly [principal: string, atMs: number])[],
  nowMs: number,
): ClusterState {
  const users = state.users.flatMap((user) => {
    const { name, token } = user;
    if (!token) return user;
    if (nowMs > token.expiresAtMs + expiredTokenMs) return [];
    const lastUsedAtMs = Math.max(...uses.flatMap(([principal, atMs]) => (principal === name ? atMs : [])));
    return lastUsedAtMs > (token.lastUsedAtMs ?? token.createdAtMs) ? { ...user, token: { ...token, lastUsedAtMs } } : user;
  });
  return state.users.every((user, index) => user === users[index]) ? state : { ...state, users };
}
