import { posix } from "node:path";
import type { NetworkList } from "@mesolite/api";
import { nearestNames } from "@mesolite/base";

/**
 * Returns a note if nothing can be reached on a network. Naming a network creates it, so a misspelled name causes no error.
 * @param id may end with the wildcard `%`
 */
export function emptyNetworkNote(id: string, { range, networks }: NetworkList): string | undefined {
  // A finished one-off job is still a member of the network that it has misspelled.
  const used = networks
    .filter(
      ({ members, otherGroups }) => otherGroups ?? members.some(({ kind, addresses }) => kind !== "job" || addresses.length > 0),
    )
    .map((network) => network.id);
  if (range === undefined || used.some((one) => (id.endsWith("%") ? one.startsWith(id.slice(0, -1)) : one === id)))
    return undefined;
  const sameName = used.filter((one) => posix.basename(one) === posix.basename(id));
  const similar = [...new Set([...nearestNames(id, used), ...sameName])].slice(0, 3);
  const advice = similar.length > 0 ? `Did you mean ${similar.join(" or ")}?` : 'Run "mesolite networks" to list the networks.';
  return `no service is on the network ${id} yet. ${advice}`;
}
