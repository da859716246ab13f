/** Where each credential comes from: a user, a session, or a rule of single sign-on. It ends when that origin no longer grants it. */
import type { EndedSession, Session } from "@mesolite/api";
import { ok, type Result } from "@mesolite/base";
import type { ClusterState, PasswordVerifiers, UserRecord } from "./cluster-state.ts";
import { validJoinTokens } from "./join-token.ts";
import { namedTokens, unexpired, withoutSessions } from "./logins.ts";
import { notificationsOf } from "./notifications/index.ts";
import { type Refusal, refuse } from "./refusal.ts";
import { withCurrentSsoRoles } from "./sso-users.ts";
import { withoutOrphanedAccess } from "./users.ts";

export type AccessChange = (state: ClusterState, sessionId: string | undefined) => Result<ClusterState, Refusal>;

/** Applies a change, and marks its new credentials. @param issuedToSession undefined if the caller uses no session */
export function changeInSession(
  before: ClusterState,
  issuedToSession: string | undefined,
  change: AccessChange,
): Result<ClusterState, Refusal> {
  // A client can delay the body of an authenticated request until after the revocation.
  if (issuedToSession !== undefined && !before.users.some(({ sessions }) => sessions?.some(({ id }) => id === issuedToSession)))
    return refuse("forbidden", "Your session has ended. Log in again");
  const after = change(before, issuedToSession);
  if (!after.ok || after.value === before) return after;
  const known = new Set([...before.users.map((one) => one.passwordSha256), ...before.joinTokens.map((one) => one.secretSha256)]);
  return ok({
    ...after.value,
    users: after.value.users.map((one) => (known.has(one.passwordSha256) ? one : { ...one, issuedToSession })),
    joinTokens: after.value.joinTokens.map((one) => (known.has(one.secretSha256) ? one : { ...one, issuedToSession })),
  });
}

/** The store applies this to every change, whichever request has caused it. */
export function reviewAccess(before: ClusterState, after: ClusterState): ClusterState {
  const isSame = before.users === after.users && before.joinTokens === after.joinTokens && before.settings === after.settings;
  return isSame ? after : withoutOrphanedAccess(withCurrentSsoRoles(before, after));
}

export function withFrameworkSecretIssued(state: ClusterState, name: string, sessionId: string): ClusterState {
  const current = new Set(state.users.flatMap(({ sessions = [] }) => sessions.map(({ id }) => id)));
  const withSession = (user: UserRecord): UserRecord => ({
    ...user,
    secretSessions: [...new Set([...(user.secretSessions ?? []), sessionId])].filter((id) => current.has(id)),
  });
  return { ...state, users: state.users.map((user) => (user.name === name ? withSession(user) : user)) };
}

type Access = EndedSession["revoked"][number];

interface Credential extends Access {
  readonly createdBy?: string | undefined;
  readonly sessions: readonly (string | undefined)[];
  /** Ending it could lock out a colleague, or silence a team's notifications. */
  readonly outlastsRevocation?: true;
}

function credentialsOf(state: ClusterState, nowMs: number): readonly Credential[] {
  const users = unexpired(state.users, nowMs);
  const sessionOf = new Map(users.map(({ name, issuedToSession }) => [name, issuedToSession]));
  return [
    ...users.flatMap(({ name, token, issuedToSession }): Credential | [] =>
      token ? [] : { kind: "user", name, sessions: [issuedToSession], outlastsRevocation: true },
    ),
    ...namedTokens({ ...state, users }).map(({ name, principal = "", createdBy }): Credential => ({
      kind: "token",
      name,
      createdBy,
      sessions: [sessionOf.get(principal)],
    })),
    ...validJoinTokens(state, nowMs).map(({ id, createdBy }): Credential => ({
      kind: "joinToken",
      name: id,
      createdBy,
      sessions: [state.joinTokens.find((one) => one.id === id)?.issuedToSession],
    })),
    ...users.map(({ name, secretSessions = [] }): Credential => ({ kind: "frameworkSecret", name, sessions: secretSessions })),
    ...notificationsOf(state).channels.map(({ name, createdBy }): Credential => ({
      kind: "channel",
      name,
      createdBy,
      sessions: [],
    })),
  ];
}

function listed(credentials: readonly Credential[]): Access[] {
  return credentials.map(({ kind, name }) => ({ kind, name }));
}

export function accessCreatedBy(state: ClusterState, user: string, nowMs: number): Access[] {
  return listed(credentialsOf(state, nowMs).filter(({ createdBy }) => createdBy === user));
}

/** @param newSecret returns another password for a framework account, whose password is its secret */
export function revokeSession(
  before: ClusterState,
  { id, user }: Pick<Session, "id" | "user">,
  nowMs: number,
  newSecret: () => PasswordVerifiers,
): { readonly state: ClusterState; readonly ended: EndedSession } {
  const { users, joinTokens } = withoutSessions(before, (one) => one.id === id);
  const withNewSecret = (one: UserRecord): UserRecord => ({
    ...one,
    secretSessions: undefined,
    ...(one.framework ? { ...newSecret(), sessions: undefined, issuedToSession: undefined } : { secretSalt: id }),
  });
  const state = {
    ...before,
    users: users
      .filter(({ token, issuedToSession }) => !token || issuedToSession !== id)
      .map((one) => (one.secretSessions?.includes(id) ? withNewSecret(one) : one)),
    joinTokens: joinTokens.map((one) => (one.issuedToSession === id ? { ...one, isRevoked: true } : one)),
  };
  const isRevoked = (one: Credential): boolean => one.sessions.includes(id) && !one.outlastsRevocation;
  const isRelated = (one: Credential): boolean => one.sessions.includes(id) || one.createdBy === user;
  const revoked = listed(credentialsOf(before, nowMs).filter(isRevoked));
  return { state, ended: { revoked, remaining: listed(credentialsOf(state, nowMs).filter(isRelated)) } };
}
