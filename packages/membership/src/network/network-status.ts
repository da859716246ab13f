/** Judges the cluster network from the reports of the machines. */
import type { ClusterNetworkStatus, ClusterWarning, Machine, MachineReport } from "@mesolite/api";
import type { ClusterState } from "../cluster-state.ts";
import { maxMachinesIn } from "./network-range.ts";
import { isIsolated, networkOf } from "./subnets.ts";

export interface ReportingMachine extends Machine {
  readonly report?: Pick<MachineReport, "network"> | undefined;
}

const maxNames = 5;

export function networkStatusOf(state: ClusterState, machines: readonly ReportingMachine[]): ClusterNetworkStatus | undefined {
  const { range, isReady } = networkOf(state);
  if (!isReady && machines.every(({ report }) => (report?.network?.state ?? "unsupported") === "unsupported")) return undefined;
  const maxMachines = range === undefined ? undefined : maxMachinesIn(range);
  return { range, maxMachines, isolation: isIsolated(state), isReady, waitsFor: isReady ? [] : networkWaitsFor(machines) };
}

/** Returns the objects of "waits for". The steps are in order, and later ones are omitted while they depend on an earlier one. */
export function networkWaitsFor(machines: readonly ReportingMachine[]): string[] {
  const members = machines.filter(({ state, report }) => state === "member" && report?.network?.state !== "unsupported");
  const describe = (matches: (report: ReportingMachine["report"]) => unknown, text: string): string[] => {
    const names = members.filter(({ report }) => matches(report)).map(({ name }) => name);
    return names.length === 0 ? [] : [`${text} ${namesText(names)}`];
  };
  const steps = [
    [
      ...describe((report) => !report, "a response from"),
      ...describe((report) => report && !report.network, "the upgrade of"),
      ...describe((report) => report?.network?.state === "failed", "a repair of the network on"),
    ],
    describe((report) => report?.network?.state === "waiting", "a subnet for"),
    describe((report) => report?.network?.state === "starting", "the start of the network on"),
    describe((report) => report?.network?.unreachable.length, `UDP port ${portsText(members)} to be opened for`),
    describe((report) => !report?.network?.isTested, "the test of the link on"),
  ];
  return steps.find((step) => step.length > 0) ?? [];
}

/** @param machines the reports, which must be from the revision of `state` */
export function withReadyNetwork(state: ClusterState, machines: readonly ReportingMachine[]): ClusterState {
  const { network } = state;
  if (network?.range === undefined || network.isReady || networkWaitsFor(machines).length > 0) return state;
  return { ...state, network: { ...network, isReady: true } };
}

/**
 * Returns warnings about the broken links, by machine name. A link is listed once, for the end that has more broken links, which
 * is the likely cause. Machines that are down have their own warnings.
 */
export function unreachableWarnings(machines: readonly ReportingMachine[]): ReadonlyMap<string, ClusterWarning> {
  const up = machines.filter(({ report }) => report?.network?.state === "up");
  const ends = new Map(up.map((machine) => [machine.name, { machine, peers: new Set<ReportingMachine>() }]));
  for (const { machine, peers } of ends.values())
    for (const name of machine.report?.network?.unreachable ?? []) {
      const other = ends.get(name);
      other?.peers.add(machine);
      if (other) peers.add(other.machine);
    }
  const warnings = new Map<string, ClusterWarning>();
  for (const { machine, peers } of [...ends.values()].reverse().sort((a, b) => b.peers.size - a.peers.size)) {
    const rest = [...peers].filter(({ name }) => !warnings.has(name));
    if (rest.length === 0) continue;
    const names = rest.map(({ name }) => name);
    const text = unreachableText(machine.name, names, portsText([machine, ...rest]));
    warnings.set(machine.name, { code: "networkUnreachable", part: "network", text });
  }
  return warnings;
}

export function unreachableText(name: string, others: readonly string[], port: string): string {
  return `${name} cannot reach ${namesText(others)} over the cluster network. Open UDP port ${port} between these machines, in their firewalls and in any security group`;
}

function portsText(machines: readonly Machine[]): string {
  return namesText([...new Set(machines.map(({ ports }) => String(ports.cluster)))]);
}

function namesText(names: readonly string[]): string {
  return names.slice(0, maxNames).join(", ") + (names.length > maxNames ? ` and ${names.length - maxNames} more` : "");
}
