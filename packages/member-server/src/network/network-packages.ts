/** The packages that the cluster network needs. A machine works without them, so their absence is only a warning. */
import { existsSync } from "node:fs";
import type { NetworkHost } from "./network-host.ts";

/** Some versions of Debian's package name the program `wireguard`. */
export function wireguardGoPath(host: NetworkHost): string | undefined {
  return host.pathOf("wireguard-go") ?? host.pathOf("wireguard");
}

export function missingToolPackages(host: NetworkHost): string[] {
  const packages = {
    ip: usesDnf(host) ? "iproute" : "iproute2",
    nft: "nftables",
    conntrack: usesDnf(host) ? "conntrack-tools" : "conntrack",
    wg: "wireguard-tools",
  };
  return Object.entries(packages).flatMap(([program, name]) => (host.pathOf(program) === undefined ? name : []));
}

export async function missingNetworkPackages(host: NetworkHost): Promise<string[]> {
  const hasWireGuard =
    wireguardGoPath(host) !== undefined ||
    existsSync("/sys/module/wireguard") ||
    (await host.run("modprobe", "--dry-run", "wireguard").catch(() => undefined)) !== undefined;
  return [...missingToolPackages(host), ...(hasWireGuard ? [] : ["wireguard-go"])];
}

/** Debian's wireguard-tools recommends a whole kernel. */
export function installAdvice(host: NetworkHost, packages: readonly string[]): string {
  return `Run \`sudo ${usesDnf(host) ? "dnf install" : "apt install --no-install-recommends"} ${packages.join(" ")}\` on the machine`;
}

function usesDnf(host: NetworkHost): boolean {
  return host.pathOf("apt-get") === undefined && host.pathOf("dnf") !== undefined;
}
