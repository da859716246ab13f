import * as fc from "fast-check";
import { expect, test } from "vitest";
import { applyLine, newCluster } from "./cluster/cluster.ts";
import { gridOf, hit, layOut } from "./topology-layout.ts";

function clusterOf(agents: number, tasksEach: number) {
  const cluster = newCluster();
  const ids = Array.from({ length: agents }, (_, i) => i);
  applyLine(cluster, {
    agents: ids.map((i) => [`A${i}`, `host-${i}`, 5051, "active", 1, [8, 0, 100, 100], [4, 0, 50, 0], {}]),
    tasks: ids.flatMap((i) =>
      Array.from(
        { length: tasksEach },
        (__, t) => [`t${i}-${t}`, `app-${t}`, "F", `A${i}`, "", "TASK_RUNNING", 1, [1, 0, 8, 0], "*", -1, ""] as const,
      ),
    ),
  });
  return cluster;
}

test("lays out tiles without overlap for any number of agents, and fits large clusters on one screen", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 20_000 }), fc.integer({ min: 300, max: 1_300 }), (agents, width) => {
      const grid = gridOf(agents, width);
      expect(grid.columns * (grid.tileWidth + grid.gap) - grid.gap).toBeLessThanOrEqual(width + 0.001);
      expect(Math.ceil(agents / grid.columns) * (grid.tileHeight + grid.gap) - grid.gap).toBeCloseTo(grid.height);
      if (agents > 80 && agents <= 10_000) expect(grid.height).toBeLessThan(700);
    }),
  );
});

test("merges the tasks of an app into one mark on a small tile", () => {
  const cluster = clusterOf(1_000, 3);
  cluster.tasks.name.fill("web");
  const [tile] = layOut(cluster, "cpus", gridOf(1_000, 580));
  expect(tile?.marks).toHaveLength(1);
  expect((tile?.marks[0]?.height ?? 0) / gridOf(1_000, 580).tileHeight).toBeCloseTo(3 / 8);
});

test.each([
  [12, "named"],
  [1_000, "tasks"],
])("%i agents: hit testing finds every task where it is drawn", (agents, detail) => {
  const grid = gridOf(agents, 580);
  expect(grid.detail).toBe(detail);
  const tiles = layOut(clusterOf(agents, 3), "cpus", grid);
  expect(
    tiles
      .map(({ agent }) => agent.host)
      .slice(0, 11)
      .at(-1),
  ).toBe("host-10");
  for (const tile of tiles) {
    expect(new Set(tile.marks.map(({ row }) => row)).size).toBe(3);
    for (const mark of tile.marks) {
      const found = hit(tiles, grid, tile.x + mark.x + mark.width / 2, tile.y + mark.y + mark.height / 2);
      expect([found?.tile, found?.row]).toEqual([tile, mark.row]);
    }
  }
  expect(hit(tiles, grid, 5_000, 5)).toBeUndefined();
});
