import type { ContainerUsage } from "@mesolite/base";
import { Viewer } from "@mesolite/http-api";
import { expect, test } from "vitest";
import { contextOf, replyOf, requestOf, textOf } from "../../../test/api-request.ts";
import { commandTask, World } from "../../../test/world.ts";
import type { ApiContext } from "../context.ts";
import { appIdOf } from "./measured-tasks.ts";

const uuid = "0a1b2c3d-0000-4000-8000-0123456789ab";
const webTask = `shop_web.instance-${uuid}._app.1`;
const ofMarathon = { value: "sleep 1000", environment: { variables: [{ name: "MARATHON_APP_ID", value: "/any" }] } };

/** Returns an agent with a task of /shop/web, and a task of another framework that runs as root. */
function twoTasks(): World {
  const world = new World().up();
  world.run(commandTask(webTask, {}, ofMarathon));
  world.run(commandTask('odd"id', {}, { value: "sleep 1000", user: "root" }));
  for (const id of [webTask, 'odd"id']) world.containerStarted(id);
  return world;
}

function get(path: string, context: ApiContext, usage: ContainerUsage = { timestampMs: 1, memRssBytes: 2 ** 20 }): string {
  return textOf(replyOf(requestOf(`GET ${path}`), context, usage).body);
}

/** Returns the value of each task metric of /shop/web. */
function metricsOfWeb(text: string): Record<string, number> {
  const lines = [...text.matchAll(/^mesos_task_(\w+)\{app_id="\/shop\/web",.*\} (.+)$/gm)];
  return Object.fromEntries(lines.map(([, name, value]) => [name, Number(value)]));
}

test.each([
  [webTask, "/shop/web"],
  [`shop_example.com.${uuid}`, "/shop/example.com"],
  [`shop_pod.instance-${uuid}.main`, "/shop/pod"],
  [`prod_report_20260101120000AbCdE.instance-${uuid}._app.1`, "/prod/report"],
  ["task-1", undefined],
])("the task %s belongs to the app %s", (value, appId) => {
  expect(appIdOf({ task_id: { value }, command: ofMarathon })).toBe(appId);
  expect(appIdOf({ task_id: { value }, command: { value: "true" } })).toBeUndefined();
});

test("Prometheus gets every measured value of a task, labelled with its app", () => {
  const text = get("/metrics/prometheus", contextOf(twoTasks()), {
    ...{ timestampMs: 1, cpusUserSecs: 2, cpusSystemSecs: 1, cpusLimit: 0.5 },
    ...{ cpusPeriods: 10, cpusThrottledPeriods: 4, cpusThrottledSecs: 0.25 },
    ...{ memRssBytes: 5, memTotalBytes: 6, memLimitBytes: 7, diskUsedBytes: 8, netRxBytes: 11, netTxBytes: 12 },
    transfers: [{ device: [8, 0], requests: {}, bytes: { read: 13, write: 14 } }],
  });
  expect(metricsOfWeb(text)).toEqual({
    ...{ cpu_seconds_total: 3, cpu_allocated_cores: 0.5, cpu_limit_cores: 0.5 },
    ...{ cpu_periods_total: 10, cpu_throttled_periods_total: 4, cpu_throttled_seconds_total: 0.25 },
    ...{ memory_rss_bytes: 5, memory_usage_bytes: 6, memory_allocated_bytes: 64 * 2 ** 20, memory_limit_bytes: 7 },
    ...{
      oom_kills_total: 0,
      disk_used_bytes: 8,
      disk_allocated_bytes: 0,
      disk_read_bytes_total: 13,
      disk_written_bytes_total: 14,
    },
    ...{ network_receive_bytes_total: 11, network_transmit_bytes_total: 12 },
  });
  expect(text).toContain('mesos_task_cpu_seconds_total{task_id="odd\\"id",framework_id=');
  expect(text.match(/^# TYPE mesos_task_cpu_seconds_total counter$/gm)).toHaveLength(1);
});

test("a value that was not measured has no series", () => {
  const names = Object.keys(metricsOfWeb(get("/metrics/prometheus", contextOf(twoTasks()))));
  expect(names).toEqual(["cpu_allocated_cores", "memory_rss_bytes", "memory_allocated_bytes", "disk_allocated_bytes"]);
});

test("a caller gets only the tasks whose containers it may view", () => {
  const world = twoTasks();
  const rules = { view_containers: [{ principals: ["ann"], objects: ["root"] }] };
  const context = contextOf(world, { viewer: new Viewer({ permissive: false, rules }, "ann") });
  expect(JSON.parse(get("/monitor/usage", context))).toMatchObject({ taskCount: 2, tasks: [{ taskId: 'odd"id' }] });
  expect(metricsOfWeb(get("/metrics/prometheus", context))).toEqual({});
  const path = "/monitor/history?app_id=/shop/web";
  expect(JSON.parse(get(path, context)).points).toHaveLength(0);
  expect(JSON.parse(get(path, contextOf(world))).points).toHaveLength(1);
});
