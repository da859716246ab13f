import type { Resource } from "@mesolite/wire";

interface PortRange {
  readonly begin: number;
  readonly end: number;
}

/**
 * One agent's part of a machine that several share: equal parts of what the machine has, and ports of its own. What --resources names each
 * agent has whole, but for ports: no two tasks of this machine can have the same.
 * @param whole what one agent alone would offer
 * @param index from 0, less than `agents`
 * @param named in --resources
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

/** As many for each agent, in order; a few at the end may be nobody's. */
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
