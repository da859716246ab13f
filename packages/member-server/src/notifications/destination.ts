/** Keeps a team's channel from reaching the services that trust a connection from a master. */
import type { LookupAddress } from "node:dns";
import { lookup } from "node:dns/promises";
import { BlockList, isIP } from "node:net";
import { networkInterfaces } from "node:os";
import type { ClusterStatus } from "@mesolite/api";

/** Loopback, link-local addresses, the metadata services of clouds, virtual IPs, multicast, and IPv4 inside IPv6. */
const fixedRanges =
  "0.0.0.0/8 127.0.0.0/8 169.254.0.0/16 100.100.100.200 168.63.129.16 198.18.0.0/15 224.0.0.0/3 ::/96 64:ff9b::/96 fd00:ec2::/32 fe80::/10 ff00::/8".split(
    " ",
  );
const containerBridge = /^(docker|br-|podman|cni|mesolite)/;
/** A machine's report has a size limit. */
const maxReportedAddresses = 32;

export class InternalAddressError extends Error {}

export function ownAddresses(): string[] {
  const external = Object.values(networkInterfaces()).flatMap(
    (list) => list?.filter(({ internal, scopeid }) => !internal && !scopeid) ?? [],
  );
  return external.map(({ address }) => address).slice(0, maxReportedAddresses);
}

/** @param ranges further addresses and ranges of the cluster */
export function internalAddresses(machines: ClusterStatus["machines"], ranges: readonly (string | undefined)[]): BlockList {
  const local = Object.entries(networkInterfaces()).flatMap(([name, list = []]) =>
    list.map(({ address, cidr }) => (containerBridge.test(name) ? cidr : address)),
  );
  const blocked = new BlockList();
  for (const range of [
    ...fixedRanges,
    ...ranges,
    ...local,
    ...machines.flatMap(({ ip, publicAddress, report }) => [ip, publicAddress, ...(report?.addresses ?? [])]),
  ]) {
    const [address = "", prefix] = range?.split("/") ?? [];
    const [family, bits] = isIP(address) === 4 ? (["ipv4", 32] as const) : (["ipv6", 128] as const);
    if (isIP(address) && /^\d*$/.test(prefix ?? "")) blocked.addSubnet(address, Math.min(Number(prefix ?? bits), bits), family);
  }
  return blocked;
}

/** The caller must connect to the result, because a second lookup could return another address. @throws InternalAddressError */
export async function resolveDestination(host: string, blocked: BlockList | undefined): Promise<LookupAddress[]> {
  const addresses = await lookup(host, { all: true });
  if (addresses.some(({ address, family }) => blocked?.check(address, family === 4 ? "ipv4" : "ipv6")))
    throw new InternalAddressError(
      `${host} is an internal address of the cluster or its machines, which a team's channel cannot use`,
    );
  return addresses;
}
