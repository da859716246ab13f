import type { Resource } from "@mesolite/wire";
import { type OldNodes, storeOfTakeover, type Takeover, takeOver } from "../src/index.ts";
import { agents, FakeCluster } from "./fake-cluster.ts";
import { appFields, type Field, type OldMarathon } from "./old-marathon.ts";

export const defaults = { role: "*", mesosBridgeName: "mesos-bridge" };
/** Version timestamps, one hour apart. */
export const [t0, t1, t2] = [0, 1, 2].map((hour) => Date.UTC(2020, 0, 1, hour)) as [number, number, number];

export function importState(old: OldNodes): Takeover {
  const result = takeOver(old, defaults);
  if (!result.ok) throw new Error(result.error);
  return result.value;
}

const host: Field = [34, [[1, 1]]];
export const port = (number: number): Field => [
  27,
  [
    [1, number],
    [3, "tcp"],
  ],
];
/** An app with host networking, as Mesosphere Marathon stores it. */
export const app = (id: string, versionMs: number, instances: number, ...more: Field[]) => ({
  id,
  versionMs,
  fields: appFields(id, versionMs, [[3, instances], host, ...more]),
});

/**
 * Starts Mesolite's Marathon on the imported state, with the tasks that Mesosphere Marathon launched still running.
 * @param prepare creates a task's reservations on its agent, and returns the resources that the task uses
 */
export function startImported(
  old: OldMarathon,
  taskIds: readonly string[],
  prepare: (cluster: FakeCluster, taskId: string) => Resource[] = () => [],
): FakeCluster {
  const cluster = new FakeCluster(agents(2));
  cluster.nowMs = t2 + 3_600_000;
  for (const { key, value } of storeOfTakeover(importState(old.nodes))) if (value) cluster.store.set(key, value);
  if (taskIds.length === 0) prepare(cluster, "");
  for (const id of taskIds) {
    const name =
      id
        .split(/\.(?:marathon-|instance-)?[0-9a-f]{8}-/)[0]
        ?.split("_")
        .reverse()
        .join(".") ?? "";
    const agent = cluster.agents[0];
    if (!agent) continue;
    const info = { name, task_id: { value: id }, agent_id: { value: agent.id }, resources: prepare(cluster, id) };
    cluster.tasks.set(id, { info, agent, state: "TASK_RUNNING" });
  }
  cluster.start();
  cluster.advance(20 * 60_000); // Long enough for several scale checks and reconciliations.
  return cluster;
}

export const running = (cluster: FakeCluster): string[] => cluster.running().map(({ info }) => info.task_id.value);
