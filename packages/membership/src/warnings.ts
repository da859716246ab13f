import type { ClusterStatus, ClusterWarning, Machine, MachineReport, Volume } from "@mesolite/api";
import { spanText } from "@mesolite/base";
import { type AgentLink, agentLinkOf, type AgentObservation, machineHealth } from "./machine-health.ts";
import { unreachableWarnings } from "./network/network-status.ts";
import { teamNameOf } from "./team-groups.ts";

const dayMs = 86_400_000;
const skewWarningMs = 5_000;
/** Certificates are renewed 45 days before they expire, so one with less time than this has missed its renewal. */
const certificateWarningMs = 30 * dayMs;
const caWarningMs = 365 * dayMs;

/**
 * Adds the health of each machine, and the problems that `mesolite cluster status` shows.
 * @param skewsMs by machine ID, how far the machine's clock is ahead of the clock of the reporting master
 * @param agents by machine name. Undefined if no master leads
 */
export function diagnoseCluster(
  status: Omit<ClusterStatus, "warnings">,
  skewsMs: ReadonlyMap<string, number>,
  agents: ReadonlyMap<string, AgentObservation> | undefined,
  nowMs: number,
): ClusterStatus {
  const leader = status.machines.find(({ name }) => name === status.masterLeader);
  const leaderNowMs = nowMs + (skewsMs.get(leader?.id ?? "") ?? 0);
  const hasLeaders = leader !== undefined && status.marathonLeader !== undefined;
  const warnings = [...quorumWarnings(status), ...versionWarnings(status), ...caWarnings(status, nowMs)];
  const brokenLinks = unreachableWarnings(status.machines);
  const machines = status.machines.map((machine) => {
    const { id, name, report } = machine;
    const link = agents && agentLinkOf(machine, agents.get(name), leaderNowMs);
    // Without a leader, the DNS server and the proxy of every machine are disconnected, and none of them needs a repair.
    const own = machineWarnings(machine, report, link, skewsMs.get(id) ?? 0, nowMs).filter(
      ({ code }) => hasLeaders || code !== "daemonDisconnected",
    );
    // The machine knows more about the cause than the master.
    const isExplained = ({ code, part }: ClusterWarning): boolean =>
      own.some((one) => one.code === code || (code === "agentLost" && one.part === part));
    if (report) own.push(...agentWarnings(machine, link, agents?.get(name), leader).filter((one) => !isExplained(one)));
    const brokenLink = brokenLinks.get(name);
    if (brokenLink) own.push(brokenLink);
    warnings.push(...own.map((warning) => ({ ...warning, machine: name })));
    // Nothing depends on the cluster network before it is ready.
    const relevant = own.filter(({ part }) => part !== "network" || status.network?.isReady);
    return { ...machine, health: machineHealth(machine, relevant, link) };
  });
  return { ...status, machines, warnings };
}

function agentWarnings(
  { name, ip, ports }: Machine,
  link: AgentLink | undefined,
  agent: AgentObservation | undefined,
  leader: Machine | undefined,
): ClusterWarning[] {
  if (link === "lost") {
    const theirs = leader?.ports ?? ports;
    const firewall = `Check that the masters reach port ${ports.agent} of ${ip}, and that ${name} reaches their port ${theirs.master} and ZooKeeper`;
    const text = `The master has lost the agent of ${name}, so no task can start there. ${firewall}. Then check the agent's log. The agent reconnects automatically, and keeps its volumes`;
    return [{ code: "agentLost", part: "agent", text }];
  }
  const warnings: ClusterWarning[] = [];
  if (agent?.isDeactivated)
    warnings.push({
      code: "agentDrained",
      part: "agent",
      text: `${name} starts no tasks because of a drain, so apps with data there stay down. After the maintenance, run \`mesolite undrain ${name}\``,
    });
  const { mesolite_disk: disk, mesolite_overcommitted: excess } = agent?.attributes ?? {};
  if (disk === "full")
    warnings.push({
      code: "diskFull",
      part: "disk",
      text: `${name}: The agent starts no tasks, because its disk is full. Enlarge the disk, or free space on it`,
    });
  if (excess !== undefined)
    warnings.push({
      code: "overcommitted",
      part: "agent",
      text: `${name}: The reservations exceed the machine's resources by ${excess}. Restore the resources, or lower those of its apps with volumes`,
    });
  return warnings;
}

/** @param dropped the masters that a recovery or a restore has dropped */
export function droppedWarnings(
  dropped: readonly Machine[],
  volumes: readonly Pick<Volume, "agentId" | "appId">[],
): ClusterWarning[] {
  return dropped.flatMap(({ name, agentId }) => {
    const [app, ...others] = new Set(volumes.filter((volume) => volume.agentId === agentId).map(({ appId }) => appId));
    if (app === undefined) return [];
    const problem = `${name} was dropped by a recovery or a restore, and has volumes of ${app}${others.length > 0 ? ` and ${others.length} more` : ""}`;
    const repair = `Run \`mesolite join\` on it to return it with its volumes. If it is lost for good, run \`mesolite cluster remove ${name}\``;
    return [{ code: "machineDropped", machine: name, team: teamNameOf(app), text: `${problem}. ${repair}` }];
  });
}

/** @param pause the leading master's pause of removals, if there is one */
export function pauseWarnings(
  pause: { readonly missing: number; readonly total: number; readonly resumes_at?: number; readonly text: string } | undefined,
  machines: ClusterStatus["machines"],
): ClusterWarning[] {
  if (!pause) return [];
  const remedy = machines.every(({ report }) => report)
    ? "All machines are running, so check their load and their agents too"
    : "For each machine that is permanently lost, run `mesolite cluster remove NAME`";
  const paused = `${pause.missing} of ${pause.total} agents are missing, which suggests a network partition, so their instances are not replaced. Check the network. ${remedy}`;
  return [{ code: "replacementPaused", text: pause.resumes_at === undefined ? paused : pause.text }];
}

function quorumWarnings({ quorum, machines, masterLeader, marathonLeader }: Omit<ClusterStatus, "warnings">): ClusterWarning[] {
  if (!quorum.hasQuorum) {
    const remedy = quorum.isManaged ? quorumRemedy(machines) : "Repair the ZooKeeper ensemble";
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

/** A recovery drops masters, so it is suggested only if the remaining ones cannot form a quorum. */
function quorumRemedy(machines: ClusterStatus["machines"]): string {
  const masters = machines.filter(({ role, state }) => role === "master" && state === "member");
  if (masters.some(({ report }) => hasDamagedZooKeeper(report))) return "See the warning about its data";
  return masters.filter(({ report }) => report).length > masters.length / 2
    ? "Enough master machines are running. If no other warning names the cause, check ZooKeeper's log, and its ports in the firewall"
    : "Start the other master machines. If they are lost for good, run `mesolite cluster recover` on a surviving master";
}

function hasDamagedZooKeeper(report: MachineReport | undefined): boolean {
  return report?.warnings.some(({ code }) => code === "zookeeperDamaged") ?? false;
}

/** Builds of several commits can have the same version, so the commit is part of the displayed version. */
export function versionText({ version, gitSha }: Pick<MachineReport, "version" | "gitSha">): string {
  return gitSha === undefined ? version : `${version}+${gitSha.slice(0, 7)}`;
}

function versionWarnings({ machines }: Pick<ClusterStatus, "machines">): ClusterWarning[] {
  const versions = new Set(machines.flatMap(({ report }) => (report ? [versionText(report)] : [])));
  if (versions.size <= 1) return [];
  const text = `The machines run different versions of Mesolite: ${[...versions].join(", ")}. Run \`mesolite cluster upgrade FILE\``;
  return [{ code: "mixedVersions", text }];
}

function caWarnings({ caExpiresAtMs }: Pick<ClusterStatus, "caExpiresAtMs">, nowMs: number): ClusterWarning[] {
  if (caExpiresAtMs - nowMs > caWarningMs) return [];
  return [
    {
      code: "caExpiry",
      text: `The cluster's CA certificate expires on ${dayOf(caExpiresAtMs)}. Run \`mesolite cluster rotate-keys\``,
    },
  ];
}

function machineWarnings(
  machine: Machine,
  report: MachineReport | undefined,
  link: AgentLink | undefined,
  skewMs: number,
  nowMs: number,
): ClusterWarning[] {
  const { name } = machine;
  const warnings: ClusterWarning[] = [];
  const warn = (code: string, text: string): void => void warnings.push({ code, text });
  if (machine.state === "joining")
    warn("machineJoining", `${name} has not finished joining. If \`mesolite join\` was interrupted, run it again`);
  else if (!report && link === "connected")
    warn(
      "machineMissing",
      `${name} (${machine.ip}) does not respond on port ${machine.ports.cluster}, but the master has not lost its agent. The machine is overloaded, has only just failed, or its member daemon is unreachable. Check its load, its member daemon and the firewall`,
    );
  else if (!report)
    warn(
      "machineMissing",
      `${name} (${machine.ip}) does not respond on port ${machine.ports.cluster}. Check the machine, its member daemon and the firewall. If its address has changed, run \`mesolite join --ip ADDRESS\` on it. If it is lost for good, run \`mesolite cluster remove ${name}\``,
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
  // A full disk comes before the failures that it causes.
  for (const { code, part, text } of report.warnings) warnings.push({ code, part, text: `${name}: ${text}` });
  for (const { name: part, problem } of report.components) {
    if (hasDamagedZooKeeper(report) && ["zookeeper", "master", "marathon"].includes(part)) continue; // A restart would not help.
    if (problem) warnings.push(problem);
  }
  return warnings;
}

function dayOf(ms: number): string {
  return new Date(ms).toJSON()?.slice(0, 10) ?? "an invalid date"; // toJSON returns null for a time that is out of range.
}
