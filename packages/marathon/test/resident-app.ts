import { isPersistentVolume } from "@mesolite/resources";
import type { Resource } from "@mesolite/wire";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";

const container = { type: "MESOS", volumes: [{ containerPath: "data", persistent: { size: 100 } }] };

export function resident(id: string, instances = 1, more: Record<string, unknown> = {}): Record<string, unknown> {
  return sleepApp(id, instances, { container, disk: 10, ...more });
}

/** Returns the agent id and the volume names of each running task of an app. */
export function places(c: FakeCluster, id: string): string[] {
  return c
    .running(id)
    .map(({ info, agent }) => `${agent.id} ${volumesOf(info.resources).join()}`)
    .sort();
}

export function volumesOf(resources: readonly Resource[] = []): string[] {
  return resources.filter(isPersistentVolume).map(({ disk }) => disk?.persistence?.id ?? "");
}
