/** A suspended user or token has no access, but keeps its account and its password. It replaces a guess about whether access is wanted. */
import type { ClusterWarning, ResumeRequest, Suspension } from "@mesolite/api";
import { ok, type Result, tokenPrincipalPrefix } from "@mesolite/base";
import type { ClusterState, UserRecord } from "./cluster-state.ts";
import { quoted } from "./names.ts";
import { type Refusal, refuse } from "./refusal.ts";
import { teamNameOf } from "./team-groups.ts";

/** The first reason stays, so that `user resume --all` does not lift a suspension from before the rebuild. */
export function withSuspended(
  state: ClusterState,
  isAffected: (user: UserRecord) => boolean,
  suspension: Suspension,
): ClusterState {
  const users = state.users.map((user) => (!user.suspension && isAffected(user) ? { ...user, suspension } : user));
  return users.every((user, index) => user === state.users[index]) ? state : { ...state, users };
}

export function suspendedPrincipals({ users }: ClusterState): string[] {
  return users.flatMap(({ name, suspension }) => (suspension ? name : []));
}

/** Resuming an account that is not suspended succeeds, so that the request can be retried. */
export function resumeAccess(
  state: ClusterState,
  { principals = [], all = false }: ResumeRequest,
  nowMs: number,
): Result<ClusterState, Refusal> {
  if (all === principals.length > 0) return refuse("invalidField", "Give either principals or all");
  const unknown = principals.find((name) => !state.users.some((user) => user.name === name));
  if (unknown !== undefined)
    return refuse(
      "notFound",
      `${quoted(unknown)} does not exist, and nothing was resumed. See \`mesolite user list\` and \`mesolite token list\``,
    );
  const isResumed = ({ name, suspension }: UserRecord): boolean =>
    suspension !== undefined && (all ? suspension.reason === "rebuild" : principals.includes(name));
  const resumed = (user: UserRecord): UserRecord => ({
    ...user,
    suspension: undefined,
    ...(user.ssoSubject !== undefined && { ssoConfirmedAtMs: nowMs }),
  });
  const users = state.users.map((user) => (isResumed(user) ? resumed(user) : user));
  return ok({ ...state, users, ...(all && { suspendsSsoRules: undefined }) });
}

/** Returns the message with which a suspended account is rejected. */
export function suspendedText({ name, groups, token, suspension }: UserRecord): string | undefined {
  if (!suspension) return undefined;
  const tokenName = token?.name ?? name.slice(tokenPrincipalPrefix.length);
  const [account, command] = token
    ? [`token ${tokenName}`, `token resume ${tokenName} --team ${teamNameOf(groups[0] ?? "")}`]
    : [`user ${name}`, `user resume ${name}`];
  const person = token?.createdBy ?? name;
  const reason = {
    withdrawn: "it was removed or changed, and a backup has returned it",
    rebuild: "the cluster was rebuilt from a backup",
    passwordReset: `the password of its creator ${person} was reset`,
    provider: `the identity provider does not confirm ${person}. It works again after the next login of ${person}`,
  }[suspension.reason];
  return `The ${account} is suspended, because ${reason}. An administrator, or root on a master machine, can resume it with \`mesolite ${command}\``;
}

/** Every user can read the status, so the text names no account. */
export function suspensionWarnings({ users, suspendsSsoRules }: ClusterState): ClusterWarning[] {
  const count = users.filter(({ suspension }) => suspension?.reason === "rebuild").length;
  if (count === 0 && !suspendsSsoRules) return [];
  const accounts = count === 1 ? "1 user or token" : `${count} users and tokens`;
  const subjects = [...(count > 0 ? [accounts] : []), ...(suspendsSsoRules ? ["the rules of single sign-on"] : [])];
  const check = `\`mesolite user list\`, \`mesolite token list\`${suspendsSsoRules ? ", `mesolite config get login.roles`" : ""}`;
  const text = `The rebuild has suspended ${subjects.join(", and ")}. Remove the access that was withdrawn since the backup (${check}), and run \`sudo mesolite user resume --all\` on a master machine`;
  return [{ code: "accessSuspended", text }];
}
