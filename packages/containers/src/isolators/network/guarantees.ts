/** Computes the bandwidth that each container is guaranteed when the link is congested. */

export interface Sharer {
  readonly id: string;
  readonly cpus: number;
  /**
   * The container's `network_bandwidth` resource. Containers without it share the remaining bandwidth in proportion to their
   * cpus.
   */
  readonly mbits?: number | undefined;
  readonly isOnClusterNetwork?: boolean | undefined;
}

/**
 * The fraction reserved for host traffic, such as the agent's own messages, SSH and DNS. The host may use more while the link has
 * spare capacity.
 */
export const hostFraction = 0.02;
/**
 * The fraction of the link that is reserved for containers without `network_bandwidth`, no matter how much the other containers
 * have claimed.
 */
const minFractionForOthers = 0.05;
/**
 * The minimum cpus value that is used to compute a share, because a container that requested no CPU still needs some bandwidth.
 */
const minCpus = 0.01;

export const bytesPerMbit = 125_000;

/**
 * Computes each container's guaranteed bandwidth.
 * @param speed the link speed in bytes per second
 * @returns the guaranteed rates in bytes per second, by container id. Their sum is at most the link speed minus the host's share.
 */
export function guarantees(speed: number, sharers: readonly Sharer[]): ReadonlyMap<string, number> {
  const whole = speed * (1 - hostFraction);
  const taken = sharers.filter((one) => one.mbits !== undefined);
  const others = sharers.filter((one) => one.mbits === undefined);
  const wanted = sum(taken, bytesOf);
  const capacity = others.length === 0 ? whole : whole * (1 - minFractionForOthers);
  const scale = Math.min(1, capacity / wanted);
  const left = whole - Math.min(wanted, capacity);
  const cpus = sum(others, cpusOf);
  return new Map([
    ...taken.map((one) => [one.id, bytesOf(one) * scale] as const),
    ...others.map((one) => [one.id, (left * cpusOf(one)) / cpus] as const),
  ]);
}

/**
 * Returns the part of a container's outbound guarantee that goes to the host's class. WireGuard's packets do not show their
 * container, so they count as host traffic.
 */
export function encryptedShare({ id, isOnClusterNetwork }: Sharer, guaranteed: ReadonlyMap<string, number>): number {
  return isOnClusterNetwork ? (guaranteed.get(id) ?? 0) / 2 : 0;
}

export function hostGuarantee(speed: number, sharers: readonly Sharer[], guaranteed: ReadonlyMap<string, number>): number {
  return speed * hostFraction + sum(sharers, (one) => encryptedShare(one, guaranteed));
}

function bytesOf({ mbits = 0 }: Sharer): number {
  return mbits * bytesPerMbit;
}

function cpusOf({ cpus }: Sharer): number {
  return Math.max(minCpus, cpus);
}

function sum<T>(all: readonly T[], of: (one: T) => number): number {
  return all.reduce((total, one) => total + of(one), 0);
}
