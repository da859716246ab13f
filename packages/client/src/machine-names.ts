/**
 * The daemons of a cluster from `mesolite init` report a machine's address as its host name, because clients connect to it. The CLI
 * and the web UI replace it with the machine's name when they display it. Each shows one cluster, so the list is global.
 */
import type { ConnectionStep, ServiceStatus } from "@mesolite/api";

export interface NamedMachine {
  readonly name: string;
  readonly ip: string;
  readonly agentId?: string | undefined;
  readonly publicAddress?: string | undefined;
  readonly isResponder?: boolean | undefined;
}

let machinesByIp = new Map<string, NamedMachine>();

/** @param host the host from which the list came. It is a public address of that machine, unless it is the end of an SSH tunnel */
export function setMachines(machines: readonly NamedMachine[], host?: string): void {
  machinesByIp = new Map(machines.map((machine) => [machine.ip, machine]));
  const responder = machines.find(({ isResponder, publicAddress }) => isResponder && !publicAddress);
  if (responder && host && !machinesByIp.has(host) && !/^(localhost$|127\.|\[::1\]$)/.test(host))
    machinesByIp.set(responder.ip, { ...responder, publicAddress: host });
}

/** Shows a service at public addresses. Every machine has a proxy, so one with a public address can stand in for one without. */
export function withPublicAddresses(service: ServiceStatus): ServiceStatus {
  const all = [...machinesByIp.values()].filter(({ publicAddress }) => publicAddress);
  const standIn = (all.find(({ isResponder }) => isResponder) ?? all[0])?.publicAddress;
  if (standIn === undefined) return service;
  const { addresses, routes, listeners, extendedListeners = [] } = service;
  const shown = addresses.map((one) => {
    const ip = /^(?:https?:\/\/)?([\d.]+)(?:[:/]|$)/.exec(one.address)?.[1] ?? "";
    const own = [...listeners, ...extendedListeners].filter(({ portIndex }) => portIndex === one.portIndex);
    // A port or a route that names the private address is not served at the public one.
    const isNamed = routes.some(({ host }) => host === ip) || own.some(({ address }) => address === ip);
    if (one.kind === "dns" || isNamed || !machinesByIp.has(ip)) return one;
    const isProxied = one.kind === "url" || own.length > 0;
    return { ...one, address: one.address.replace(ip, machinesByIp.get(ip)?.publicAddress ?? (isProxied ? standIn : ip)) };
  });
  return { ...service, addresses: [...new Map(shown.map((one) => [`${one.address} ${one.portIndex}`, one])).values()] };
}

/** Returns the host of a link to a machine's port. A page that was loaded from a private address keeps to those. */
export function linkHost(ip: string, pageHost: string): string {
  return machinesByIp.has(pageHost) ? ip : (machinesByIp.get(ip)?.publicAddress ?? ip);
}

export function hasMachineNames(): boolean {
  return machinesByIp.size > 0;
}

export function machineNames(): string[] {
  return [...machinesByIp.values()].map(({ name }) => name);
}

export function findMachine(key: "name" | "agentId", value: string): NamedMachine | undefined {
  return [...machinesByIp.values()].find((machine) => machine[key] === value);
}

/** @param otherwise the result for a host that is not a known machine */
export function machineName(host: string, otherwise: string = host): string {
  return machinesByIp.get(host)?.name ?? otherwise;
}

/** Adds `machine` to an item of JSON output. */
export function withMachineField<T extends Partial<Record<"host" | "hostname", string | undefined>>>(
  item: T,
): T & { readonly machine?: string } {
  const machine = machinesByIp.get(item.host ?? item.hostname ?? "")?.name;
  return machine === undefined ? item : { ...item, machine };
}

/** An address that is not quoted, and is not a part of a URL, a range, a longer name or ADDRESS:PORT. */
const bareAddress = /(?<![\w./@="'|-])\d{1,3}(?:\.\d{1,3}){3}(?![\w/|-]|[.:]\w| port \d)/g;
/** A `hostname` constraint compares addresses, as in "hostname IS 10.0.0.2 is not met (hostname is 10.0.0.3)". */
const beforeConstraintValue = /hostname \S+ \(?$/;

/** Replaces the addresses that stand for machines in a message of a daemon. It is not meant for definitions or task output. */
export function withMachineNames(message: string): string {
  return message.replace(bareAddress, (address, at: number) => {
    const [name, before] = [machineName(address), message.slice(Math.max(0, at - 100), at)];
    return beforeConstraintValue.test(before) || before.endsWith(`${name} (`) ? address : name;
  });
}

/** The result of a name lookup must stay an address. */
export function connectionStepText({ code }: Pick<ConnectionStep, "code">, text: string): string {
  return ["resolved", "isAddress", "unavailableTarget"].includes(code) ? text : withMachineNames(text);
}
