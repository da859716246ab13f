/** The addresses, ports and open files that the machine allows this process. */
import { readFileSync } from "node:fs";
import { networkInterfaces } from "node:os";

/** A socket takes about 3 KiB of memory. */
const maxSockets = 20_000;
const netBindServiceCapability = 1n << 10n;

/** Leaves a quarter of the open files for connections. */
export function socketLimit(): number {
  const files = Number(/^Max open files +(\d+)/m.exec(textOf("/proc/self/limits"))?.[1] ?? Infinity);
  return Math.min(maxSockets, Math.floor(files * 0.75));
}

/** Returns undefined if the process may open every port. */
export function lowestPermittedPort(): number | undefined {
  const capabilities = BigInt(`0x${/^CapEff:\s*(\w+)/m.exec(textOf("/proc/self/status"))?.[1] ?? 0}`);
  if (capabilities & netBindServiceCapability) return undefined;
  return Number(textOf("/proc/sys/net/ipv4/ip_unprivileged_port_start")) || undefined;
}

/** Omits link-local addresses, of which each container adds one. Returns undefined if the system does not list them. */
export function machineAddresses(): readonly string[] | undefined {
  try {
    const all = Object.values(networkInterfaces()).flatMap((list) => list?.map(({ address }) => address) ?? []);
    return [...new Set(all)].filter((address) => !address.startsWith("fe80:"));
  } catch {
    return undefined;
  }
}

function textOf(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}
