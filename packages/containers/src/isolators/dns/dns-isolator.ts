/** Chooses the name servers of a Docker container. Process containers get theirs from `ResolverMounts`. */
import { readFileSync } from "node:fs";
import { type DockerSpec, ok, parseResolvConf, type ResolverSettings } from "@mesolite/base";
import type { Isolator } from "../isolator.ts";

export interface DnsOptions {
  /** `--resolver_dir`, in which `mesolite dns` publishes a resolv.conf. */
  readonly resolverDir?: string | undefined;
  /** The Docker entries of `--default_container_dns`. They take precedence over the published file. */
  readonly dockerDefaults?: readonly DockerDnsDefault[] | undefined;
}

export interface DockerDnsDefault {
  readonly network: "BRIDGE" | "USER";
  /** A `USER` entry without a name applies to every user network that has no entry of its own. */
  readonly networkName?: string | undefined;
  readonly dns: ResolverSettings;
}

export function dockerDnsIsolator({ resolverDir, dockerDefaults = [] }: DnsOptions): Isolator {
  return {
    prepare: ({ spec: { docker, parent } }) => {
      // The engine gives a nested container the resolv.conf of the container whose network it joins.
      if (!docker || docker.network === "NONE" || (parent !== undefined && docker.network !== "HOST")) return ok(undefined);
      const dns = defaultFor(docker, dockerDefaults) ?? readPublished(resolverDir);
      return ok(dns && { dns });
    },
  };
}

function defaultFor({ network, userNetwork }: DockerSpec, defaults: readonly DockerDnsDefault[]): ResolverSettings | undefined {
  const candidates = defaults.filter((entry) => entry.network === network);
  const named = candidates.find(({ networkName }) => networkName === userNetwork);
  return (named ?? candidates.find(({ networkName }) => networkName === undefined))?.dns;
}

/** The file is read for each launch, because the DNS server may start after the agent. */
export function readPublished(resolverDir: string | undefined): ResolverSettings | undefined {
  if (resolverDir === undefined) return undefined;
  try {
    const settings = parseResolvConf(readFileSync(`${resolverDir}/resolv.conf`, "utf8"));
    return settings.nameservers.length === 0 ? undefined : settings;
  } catch {
    return undefined; // No DNS server runs on this machine.
  }
}
