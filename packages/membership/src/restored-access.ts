/** A backup is a past state, so it must not return access that has been withdrawn since. */
import { isSameJson } from "@mesolite/base";
import { userOf } from "./accounts.ts";
import type { ClusterState, UserRecord, ViewedUser } from "./cluster-state.ts";
import { settingsOf } from "./settings/index.ts";
import { withSuspended } from "./suspension.ts";
import { teamNamesOf, teamsOf, withPoliciesFor } from "./team-groups.ts";

/** The settings that decide who can log in. A restore leaves them as they are. */
export const accessSettings = /^login\.|\.http_token_/;

/**
 * Returns a running cluster's users and teams after `mesolite restore`. Those that exist keep their permissions and passwords, and
 * removed users return suspended. Tokens and accounts from single sign-on are left alone, because they follow from a creator or a rule.
 * @param caller stays, also if the backup does not have it
 */
export function withRestoredAccess(current: ClusterState, backup: ClusterState, caller: string, nowMs: number): ClusterState {
  const isRestored = ({ token, ssoSubject }: UserRecord): boolean => !token && ssoSubject === undefined;
  const has = ({ users }: ClusterState, name: string): boolean => users.some((user) => user.name === name);
  const suspension = { reason: "withdrawn", atMs: nowMs } as const;
  const users = [
    ...current.users.filter((user) => !isRestored(user) || user.name === caller || has(backup, user.name)),
    ...backup.users.filter((user) => isRestored(user) && !has(current, user.name)).map((user) => ({ ...user, suspension })),
  ];
  const inUse = new Set(users.flatMap((user) => teamNamesOf(userOf(user))));
  const existing = new Map(teamsOf(current).map((team) => [team.name, team]));
  const teams = new Map([...existing].filter(([name]) => inUse.has(name)));
  for (const team of teamsOf(backup)) {
    const { runAs, subgroups, policy } = existing.get(team.name) ?? team;
    teams.set(team.name, { ...team, runAs, subgroups, policy });
  }
  return { ...current, users, teams: withPoliciesFor(users, [...teams.values()]) };
}

/** Returns the state for `init --restore`, which cannot know what has been withdrawn since the backup. */
export function withRebuiltAccess(backup: ClusterState, nowMs: number): ClusterState {
  return {
    ...withSuspended(backup, () => true, { reason: "rebuild", atMs: nowMs }),
    // A join token also contains the address of a lost master.
    joinTokens: [],
    ...(settingsOf(backup).values["login.roles"] !== undefined && { suspendsSsoRules: true }),
  };
}

/** @param known the accounts that worked at a time after the backup, according to the machine on which the cluster is rebuilt */
export function withKnownWithdrawals(rebuilt: ClusterState, known: readonly ViewedUser[]): ClusterState {
  // The machine knows nothing if an earlier rebuild has left every account suspended.
  if (known.length === 0) return rebuilt;
  const accessOf = (user: ViewedUser): unknown[] => [user.name, userOf(user).role, userOf(user).groups, user.publicKey ?? ""];
  const users = rebuilt.users.map((user): UserRecord =>
    user.suspension?.reason === "rebuild" && !known.some((one) => isSameJson(accessOf(one), accessOf(user)))
      ? { ...user, suspension: { ...user.suspension, reason: "withdrawn" } }
      : user,
  );
  return { ...rebuilt, users };
}
