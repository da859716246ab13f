import { expect, test } from "vitest";
import { tasksOf } from "../cluster/master-tasks.ts";
import { ofPresentApps, withMarathon } from "../cluster/marathon-tasks.ts";
import { rowsOf, taskTable } from "./task-table.ts";

const nowMs = 1_000_000_000;
const id = (value: string) => ({ value });
const instance = (start: string, attempt: number) => `shop_web.instance-${start}-4e7e-401e-a804-1f1b1887f774._app.${attempt}`;

interface Made {
  readonly state?: string;
  readonly agoS?: number;
  readonly message?: string;
  readonly healthy?: boolean;
}

function task(taskId: string, name: string, { state = "TASK_RUNNING", agoS = 60, message, healthy }: Made = {}) {
  const at = (ago: number) => (nowMs - ago * 1000) / 1000;
  return {
    name,
    task_id: id(taskId),
    framework_id: id("F"),
    agent_id: id("S0"),
    state,
    health_check: healthy === undefined ? undefined : {},
    // The last status repeats the state, with a change of health.
    statuses: [
      { state: "TASK_STARTING", timestamp: at(agoS + 5) },
      { state, timestamp: at(agoS), message },
      { state, timestamp: at(agoS / 2), message, healthy },
    ],
    resources: [{ name: "ports", ranges: { range: [{ begin: 31_000, end: 31_001 }] } }],
  };
}

const failed = { state: "TASK_FAILED", message: "Command exited\nwith status 3" };

function state(tasks: object) {
  return {
    get_state: {
      get_tasks: tasks,
      get_frameworks: { frameworks: [{ framework_info: { id: id("F"), name: "marathon" } }] },
      get_agents: { agents: [{ agent_info: { id: id("S0"), hostname: "node-a" }, pid: "slave(1)@10.0.0.1:5051" }] },
    },
  };
}

const cluster = tasksOf(
  state({
    tasks: [task(instance("aaaaaaaa", 2), "web.shop", { healthy: false }), task("job-1", "job", { agoS: 200 })],
    completed_tasks: [
      task(instance("aaaaaaaa", 1), "web.shop", { ...failed, agoS: 70 }),
      task("loop-1", "loop", { ...failed, agoS: 20 }),
      task("loop-2", "loop", { ...failed, agoS: 10 }),
      task("old-1", "old", { ...failed, agoS: 3000 }),
      task("done-1", "done", { state: "TASK_FINISHED", agoS: 10 }),
    ],
  }),
);

test("lists running tasks with the exit of their predecessor, and the last task of a crash-looping app", () => {
  expect(taskTable(rowsOf(cluster, {}, nowMs), nowMs)).toBe(
    `FRAMEWORK  APP        TASK        STATE    FOR    HEALTH     ADDRESS             LAST EXIT
marathon   /shop/web  aaaaaaaa.2  running  60 s   unhealthy  node-a:31000,31001  failed 70 s ago: Command exited with status 3
marathon   job        job-1       running  3 min  -          node-a:31000,31001  -
marathon   loop       loop-2      failed   10 s   -          node-a:31000,31001  Command exited with status 3
`,
  );
});

test("shows a failing update next to the tasks it should replace, with the first part of a long reason", () => {
  const message = "Memory limit exceeded\n\nMEMORY STATISTICS:\ncache 0";
  const tasks = tasksOf(
    state({
      tasks: [task(instance("aaaaaaaa", 1), "web.shop")],
      completed_tasks: [task(instance("bbbbbbbb", 4), "web.shop", { ...failed, message, agoS: 5 })],
    }),
  );
  expect(
    taskTable(rowsOf(tasks, { name: "web" }, nowMs), nowMs)
      .split("\n")
      .slice(1, 3),
  ).toEqual([
    "marathon   /shop/web  aaaaaaaa.1  running  60 s  -       node-a:31000,31001  -",
    "marathon   /shop/web  bbbbbbbb.4  failed   5 s   -       node-a:31000,31001  Memory limit exceeded",
  ]);
});

test("takes the start time and the host of a lost agent from Marathon", () => {
  const [web] = cluster;
  const marathon = { frameworkId: "F", apps: new Set(["/shop/web"]), tasks: [{ ...web!, sinceMs: 1_000 }] };
  expect(withMarathon([{ ...web!, host: web!.agentId }], marathon)).toMatchObject([{ sinceMs: 1_000, host: "node-a" }]);
});

test("marks a throttled task", () => {
  const held = {
    ...task("job-1", "job"),
    statuses: [{ state: "TASK_RUNNING", reason: "REASON_CONTAINER_LIMITATION", message: "held" }],
  };
  expect(taskTable(rowsOf(tasksOf(state({ tasks: [held] })), {}, nowMs), nowMs)).toMatch(/ throttled +node-a/);
});

test("takes the kill reason from Marathon, and hides deleted apps", () => {
  const [web, job] = cluster;
  const ended = { ...web!, id: instance("cccccccc", 1), app: "/gone", state: "failed", hasEnded: true };
  const marathon = {
    frameworkId: "F",
    apps: new Set(["/shop/web"]),
    tasks: [{ ...web!, health: "healthy", message: "Task was killed since health check failed" } as const],
  };
  const other = { ...ended, frameworkId: "another Marathon" };
  const killed = { ...web!, health: undefined, message: "Command terminated" };
  expect(ofPresentApps(withMarathon([killed, job!, ended, other], marathon), marathon)).toEqual([marathon.tasks[0], job, other]);
});

test("shows a resident instance that is not running, even after a master failover", () => {
  const [web] = cluster;
  const idle = {
    ...web!,
    id: instance("dddddddd", 2),
    state: "killed",
    hasEnded: true,
    health: undefined,
    idle: "suspended",
  } as const;
  const marathon = { frameworkId: "F", apps: new Set(["/shop/web"]), tasks: [idle] };
  const rows = rowsOf(withMarathon([web!], marathon), {}, nowMs);
  expect(taskTable(rows, nowMs).split("\n")[2]).toBe(
    "marathon   /shop/web  dddddddd.2  suspended  60 s  -          node-a:31000,31001  keeps its volume; killed 60 s ago",
  );
});

test("-a includes terminated tasks, and a name filters out other apps", () => {
  const ids = (name: string | undefined, all: boolean) => rowsOf(cluster, { name, all }, nowMs).map((row) => row.task.id);
  expect(ids(undefined, true)).toHaveLength(7);
  expect(ids("loop", true)).toEqual(["loop-1", "loop-2"]);
  expect(ids("shop/web", false)).toEqual([instance("aaaaaaaa", 2)]);
  expect(ids("/shop", false)).toEqual([instance("aaaaaaaa", 2)]);
  expect(ids("sho", false)).toEqual([]);
  expect(ids("marathon", false)).toHaveLength(3);
  expect(ids("unknown", true)).toEqual([]);
});

test("prints 1,000 tasks as 1,000 lines that fit the terminal", () => {
  const many = Array.from({ length: 1000 }, (_, i) => task(`t-${i}`, `app-${i % 10}`));
  const completed = many.map((one) => ({ ...one, state: "TASK_FAILED", statuses: [{ ...failed, message: "x".repeat(500) }] }));
  const lines = taskTable(rowsOf(tasksOf(state({ completed_tasks: completed })), { all: true }, nowMs), nowMs, 80).split("\n");
  expect(lines).toHaveLength(1002);
  expect(Math.max(...lines.map(({ length }) => length))).toBe(80);
});

test("does not truncate lines if the terminal reports no width, as a serial console does", () => {
  const rows = rowsOf(cluster, {}, nowMs);
  expect(taskTable(rows, nowMs, 0)).toBe(taskTable(rows, nowMs));
});

test("shows a container's address only if it is on the cluster network", () => {
  const at = (name: string, ip_address: string, key: string) => {
    const network_infos = [{ ip_addresses: [{ ip_address }], labels: { labels: [{ key, value: "/shop/default" }] } }];
    return { ...task(name, name), statuses: [{ state: "TASK_RUNNING", container_status: { network_infos } }] };
  };
  const tasks = tasksOf(state({ tasks: [at("a", "10.32.0.4", "mesolite.network"), at("b", "172.17.0.2", "other")] }));
  expect(taskTable(rowsOf(tasks, {}, nowMs), nowMs)).toMatch(
    /CONTAINER IP +LAST EXIT\n.*31001 +10\.32\.0\.4 +-\n.*31001 +- +-\n/,
  );
});
