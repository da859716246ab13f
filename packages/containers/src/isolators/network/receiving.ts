/**
 * Decides which containers to throttle on ingress, and to what rate. A host cannot delay inbound traffic. It can only drop
 * packets above a given rate, which makes the senders slow down. This code estimates each container's demand, and throttles a
 * container only if it takes bandwidth that other containers need. It runs about once per second, using the traffic received
 * since the previous poll.
 *
 * Rates are in bytes per second.
 */

export interface Receiver {
  readonly id: string;
  /** The container's guaranteed rate. */
  readonly share: number;
  /** The container's inbound rate, including dropped packets. */
  readonly arrived: number;
  readonly dropped: number;
}

/** The state kept for a container between polls. */
export interface Demand {
  /** The estimated demand. Infinity means more than the container currently gets. */
  readonly wants: number;
  /** The rate allocated to the container at the last poll. */
  readonly gets: number;
  /** The ingress limit. Undefined if the container is not throttled. */
  readonly throttledTo: number | undefined;
  /** The number of polls since the container last showed unmet demand. */
  readonly satisfiedPolls: number;
}

export interface IngressSample {
  /**
   * `speed` is the link speed. `arrived` is the total inbound rate, which includes container traffic, host traffic and dropped
   * packets.
   */
  readonly speed: number;
  readonly arrived: number;
  readonly receivers: readonly Receiver[];
}

/** Below this utilization, the link is not congested. */
const busyFraction = 0.7;
/**
 * The fraction of the nominal link speed that is usable. Even a saturated link measures slightly below its nominal speed, because
 * of headers and inter-frame gaps.
 */
const usableFraction = 0.95;
/**
 * The minimum fraction of the link that is divided among containers. Traffic to the host itself is never throttled, but it cannot
 * reduce the containers' part below this fraction.
 */
const minContainerFraction = 0.5;
/** A container that uses this fraction of its allocation is assumed to want more. */
const saturatedFraction = 0.85;
/**
 * The factor by which a container's allocation exceeds its measured rate. Without this headroom, its traffic could never grow,
 * and a higher demand would go unnoticed.
 */
const growth = 1.25;
const slackFraction = 0.02;
/**
 * The number of polls for which a container keeps bandwidth that it does not use. This is needed because connections take seconds
 * to ramp up. After that, its allocation shrinks gradually.
 */
const gracePolls = 5;
const decayFactor = 0.8;
/**
 * An ingress limit is updated only if it changes by more than this fraction. Updates should be rare, because each one lets one
 * second's worth of traffic through unthrottled.
 */
const minLimitChange = 0.15;
/**
 * A container counts as losing packets only if at least this fraction of its traffic was dropped. A smaller fraction can be a
 * measurement error, because the two counters (before and after dropping) are not read at the same instant.
 */
const certainlyDropped = 0.05;
/** A container that receives less than this fraction of its share is idle, and needs no headroom. */
const idleFraction = 0.005;

/** @returns each container's demand, by id. Empty while the link is not congested and no container is throttled. */
export function updateDemands(before: ReadonlyMap<string, Demand>, sample: IngressSample): ReadonlyMap<string, Demand> {
  const { speed, receivers } = sample;
  const isThrottled = [...before.values()].some((one) => one.throttledTo !== undefined);
  if (!isThrottled && sample.arrived < speed * busyFraction) return new Map();
  const link = { free: speed * usableFraction - sample.arrived, dropped: receivers.reduce((sum, one) => sum + one.dropped, 0) };
  const wants = receivers.map((one) => wantOf(one, before.get(one.id), link));
  const own = sample.arrived - receivers.reduce((sum, one) => sum + one.arrived, 0);
  const capacity = Math.max(speed * usableFraction - Math.max(0, own), speed * minContainerFraction);
  const parts = divide(
    capacity,
    receivers.map(({ share }, i) => ({ share, wants: wants[i] ?? 0 })),
  );
  const active = receivers.map((one) => !isIdle(one));
  const squeezed = receivers.map((one, i) => active[i] === true && one.arrived < (parts[i] ?? 0) * saturatedFraction);
  const [activeCount, squeezedCount] = [active, squeezed].map((flags) => flags.filter(Boolean).length);
  return new Map(
    receivers.map((one, i) => {
      const [gets = 0, wanted = 0] = [parts[i], wants[i]];
      const throttledTo = before.get(one.id)?.throttledTo;
      // A throttled container stays throttled as long as any other container receives traffic. If the throttle were lifted, the
      // container would crowd out the others, and it would be impossible to measure whether they need more bandwidth.
      const [flags, count = 0] = throttledTo === undefined ? [squeezed, squeezedCount] : [active, activeCount];
      const harms = count > (flags[i] === true ? 1 : 0);
      const satisfiedPolls = wanted === Infinity ? 0 : (before.get(one.id)?.satisfiedPolls ?? 0) + 1;
      return [
        one.id,
        {
          wants: wanted,
          gets,
          satisfiedPolls,
          throttledTo: harms && gets < wanted ? limitOf(one, gets, throttledTo) : undefined,
        },
      ];
    }),
  );
}

function isIdle({ share, arrived }: Receiver): boolean {
  return arrived <= share * idleFraction;
}

function wantOf(one: Receiver, before: Demand | undefined, link: { readonly free: number; readonly dropped: number }): number {
  const { share, arrived, dropped } = one;
  const capacity = isIdle(one) ? share * idleFraction : arrived * growth + share * slackFraction;
  if (dropped > arrived * certainlyDropped) return Infinity;
  if (before === undefined || arrived >= before.gets * saturatedFraction) return isIdle(one) ? capacity : Infinity;
  // On a full link, a low rate does not prove a low demand, so the container keeps its allocation. Dropped packets also fill the
  // link, and some senders, such as those with BBR, do not slow down for them. The allocation then grows until there is room.
  const isCrowdedOut = !isIdle(one) && arrived >= (arrived + link.free) * saturatedFraction;
  if (isCrowdedOut) return Math.max(capacity, Math.min(before.gets * growth, before.gets + link.dropped));
  return Math.max(capacity, before.gets * (before.satisfiedPolls < gracePolls ? 1 : decayFactor));
}

/**
 * Limits only containers that exceed their allocation. A limit costs some throughput, because connections back off after drops.
 */
function limitOf({ arrived }: Receiver, gets: number, throttledTo: number | undefined): number | undefined {
  if (throttledTo === undefined) return arrived > gets ? gets : undefined;
  return Math.abs(gets - throttledTo) > throttledTo * minLimitChange ? gets : throttledTo;
}

/**
 * Weighted max-min fair division: no party gets more than it wants, and unused capacity goes to the others.
 * @returns the allocations in the order of `all`. Their sum is at most `capacity`.
 */
export function divide(capacity: number, all: readonly { readonly share: number; readonly wants: number }[]): readonly number[] {
  const parts = all.map(() => 0);
  // Sort by demand relative to share, lowest first. Capacity that one party does not need is then divided among the later ones.
  const order = all.map((one, i) => ({ ...one, i, need: one.wants / one.share })).toSorted((a, b) => (a.need < b.need ? -1 : 1));
  let shares = all.reduce((sum, one) => sum + one.share, 0);
  let left = capacity;
  for (const { i, share, wants } of order) {
    const part = Math.min(wants, (left * share) / shares);
    parts[i] = part;
    left -= part;
    shares -= share;
  }
  return parts;
}
