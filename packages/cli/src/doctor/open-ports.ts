// Checks the HTTP ports that have no authentication. Marathon lists its DNS servers and proxies, and the operator can name others
// with one option for each service.
import { isIPv6 } from "node:net";
import type { ServiceWatcher } from "@mesolite/api";
import { must } from "@mesolite/base";
import { type ServiceName, serviceNamed, services } from "@mesolite/cluster/services";
import { fetchText } from "@mesolite/net";
import { type Command, InvalidArgumentError } from "commander";
import { agentTimeoutMs, queryAgents } from "../cluster/query-agents.ts";
import { attempt, marathonAt } from "../cluster/request.ts";
import { isLoopbackUrl } from "./plain-text.ts";
import { type Checked, type Findings, headOf, type Risk } from "./unauthenticated-access.ts";

export function addOpenPortOptions(command: Command): void {
  for (const { name, security } of services)
    if (security.openPort)
      command.option(
        `--${name} <url...>`,
        `also check "mesolite ${name}" at these URLs of its --${security.openPort.flag}; those that follow Marathon are always checked`,
        addUrl,
      );
}

/** Returns the ports that the options of `addOpenPortOptions` name. */
export function namedOpenPorts(command: Command): readonly OpenPort[] {
  const urlsOf = (kind: ServiceName) => command.getOptionValue(kind) as readonly string[] | undefined;
  return services.flatMap(({ name: kind, security }) =>
    (security.openPort ? (urlsOf(kind) ?? []) : []).map((url) => ({ kind, url })),
  );
}

function addUrl(text: string, earlier: readonly string[] = []): readonly string[] {
  const url = text.includes("://") ? text : `http://${text}`;
  if (!/^https?:/.test(url) || !URL.canParse(url)) throw new InvalidArgumentError("Expected http://HOST:PORT.");
  return [...earlier, new URL(url).origin];
}

/** An HTTP port that has no authentication. */
export interface OpenPort {
  readonly kind: ServiceName;
  readonly url: string;
  /** Whether the daemon has reported that it listens on a non-loopback address. */
  readonly isReported?: true;
}

/** Returns the ports that Marathon's watchers have bound to a non-loopback address. Apache Marathon has no watchers. */
export async function reportedOpenPorts(marathon: string): Promise<Findings & { readonly ports: readonly OpenPort[] }> {
  const response = await attempt(marathonAt(marathon, agentTimeoutMs).services.watchers());
  if (response.kind === "failed")
    return { ports: [], unchecked: [`The DNS servers and proxies were not checked: ${response.message}`] };
  return { ports: response.kind === "found" ? response.value.flatMap(openPortOf) : [] };
}

function openPortOf({ kind, host, adminHost, adminPort }: ServiceWatcher): readonly OpenPort[] {
  if (adminHost === undefined || adminPort === undefined) return [];
  const urlAt = (address: string): string => `http://${isIPv6(address) ? `[${address}]` : address}:${adminPort}`;
  if (URL.canParse(urlAt(adminHost)) && isLoopbackUrl(urlAt(adminHost))) return [];
  return [{ kind, url: urlAt(["0.0.0.0", "::"].includes(adminHost) ? host : adminHost), isReported: true }];
}

/** Requests each port without credentials. Ports that could not be checked for the same reason share one message. */
export async function checkOpenPorts(given: readonly OpenPort[]): Promise<Findings & { readonly daemons: readonly Checked[] }> {
  const ports = [...new Map(given.map((port) => [`${port.kind} ${port.url}`, port])).values()];
  const results = await queryAgents(ports, probe);
  const daemons: Checked[] = [];
  const namesByReason = new Map<string, string[]>();
  for (const [index, { kind, url }] of ports.entries()) {
    const [name, result = "the time limit has expired"] = [`${kind} ${url}`, results[index]];
    if (typeof result !== "string") daemons.push({ kind, name, flags: {}, risks: [result] });
    else namesByReason.set(result, [...(namesByReason.get(result) ?? []), name]);
  }
  return {
    daemons,
    unchecked: [...namesByReason].map(([reason, names]) => `No open port was found at ${headOf(names)}: ${reason}.`),
  };
}

/** @returns the risk, or the reason why none was found */
async function probe({ kind, url, isReported }: OpenPort): Promise<Risk | string> {
  const openPort = must(serviceNamed(kind).security.openPort, `the open port of ${kind}`);
  if (!isReported && isLoopbackUrl(url))
    return "a loopback address is not checked; use the address that other machines would use";
  const { status } = await fetchText(`${url}${openPort.path}`, { silenceMs: agentTimeoutMs }).catch(() => ({ status: 0 }));
  if (status === 200) return openPort;
  return status === 0 ? "the address is not reachable from this machine" : `a request without credentials returned ${status}`;
}
