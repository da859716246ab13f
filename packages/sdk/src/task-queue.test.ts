import type { Offer, TaskStatus } from "@mesolite/wire";
import { expect, onTestFinished, test } from "vitest";
import { Scheduler, type SchedulerOptions } from "./scheduler.ts";
import { task, type UnplacedTask } from "./task.ts";
import { type FakeMaster, startFakeMaster } from "./testing/fake-master.ts";
import { testCluster } from "./testing/test-cluster.ts";

async function rig(options: Partial<SchedulerOptions> = {}): Promise<{ master: FakeMaster; scheduler: Scheduler }> {
  const master = await startFakeMaster();
  const framework = { name: "test", user: "u", roles: ["a", "b"] };
  const scheduler = new Scheduler({ master: master.address, framework, minBackoffMs: 5, queue: true, ...options });
  onTestFinished(() => {
    scheduler.stop();
    return master.close();
  });
  return { master, scheduler };
}

const sized = (id: string, cpus = 1): UnplacedTask => task({ name: "t", id, command: "sleep 10", cpus, memMiB: 32 });

function offer(agent: string, cpus: number, role = "a"): Offer {
  const allocation_info = { role };
  return {
    id: { value: `${agent}/${role}` },
    framework_id: { value: "framework-1" },
    agent_id: { value: agent },
    hostname: agent,
    allocation_info,
    resources: [
      { name: "cpus", type: "SCALAR", scalar: { value: cpus }, allocation_info },
      { name: "mem", type: "SCALAR", scalar: { value: 512 }, allocation_info },
    ],
  };
}

/** Returns each launch so far as `TASK@AGENT`. */
function launches(master: FakeMaster): readonly string[] {
  const tasks = master.calls.flatMap(({ accept }) => accept?.operations?.[0]?.launch?.task_infos ?? []);
  return tasks.map(({ task_id, agent_id }) => `${task_id.value}@${agent_id.value}`);
}

async function requests(master: FakeMaster, count: number): Promise<readonly string[]> {
  const { request } = await master.waitForCall("REQUEST", count);
  return (request?.requests ?? []).map(
    ({ name, count, gang, resources: [cpus] = [] }) =>
      `${name}: ${gang ? "gang of " : ""}${count} x ${cpus?.scalar?.value} for ${cpus?.allocation_info?.role}`,
  );
}

test("an empty queue sends an empty request and suppresses offers, and a submission revives its role", async () => {
  const { master, scheduler } = await rig();
  await scheduler.start();
  expect(await requests(master, 1)).toEqual([]);
  expect((await master.waitForCall("SUPPRESS")).suppress?.roles).toEqual(["a", "b"]);
  scheduler.submit(sized("1"), { role: "b" });
  scheduler.submit([sized("2"), sized("3", 2)], { role: "b" });
  expect(await requests(master, 2)).toEqual(["t: 2 x 1 for b", "t #1: 1 x 2 for b"]);
  expect((await master.waitForCall("REVIVE")).revive?.roles).toEqual(["b"]);
});

test("launches what fits in order, declines the other offers, and requests the rest", async () => {
  const reported: string[] = [];
  const { master, scheduler } = await rig({ onLaunch: (tasks) => void reported.push(...tasks.map((one) => one.task_id.value)) });
  scheduler.submit([sized("large", 3), sized("1"), sized("2"), sized("3")]);
  await scheduler.start();
  master.send({ type: "OFFERS", offers: { offers: [offer("S1", 2), offer("S2", 0.5), offer("S3", 4, "b")] } });
  expect(await requests(master, 2)).toEqual(["t: 1 x 3 for a", "t #1: 1 x 1 for a"]);
  expect(launches(master)).toEqual(["1@S1", "2@S1"]);
  expect(reported).toEqual(["1", "2"]);
  expect((await master.waitForCall("DECLINE")).decline?.offer_ids).toEqual([{ value: "S2/a" }, { value: "S3/b" }]);
  expect(scheduler.waiting.map(({ task_id }) => task_id.value)).toEqual(["large", "3"]);
});

test("a gang starts only when one event has offers for all its tasks, and is killed if one launch is dropped", async () => {
  const { master, scheduler } = await rig();
  scheduler.submit([sized("1"), sized("2", 2), sized("3")], { gang: true, name: "job", maxPerAgent: 2 });
  await scheduler.start();
  expect(await requests(master, 1)).toEqual(["job: gang of 3 x 2 for a"]);
  master.send({ type: "OFFERS", offers: { offers: [offer("S1", 8)] } });
  await master.waitForCall("DECLINE");
  expect(launches(master)).toEqual([]);
  master.send({ type: "OFFERS", offers: { offers: [offer("S1", 1), offer("S2", 8)] } });
  expect(await requests(master, 2)).toEqual([]);
  expect(launches(master)).toEqual(["1@S1", "2@S2", "3@S2"]);
  master.send({ type: "UPDATE", update: { status: { task_id: { value: "1" }, state: "TASK_DROPPED" } } });
  await master.waitForCall("KILL", 2);
  expect(master.calls.flatMap(({ kill }) => kill?.task_id.value ?? [])).toEqual(["2", "3"]);
});

test("uses only the given agents", async () => {
  const { master, scheduler } = await rig();
  scheduler.submit(sized("1"), { agentIds: ["S2"] });
  await scheduler.start();
  expect((await master.waitForCall("REQUEST")).request?.requests?.[0]?.agent_ids).toEqual([{ value: "S2" }]);
  master.send({ type: "OFFERS", offers: { offers: [offer("S1", 1), offer("S2", 1)] } });
  await master.waitForCall("ACCEPT");
  expect(launches(master)).toEqual(["1@S2"]);
});

test("after a reconnection, requests the waiting tasks again and reconciles launches that have no status", async () => {
  const { master, scheduler } = await rig();
  scheduler.submit([sized("1"), sized("2"), sized("3")]);
  await scheduler.start();
  master.send({ type: "OFFERS", offers: { offers: [offer("S1", 2)] } });
  await master.waitForCall("REQUEST", 2);
  const status: TaskStatus = { task_id: { value: "1" }, agent_id: { value: "S1" }, state: "TASK_RUNNING" };
  master.send({ type: "UPDATE", update: { status: { ...status, uuid: new Uint8Array(16) } } });
  await master.waitForCall("ACKNOWLEDGE");
  master.disconnect();
  expect(await requests(master, 3)).toEqual(["t: 1 x 1 for a"]);
  expect((await master.waitForCall("RECONCILE")).reconcile?.tasks?.map(({ task_id }) => task_id.value)).toEqual(["2"]);
  expect((await master.waitForCall("SUPPRESS", 2)).suppress?.roles).toEqual(["b"]);
});

test("cancel removes one task, or its whole gang", async () => {
  const { master, scheduler } = await rig();
  scheduler.submit([sized("1"), sized("2")]);
  scheduler.submit([sized("3"), sized("4")], { gang: true });
  await scheduler.start();
  await master.waitForCall("REQUEST");
  expect(["2", "3", "unknown"].map((value) => scheduler.cancel({ value }).length)).toEqual([1, 2, 0]);
  expect(await requests(master, 2)).toEqual(["t: 1 x 1 for a"]);
});

test("rejects invalid use", async () => {
  const { scheduler } = await rig();
  expect(() => scheduler.submit(sized("1"), { role: "c" })).toThrow("expected one of the framework's roles (a, b)");
  expect(() => scheduler.submit(sized("1"), { maxPerAgent: 1 })).toThrow("gang: true");
  expect(() => scheduler.submit(sized("1"), { agentIds: [] })).toThrow("agentIds is empty");
  const options = { master: "127.0.0.1:1", framework: { name: "test" } };
  expect(() => new Scheduler(options).submit(sized("1"))).toThrow("queue: true");
  expect(() => new Scheduler({ ...options, queue: true, onOffers() {} })).toThrow("onOffers");
});

test("a backlog and a gang finish on a full cluster, across a master restart", async () => {
  const cluster = await testCluster({ agents: 2 });
  onTestFinished(() => cluster.close());
  const finished = new Set<string>();
  const scheduler = cluster.scheduler({
    framework: { name: "batch", failoverTimeoutMs: 600_000, checkpoint: true },
    queue: true,
    onUpdate: ({ task_id, state }) => void (state === "TASK_FINISHED" && finished.add(task_id.value)),
  });
  scheduler.submit(Array.from({ length: 12 }, (_, index) => sized(`small-${index}`)));
  scheduler.submit([sized("rank-0", 3), sized("rank-1", 3)], { gang: true });
  void scheduler.start();
  await cluster.advance("5s");
  expect(scheduler.waiting).toHaveLength(6);
  cluster.crashMaster();
  cluster.restartMaster();
  await cluster.until(() => finished.size === 14);
  expect(scheduler.waiting).toEqual([]);
});

test("tasks for the role * use the offers of the team's role, but not those of another role of the framework", async () => {
  const { master, scheduler } = await rig({ framework: { name: "test", roles: ["*", "data/mpi"] } });
  scheduler.submit(sized("t"));
  await scheduler.start();
  master.send({ type: "OFFERS", offers: { offers: [offer("one", 1, "data/mpi"), offer("two", 1, "data")] } });
  await master.waitForCall("ACCEPT");
  expect(launches(master)).toEqual(["t@two"]);
});
