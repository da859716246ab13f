// Tests migration from upstream Marathon to Mesolite, with tasks on a real agent and state in a real ZooKeeper.
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Scheduler, task } from "@mesolite/sdk";
import type { Offer } from "@mesolite/wire";
import { creatorAcl, readAcl, ZooKeeper } from "@mesolite/zookeeper";
import { afterAll, beforeEach, expect, test } from "vitest";
import { appFields, type Field, OldMarathon, type Release } from "../../packages/marathon/test/old-marathon.ts";
import { isAlive, startCluster, type TestCluster } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { need } from "../support/needs.ts";
import { type Program, runProgram, start } from "../support/program.ts";
import { freePorts } from "../support/scratch.ts";
import { type Ensemble, startEnsemble } from "./ensemble.ts";

let cluster: TestCluster;
let ensemble: Ensemble;
let zk: ZooKeeper;

beforeEach(async (context) => {
  need(context, "zookeeper");
  ensemble ??= await startEnsemble(1);
  cluster ??= await startCluster("takeover");
  zk ??= new ZooKeeper(`zk://${ensemble.connectString}`);
});

afterAll(async () => {
  await zk?.close();
  await cluster?.stop();
  await ensemble?.stop();
});

const versionMs = Date.UTC(2020, 0, 1, 8);

/** Registers a framework as upstream Marathon does, and launches its tasks. Each task writes its PID to a file. */
async function launchAsMarathon(
  release: Release,
  old: (frameworkId: string, offer: Offer) => readonly string[],
): Promise<string[]> {
  const offers: Offer[] = [];
  const running = new Set<string>();
  const scheduler = new Scheduler({
    master: cluster.masterAddress,
    framework: {
      name: "marathon",
      user: "root",
      failoverTimeoutMs: 604_800_000,
      checkpoint: true,
      capabilities: release === "1.4" ? ["TASK_KILLING_STATE"] : ["MULTI_ROLE", "PARTITION_AWARE", "TASK_KILLING_STATE"],
    },
    onOffers: (more) => void offers.push(...more),
    onUpdate: ({ task_id, state }) => void (state === "TASK_RUNNING" && running.add(task_id.value)),
  });
  await scheduler.start();
  const offer = await eventually("an offer", () => offers[0]);
  const ids = [...old(scheduler.frameworkId ?? "", offer)];
  const command = `echo $$ > ${cluster.directory}/$MESOS_TASK_ID; exec sleep 1000`;
  const task_infos = ids.map((id) => ({
    ...task({ name: "web", id, command, env: { MESOS_TASK_ID: id }, cpus: 0.1, memMiB: 32 }),
    agent_id: offer.agent_id,
  }));
  await scheduler.accept([offer], [{ type: "LAUNCH", launch: { task_infos } }], {});
  await eventually("the tasks run", () => ids.every((id) => running.has(id)));
  scheduler.stop();
  return ids;
}

const pidOf = (id: string): number => Number(readFileSync(`${cluster.directory}/${id}`, "utf8"));

async function store(path: string, old: OldMarathon): Promise<void> {
  for (const [node, data] of old.nodes) {
    const whole = `${path}/state/${node}`;
    await zk.ensurePath(whole);
    await zk.setData(whole, data);
  }
}

/** Returns the path, data and version of every node in upstream Marathon's storage layout. */
async function untouched(path: string): Promise<string[]> {
  const names = await zk.getChildren(path);
  const found: string[] = [];
  for (const name of names.filter((one) => !/^([0-9a-f]{2}|writes|intent)$/.test(one)).sort()) {
    const { data, stat } = await zk.getData(`${path}/${name}`);
    found.push(`${path}/${name} ${Buffer.from(data).toString("base64")} ${stat.version}`);
    found.push(...(await untouched(`${path}/${name}`)));
  }
  return found;
}

const host: Field = [34, [[1, 1]]];

test.for<Release>(["1.4", "1.11"])(
  "tasks of Marathon %s keep running under Mesolite, which can scale, update and delete them",
  async (release) => {
    const path = `/marathon-${release}`;
    const address = `zk://${ensemble.connectString}${path}`;
    let old: OldMarathon | undefined;
    const ids = await launchAsMarathon(release, (frameworkId, offer) => {
      old = new OldMarathon(release, frameworkId);
      old.root(versionMs, [{ id: "/web", versionMs, fields: appFields("/web", versionMs, [[3, 2], host]) }]);
      const marathon = old;
      return [1, 2].map(() => marathon.task({ appId: "/web", versionMs, agentId: offer.agent_id.value, host: offer.hostname }));
    });
    const pids = ids.map(pidOf);
    if (old) await store(path, old);
    const before = await untouched(`${path}/state`);
    const run = (...args: string[]) => runProgram("mesolite", ["import", "marathon", `--zk=${address}`, ...args]);

    // Nothing is written while the old Marathon is running.
    await zk.ensurePath(`${path}/leader-curator`);
    const latch = `${path}/leader-curator/_c_0f-latch-`;
    const candidate = await zk.create(latch, Buffer.from("old:8080"), { mode: "ephemeralSequential" });
    const refused = await run();
    expect(refused.output).toContain("Nothing was written: a Marathon is still running at old:8080");
    expect(refused.status).toBe(1);
    await zk.delete(candidate);

    const dry = await run("--dry-run");
    expect(dry.output).toMatch(/apps +1\n[^]*instances +2, 2 of them running[^]*Nothing was written/);
    expect((await zk.getChildren(`${path}/state`)).filter((name) => /^[0-9a-f]{2}$/.test(name))).toEqual([]);

    const done = await run();
    expect(done).toMatchObject({ status: 0, output: expect.stringContaining("Import complete") });
    expect(await untouched(`${path}/state`)).toEqual(before);
    expect((await run()).output).toContain("already contains the state of a Mesolite Marathon");
    expect((await run("--replace")).output).toContain("Import complete");

    const [port = 0] = await freePorts(1);
    // The two must not run concurrently if the old Marathon is restarted.
    const again = await zk.create(latch, Buffer.from("old:8080"), { mode: "ephemeralSequential" });
    const early = startMarathon(address, port);
    await early.waitForOutput("Apache Marathon is also running at old:8080");
    expect(await early.exited()).not.toBe(0);
    await zk.delete(again);

    const marathon = startMarathon(address, port);
    try {
      const api = (below: string): string => `http://127.0.0.1:${port}/v2/${below}`;
      const tasks = async (): Promise<string[]> => {
        const found = await json<{ tasks: { id: string; state: string }[] }>(api("apps//web/tasks"));
        return found.tasks.filter(({ state }) => state === "TASK_RUNNING").map(({ id }) => id);
      };
      await eventually("the tasks are listed", async () => (await tasks()).length === 2);
      await sleep(4_000); // Scale checks and reconciliation run every second.
      expect((await tasks()).sort()).toEqual([...ids].sort());
      expect(pids.every(isAlive)).toBe(true);
      expect(ids.map(pidOf)).toEqual(pids);

      await json(api("apps//web"), { method: "PUT", body: { instances: 3 } });
      await eventually("a third task", async () => (await tasks()).length === 3);
      expect(pids.every(isAlive)).toBe(true);
      await json(api("apps//web"), { method: "PUT", body: { cmd: "exec sleep 2000" } });
      await eventually("new tasks only", async () => {
        const now = await tasks();
        return now.length === 3 && !now.some((id) => ids.includes(id));
      });
      expect(pids.some(isAlive)).toBe(false);
      await json(api("apps//web"), { method: "DELETE" });
      await eventually("no app", async () => (await json<{ apps: unknown[] }>(api("apps"))).apps.length === 0);
    } finally {
      await marathon.stop();
    }
  },
);

function startMarathon(address: string, port: number): Program {
  return start("marathon", [
    `--master=${cluster.masterAddress}`,
    `--zk=${address}`,
    "--http_address=127.0.0.1",
    `--http_port=${port}`,
    "--hostname=127.0.0.1",
    "--mesos_user=root",
    "--reconciliation_initial_delay=1000",
    "--reconciliation_interval=1000",
    "--scale_apps_initial_delay=1000",
    "--scale_apps_interval=1000",
  ]);
}

test("a Marathon that finds only the old Marathon's state explains how to import it, and the import still works", async () => {
  const path = "/marathon-beside";
  const address = `zk://${ensemble.connectString}${path}`;
  const old = new OldMarathon("1.9", "framework-of-nobody");
  old.root(versionMs, [{ id: "/web", versionMs, fields: appFields("/web", versionMs, [host]) }]);
  await store(path, old);
  const [port = 0] = await freePorts(1);
  const marathon = startMarathon(address, port);
  await marathon.waitForOutput(`mesolite import marathon --zk=${address}`);
  await eventually("Marathon is registered", async () => {
    const { frameworkId } = await json<{ frameworkId?: string }>(`http://127.0.0.1:${port}/v2/info`);
    return frameworkId !== undefined;
  });
  await marathon.stop();
  const done = await runProgram("mesolite", ["import", "marathon", `--zk=${address}`]);
  expect(done).toMatchObject({ status: 0, output: expect.stringContaining("Import complete") });
});

test("the state can be imported into the data directory of a Marathon without ZooKeeper", async () => {
  const path = "/marathon-to-folder";
  const old = new OldMarathon("1.9", "framework-of-nobody");
  old.root(versionMs, [{ id: "/web", versionMs, fields: appFields("/web", versionMs, [host, [3, 0]]) }]);
  await store(path, old);
  const directory = `${cluster.directory}/data`;
  const done = await runProgram("mesolite", [
    "import",
    "marathon",
    `--zk=zk://${ensemble.connectString}${path}`,
    `--to=${directory}`,
  ]);
  expect(done.output).toContain(`Import complete. Now start Marathon with --data_dir=${directory}`);
  const [port = 0] = await freePorts(1);
  const listens = ["--http_address=127.0.0.1", `--http_port=${port}`, "--hostname=127.0.0.1"];
  const marathon = start("marathon", [`--master=${cluster.masterAddress}`, ...listens, `--data_dir=${directory}`]);
  await marathon.waitForOutput("as framework framework-of-nobody");
  const { apps } = await json<{ apps: { id: string }[] }>(`http://127.0.0.1:${port}/v2/apps`);
  expect(apps.map(({ id }) => id)).toEqual(["/web"]);
  await marathon.stop();
});

test("nodes that the old Marathon protected with ACLs require its user and password", async () => {
  const path = "/marathon-locked";
  const owner = new ZooKeeper(`zk://ann:secret@${ensemble.connectString}`);
  const old = new OldMarathon("1.11");
  old.root(versionMs, [{ id: "/web", versionMs, fields: appFields("/web", versionMs, [host]) }]);
  const acl = [...creatorAcl, ...readAcl];
  for (const [node, data] of old.nodes) {
    await owner.ensurePath(`${path}/state/${node}`, { acl });
    await owner.setData(`${path}/state/${node}`, data);
  }
  await owner.close();
  const run = (user: string) =>
    runProgram("mesolite", ["import", "marathon", `--zk=zk://${user}${ensemble.connectString}${path}`]);
  const anonymous = await run("");
  expect(anonymous.status).toBe(1);
  expect(anonymous.output).toMatch(/ACL .* denies this operation/);
  const known = await run("ann:secret@");
  expect(known).toMatchObject({ status: 0, output: expect.stringContaining("Import complete") });
  expect(known.output).not.toContain("secret");
  for (const node of ["writes", "intent", "00"])
    await expect(zk.getData(`${path}/state/${node}`)).rejects.toMatchObject({ code: "NoAuth" });
});
