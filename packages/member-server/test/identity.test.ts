/** `init` and `join` on machines that are already set up. The member daemons are real, and their other daemons are stand-ins. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { existsSync, mkdirSync, rmdirSync, rmSync } from "node:fs";
import { expect, test } from "vitest";
import { ClusterClient } from "@mesolite/client";
import { mastersOf, restoredState } from "@mesolite/membership";
import { rejoinRequest } from "../src/enrollment/protocol.ts";
import { clusterTransport } from "../src/machine/cluster-transport.ts";
import type { ClusterKeys } from "../src/machine/machine-config.ts";
import type { BackupFile } from "../../machine-setup/src/setup/setup-request.ts";
import { type TestCluster, withFakeZooKeeper } from "./test-cluster.ts";

type Machine = TestCluster["machines"][number];

const joinWith = (token?: string, recover?: true) =>
  ({ goal: { command: "join", token, recover, hasExternalZooKeeper: true } }) as const;
const listed = async (master: Machine) => (await master.client().status()).machines.map(({ id, ip }) => ({ id, ip }));
const run = async (machine: Machine) => (await machine.start()).ready;

function backupOf(master: Machine): BackupFile {
  const { state } = master;
  const createdAtMs = Date.now();
  const content = { keys: JSON.parse(master.read("clusterKeys")) as ClusterKeys, createdAtMs, lostMasters: mastersOf(state) };
  return {
    path: "/backup",
    summary: async () => ({ clusterId: state.clusterId, createdAtMs }),
    open: async () => ({ ...content, state: restoredState(state, Date.now()), saveStores: async () => {} }),
    confirmInPlace: async () => {},
  };
}

test("a copy takes over only from a stopped machine, which then starts no daemon", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "agent", a);
  const before = await listed(a);
  const copy = b.copy();
  await expect(copy.setUpAgain()).rejects.toMatchObject({ code: "machineResponds" });
  expect(await listed(a)).toEqual(before);

  await b.stop();
  rmSync(copy.layout.certificate);
  mkdirSync(copy.layout.certificate); // The change fails after the cluster has stored it.
  await expect(copy.setUpAgain()).rejects.toThrow("EISDIR");
  await expect(copy.start()).rejects.toThrow("`mesolite join` was interrupted");
  rmdirSync(copy.layout.certificate);
  await copy.setUpAgain(joinWith(await a.token("agent")));
  await run(copy);
  expect(await listed(a)).toEqual([before[0], { id: before[1]?.id, ip: copy.options.ip }]);
  expect(new X509Certificate(copy.read("keystore")).checkIP(copy.options.ip)).toBeDefined();

  expect(await (await b.start()).failed).toMatchObject({ message: expect.stringContaining("at another address") });
  expect([b.running.size, b.hasKilledTasks, cluster.goneAgents.size]).toEqual([0, false, 0]);
  await b.stop();
  await expect(b.setUpAgain()).rejects.toMatchObject({ code: "machineResponds" });
});

test("a change of address needs the machine's key and the address, and gives an agent machine no other role", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const b = cluster.machine("b");
  const { id } = (await b.join(await a.token("agent"))).config;
  const ip = `${cluster.subnet}.9`;
  const signedBy = (owner: Machine) =>
    rejoinRequest({ id, ip, name: "c", role: "master" }, createPrivateKey(owner.read("key")), Date.now());
  const send = (body: ReturnType<typeof signedBy>, localAddress = ip) =>
    new ClusterClient({ url: a.url, transport: clusterTransport({ ca: a.read("ca"), localAddress }) }).call("POST /rejoin", {
      body,
    });
  await expect(send(signedBy(a))).rejects.toMatchObject({ code: "invalidKey" });
  await expect(send({ ...signedBy(b), name: "d" })).rejects.toMatchObject({ code: "invalidKey" });
  await expect(send(signedBy(b), b.options.ip)).rejects.toMatchObject({ code: "forbidden" });
  const { machine, state } = await send(signedBy(b));
  expect([machine.name, machine.role, machine.ip, state]).toEqual(["b", "agent", ip, undefined]);
  await a.client().removeMachine("b");
  await expect(send(signedBy(b))).rejects.toMatchObject({ code: "machineRemoved" });
});

test("after all masters have new addresses, one recovers, the agents follow, and the other returns as an agent machine", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const [b, c] = [await cluster.add("b", "master", a), await cluster.add("c", "agent", a)];
  await expect.poll(() => a.state.machines.filter(({ agentId, state }) => agentId && state === "member")).toHaveLength(3);
  const ids = a.state.machines.map(({ id }) => id);
  await Promise.all([a.stop(), b.stop()]);
  const calls: string[] = [];
  cluster.override = ({ url = "" }, { type = "" }) => {
    if (type.includes("_AGENT")) calls.push(type);
    return url.includes("slave_id") ? { slaves: [{ id: "agent-of-b", deactivated: true }] } : undefined;
  };
  const [newA, newB] = [a.copy(), b.copy()];
  await expect(newA.setUpAgain()).rejects.toThrow("add --recover");
  await newA.setUpAgain(joinWith(undefined, true));
  await run(newA);
  await expect.poll(() => c.read("marathons")).toBe(`https://${newA.options.ip}:${cluster.ports.marathon}`);
  // `mesolite join` sends only its ID.
  await expect(newA.client().call("GET /view", { query: { id: ids[1]! } })).rejects.toMatchObject({ code: "machineRemoved" });

  expect(await newB.setUpAgain(joinWith(await newA.token("agent")))).toMatchObject({ id: ids[1], role: "agent" });
  await run(newB);
  await expect.poll(() => [...new Set(calls)]).toEqual(["DRAIN_AGENT", "REACTIVATE_AGENT"]);
  expect((await listed(newA)).map(({ id }) => id)).toEqual(ids);
  expect([newB.layout.clusterKeys, newB.layout.secretKey].filter((path) => existsSync(path))).toEqual([]);
});

test("init --restore keeps the identity of a machine, and repeating it loses no later change", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "agent", a);
  await expect.poll(() => a.state.machines.filter(({ agentId }) => agentId)).toHaveLength(2);
  const [, own] = await listed(a);
  const goal = { command: "init", backup: backupOf(a) } as const;
  await b.stop();
  await expect(b.setUpAgain({ goal })).rejects.toThrow("still has a running master");
  await a.stop();
  await b.setUpAgain({ goal });
  expect(b.state).toMatchObject({ machines: [{ ...own, role: "master", agentId: "agent-of-b" }], lostAgentIds: ["agent-of-a"] });
  await run(b);
  await expect(b.client().whoami()).rejects.toMatchObject({ code: "suspended" });
  await b.client(JSON.parse(b.read("context"))).call("POST /resume", { body: { all: true } });
  await b.client().removeMachine("a");
  expect([...cluster.goneAgents]).toEqual(["agent-of-a"]);
  await expect.poll(() => b.state.droppedMachines).toEqual([]);
  await b.stop();
  const { state } = b;
  await b.setUpAgain({ goal });
  expect(b.state).toEqual(state);
});

test("a run that would drop stored flags changes nothing unless the operator agrees", async () => {
  const { a } = await withFakeZooKeeper();
  await a.stop();
  const { flags } = await a.setUpAgain();
  const config = await a.setUpAgain({ flags: { ...flags, master: ["--roles=web"] } });
  const confirmDroppedFlags = (dropped: readonly string[]) => Promise.reject(new Error(dropped.join()));
  await expect(a.setUpAgain({ flags, confirmDroppedFlags })).rejects.toThrow(/^--master.roles=web$/);
  expect(await a.setUpAgain({ flags: undefined, confirmDroppedFlags })).toEqual(config);
});
