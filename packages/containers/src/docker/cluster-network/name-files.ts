/**
 * Keeps Docker's embedded resolver out of name resolution. It answers for the hostnames of all containers on a Docker network, and
 * all teams share that network.
 */
import { chmodSync, writeFileSync } from "node:fs";
import { posix } from "node:path";
import { type JoinedNetwork, type ResolverSettings, searchDomainsOf } from "@mesolite/base";
import { searchDomainOf } from "../../cluster-network/lease-settings.ts";
import type { ContainerBody } from "../run-options.ts";

/** The contents of files in `/etc`, by name. */
type NameFiles = Readonly<Record<string, string>>;

const embeddedResolver = "127.0.0.11";

/** Returns the resolver settings that the task itself requests. Name servers that include the cluster's mean the default. */
export function ownResolver(
  body: ContainerBody,
  networks: readonly JoinedNetwork[],
  cluster: ResolverSettings | undefined,
): ResolverSettings {
  const domain = searchDomainOf(networks);
  const search = [...new Set([...(domain ? [domain] : []), ...listOf(body, "DnsSearch")])];
  const servers = listOf(body, "Dns").filter((address) => address !== embeddedResolver);
  const isDefault = servers.some((address) => cluster?.nameservers.includes(address));
  return { nameservers: isDefault ? [] : servers, search, options: listOf(body, "DnsOptions") };
}

/**
 * Points the container directly at the cluster's name server. A container that also has its own uses the embedded resolver, which
 * tries the servers in order and from the container's address. musl would ask all at once, and accept "no such name" from any.
 */
export function applyResolver(
  { HostConfig }: ContainerBody,
  own: ResolverSettings,
  cluster: ResolverSettings,
  hasEmbeddedResolver: boolean,
): NameFiles {
  const all = [...cluster.nameservers, ...own.nameservers];
  const { options } = own.options.length > 0 ? own : cluster;
  const line = (keyword: string, values: readonly string[]): string =>
    values.length > 0 ? `${keyword} ${values.join(" ")}\n` : "";
  // With a search domain and `ndots`, the embedded resolver would not forward a name such as `db`.
  Object.assign(HostConfig, { Dns: all, DnsSearch: ["."], DnsOptions: undefined });
  const asked = own.nameservers.length > 0 && hasEmbeddedResolver ? [embeddedResolver] : all;
  const servers = asked.map((address) => line("nameserver", [address]));
  const search = searchDomainsOf(own.search, cluster.search).filter((domain) => domain !== ".");
  return { "resolv.conf": servers.join("") + line("search", search) + line("options", options) };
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
