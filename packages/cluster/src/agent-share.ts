import type { Resource } from "@mesolite/wire";

interface PortRange {
  readonly begin: number;
  readonly end: number;
}

/**
 * Returns one agent's share of a host on which several agents run. Detected resources are split equally. Resources listed in
 * --resources are not split, so each agent gets the full amount. Ports are always split, because no two tasks on the host can use
 * the same port.
 * @param whole the resources that a single agent would offer
 * @param index the agent's index, from 0 to `agents` - 1
 * @param named the names of the resources in --resources
 */
export function agentShare(
  whole: readonly Resource[],
  index: number,
  agents: number,
  named: ReadonlySet<string> = new Set(),
): Resource[] {
  if (agents === 1) return [...whole];
  return whole.map((resource) => {
    const range = resource.name === "ports" ? resource.ranges?.range : undefined;
    if (range) return { ...resource, ranges: { range: portsOf(range, index, agents) } };
    const value = resource.scalar?.value;
    if (value === undefined || named.has(resource.name)) return resource;
    return { ...resource, scalar: { value: Math.floor((value / agents) * 1000) / 1000 } };
  });
}

/** Gives each agent the same number of consecutive ports. A few ports at the end may remain unused. */
function portsOf(ranges: readonly PortRange[], index: number, agents: number): PortRange[] {
  const count = ranges.reduce((sum, { begin, end }) => sum + end - begin + 1, 0);
  const size = Math.floor(count / agents);
  let skip = index * size;
  let wanted = size;
  const own: PortRange[] = [];
  for (const { begin, end } of ranges) {
    const first = begin + skip;
    skip = Math.max(0, first - end - 1);
    if (first > end || wanted === 0) continue;
    const last = Math.min(end, first + wanted - 1);
    own.push({ begin: first, end: last });
    wanted -= last - first + 1;
  }
  return own;
}
