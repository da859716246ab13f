// Runs five tasks that misbehave in different ways next to a web server.
import { afterAll, expect, test } from "vitest";
import { startCluster, type TestCluster } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { TestFramework } from "../support/framework.ts";
import { json } from "../support/http.ts";
import { need } from "../support/needs.ts";
import { freePorts } from "../support/scratch.ts";

let cluster: TestCluster | undefined;
let framework: TestFramework | undefined;

afterAll(async () => {
  await framework?.end();
  await cluster?.stop();
});

const isolation = "cgroups/cpu,cgroups/mem,cgroups/pids,disk/du";

/** The misbehaving tasks and their expected outcomes. */
const misbehaving = {
  loops: { command: "for i in 1 2 3 4; do (while :; do :; done) & done; wait", state: "TASK_RUNNING", reason: undefined },
  memory: { command: "tail /dev/zero", state: "TASK_FAILED", reason: "REASON_CONTAINER_LIMITATION_MEMORY" },
  forks: {
    command: "(while :; do sleep 1000 & done) & exec sleep 1000",
    state: "TASK_RUNNING",
    reason: "REASON_CONTAINER_LIMITATION",
  },
  files: {
    command: "i=0; while :; do head -c 1000000 /dev/zero > file-$i; i=$((i+1)); sleep 0.02; done",
    state: "TASK_FAILED",
    reason: "REASON_CONTAINER_LIMITATION_DISK",
  },
  output: {
    command: "while :; do head -c 1000000 /dev/zero; sleep 0.02; done",
    state: "TASK_FAILED",
    reason: "REASON_CONTAINER_LIMITATION_DISK",
  },
} as const;

test("a web server passes every health check while each noisy neighbour is throttled or killed", async (context) => {
  need(context, "root", "cgroups");
  const flags = [`--isolation=${isolation}`, "--enforce_container_disk_quota", "--cgroups_pids_limit=60"];
  cluster = await startCluster("neighbours", flags);
  const known = (framework = await TestFramework.start(cluster.masterAddress, "neighbours"));
  const [port] = await freePorts(1);
  const serve = `require("http").createServer((_, response) => response.end("fine")).listen(${port}, "127.0.0.1")`;
  const web = await known.launch({
    name: "web",
    command: [process.execPath, "-e", serve],
    cpus: 2,
    memMiB: 128,
    healthCheck: {
      type: "HTTP",
      http: { port: port ?? 0 },
      delay_seconds: 0,
      interval_seconds: 0.2,
      grace_period_seconds: 20,
      consecutive_failures: 1,
    },
  });
  const updates = (id: string) => known.updates.filter((status) => status.task_id.value === id);
  await eventually("the web server is healthy", () => updates(web).some(({ healthy }) => healthy === true));
  const ids = new Map<string, string>();
  for (const [name, { command }] of Object.entries(misbehaving))
    ids.set(name, await known.launch({ name, command, cpus: 0.5, memMiB: 64, diskMiB: 20 }));
  for (const [name, { state, reason }] of Object.entries(misbehaving)) {
    const id = ids.get(name) ?? "";
    const isTold = (): boolean => updates(id).some((status) => status.state === state && status.reason === reason);
    await eventually(() => `${name} reaches ${state} ${reason ?? ""}: ${JSON.stringify(updates(id).at(-1))}`, isTold, 30_000);
  }
  expect(updates(web).filter(({ healthy }) => healthy === false)).toEqual([]);
  expect(known.states(web)).toEqual(["TASK_STARTING", "TASK_RUNNING"]);
  expect(await (await fetch(`http://127.0.0.1:${port}`)).text()).toBe("fine");
  const running = await json<{ executor_id: string }[]>(`http://${cluster.agentAddress}/monitor/statistics`);
  expect(new Set(running.map(({ executor_id }) => executor_id))).toEqual(new Set([web, ids.get("loops"), ids.get("forks")]));
}, 90_000);
