import type { Certificate, ServiceAddress, ServiceEndpoint, ServiceProblem, ServiceStatus } from "@mesolite/api";
import { machineName, withMachineNames } from "@mesolite/client";
import { columns, machineColumn } from "../terminal/columns.ts";
import { cleanText } from "../terminal/print.ts";

/** The number of addresses in a row of the list. The details of a service show all of them. */
const maxListedAddresses = 3;

const accessTexts = { allow: "listed addresses only", basicAuth: "password", forwardAuth: "forward authentication" } as const;

export function addressWithAccess({ address, access, redirectsTo }: ServiceAddress): string {
  if (redirectsTo) return `${address} (redirects to ${redirectsTo})`;
  return access ? `${address} (${access.map((name) => accessTexts[name]).join(", ")})` : address;
}

function addressText(one: ServiceAddress): string {
  if (one.allPorts) return `${one.address} (all ports)`;
  return one.unserved ? `${one.address} (no proxy serves it)` : addressWithAccess(one);
}

/** Lists services with one row each, followed by their problems. */
export function serviceTable(services: readonly ServiceStatus[]): string {
  const rows = services.map((service) => {
    const all = service.addresses.map(addressText);
    const more = all.length > maxListedAddresses ? [`and ${all.length - maxListedAddresses} more`] : [];
    return [service.id, servingText(service), [...all.slice(0, maxListedAddresses), ...more].join(" ")].map(cleanText);
  });
  const problems = services.flatMap(({ id, problems }) =>
    problems.map(({ text }) => `${cleanText(`${id}: ${withMachineNames(text)}`)}\n`),
  );
  return columns([["SERVICE", "SERVING", "ADDRESSES"], ...rows]) + (problems.length === 0 ? "" : `\n${problems.join("")}`);
}

/** Describes one service: its problems, addresses and instances. */
export function serviceDetails(service: ServiceStatus): string {
  const { id, ports, addresses, problems, endpoints } = service;
  const portName = (index: number | undefined): string => (index === undefined ? "" : (ports[index]?.name ?? String(index)));
  const table = (header: readonly string[], rows: readonly (readonly string[])[]): string =>
    rows.length === 0 ? "" : columns([header, ...rows.map((row) => row.map(cleanText))]);
  const totalWeight = endpoints.reduce((sum, endpoint) => sum + weightOf(endpoint), 0);
  const share = (endpoint: ServiceEndpoint): string =>
    weightOf(endpoint) === 0 ? "none" : `${Number(((100 * weightOf(endpoint)) / totalWeight).toPrecision(3))}%`;
  const networks = addresses.some(({ allPorts }) => allPorts) ? (service.networks ?? []) : [];
  const inside = isIsolated(addresses) ? "its networks" : "the cluster";
  const sections = [
    `${id}: ${servingText(service)} serving\n${problems.map(({ text }) => `  ${cleanText(withMachineNames(text))}\n`).join("")}`,
    table(
      ["ADDRESS", "PORT", "FROM"],
      addresses.map(({ kind, portIndex, unserved, loopback, allPorts }, i) => [
        addressWithAccess(addresses[i]!),
        allPorts ? "all ports" : portName(portIndex),
        kind === "dns"
          ? inside
          : unserved
            ? "nowhere: no proxy serves it"
            : loopback
              ? "the cluster's machines only"
              : "outside, through a proxy",
      ]),
    ),
    table(["RECENTLY FAILED REQUESTS"], service.failedRequests?.map(({ text }) => [text]) ?? []),
    table(
      ["NETWORK", "NAMES"],
      networks.map((network) => [network.id, network.aliases.join(" ")]),
    ),
    table(
      ["INSTANCE", "STATE", "TRAFFIC", ...machineColumn("MACHINE"), "ADDRESS"],
      endpoints.map((one) => [
        one.id,
        one.state === "notReady" ? "not ready" : one.state,
        share(one),
        ...machineColumn(machineName(one.host)),
        targetsOf(one),
      ]),
    ),
  ];
  return sections.filter((section) => section !== "").join("\n");
}

/** Lists the certificates that the services use. Their problems are among those of the services. */
export function certificateTable(certificates: readonly Certificate[], services: readonly ServiceStatus[]): string {
  const ids = new Set(services.map(({ id }) => id));
  const time = (timestamp: string | undefined): string => timestamp?.slice(0, 16).replace("T", " ") ?? "-";
  const rows = certificates
    .filter((certificate) => certificate.services.some((id) => ids.has(id)))
    .map(({ host, secret, status, expiresAt, nextOrderAt }) =>
      [host, secret === undefined ? "ACME" : `secret ${secret}`, status, time(expiresAt), time(nextOrderAt)].map(cleanText),
    );
  return rows.length === 0 ? "" : `\n${columns([["CERTIFICATE", "SOURCE", "STATUS", "EXPIRES (UTC)", "NEXT ORDER"], ...rows])}`;
}

/** Returns what `apply` prints about a service. */
export function appliedLines(
  { id, ports, addresses, problems }: ServiceStatus,
  warningOf?: (problem: ServiceProblem) => string | undefined,
): Record<"addresses" | "warnings", readonly string[]> {
  const inside = isIsolated(addresses) ? " on its networks" : " inside the cluster";
  const reach = ({ kind, address, loopback, portIndex = 0 }: ServiceAddress): string => {
    if (!loopback) return kind === "dns" ? inside : "";
    const [local, remote] = [/:(\d+)$/.exec(address)?.[1], ports[portIndex]?.name?.replace(/^port-(?=\d+$)/, "")];
    const forward = local && remote ? `; from another computer, run "mesolite port-forward ${id} ${local}:${remote}"` : "";
    return ` on the cluster's machines${forward}`;
  };
  // Every service has a name, so only addresses with a port are worth a line. An unserved address gets a warning instead.
  const served = addresses.filter(({ portIndex, unserved }) => portIndex !== undefined && !unserved);
  // A listen port has one line for all its machines.
  const lines = new Map<unknown, ServiceAddress>();
  for (const one of served) {
    const key =
      one.kind === "tcp" || one.kind === "udp" ? `${one.address.split(":").at(-1)} ${one.portIndex} ${one.loopback}` : one;
    const earlier = lines.get(key);
    lines.set(key, earlier ? { ...one, address: `${earlier.address} and ${one.address}` } : one);
  }
  return {
    addresses: [...lines.values()].map((one) => cleanText(`${id} is at ${addressWithAccess(one)}${reach(one)}`)),
    // `apply` has already printed the state of the instances, and Marathon's warnings about labels.
    warnings: problems
      .filter(({ code }) => code !== "noServingInstance" && code !== "ignoredLabel")
      .map((problem) => cleanText(warningOf?.(problem) ?? `${id}: warning: ${withMachineNames(problem.text)}`)),
  };
}

function isIsolated(addresses: readonly ServiceAddress[]): boolean {
  return addresses.some(({ isolated }) => isolated);
}

function weightOf({ state, weight }: ServiceEndpoint): number {
  return state === "serving" ? weight : 0;
}

function servingText({ endpoints }: ServiceStatus): string {
  return `${endpoints.filter(({ state }) => state === "serving").length} of ${endpoints.length}`;
}

/** Returns the address of each port of an instance, or its host if it has no ports. */
function targetsOf({ host, ipAddress = host, ports, networks }: ServiceEndpoint): string {
  if (networks?.length)
    return [ipAddress, ...ports.flatMap(({ hostPort }) => (hostPort === undefined ? [] : `${host}:${hostPort}`))].join(" ");
  const targets = ports.flatMap(({ hostPort, containerPort }) => {
    if (hostPort !== undefined) return [`${host}:${hostPort}`];
    return containerPort === undefined ? [] : [`${ipAddress}:${containerPort}`];
  });
  return targets.length === 0 ? host : targets.join(" ");
}
