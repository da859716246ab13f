/**
 * Keeps Docker's embedded resolver out of name resolution. It answers for the hostnames of all containers on a Docker network, and
 * all teams share that network.
 */
import { chmodSync, writeFileSync } from "node:fs";
import { posix } from "node:path";
import type { JoinedNetwork, ResolverSettings } from "@mesolite/base";
import type { ContainerBody } from "../run-options.ts";

/** The contents of files in `/etc`, by name. */
type NameFiles = Readonly<Record<string, string>>;

/** A label of a `NetworkInfo`. A pod has no Docker parameters with which to set its search domain. */
const searchDomainLabel = "mesolite.search_domain";

/** Returns the resolver settings that the task itself requests. */
export function ownResolver(body: ContainerBody, networks: readonly JoinedNetwork[]): ResolverSettings {
  const domain = networks.flatMap(({ labels }) => labels).find(({ key }) => key === searchDomainLabel)?.value;
  const search = [...new Set([...(domain ? [domain] : []), ...listOf(body, "DnsSearch")])];
  return { nameservers: listOf(body, "Dns"), search, options: listOf(body, "DnsOptions") };
}

/** Points the container directly at its name servers. The embedded resolver, at 127.0.0.11, forwards to the same ones. */
export function applyResolver({ HostConfig }: ContainerBody, own: ResolverSettings, cluster: ResolverSettings): NameFiles {
  const chosen = (field: keyof ResolverSettings): readonly string[] => (own[field].length > 0 ? own : cluster)[field];
  const line = (keyword: string, values: readonly string[]): string =>
    values.length > 0 ? `${keyword} ${values.join(" ")}\n` : "";
  // With a search domain and `ndots`, the embedded resolver would not forward a name such as `db`.
  Object.assign(HostConfig, { Dns: chosen("nameservers"), DnsSearch: ["."], DnsOptions: undefined });
  const servers = chosen("nameservers").map((address) => line("nameserver", [address]));
  const search = chosen("search").filter((domain) => domain !== ".");
  return { "resolv.conf": servers.join("") + line("search", search) + line("options", chosen("options")) };
}

/**
 * Hides the hostname from the embedded resolver, which nginx and HAProxy are often configured to use. Docker has no option for
 * that, so the name gets a trailing NUL: the kernel's hostname ends there, and no query matches it. Docker's other copies of the
 * name must be replaced: `hostFiles`, and the variable HOSTNAME.
 */
export function hideHostname(body: ContainerBody): void {
  if (body["Hostname"]) body["Hostname"] = `${body["Hostname"] as string}\0`;
}

export function hostFiles(body: ContainerBody, hostname: string, address: string, gateway: string): NameFiles {
  const domain = body["Domainname"] as string | undefined;
  const names = new Set([domain ? `${hostname}.${domain}` : hostname, hostname, ...hostname.split(".", 1)]);
  const extra = listOf(body, "ExtraHosts").map((entry) =>
    entry.replace(/:host-gateway$/, `:${gateway}`).replace(/^([^:]*):(.*)$/, "$2\t$1"),
  );
  const hosts = [
    "127.0.0.1\tlocalhost",
    "::1\tlocalhost ip6-localhost ip6-loopback",
    ...extra,
    `${address}\t${[...names].join(" ")}`,
  ];
  return { hostname: `${hostname}\n`, hosts: `${hosts.join("\n")}\n` };
}

export function setDefaultVariable({ Env }: ContainerBody, name: string, value: string): void {
  if (!Env.some((entry) => entry.startsWith(`${name}=`))) Env.push(`${name}=${value}`);
}

export function writeNameFiles(directory: string, files: NameFiles): void {
  for (const [name, content] of Object.entries(files)) {
    writeFileSync(`${directory}/${name}`, content);
    chmodSync(`${directory}/${name}`, 0o644);
  }
}

/** A task's own mount at the same path takes precedence. */
export function mountNameFiles({ HostConfig }: ContainerBody, directory: string, names: readonly string[]): void {
  const mounts = (HostConfig.Mounts ??= []);
  const targets = [...HostConfig.Binds.map((bind) => bind.split(":")[1] ?? ""), ...mounts.map(({ Target }) => Target)];
  const ReadOnly = HostConfig["ReadonlyRootfs"] === true;
  for (const name of names)
    if (!targets.some((target) => posix.resolve("/", target) === `/etc/${name}`))
      mounts.push({ Type: "bind", Source: `${directory}/${name}`, Target: `/etc/${name}`, ReadOnly });
}

function listOf({ HostConfig }: ContainerBody, field: string): readonly string[] {
  return (HostConfig[field] as readonly string[] | undefined) ?? [];
}
