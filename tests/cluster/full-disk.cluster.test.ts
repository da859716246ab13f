// @module-tag slow
// Tests daemons on a full disk. They keep working from their disk reserve. Without a reserve they keep responding, acknowledge
// nothing that they could not store, and resume when space is freed.
import { execFileSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, test } from "vitest";
import { WriterConnection } from "../../packages/containers/src/logs/writer-connection.ts";
import { ContainerFiles } from "../../packages/containers/src/process/container-files.ts";
import { isAlive, startCluster, type TestCluster } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { TestFramework } from "../support/framework.ts";
import { json } from "../support/http.ts";
import { onMachineWith } from "../support/needs.ts";
import { type Program, runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

onMachineWith("root");

/** Larger than a page, so that it cannot fit into the rest of a log's last page on a full tmpfs. */
const big = "x".repeat(20_000);

const noSpaceMessage = /no space to save state/g;

let cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.toReversed()) await cleanup();
  cleanups = [];
});

/** Mounts a small file system at `path`. @returns a function that unmounts it */
function mountSmall(path: string): () => void {
  mkdirSync(path, { recursive: true });
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=32m,nr_inodes=500", "tmpfs", path]);
  return () => void execFileSync("umount", [path]);
}

function smallDisk(name: string): string {
  const scratch = scratchDir(name);
  cleanups.push(() => scratch.remove(), mountSmall(`${scratch.path}/disk`));
  return `${scratch.path}/disk`;
}

type Resource = "blocks" | "inodes";
const resources: readonly Resource[] = ["blocks", "inodes"];

/** Uses up what is left of the resource. @returns a function that frees everything that any call has used */
function fill(disk: string, resource: Resource = "blocks"): () => void {
  const filler = `${disk}/filler`;
  const data = Buffer.alloc(2 ** 20);
  expect(() => {
    mkdirSync(filler, { recursive: true });
    for (let i = 0; i < 1_000; i++) {
      if (resource === "blocks") appendFileSync(`${filler}/data`, data);
      else writeFileSync(`${filler}/${i}`, "");
    }
  }).toThrow("ENOSPC");
  return () => rmSync(filler, { recursive: true });
}

/** The daemon allocates its reserve in the background after it has started. */
async function waitForReserve(storeDir: string): Promise<void> {
  await eventually(`${storeDir} has its reserve`, () => [0, 1].every((n) => existsSync(`${storeDir}/reserve.${n}`)));
}

/** Removes the reserve, as in a store written by an earlier release. */
async function removeReserve(storeDir: string): Promise<void> {
  await waitForReserve(storeDir);
  for (const n of [0, 1]) rmSync(`${storeDir}/reserve.${n}`);
}

async function expectNoSpaceLogged(program: Program): Promise<void> {
  await program.waitForOutput("no space to save state", 15_000);
  await sleep(2_500); // Several save attempts must still log only one line.
  expect(program.output().match(noSpaceMessage)).toHaveLength(1);
  expect(isAlive(program.pid)).toBe(true);
}

/** A cluster whose agent has its work_dir on a small disk, or with `isAllOnDisk` all of its directories. */
async function clusterOn(
  name: string,
  { isAllOnDisk = false, masterFlags = [] as readonly string[] } = {},
): Promise<{ cluster: TestCluster; framework: TestFramework; disk: string }> {
  let disk = "";
  const prepare = (directory: string): (() => void) => {
    const unmount = mountSmall((disk = `${directory}/agent`));
    for (const dir of isAllOnDisk ? ["run", "fetch"] : []) {
      mkdirSync(`${disk}/${dir}`);
      symlinkSync(`${disk}/${dir}`, `${directory}/${dir}`);
    }
    return unmount;
  };
  const cluster = await startCluster(name, [], prepare, undefined, masterFlags);
  cleanups.push(() => cluster.stop());
  const framework = await TestFramework.start(cluster.masterAddress, name);
  cleanups.push(() => framework.end());
  await waitForReserve(`${disk}/meta`);
  return { cluster, framework, disk };
}

/**
 * Sends a write that cannot be saved, which must still get a response.
 * @returns the response text
 */
async function rejectedWrite(url: string, body: object): Promise<string> {
  const response = await fetch(url, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(10_000),
  });
  expect(response.status).toBe(503);
  return response.text();
}

interface AgentState {
  readonly frameworks: readonly {
    readonly executors: readonly { readonly tasks: readonly { readonly id: string; readonly state: string }[] }[];
  }[];
}

async function agentTasks(cluster: TestCluster): Promise<readonly string[]> {
  const { frameworks } = await json<AgentState>(`http://${cluster.agentAddress}/state`);
  return frameworks
    .flatMap(({ executors }) => executors.flatMap(({ tasks }) => tasks.map(({ id, state }) => `${id} ${state}`)))
    .toSorted();
}

test.each(resources)("an agent without free %s rejects launches, restarts, kills tasks and recovers", async (resource) => {
  const { cluster, framework, disk } = await clusterOn(`full-${resource}`, { isAllOnDisk: true });
  const health_check = {
    type: "COMMAND",
    command: { value: "true" },
    delay_seconds: 0,
    interval_seconds: 0.1,
    consecutive_failures: 1,
  } as const;
  await framework.launch({ name: "kept", id: "kept", command: "sleep 1000" }, { health_check });
  await eventually("the task is healthy", () => framework.updates.some(({ healthy }) => healthy));
  // The task consumes any space that is freed, such as that of the agent's lock file.
  const take = resource === "blocks" ? "head -c 1000000 /dev/zero" : "i=$((i + 1)); true > $i";
  const command = `until [ -e ${cluster.directory}/go ]; do sleep 0.05; done; while :; do ${take}; sleep 0.01; done`;
  await framework.launch({ name: "chatty", id: "chatty", command });
  await framework.reaches("chatty", "TASK_RUNNING");
  const free = fill(disk, resource);
  writeFileSync(`${cluster.directory}/go`, "");

  for (const signal of ["SIGKILL", "SIGTERM"] as const) {
    await framework.launch({ name: signal, id: signal, command: "sleep 1000", labels: { big } });
    expect((await framework.reaches(signal, "TASK_FAILED")).message).toContain("the agent's disk is full");
    await cluster.agent.stop(signal);
    fill(disk, resource);
    await cluster.startAgent();
  }
  expect(await agentTasks(cluster)).toEqual(["chatty TASK_RUNNING", "kept TASK_RUNNING"]);
  const second = await runProgram("mesos-agent", [`--work_dir=${disk}`, `--master=${cluster.masterAddress}`, "--ip=127.0.0.1"]);
  expect(second.output).toContain(`is already in use (process ${cluster.agent.pid}`);

  await framework.kill("chatty");
  await framework.reaches("chatty", "TASK_KILLED");
  free();
  await cluster.agent.waitForOutput("has free space again");
  await framework.launch(
    { name: "next", id: "next", command: "sleep 1000" },
    {
      command: { value: "sleep 1000", uris: [{ value: "/etc/passwd" }] },
    },
  );
  await framework.reaches("next", "TASK_RUNNING");
  await waitForReserve(`${disk}/meta`);
  expect(framework.states("kept")).toEqual(["TASK_STARTING", "TASK_RUNNING"]);
});

test("an agent without a reserve responds to pings while it waits for space", async () => {
  const masterFlags = ["--agent_ping_timeout=1secs", "--max_agent_ping_timeouts=4"];
  const { cluster, framework, disk } = await clusterOn("full-agent", { masterFlags });
  await framework.launch({ name: "kept", id: "kept", command: "sleep 1000" });
  await framework.launch(
    { name: "killed", id: "killed", command: "sleep 1000" },
    { labels: { labels: [{ key: "big", value: big }] } },
  );
  await framework.reaches("killed", "TASK_RUNNING");
  await framework.reaches("kept", "TASK_RUNNING");

  await removeReserve(`${disk}/meta`);
  const free = fill(disk);
  await framework.kill("killed");
  await expectNoSpaceLogged(cluster.agent);
  await sleep(3_500); // With the wait above, longer than the master tolerates missed pings.
  expect((await fetch(`http://${cluster.agentAddress}/health`)).status).toBe(200);
  expect(framework.states("kept")).toEqual(["TASK_STARTING", "TASK_RUNNING"]);

  free();
  await framework.reaches("killed", "TASK_KILLED");
  await cluster.agent.waitForOutput("saved the state after waiting");
  cluster.killAgent();
  await cluster.startAgent();
  await expect.poll(() => agentTasks(cluster)).toEqual(["kept TASK_RUNNING"]);
});

test("an agent that starts on a disk full of old sandboxes removes them", async () => {
  const { cluster, framework, disk } = await clusterOn("full-sandboxes");
  await framework.launch({ name: "old", id: "old", command: "head -c 8000000 /dev/zero > zeros" });
  await framework.reaches("old", "TASK_FINISHED");
  await expect.poll(() => agentTasks(cluster)).toEqual([]);
  await cluster.agent.stop("SIGKILL");
  fill(disk);
  await cluster.startAgent();
  await cluster.agent.waitForOutput("has free space again");
  await framework.launch({ name: "new", id: "new", command: "sleep 1000", labels: { big } });
  await framework.reaches("new", "TASK_RUNNING");
});

test("an agent that crashes while it waits for space has acted on nothing that it could not store", async () => {
  const { cluster, framework, disk } = await clusterOn("full-killed");
  await framework.launch({ name: "kept", id: "kept", command: "sleep 1000" });
  await framework.reaches("kept", "TASK_RUNNING");
  // The launch is accepted with this much free space, but its checkpoint fits neither there nor into the reserve.
  writeFileSync(`${disk}/spare`, Buffer.alloc(1.5 * 2 ** 20));
  const free = fill(disk);
  rmSync(`${disk}/spare`);
  await framework.launch({ name: "unsaved", id: "unsaved", command: "sleep 1000", labels: { big: big.repeat(150) } });
  await cluster.agent.waitForOutput("no space to save state");
  cluster.killAgent();
  free();
  await cluster.startAgent();
  // The unsaved task was never started, and its framework is notified. The other task is unaffected.
  await eventually("the unsaved task gets a status update", () => framework.states("unsaved").length > 0);
  expect(framework.states("unsaved")).not.toContain("TASK_RUNNING");
  expect(framework.states("kept")).toEqual(["TASK_STARTING", "TASK_RUNNING"]);
  expect(await agentTasks(cluster)).toEqual(["kept TASK_RUNNING"]);
});

test.each(resources)(
  "recovery cancels a launch that has not started, even without free %s in the runtime directory",
  (resource) => {
    const disk = smallDisk("full-runtime");
    const files = new ContainerFiles(disk, "/work");
    files.create("c");
    files.writeScript("c", "1", "true");
    fill(disk, resource);
    expect(files.claimVoid("c", "1")).toBe(true);
    expect(existsSync(files.recordFile("c", "1"))).toBe(true);
  },
);

test("the log writer starts and restarts when the runtime directory has no free inodes", async () => {
  const disk = smallDisk("full-writer");
  const logDir = `${disk}/logs`;
  mkdirSync(logDir);
  for (const containerId of ["first", "second"]) {
    const writer = new WriterConnection({ directory: logDir, outlivingCgroups: [], isNeeded: () => false, log: () => undefined });
    cleanups.push(() => writer.close());
    fill(disk, "inodes");
    expect(await writer.request(containerId, { kind: "flush" })).toEqual({ ok: true, value: undefined });
    await writer.close();
    fill(disk, "inodes");
  }
});

function app(id: string, labels = {}): object {
  return { id, cmd: "sleep 1000", cpus: 0.1, mem: 32, labels };
}

async function appIds(url: string): Promise<readonly string[]> {
  return (await json<{ apps: { id: string }[] }>(`${url}/v2/apps`)).apps.map(({ id }) => id).toSorted();
}

test.each(resources)("Marathon without free %s restarts, rejects new apps and deletes old ones", async (resource) => {
  const cluster = await startCluster(`full-marathon-${resource}`);
  cleanups.push(() => cluster.stop());
  const disk = smallDisk("full-marathon");
  const [port = 0] = await freePorts(1);
  const flags = ["--master", cluster.masterAddress, "--http_address", "127.0.0.1", "--http_port", `${port}`, "--data_dir", disk];
  const url = `http://127.0.0.1:${port}`;
  const running = async (): Promise<number> =>
    (await json<{ tasks: { state: string }[] }>(`http://${cluster.masterAddress}/tasks`)).tasks.filter(
      ({ state }) => state === "TASK_RUNNING",
    ).length;
  let marathon = start("marathon", flags);
  cleanups.push(() => marathon.stop("SIGKILL"));
  for (const id of ["/kept", "/deleted", "/suspended"])
    await eventually("Marathon accepts an app", () => json(`${url}/v2/apps`, { method: "POST", body: app(id, { big }) }));
  await expect.poll(running).toBe(3);
  await waitForReserve(disk);

  await marathon.stop();
  const free = fill(disk, resource);
  marathon = start("marathon", [...flags, "--audit_log", `${disk}/audit.log`]);
  await expect.poll(() => appIds(url)).toEqual(["/deleted", "/kept", "/suspended"]);
  expect(await rejectedWrite(`${url}/v2/apps`, app("/rejected"))).toMatch(/No space to save state: .*Nothing was changed/);
  await json(`${url}/v2/apps/deleted?force=true`, { method: "DELETE" });
  await json(`${url}/v2/apps/suspended?force=true`, { method: "PUT", body: { instances: 0 } });
  await expect.poll(running).toBe(1);

  await marathon.stop("SIGKILL");
  marathon = start("marathon", flags);
  await expect.poll(() => appIds(url)).toEqual(["/kept", "/suspended"]);
  free();
  await eventually("Marathon accepts apps again", () => json(`${url}/v2/apps`, { method: "POST", body: app("/new") }));
  await expect.poll(running).toBe(2);
});

test("Marathon's first start on a full disk serves reads, and stores changes and its secret key when there is space", async () => {
  const disk = smallDisk("full-first");
  const [port = 0, unused = 0] = await freePorts(2);
  const flags = ["--master", `127.0.0.1:${unused}`, "--http_address", "127.0.0.1", "--http_port", `${port}`, "--data_dir", disk];
  const url = `http://127.0.0.1:${port}`;
  const free = fill(disk);
  const marathon = start("marathon", [...flags, "--backup_location", `file://${disk}/backup`]);
  cleanups.push(() => marathon.stop("SIGKILL"));
  await expect.poll(() => appIds(url)).toEqual([]);
  expect(await rejectedWrite(`${url}/v2/apps`, app("/rejected"))).toMatch(/No space to save state: .*Nothing was changed/);

  free();
  await eventually("Marathon accepts an app", () => json(`${url}/v2/apps`, { method: "POST", body: app("/new") }));
  await json(`${url}/v2/secrets/password`, { method: "PUT", body: { value: "hidden" } });
  expect(readFileSync(`${disk}/secret.key`)).toHaveLength(32);
});

test("mesolite up restarts on a full disk, and explain shows why a task does not start", async () => {
  const disk = smallDisk("full-up");
  const [master, agent, marathon] = await freePorts(3);
  const ports = `--master-port ${master} --agent-port ${agent} --marathon-port ${marathon}`.split(" ");
  const url = `http://127.0.0.1:${marathon}`;
  const launch = (): Program => start("mesolite", ["up", "--dir", disk, ...ports]);
  const tasks = async () => (await json<{ tasks: { state: string }[] }>(`${url}/v2/tasks`)).tasks.map(({ state }) => state);
  let up = launch();
  cleanups.push(
    () => runProgram("mesolite", ["down", "--dir", disk]),
    () => up.stop(),
  );
  await eventually("Marathon accepts an app", () => json(`${url}/v2/apps`, { method: "POST", body: app("/web") }));
  await expect.poll(tasks).toEqual(["TASK_RUNNING"]);
  await up.stop();
  fill(disk);
  up = launch();
  await eventually("Marathon kills the task", () => json(`${url}/v2/apps/web/tasks`, { method: "DELETE" }));
  const explain = async () => {
    fill(disk); // The killed task's files are removed.
    return (await runProgram("mesolite", ["explain", "/web", "--marathon", url])).output;
  };
  await expect.poll(explain).toContain("the agent's disk is full");
});

test("a master restarts on a full disk and stores what fits into its reserve; a larger change waits for space", async () => {
  const disk = smallDisk("full-master");
  const [port = 0] = await freePorts(1);
  const flags = [`--work_dir=${disk}`, "--ip=127.0.0.1", `--port=${port}`, "--no-hostname_lookup"];
  const url = `http://127.0.0.1:${port}`;
  const weigh = (names: readonly string[]): object => ({
    type: "UPDATE_WEIGHTS",
    update_weights: { weight_infos: names.map((role) => ({ role, weight: 2 })) },
  });
  const weights = async (): Promise<number> => (await json<unknown[]>(`${url}/weights`)).length;
  let master = start("mesos-master", flags);
  cleanups.push(() => master.stop("SIGKILL"));
  await master.waitForOutput("leads at");
  await json(`${url}/api/v1`, { method: "POST", body: weigh(["kept"]) });

  await waitForReserve(`${disk}/registry`);
  await master.stop("SIGKILL");

  const free = fill(disk);
  fill(disk, "inodes");
  master = start("mesos-master", [...flags, `--log_dir=${disk}/logs`]);
  await master.waitForOutput("leads at");
  await json(`${url}/api/v1`, { method: "POST", body: weigh(Array.from({ length: 200 }, (_, i) => `reserve-${i}`)) });
  const many = Array.from({ length: 1_000 }, (_, i) => `${"long".repeat(400)}-${i}`);
  expect(await rejectedWrite(`${url}/api/v1`, weigh(many))).toMatch(/No space to save state: .*may still be applied/);
  expect(await rejectedWrite(`${url}/api/v1`, weigh(["late"]))).toMatch(/No space to save state: .*Nothing was changed/);
  await expectNoSpaceLogged(master);

  free();
  await eventually("the master accepts writes again", async () => {
    await json(`${url}/api/v1`, { method: "POST", body: weigh(["new"]) });
    return true;
  });
  expect(await weights()).toBe(1_202);
  await expect.poll(() => readFileSync(`${disk}/logs/mesos-master.INFO`, "utf8")).toContain("saved the state after waiting");
  await master.stop("SIGKILL");
  master = start("mesos-master", flags);
  await eventually("all weights are restored", async () => (await weights()) === 1_202);
});
