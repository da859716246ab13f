/** Finds the apps that compete for a claim. Listeners with different claim keys can overlap, as a port and a range do. */
import { type ListenPorts, listensOverlap, parseListen } from "@mesolite/api";
import { claimedGroups, type ClaimIndex, claimsOf } from "./claims.ts";
import { type Claim, claimKeyOf } from "./service-definition.ts";

/** The index has a list for each block of ports, so that a lookup does not compare all listeners. */
const portsPerBlock = 256;

const indexes = new WeakMap<ClaimIndex, ReadonlyMap<number, readonly ListenPorts[]>>();

/** Returns the IDs of the apps that have the claim, or a part of it, in one of its proxy groups. */
export function rivalClaimants(root: ClaimIndex, value: Claim["value"]): readonly string[] {
  const claimants = (key: string): string[] =>
    (root.tally.claims.get(key) ?? []).filter((id) =>
      claimedGroups(root.apps.get(id)!, key).some((group) => value.groups.includes(group)),
    );
  if ("host" in value) return claimants(claimKeyOf(value));
  const index = indexOf(root);
  const overlapping = blocksOf(value).flatMap((block) => index.get(block)?.filter((other) => listensOverlap(value, other)) ?? []);
  return [
    ...[...new Set(overlapping)].map(claimKeyOf).flatMap(claimants),
    ...(value.passesTls ? tlsCatchAlls(root, value.groups) : []),
  ];
}

/** Returns the apps with a certificate for the host `*`, which leaves no TLS connection to pass through. */
export function tlsCatchAlls({ apps, tally }: ClaimIndex, groups: readonly string[]): readonly string[] {
  const hasTls = ({ value }: Claim): boolean => "tls" in value && value.groups.some((group) => groups.includes(group));
  return (tally.claims.get("*/") ?? []).filter((id) => claimsOf(apps.get(id)!).get("*/")?.some(hasTls));
}

function indexOf(root: ClaimIndex): ReadonlyMap<number, readonly ListenPorts[]> {
  const known = indexes.get(root);
  if (known) return known;
  const index = new Map<number, ListenPorts[]>();
  for (const key of root.tally.claims.keys()) {
    const listen = key.startsWith(":") && parseListen(key.slice(1));
    if (listen) for (const block of blocksOf(listen)) if (!index.get(block)?.push(listen)) index.set(block, [listen]);
  }
  indexes.set(root, index);
  return index;
}

function blocksOf({ port, lastPort = port }: ListenPorts): number[] {
  const first = Math.floor(port / portsPerBlock);
  return Array.from({ length: Math.floor(lastPort / portsPerBlock) - first + 1 }, (_, i) => first + i);
}
