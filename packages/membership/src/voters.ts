import type { Machine } from "@mesolite/api";
import type { ClusterState } from "./cluster-state.ts";

type Membership = Pick<ClusterState, "nextZooKeeperId"> & {
  readonly machines: readonly Pick<Machine, "zookeeperId" | "state">[];
};

/**
 * Returns ZooKeeper's next voters, or undefined if the server `ownId` has nothing to change.
 *
 * Removals come first, so that a replacement can use the address of a dead server. An ID from `nextZooKeeperId` upwards was
 * assigned after the state was read, so it is never removed. A server adds only itself, which proves that it is running, and
 * only after its join is complete, so that an abandoned join never counts towards the quorum.
 */
export function nextVoters(
  voters: readonly number[],
  { machines, nextZooKeeperId }: Membership,
  ownId: number,
): number[] | undefined {
  const kept = voters.filter((id) => id >= nextZooKeeperId || machines.some(({ zookeeperId }) => zookeeperId === id));
  if (kept.length < voters.length && kept.length > 0) return kept;
  const own = machines.find(({ zookeeperId }) => zookeeperId === ownId);
  return own?.state !== "member" || voters.includes(ownId) ? undefined : [...voters, ownId];
}
