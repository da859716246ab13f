import type { ClusterStatus, ClusterWarning, Machine, MachineReport } from "@mesolite/api";
import { spanText } from "@mesolite/base";

const dayMs = 86_400_000;
const skewWarningMs = 5_000;
/** Certificates are renewed 45 days before they expire, so one with less time than this has missed its renewal. */
const certificateWarningMs = 30 * dayMs;
const caWarningMs = 365 * dayMs;

/**
 * Returns the problems that `mesolite cluster status` shows.
 * @param skewsMs by machine ID, how far the machine's clock is ahead of the clock of the reporting master
 */
export function clusterWarnings(
  status: Omit<ClusterStatus, "warnings">,
  skewsMs: ReadonlyMap<string, number>,
  nowMs: number,
): readonly ClusterWarning[] {
  const perMachine = status.machines.flatMap((machine) =>
    machineWarnings(machine, machine.report, skewsMs.get(machine.id) ?? 0, nowMs),
  );
  return [...quorumWarnings(status), ...versionWarnings(status), ...caWarnings(status, nowMs), ...perMachine];
}

/** @param pause the leading master's pause of removals, if there is one */
export function pauseWarnings(
  pause: { readonly missing: number; readonly total: number; readonly resumes_at?: number; readonly text: string } | undefined,
): ClusterWarning[] {
  if (!pause) return [];
  const paused = `${pause.missing} of ${pause.total} agents are missing, which suggests a network partition, so their instances are not replaced. Check the network. For each machine that is permanently lost, run \`mesolite cluster remove NAME\``;
  return [{ code: "replacementPaused", text: pause.resumes_at === undefined ? paused : pause.text }];
}

function quorumWarnings({ quorum, machines, masterLeader, marathonLeader }: Omit<ClusterStatus, "warnings">): ClusterWarning[] {
  if (!quorum.hasQuorum) {
    const remedy = quorum.isManaged
      ? "Start the other master machines. If they are lost for good, run `mesolite cluster recover` on a surviving master"
      : "Repair the ZooKeeper ensemble";
    return [{ code: "noQuorum", text: `ZooKeeper has no quorum. Tasks keep running, but nothing can be changed. ${remedy}` }];
  }
  const warnings: ClusterWarning[] = [];
  const masters = machines.filter(({ role, state }) => role === "master" && state === "member").length;
  if (quorum.isManaged && masters === 2)
    warnings.push({
      code: "twoMasters",
      text: "Two masters are no safer than one, because ZooKeeper needs both. Join a third master",
    });
  else if (quorum.isManaged && masters % 2 === 0)
    warnings.push({
      code: "evenMasters",
      text: `${masters} masters tolerate no more failures than ${masters - 1}. Use an odd number of masters`,
    });
  if (masterLeader === undefined) warnings.push({ code: "noLeader", text: "No master is the leader" });
  if (marathonLeader === undefined) warnings.push({ code: "noLeader", text: "No Marathon instance is the leader" });
  return warnings;
}

/** Every release has the same package version, so the commit is part of the displayed version. */
export function versionText({ version, gitSha }: Pick<MachineReport, "version" | "gitSha">): string {
  return gitSha === undefined ? version : `${version}+${gitSha.slice(0, 7)}`;
}

function versionWarnings({ machines }: Pick<ClusterStatus, "machines">): ClusterWarning[] {
  const versions = new Set(machines.flatMap(({ report }) => (report ? [versionText(report)] : [])));
  if (versions.size <= 1) return [];
  const text = `The machines run different versions of Mesolite: ${[...versions].join(", ")}. Upgrade them one at a time`;
  return [{ code: "mixedVersions", text }];
}

function caWarnings({ caExpiresAtMs }: Pick<ClusterStatus, "caExpiresAtMs">, nowMs: number): ClusterWarning[] {
  if (caExpiresAtMs - nowMs > caWarningMs) return [];
  return [{ code: "caExpiry", text: `The cluster's CA certificate expires on ${dayOf(caExpiresAtMs)}, and cannot be renewed` }];
}

function machineWarnings(machine: Machine, report: MachineReport | undefined, skewMs: number, nowMs: number): ClusterWarning[] {
  const { name } = machine;
  const warnings: ClusterWarning[] = [];
  const warn = (code: string, text: string): void => void warnings.push({ code, text });
  if (machine.state === "joining")
    warn("machineJoining", `${name} has not finished joining. If \`mesolite join\` was interrupted, run it again`);
  else if (!report)
    warn(
      "machineMissing",
      `${name} (${machine.ip}) does not respond. If it is lost for good, run \`mesolite cluster remove ${name}\``,
    );
  if (!report) return warnings;
  if (Math.abs(skewMs) > skewWarningMs) {
    const offset = `${spanText(Math.abs(skewMs))} ${skewMs > 0 ? "ahead of" : "behind"}`;
    warn("clockSkew", `The clock of ${name} is ${offset} the master that reported this status. Enable NTP on both machines`);
  }
  if (report.certificateExpiresAtMs - nowMs < certificateWarningMs) {
    const expiry = `is valid only until ${dayOf(report.certificateExpiresAtMs)}`;
    warn(
      "certificateExpiry",
      `The certificate of ${name} ${expiry}, and has not been renewed. Check the log of its member daemon`,
    );
  }
  for (const { name: daemon, isRunning, lastError } of report.components)
    if (!isRunning)
      warn("daemonFailing", `${daemon} is not running on ${name}${lastError === undefined ? "" : `: ${lastError}`}`);
  for (const { code, text } of report.warnings) warn(code, `${name}: ${text}`);
  return warnings;
}

function dayOf(ms: number): string {
  return new Date(ms).toJSON()?.slice(0, 10) ?? "an invalid date"; // toJSON returns null for a time that is out of range.
}
