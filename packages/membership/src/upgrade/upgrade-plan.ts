/** Decides whether an upgrade may start, and which machines it changes in which order. */
import type { ClusterStatus, InstallationReport, UpgradePackage, UpgradePlan, UpgradeRequest } from "@mesolite/api";
import { isOlderVersion, ok, oneLine, type Result } from "@mesolite/base";
import type { ClusterState } from "../cluster-state.ts";
import { type Refusal, refuse } from "../refusal.ts";
import { versionText } from "../warnings.ts";
import { checkPackageVersion, checkVersions, runsVersion } from "./versions.ts";

const maxListedProblems = 10;

export type UpgradeFacts = Pick<ClusterStatus, "machines" | "quorum" | "masterLeader" | "marathonLeader">;
type Row = UpgradeFacts["machines"][number];

export interface UpgradeGoal extends Omit<UpgradeRequest, "packages"> {
  readonly packages: readonly UpgradePackage[];
}

/** Returns the version that the goal installs, or that it rolls back. */
export function upgradeVersion({ upgrade }: ClusterState, { packages, isRollback }: UpgradeGoal): Result<string, Refusal> {
  const [first] = packages;
  if (Boolean(isRollback) === Boolean(first)) return refuse("invalidField", "Give either packages or isRollback");
  if (!first) return upgrade ? ok(upgrade.version) : refuse("conflict", "The cluster has no upgrade to roll back");
  const versions = new Set(packages.map(({ version }) => version));
  if (versions.size > 1) return refuse("invalidPackage", `The packages have different versions: ${[...versions].join(", ")}`);
  const duplicate = packages.find((one) => packageFor(packages, one)?.sha256 !== one.sha256);
  if (duplicate) return refuse("invalidPackage", `Two different files are ${packageText(duplicate)}. Give only one of them`);
  const supported = checkPackageVersion(first.version);
  if (!supported.ok) return supported;
  return ok(packages.every(({ gitSha }) => gitSha === first.gitSha) ? versionText(first) : first.version);
}

export function packageFor(
  packages: readonly UpgradePackage[],
  { kind, arch }: Pick<UpgradePackage, "kind" | "arch">,
): UpgradePackage | undefined {
  return packages.find((one) => one.kind === kind && (kind === "npm" || one.arch === arch));
}

/** Machines that need no change are left out, so repeating a request resumes it. */
export function planUpgrade(facts: UpgradeFacts, goal: UpgradeGoal, version: string): Result<UpgradePlan, Refusal> {
  const { skip = [], isRollback = false } = goal;
  const unknown = skip.find((name) => !facts.machines.some((machine) => machine.name === name));
  if (unknown !== undefined) return refuse("machineNotFound", `The cluster has no machine named ${oneLine(unknown, 100)}`);
  const included = facts.machines.filter(({ name }) => !skip.includes(name));
  const supported = checkVersions(facts.machines);
  if (!supported.ok) return supported;
  const changing = inOrder(included, facts, isRollback).flatMap((machine) => {
    const { report } = machine;
    if (!report || runsVersion(report, version) !== isRollback) return [];
    return { machine, from: versionText(report), installation: report.installation };
  });
  const problems = [
    ...included.flatMap((machine) => {
      const problem = healthProblem(machine, isRollback);
      const advice = `See \`mesolite cluster status\`, or leave it out with --skip ${machine.name}`;
      return problem === undefined ? [] : `${problem}. ${advice}`;
    }),
    ...changing.flatMap(({ machine, from, installation }) => stepProblem(machine, installation, goal, from, version) ?? []),
  ];
  if (problems.length > maxListedProblems)
    problems.splice(maxListedProblems, Infinity, `${problems.length - maxListedProblems} more problems are not shown`);
  if (problems.length > 0) return refuse("conflict", problems.join("\n"));
  for (const { machine } of changing) {
    const problem = restartProblem(facts, machine, isRollback);
    if (problem) return { ok: false, error: problem };
  }
  const notes = new Set(skip.map((name) => `${name} is left out. Run the command again when it is ready`));
  if (changing.some(({ machine }) => machine.role === "master") && facts.machines.filter(isMaster).length < 3)
    notes.add("With fewer than three masters, the cluster may accept no changes while a master restarts");
  for (const { installation } of changing) if (installation.warning !== undefined) notes.add(installation.warning);
  const steps = changing.map(({ machine, from, installation: { kind, previous = "" } }) => ({
    machine: machine.name,
    kind,
    from,
    to: isRollback ? previous : version,
  }));
  return ok({ version, steps, notes: [...notes] });
}

/** No agent is ever newer than a master. The leaders are the last masters, which saves elections. */
function inOrder(machines: readonly Row[], { masterLeader, marathonLeader }: UpgradeFacts, isRollback: boolean): Row[] {
  const rank = ({ name, role }: Row): number =>
    role === "agent" ? (isRollback ? -1 : 3) : name === masterLeader ? 2 : name === marathonLeader ? 1 : 0;
  return machines.toSorted((a, b) => rank(a) - rank(b));
}

function stepProblem(
  { name }: Row,
  installation: InstallationReport,
  goal: UpgradeGoal,
  from: string,
  to: string,
): string | undefined {
  const skip = `leave it out with --skip ${name}`;
  if (installation.problem !== undefined) return `${name}: ${installation.problem}, or ${skip}`;
  if (goal.isRollback)
    return installation.previous === undefined
      ? `${name} has kept no previous installation. Give the older package with --allow-downgrade, or ${skip}`
      : undefined;
  if (!packageFor(goal.packages, installation)) return `${name} needs ${packageText(installation)}. Add that file, or ${skip}`;
  const isRefused = isOlderVersion(to, from) && !goal.allowsDowngrade;
  return isRefused ? `${name} runs ${from}, which is newer than ${to}. To downgrade, add --allow-downgrade` : undefined;
}

function packageText({ kind, arch }: Pick<UpgradePackage, "kind" | "arch">): string {
  return kind === "npm" ? "the npm package" : `the ${kind === "tarball" ? kind : `.${kind}`} for ${arch}`;
}

/** A rollback accepts failing daemons, because it may be their repair. */
export function healthProblem({ name, health, report }: Row, isRollback: boolean): string | undefined {
  if (!report) return `${name} does not respond`;
  if (report.installation.turn?.state === "installing") return `${name} is still changing its installation`;
  if (isRollback) return undefined;
  if (health !== "ready" && health !== "degraded") return `${name} is ${health}`;
  return report.zookeeper === "down" ? `The ZooKeeper server of ${name} is down` : undefined;
}

/** Returns the reason why the cluster cannot spare the machine now. One or two masters have no server to spare at any time. */
export function restartProblem(facts: UpgradeFacts, machine: Row, isRollback: boolean): Refusal | undefined {
  const { quorum, machines, masterLeader, marathonLeader } = facts;
  if (!quorum.hasQuorum) return { code: "noQuorum", message: "ZooKeeper has no quorum" };
  if (!isRollback && (masterLeader === undefined || marathonLeader === undefined))
    return { code: "conflict", message: "The masters or the Marathon instances have no leader" };
  if (!quorum.isManaged || !votes(machine)) return undefined;
  const masters = machines.filter(isMaster);
  const absent = masters.filter((one) => !votes(one)).map(({ name }) => name);
  if (absent.length === 0 || masters.length - absent.length - 1 > masters.length / 2) return undefined;
  const remedy = "Repair the unavailable masters, or remove them with `mesolite cluster remove`";
  const message = `Without ${absent.join(", ")}, a restart of ${machine.name} could cost the quorum. ${remedy}`;
  return { code: "quorumAtRisk", message };
}

function isMaster({ role, state }: Row): boolean {
  return role === "master" && state === "member";
}

function votes({ report }: Row): boolean {
  return report?.zookeeper === "leader" || report?.zookeeper === "follower";
}
