/** Pure decisions about the members of the managed ensemble. */
import type { Machine } from "@mesolite/api";
import { type ClusterState, nextVoters } from "@mesolite/membership";
import type { EnsembleConfig, EnsembleServer } from "@mesolite/zookeeper";

export type Master = Pick<Machine, "ip" | "ports" | "zookeeperId" | "state">;

/** The part of the cluster's state that determines the voters. */
export interface Membership extends Pick<ClusterState, "nextZooKeeperId"> {
  readonly machines: readonly Master[];
}

/** Returns the machine's entry in the ensemble's configuration, or no entry if it runs no ZooKeeper server. */
export function serversOf({ ip, ports, zookeeperId }: Omit<Master, "state">): EnsembleServer[] {
  if (zookeeperId === undefined) return [];
  const host = ip.includes(":") ? `[${ip}]` : ip;
  return [{ id: zookeeperId, address: `${host}:${ports.zookeeperQuorum}:${ports.zookeeperElection}`, role: "participant" }];
}

export function votersOf({ servers }: Pick<EnsembleConfig, "servers">): number[] {
  return servers.filter(({ role }) => role === "participant").map(({ id }) => id);
}

/** Returns the ensemble's next list of servers, or undefined if the server `ownId` has nothing to change. */
export function nextServers(
  { servers }: Pick<EnsembleConfig, "servers">,
  membership: Membership,
  ownId: number,
): EnsembleServer[] | undefined {
  const known = [...servers.filter(({ role }) => role === "participant"), ...membership.machines.flatMap(serversOf)];
  return nextVoters(votersOf({ servers }), membership, ownId)?.flatMap((id) => known.find((server) => server.id === id) ?? []);
}

/**
 * Returns the configuration with which a new server finds the ensemble, or undefined if there is no other master. The server is
 * only an observer in it, so it cannot be elected. The ensemble's configuration replaces this one, because its version is higher.
 */
export function joiningConfig(own: EnsembleServer, masters: readonly Master[]): EnsembleConfig | undefined {
  const others = masters.filter((master) =>
    serversOf(master).some(({ id, address }) => id !== own.id && address !== own.address),
  );
  const members = others.filter(({ state }) => state === "member");
  if (others.length === 0) return undefined;
  const servers = [...(members.length > 0 ? members : others).flatMap(serversOf), { ...own, role: "observer" } as const];
  return { servers: servers.sort((a, b) => a.id - b.id), version: 0n };
}

const epochZeroMs = Date.UTC(2025, 0, 1);

/**
 * Returns the first epoch of a new or recovered ensemble. ZooKeeper adds 1 per election, whereas this value grows by 1 per second.
 * It therefore exceeds the epochs of all earlier ensembles of the cluster. That matters if one of their servers returns, because a
 * server adopts any configuration with a higher version, and the epoch is the upper half of the version.
 */
export function freshEpoch(nowMs: number, lastEpoch = 0): number {
  return Math.max(lastEpoch + 1000, Math.floor((nowMs - epochZeroMs) / 1000));
}

export function firstZxidOf(epoch: number): bigint {
  return BigInt(epoch) << 32n;
}
