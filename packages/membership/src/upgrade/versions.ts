/** The only place that asks how old a version is. All other code assumes that its peers run `oldestVersion` or later. */
import { type JoinRequest, type MachineReport, unconfirmedRebuild, type UpgradePlan } from "@mesolite/api";
import { isOlderVersion, isTooOld, ok, oldestVersion, oneLine, type Result } from "@mesolite/base";
import type { ClusterState } from "../cluster-state.ts";
import { type Refusal, refuse } from "../refusal.ts";
import { hasRuleForAddress } from "../sso-users.ts";
import { versionText } from "../warnings.ts";

/** The version of the protocol between member daemons. Increment it with each release. */
export const protocolVersion = 3;
/** The protocol of `oldestVersion`. */
export const minProtocolVersion = 2;

const upgradeStep = `Upgrade to ${oldestVersion} first, with the package and the CLI of that version`;

/** Refuses machines from which no rolling upgrade leads to this version. A machine without a report passes. */
export function checkVersions(
  machines: readonly { readonly name: string; readonly report?: Pick<MachineReport, "version"> | undefined }[],
): Result<undefined, Refusal> {
  const old = machines.flatMap(({ name, report }) =>
    report && isTooOld(report.version) ? `${name} runs ${report.version}` : [],
  );
  return old.length === 0 ? ok(undefined) : refuse("versionTooOld", `${oneLine(old.join(", "), 500)}. ${upgradeStep}`);
}

export function checkPackageVersion(version: string): Result<undefined, Refusal> {
  return isTooOld(version)
    ? refuse(
        "versionTooOld",
        `The package has version ${version}, which cannot run beside this one. Use ${oldestVersion} or later`,
      )
    : ok(undefined);
}

export function checkJoinVersion({
  protocol,
  minProtocol,
  callback,
}: Pick<JoinRequest, "protocol" | "minProtocol"> & { readonly callback?: unknown }): Result<undefined, Refusal> {
  // 0.4.0 has the protocol of 0.5.0, but sends no callback.
  if (protocol < minProtocolVersion || (protocol === 2 && callback === undefined))
    return refuse(
      "versionTooOld",
      `This machine runs a version before ${oldestVersion}. Install the masters' version, and join again`,
    );
  return minProtocol > protocolVersion
    ? refuse("versionTooOld", "Mesolite on the masters is too old for this machine. Upgrade the masters first")
    : ok(undefined);
}

/** Refuses a return to `oldestVersion` while the state has something that this version would ignore unsafely. */
export function checkDowngrade(
  state: ClusterState,
  { isRollback }: { readonly isRollback?: boolean | undefined },
  plan: UpgradePlan,
): Result<UpgradePlan, Refusal> {
  const step = plan.steps.find(({ from, to }) => (isRollback || isOlderVersion(to, from)) && !isOlderVersion(oldestVersion, to));
  if (!step) return ok(plan);
  const problems = [
    state.users.some(({ suspension }) => suspension) &&
      "admit the suspended users and tokens. Remove or resume them first; see `mesolite user list` and `mesolite token list`",
    state.suspendsSsoRules &&
      "apply the suspended rules of single sign-on. Check login.roles, and run `sudo mesolite user resume --all` on a master machine",
    state.users.some((user) => hasRuleForAddress(state, user)) &&
      "remove the accounts that login.roles admits by e-mail address, with their tokens. Replace those rules with groups first",
    unconfirmedRebuild(state.rebuilds) &&
      "delete backups, although the rebuild is unconfirmed. Unless this is a test, run `mesolite cluster confirm-rebuild`",
  ].flatMap((problem) => (problem ? `${step.to} would ${problem}` : []));
  return problems.length === 0 ? ok(plan) : refuse("conflict", problems.join("\n"));
}

/** Whether a machine runs `version`. The commit counts only if `version` names one. */
export function runsVersion(report: Pick<MachineReport, "version" | "gitSha">, version: string): boolean {
  return version === report.version || version === versionText(report);
}
