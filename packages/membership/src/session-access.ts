/** Tracks the credentials that a session obtains, so that revoking a stolen session leaves none of them unnoticed. */
import type { EndedSession, Session } from "@mesolite/api";
import { ok, type Result } from "@mesolite/base";
import type { ClusterState } from "./cluster-state.ts";
import { validJoinTokens } from "./join-token.ts";
import { namedTokens, unexpired, withoutSessions } from "./logins.ts";
import { notificationsOf } from "./notifications/index.ts";
import { type Refusal, refuse } from "./refusal.ts";

export type AccessChange = (state: ClusterState) => Result<ClusterState, Refusal>;

/** Applies a change, and marks its new credentials. @param issuedToSession undefined if the caller uses no session */
export function changeInSession(
  before: ClusterState,
  issuedToSession: string | undefined,
  change: AccessChange,
): Result<ClusterState, Refusal> {
  // A client can delay the body of an authenticated request until after the revocation.
  if (issuedToSession !== undefined && !before.users.some(({ sessions }) => sessions?.some(({ id }) => id === issuedToSession)))
    return refuse("forbidden", "Your session has ended. Log in again");
  const after = change(before);
  if (!after.ok) return after;
  const known = new Set([...before.users.map((one) => one.passwordSha256), ...before.joinTokens.map((one) => one.secretSha256)]);
  return ok({
    ...after.value,
    users: after.value.users.map((one) => (known.has(one.passwordSha256) ? one : { ...one, issuedToSession })),
    joinTokens: after.value.joinTokens.map((one) => (known.has(one.secretSha256) ? one : { ...one, issuedToSession })),
  });
}

/** Users and channels stay, because removing them could lock out a colleague or silence a team's notifications. */
export function revokeSession(
  before: ClusterState,
  { id, user }: Pick<Session, "id" | "user">,
  nowMs: number,
): { readonly state: ClusterState; readonly ended: EndedSession } {
  const { users, joinTokens } = withoutSessions(before, (one) => one.id === id);
  const state = {
    ...before,
    users: users.filter(({ token, issuedToSession }) => !token || issuedToSession !== id),
    joinTokens: joinTokens.map((one) => (one.issuedToSession === id ? { ...one, isRevoked: true } : one)),
  };
  const kept = accessCreatedBy(state, user, nowMs);
  const revoked = accessCreatedBy(before, user, nowMs).filter(
    (one) => !kept.some(({ kind, name }) => kind === one.kind && name === one.name),
  );
  const accounts = state.users.filter((one) => one.issuedToSession === id).map(({ name }) => ({ kind: "user", name }) as const);
  return { state, ended: { revoked, remaining: [...accounts, ...kept] } };
}

function accessCreatedBy(state: ClusterState, user: string, nowMs: number): EndedSession["remaining"] {
  const isOwn = ({ createdBy }: { readonly createdBy: string }): boolean => createdBy === user;
  const tokens = namedTokens({ ...state, users: unexpired(state.users, nowMs) }).filter(isOwn);
  const joinTokens = validJoinTokens(state, nowMs).filter(isOwn);
  const channels = notificationsOf(state).channels.filter(isOwn);
  return [
    ...tokens.map(({ name }) => ({ kind: "token", name }) as const),
    ...joinTokens.map(({ id }) => ({ kind: "joinToken", name: id }) as const),
    ...channels.map(({ name }) => ({ kind: "channel", name }) as const),
  ];
}
