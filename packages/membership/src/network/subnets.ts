/** The changes of the cluster network. Each returns the same object if nothing changes. */
import type { AddressUsage, LinkRequest, Machine } from "@mesolite/api";
import { ok, type Result } from "@mesolite/base";
import type { ClusterState, MachineRecord } from "../cluster-state.ts";
import { knownMachines } from "../machines.ts";
import { type Refusal, refuse } from "../refusal.ts";
import { capacityText, chooseNetworkRange, firstOverlap, slotCount, subnetAt } from "./network-range.ts";
import { type NetworkState, type NetworkView, newNetwork } from "./network-state.ts";

type Change = Result<ClusterState, Refusal>;
/** By machine ID. A machine that does not respond is absent. */
export type UsageSurvey = ReadonlyMap<string, AddressUsage>;

export function networkOf({ network }: ClusterState): NetworkState {
  return network ?? newNetwork;
}

export function subnetOf({ network }: ClusterState, { link }: MachineRecord): string | undefined {
  return network?.range === undefined || link?.slot === undefined ? undefined : subnetAt(network.range, link.slot);
}

export function isIsolated(state: ClusterState): boolean {
  return (state.settings?.values["network.isolation"] ?? String(networkOf(state).isolatesByDefault)) === "true";
}

/** A dropped master keeps its subnet for its return, but is no peer. */
export function networkViewOf(state: ClusterState): NetworkView {
  const { range, isReady } = networkOf(state);
  const peers = state.machines.flatMap((machine) => {
    const { name, ip, ports, link } = machine;
    return link ? [{ name, ip, port: ports.cluster, key: link.key, mtu: link.mtu, subnet: subnetOf(state, machine) }] : [];
  });
  return { revision: state.revision, range, isolation: isIsolated(state), isReady, peers };
}

/** Records the key of a machine whose WireGuard device works. A machine that replaces its key keeps its subnet. */
export function registerLink(state: ClusterState, id: string, { key, mtu }: LinkRequest): Change {
  const machine = state.machines.find((one) => one.id === id);
  if (!machine) return refuse("machineNotFound", "The cluster does not know this machine. Run `mesolite join` again");
  if (machine.link?.key === key && machine.link.mtu === mtu) return ok(state);
  if (knownMachines(state).some((one) => one.id !== id && one.link?.key === key))
    return refuse("invalidKey", "Another machine has this WireGuard key");
  const machines = state.machines.map((one) => (one === machine ? { ...one, link: { ...one.link, key, mtu } } : one));
  return ok(assignSubnets({ ...state, machines }));
}

/** Gives a subnet to each machine that has a key, and frees those of removed machines. */
export function assignSubnets(state: ClusterState): ClusterState {
  const { network } = state;
  if (network?.range === undefined) return state;
  let { nextSlot } = network;
  const listed = new Set([...knownMachines(state).map(({ link }) => link?.slot), ...network.freedSlots]);
  const newlyFreed = Array.from({ length: nextSlot }, (_, slot) => slot).filter((slot) => !listed.has(slot));
  const freedSlots = [...network.freedSlots, ...newlyFreed];
  const count = slotCount(network.range);
  const machines = state.machines.map((machine) => {
    if (!machine.link || machine.link.slot !== undefined) return machine;
    const slot = nextSlot < count ? nextSlot++ : freedSlots.shift();
    return slot === undefined ? machine : { ...machine, link: { ...machine.link, slot } };
  });
  if (newlyFreed.length === 0 && machines.every((machine, i) => machine === state.machines[i])) return state;
  // The only machine of a cluster has no other one to reach.
  const isReady = network.isReady || (machines.length === 1 && machines[0]?.link !== undefined);
  return { ...state, machines, network: { ...network, nextSlot, freedSlots, isReady } };
}

/** Chooses the first range, once the routes of all machines are known. */
export function withChosenRange(state: ClusterState, usage: UsageSurvey): Change {
  const isUnknown = (machine: Machine): boolean => machine.state === "member" && !usage.has(machine.id);
  if (state.network?.range !== undefined || state.machines.some(isUnknown)) return ok(state);
  const used = knownMachines(state).flatMap((machine) => usedBy(machine, usage.get(machine.id)?.usedRanges));
  const range = chooseNetworkRange(used, state.machines.length);
  if (range !== undefined) return ok(withRange(state, range));
  return refuse("conflict", "The machines' routes cover all default ranges. Run `mesolite config set network.range RANGE`");
}

/** @param range a result of `parseNetworkRange` */
export function changeRange(state: ClusterState, range: string, usage: UsageSurvey): Change {
  if (state.network?.range === range) return ok(state);
  const reject = (reason: string): Change => refuse("invalidSetting", `network.range cannot be changed. ${reason}`);
  if (slotCount(range) < state.machines.length)
    return reject(`${capacityText(range)}, but the cluster has ${state.machines.length} machines`);
  for (const machine of state.machines) {
    const { name, link } = machine;
    const { usedRanges, containers } = usage.get(machine.id) ?? {};
    const overlap = firstOverlap(range, usedBy(machine, usedRanges));
    if (overlap !== undefined) return reject(`${range} overlaps ${overlap}, which ${name} uses. Choose another range`);
    if (link?.slot === undefined || containers === 0) continue;
    return reject(
      containers === undefined
        ? `${name} or its DNS server does not respond, and its containers may have addresses. Repair or remove that machine first`
        : `Containers on ${name} have addresses in the current range. First stop everything that \`mesolite networks\` lists`,
    );
  }
  return ok(withRange(state, range));
}

/**
 * @param usedRanges undefined if the machine will not have the network
 * @param usage only affects the range that the error suggests
 */
export function checkNetworkJoin(
  state: ClusterState,
  applicant: Pick<MachineRecord, "ip" | "keySha256">,
  usedRanges: readonly string[] | undefined,
  usage: UsageSurvey = new Map(),
): Result<undefined, Refusal> {
  const { range } = networkOf(state);
  if (range === undefined) return ok(undefined);
  const others = knownMachines(state).filter(({ keySha256 }) => keySha256 !== applicant.keySha256);
  const used = usedBy(applicant, usedRanges);
  const overlap = firstOverlap(range, used);
  if (overlap !== undefined) {
    const free = chooseNetworkRange(
      [...used, ...others.flatMap((one) => usedBy(one, usage.get(one.id)?.usedRanges))],
      others.length + 1,
    );
    return refuse("conflict", overlapText(range, overlap, free));
  }
  const isFull = usedRanges && others.filter((one) => one.link ?? one.state === "joining").length >= slotCount(range);
  return isFull ? refuse("limitReached", rangeFullText(range)) : ok(undefined);
}

export function overlapText(range: string, overlap: string, free?: string): string {
  return `This machine uses ${overlap}, which overlaps the cluster network ${range}. Remove that route or address, or ${changeAdvice(free)}`;
}

export function rangeFullText(range: string): string {
  return `All ${slotCount(range)} subnets of the cluster network ${range} are in use. Remove a machine, or ${changeAdvice()}`;
}

function changeAdvice(range = "RANGE"): string {
  return `run \`mesolite config set network.range ${range}\` on a master while no container has an address`;
}

function usedBy({ ip }: Pick<Machine, "ip">, usedRanges: readonly string[] = []): string[] {
  return [...usedRanges, `${ip}/32`];
}

function withRange(state: ClusterState, range: string): ClusterState {
  const withoutSlot = (machine: MachineRecord): MachineRecord =>
    machine.link ? { ...machine, link: { ...machine.link, slot: undefined } } : machine;
  return assignSubnets({
    ...state,
    machines: state.machines.map(withoutSlot),
    droppedMachines: state.droppedMachines?.map(withoutSlot),
    network: { ...networkOf(state), range, nextSlot: 0, freedSlots: [] },
  });
}
