// Tests reservations and persistent volumes on a real agent, including an agent crash.
import { chmodSync, existsSync, readdirSync, renameSync, statSync } from "node:fs";
import { isTerminal, Scheduler } from "@mesolite/sdk";
import type { Offer, Offer_Operation, Resource, TaskStatus } from "@mesolite/wire";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startCluster, type TestCluster } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";

let cluster: TestCluster;
let scheduler: Scheduler;
let offers: Offer[] = [];
const updates: TaskStatus[] = [];

beforeAll(async () => {
  cluster = await startCluster("volumes");
  scheduler = new Scheduler({
    master: cluster.masterAddress,
    framework: { name: "volumes", user: "root", roles: ["db"], failoverTimeoutMs: 600_000, checkpoint: true },
    onOffers: (more) => void offers.push(...more),
    onRescind: (id) => void (offers = offers.filter((offer) => offer.id.value !== id.value)),
    onUpdate: (status) => void updates.push(status),
  });
  await scheduler.start();
});

afterAll(async () => {
  await scheduler?.teardown();
  await cluster?.stop();
});

const reservations = [{ type: "DYNAMIC" as const, role: "db" }];
const disk = (value: number): Resource => ({ name: "disk", type: "SCALAR", scalar: { value }, reservations });
const cpus: Resource = { name: "cpus", type: "SCALAR", scalar: { value: 0.1 } };

function volume(id: string): Resource {
  return { ...disk(64), disk: { persistence: { id }, volume: { mode: "RW", container_path: "data" } } };
}

/**
 * Launches a command on a volume, after the operations in `make` that create the volume. A launch that races with an agent's
 * report is dropped, so it is retried, as frameworks do.
 * @returns the terminal status
 */
async function run(command: string, id: string, make: readonly Offer_Operation[] = []): Promise<TaskStatus> {
  for (;;) {
    const end = await runOnce(command, id, make);
    if (end.state !== "TASK_DROPPED") return end;
  }
}

async function runOnce(command: string, id: string, make: readonly Offer_Operation[]): Promise<TaskStatus> {
  const has = (offer: Offer): boolean => offer.resources?.some((one) => one.disk?.persistence?.id === id) === true;
  await scheduler.revive();
  const offer = await eventually(`${id} is offered`, () => offers.findLast((one) => make.length > 0 || has(one)), 20_000);
  offers = [];
  const task_id = { value: `task-${updates.length}` };
  const task = { name: "t", task_id, agent_id: offer.agent_id, resources: [cpus, volume(id)], command: { value: command } };
  const before = has(offer) ? [] : make;
  await scheduler.accept([offer], [...before, { type: "LAUNCH", launch: { task_infos: [task] } }]);
  const isEnd = ({ task_id: of, state }: TaskStatus): boolean => of.value === task_id.value && isTerminal(state);
  return eventually(`${command} exits`, () => updates.find(isEnd), 20_000);
}

const make = (id: string): readonly Offer_Operation[] => [
  { type: "RESERVE", reserve: { resources: [disk(64)] } },
  { type: "CREATE", create: { volumes: [volume(id)] } },
];

const volumeDir = (id: string): string => `${cluster.directory}/agent/volumes/roles/db/${id}`;

async function agentId(): Promise<string> {
  const { slaves } = await json<{ slaves: { id: string }[] }>(`http://${cluster.masterAddress}/slaves`);
  return slaves[0]?.id ?? "";
}

/** Calls a v0 endpoint as `curl -d` would. */
async function post(path: string, field: string, resources: readonly Resource[]): Promise<string> {
  const body = new URLSearchParams({ slaveId: await agentId(), [field]: JSON.stringify(resources) });
  const reply = await fetch(`http://${cluster.masterAddress}/master${path}`, { method: "POST", body });
  return `${reply.status} ${await reply.text()}`.trim();
}

test("data survives its task and an agent crash, until the volume is destroyed", async () => {
  expect((await run("echo one > data/file", "kept", make("kept"))).message).toBe("Command exited with status 0");
  cluster.killAgent();
  chmodSync(volumeDir("kept"), 0o755); // An earlier release created volumes with this mode.
  await cluster.startAgent();
  await eventually("the volume is inaccessible to other users", () => (statSync(volumeDir("kept")).mode & 0o777) === 0o700);
  expect((await run("grep one data/file && echo two >> data/file", "kept")).state).toBe("TASK_FINISHED");
  expect(readdirSync(volumeDir("kept"))).toEqual(["file"]);
  expect(await post("/destroy-volumes", "volumes", [volume("kept")])).toBe("202");
  await eventually("its directory is gone", () => !existsSync(volumeDir("kept")));
  await eventually("the volume's data is gone", () => readdirSync(`${cluster.directory}/agent/volumes/destroyed`).length === 0);
  expect(await post("/unreserve", "resources", [disk(64)])).toBe("202");
});

test("a task does not start on a volume whose directory is missing", async () => {
  expect(await post("/reserve", "resources", [disk(64)])).toBe("202");
  expect(await post("/create-volumes", "volumes", [volume("lost")])).toBe("202");
  await eventually("the directory exists", () => existsSync(volumeDir("lost")));
  renameSync(volumeDir("lost"), `${cluster.directory}/elsewhere`);
  const { state, message } = await run("true", "lost");
  expect({ state, message }).toEqual({
    state: "TASK_FAILED",
    message: expect.stringContaining("cannot use the persistent volume at data"),
  });
  expect(existsSync(volumeDir("lost"))).toBe(false);
});
