import type { Agent, Cluster } from "./cluster/cluster.ts";
import { type Kind, ratio, tasksByAgent } from "./cluster/summary.ts";

/**
 * The level of detail of a tile. "named" shows the agent's name and a mark for each task. "tasks" shows only the marks. "fill"
 * shows only the utilization.
 */
export type Detail = "named" | "tasks" | "fill";

export interface Grid {
  readonly detail: Detail;
  readonly columns: number;
  readonly tileWidth: number;
  readonly tileHeight: number;
  readonly gap: number;
  readonly height: number;
}

const named = { minWidth: 118, height: 80, gap: 8, maxAgents: 80 };
/** The height into which the grid of a large cluster must fit, so that all agents are visible without scrolling. */
const sharedHeightPx = 520;
/** The minimum tile size at which individual tasks are shown. */
const minTileForTasksPx = 11;

/** Computes a grid that fits the given number of agents into the given width. */
export function gridOf(agents: number, width: number): Grid {
  if (agents <= named.maxAgents) {
    const columns = Math.max(1, Math.floor((width + named.gap) / (named.minWidth + named.gap)));
    const tileWidth = (width - (columns - 1) * named.gap) / columns;
    const rows = Math.ceil(agents / columns);
    const height = Math.max(0, rows * (named.height + named.gap) - named.gap);
    return { detail: "named", columns, tileWidth, tileHeight: named.height, gap: named.gap, height };
  }
  const pitch = Math.max(3, Math.min(40, Math.floor(Math.sqrt((width * sharedHeightPx) / agents))));
  const gap = pitch >= 12 ? 3 : 1;
  const columns = Math.max(1, Math.floor((width + gap) / pitch));
  const tile = (width + gap) / columns - gap;
  const detail = tile >= minTileForTasksPx ? "tasks" : "fill";
  return { detail, columns, tileWidth: tile, tileHeight: pitch - gap, gap, height: Math.ceil(agents / columns) * pitch - gap };
}

/** A task's rectangle, in pixels relative to its agent's tile. A task that is wider than a line continues on the next one. */
export interface Mark {
  readonly row: number;
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export interface Tile {
  readonly agent: Agent;
  /** The agent's host name, or its port if the machine runs several agents. */
  readonly name: string;
  readonly x: number;
  readonly y: number;
  /** The allocated fraction, from 0 to 1. */
  readonly used: number;
  readonly marks: readonly Mark[];
}

const lineHeightPx = 12;
const spacePx = 2;
/**
 * The layout of a tile that shows the agent's name. `x` and `top` are the padding, and `top` leaves space for the name. `lines`
 * is the number of lines available for task marks.
 */
export const inset = { x: 8, top: 29, lines: 3 };
/** The minimum mark width, which keeps very small tasks visible. */
const minMarkPx = 4;

/** Lays out the tiles, sorted by host. The size of each mark is proportional to the task's share of the agent. */
export function layOut(cluster: Cluster, kind: Kind, grid: Grid): readonly Tile[] {
  const byAgent = grid.detail === "fill" ? undefined : tasksByAgent(cluster);
  const marks = grid.detail === "named" ? marksInLines : marksInColumn;
  const column = cluster.tasks[kind];
  const { name: names, frameworkId: frameworks } = cluster.tasks;
  const hosts = new Map<string, number>();
  for (const { host } of cluster.agents.values()) hosts.set(host, (hosts.get(host) ?? 0) + 1);
  return [...cluster.agents.values()].sort(byHost).map((agent, i) => {
    // Place the tasks of one app next to each other.
    const rows = [...(byAgent?.get(agent.id) ?? [])].sort(
      (a, b) => compare(names[a] ?? "", names[b] ?? "") || compare(frameworks[a] ?? "", frameworks[b] ?? ""),
    );
    const shares: { row: number; share: number }[] = [];
    for (const row of rows) {
      const share = ratio(column[row] ?? 0, agent.total[kind]);
      const last = shares.at(-1);
      // On a small tile, the tasks of an app are merged into one mark, because 40 separate marks would each be thinner than a
      // pixel.
      const isSame = last && names[last.row] === names[row] && frameworks[last.row] === frameworks[row];
      if (grid.detail === "tasks" && isSame) last.share += share;
      else shares.push({ row, share });
    }
    return {
      agent,
      name: hosts.get(agent.host) === 1 ? agent.host : `:${agent.port}`,
      x: (i % grid.columns) * (grid.tileWidth + grid.gap),
      y: Math.floor(i / grid.columns) * (grid.tileHeight + grid.gap),
      used: Math.min(1, ratio(agent.used[kind], agent.total[kind])),
      marks: marks(shares, grid),
    };
  });
}

function byHost(a: Agent, b: Agent): number {
  // Shorter names come first, so that "agent-2" sorts before "agent-10".
  return a.host.length - b.host.length || compare(a.host, b.host) || a.port - b.port;
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

type Share = { readonly row: number; readonly share: number };

/** Places the marks left to right, line by line, until the space runs out. A full agent fills all lines. */
function marksInLines(shares: readonly Share[], { tileWidth }: Grid): readonly Mark[] {
  const lineWidth = tileWidth - 2 * inset.x;
  const marks: Mark[] = [];
  let [line, at] = [0, 0];
  for (const { row, share } of shares) {
    let left = Math.max(minMarkPx, share * inset.lines * lineWidth - spacePx);
    while (left > 0 && line < inset.lines) {
      const width = Math.min(left, lineWidth - at);
      if (width >= minMarkPx)
        marks.push({ row, x: inset.x + at, y: inset.top + line * (lineHeightPx + spacePx), width, height: lineHeightPx });
      left -= Math.max(width, 0);
      at += width + spacePx;
      if (at < lineWidth - minMarkPx) continue;
      line++;
      at = 0;
    }
  }
  return marks;
}

/** Stacks the marks from the bottom of the tile upwards. */
function marksInColumn(shares: readonly Share[], { tileWidth, tileHeight }: Grid): readonly Mark[] {
  const marks: Mark[] = [];
  let y = tileHeight;
  for (const { row, share } of shares) {
    const height = Math.min(y, share * tileHeight);
    y -= height;
    marks.push({ row, x: 0, y, width: tileWidth, height });
  }
  return marks;
}

/** Returns the tile at a point, and the task at that point if there is one. */
export function hit(
  tiles: readonly Tile[],
  grid: Grid,
  x: number,
  y: number,
): { readonly tile: Tile; readonly row: number | undefined } | undefined {
  const column = Math.floor(x / (grid.tileWidth + grid.gap));
  if (column < 0 || column >= grid.columns || y < 0) return undefined;
  const tile = tiles[Math.floor(y / (grid.tileHeight + grid.gap)) * grid.columns + column];
  if (!tile) return undefined;
  const [dx, dy] = [x - tile.x, y - tile.y];
  const row = tile.marks.find((mark) => dx >= mark.x && dx < mark.x + mark.width && dy >= mark.y && dy < mark.y + mark.height);
  return { tile, row: row?.row };
}
