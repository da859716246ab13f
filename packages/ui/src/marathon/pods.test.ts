import type { PodInstanceStatus, PodStatus } from "@mesolite/api";
import { expect, test } from "vitest";
import { podAsApp } from "./pods.ts";

function instance(status: PodInstanceStatus["status"], healthy?: string, reason = "health-reported-by-mesos"): PodInstanceStatus {
  const conditions = healthy === undefined ? [] : [{ name: "healthy", value: healthy, reason }];
  const container = { name: "c", status: "TASK_RUNNING", statusSince: "", containerId: "", endpoints: [], conditions };
  return { id: status, status, containers: [container] };
}

test("counts the instances of a pod like the tasks of an app", () => {
  const container = { name: "c", resources: { cpus: 0.1, mem: 32 } };
  const pod: PodStatus = {
    id: "/pod",
    spec: { version: "2026-01-31T08:05:09.250Z", containers: [container, container, container], scaling: { instances: 5 } },
    instances: [
      instance("STABLE"),
      instance("DEGRADED", "false"),
      instance("DEGRADED"),
      instance("STAGING"),
      instance("PENDING"),
    ],
  };
  const deployment = { id: "d", affectedApps: ["/pod"] } as never;
  expect(podAsApp(pod, [deployment])).toMatchObject({
    cpus: 0.3,
    mem: 96,
    instances: 5,
    tasksRunning: 2,
    tasksUnhealthy: 1,
    tasksStaged: 1,
    tasks: [
      { container: { name: "c", instanceId: "STABLE" }, state: "TASK_RUNNING" },
      { healthCheckResults: [{ alive: false }] },
      {},
      {},
      {},
    ],
    deployments: [{ id: "d" }],
  });
});

test("an instance without a health result yet is running and not unhealthy", () => {
  const spec = { version: "", containers: [], scaling: { instances: 1 } };
  const instances = [instance("DEGRADED", "false", "health-unreported-by-mesos")];
  expect(podAsApp({ id: "/pod", spec, instances }, [])).toMatchObject({
    tasksRunning: 1,
    tasksUnhealthy: 0,
    tasks: [{ healthCheckResults: [] }],
  });
});
