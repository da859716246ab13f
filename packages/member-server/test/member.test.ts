import { createPublicKey } from "node:crypto";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { ClusterClient } from "@mesolite/client";
import { silentLog } from "@mesolite/runtime";
import { eventually } from "../../../tests/support/eventually.ts";
import { dayMs, expiryMs, issueCertificate } from "../src/machine/certificates.ts";
import { clusterTransport } from "../src/machine/cluster-transport.ts";
import type { ClusterKeys } from "../src/machine/machine-config.ts";
import { startMember } from "../src/start-member.ts";
import { admin, withFakeZooKeeper } from "./test-cluster.ts";

const rejects = (request: Promise<unknown>, code: string) => expect(request).rejects.toMatchObject({ code });

test("the API checks passwords, roles and origins, throttles guessing, and audits changes", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "agent", a);
  const asAgent = a.client(b.credential);
  expect(await asAgent.whoami()).toMatchObject({ principal: "machine/b", role: "machine" });
  expect(await a.client(a.credential).whoami()).toMatchObject({ principal: "root@a", role: "admin" });
  await rejects(asAgent.createJoinToken({ role: "master" }), "forbidden");
  await rejects(asAgent.removeMachine("a", { force: true }), "forbidden");
  await rejects(asAgent.connection.get("/v2/cluster/view", { query: { id: a.state.machines[0]?.id } }), "forbidden");
  await rejects(a.client().recover(), "forbidden");
  await rejects(b.client().status(), "notMaster");
  const post = (path: string, body: unknown, headers = {}) =>
    a.client().connection.request("POST", `/v2/cluster${path}`, { body, headers });
  await rejects(post("/join-tokens", { role: "master" }, { Origin: "https://other.example" }), "forbidden");
  await rejects(post("/join-tokens", { role: "agent", lifetimeSeconds: 0 }), "invalidField");
  await rejects(post("/hint", { ip: b.options.ip, port: cluster.ports.cluster }), "forbidden");

  // Marathon forwards these requests, so the lockout must apply to the client behind it.
  const forwarded = { headers: { "X-Forwarded-For": b.options.ip } };
  const whoami = (secret: string) => a.client({ ...admin, secret }).connection.get("/v2/cluster/whoami", forwarded);
  for (let i = 0; i < 10; i++) await rejects(whoami("wrong"), "unauthenticated");
  await rejects(whoami(admin.secret), "tooManyRequests");
  expect(await a.client().whoami()).toMatchObject({ role: "admin" });
  expect(a.auditLog).toContain('"by":"admin","did":"POST /v2/cluster/join-tokens","status":201');
  await rejects(startMember({ dir: a.layout.dir, log: silentLog }), "directoryInUse");
});

test("a removed machine loses its identity and its agent, stops its daemons and keeps its files", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const b = cluster.machine("b");
  await b.join(await a.token("agent"));
  const member = await b.start();
  await member.ready;
  await rejects(a.client().removeMachine("c"), "machineNotFound");
  await rejects(a.client().removeMachine("a", { force: true }), "lastMaster");
  await rejects(a.client().removeMachine("b"), "machineResponds");
  expect(await a.client().removeMachine("b", { force: true, dryRun: true })).toMatchObject({
    removed: [{ agentId: "agent-of-b" }],
  });
  expect(await a.client().status()).toMatchObject({
    masterLeader: "a",
    marathonLeader: "a",
    machines: { length: 2 },
    warnings: [],
  });

  expect(await a.client(b.credential).removeMachine("b")).toMatchObject({ warnings: [] });
  expect([...cluster.goneAgents]).toEqual(["agent-of-b"]);
  expect(await member.failed).toMatchObject({ exitStatus: 0 });
  expect([b.running.size, b.hasKilledTasks, existsSync(b.layout.key)]).toEqual([0, true, true]);
  await rejects(a.client(b.credential).whoami(), "unauthenticated");
  await eventually("the master rejects the agent", () => !a.read("masterCredentials").includes("machine/b"), 5_000);
  await rejects(b.join(await a.token("agent")), "machineRemoved");
});

test("a master does not report itself as missing if requests for its report fail", async () => {
  const { a } = await withFakeZooKeeper();
  const failReport = (message: unknown): void => {
    const { request } = message as { request: IncomingMessage };
    if (request.url?.startsWith("/v2/cluster/machine")) request.socket.destroy();
  };
  subscribe("http.server.request.start", failReport);
  onTestFinished(() => void unsubscribe("http.server.request.start", failReport));
  await rejects(a.client().machine(), "unreachable");
  expect(await a.client().status()).toMatchObject({ machines: [{ report: { isReady: true } }], warnings: [] });
});

test("a machine that was removed while it was down stops when it returns", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "master", a);
  await a.client().removeMachine("b", { force: true, dryRun: true });
  await b.stop();
  expect((await a.client().status()).warnings).toMatchObject([{ code: "machineMissing" }]);
  cluster.removalPause = { missing: 2, total: 4, text: "2 of 4 agents are missing" };
  expect((await a.client().status()).warnings).toMatchObject([
    { code: "machineMissing" },
    { code: "replacementPaused", text: expect.stringMatching(/^2 of 4 agents .* not replaced.*mesolite cluster remove/) },
  ]);
  await a.client().removeMachine("b");
  expect([...cluster.goneAgents]).toEqual(["agent-of-b"]);
  expect(await (await b.start()).failed).toMatchObject({ exitStatus: 0 });
  expect(b.running.size).toBe(0);
});

test("machines boot from their copies without ZooKeeper, and renew expired certificates", async () => {
  const { zookeeper, cluster, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "agent", a);
  await Promise.all([a.stop(), b.stop()]);
  await zookeeper.stop();
  const keys = JSON.parse(a.read("clusterKeys")) as ClusterKeys;
  for (const [machine, role] of [
    [a, "master"],
    [b, "agent"],
  ] as const) {
    const publicKey = createPublicKey(machine.read("key"));
    writeFileSync(
      machine.layout.certificate,
      await issueCertificate(keys, { ...machine.options, role }, publicKey, Date.now() - 100 * dayMs),
    );
    rmSync(machine.layout.acls);
  }

  await b.start();
  await eventually("the agent runs without a master", () => b.running.has("agent") && existsSync(b.layout.acls), 5_000);
  await a.start();
  expect(await a.client().status()).toMatchObject({ quorum: { hasQuorum: false } });
  expect(a.running).toContain("master");
  const report = await eventually("the agent serves a valid certificate", () => b.client(b.credential).machine(), 10_000);
  expect(report.certificateExpiresAtMs).toBeGreaterThan(Date.now() + 89 * dayMs);
  expect(expiryMs(b.read("keystore"))).toBe(report.certificateExpiresAtMs);
  await zookeeper.listen();
  await a.token("agent");
});

test("an agent that knows no running master learns of a restored one, and ignores a false hint", async () => {
  const { cluster, zk, a } = await withFakeZooKeeper();
  const [b, c] = [await cluster.add("b", "agent", a), await cluster.add("c", "agent", a)];
  const transport = clusterTransport({ ca: b.read("ca"), allowsAgents: true, localAddress: c.options.ip });
  const hint = { body: { ip: c.options.ip, port: cluster.ports.cluster } };
  const sendHint = () => new ClusterClient({ url: b.url, transport }).connection.request("POST", "/v2/cluster/hint", hint);

  await eventually(
    "the copy has all members",
    () => a.state.machines.filter(({ state }) => state === "member").length === 3,
    5_000,
  );
  await a.stop();
  const isVerified = (error: { code?: string }) => error.code === "badRequest";
  await eventually("the false hint fails its verification", () => sendHint().then(() => false, isVerified), 10_000);
  const [lost, ...machines] = a.state.machines;
  const state = { ...a.state, machines, removedIds: [lost!.id], revision: Date.now() };
  const d = await cluster.init("d", { zk, restored: { state, keys: JSON.parse(a.read("clusterKeys")) as ClusterKeys } });
  const marathon = `https://${d.options.ip}:${cluster.ports.marathon}`;
  await eventually("the agents use the new master", () => [b, c].every((agent) => agent.read("marathons") === marathon), 10_000);
  expect((await d.client().status()).machines.map(({ name, report }) => [name, report?.isReady])).toEqual([
    ["b", true],
    ["c", true],
    ["d", true],
  ]);
});

test("an agent stays with its running masters when a backup is restored on a spare machine", async () => {
  const { cluster, zk, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "agent", a);
  const [lost, ...machines] = a.state.machines;
  const state = { ...a.state, machines, removedIds: [lost!.id], revision: Date.now() };
  const keys = JSON.parse(a.read("clusterKeys")) as ClusterKeys;
  const spare = await cluster.init("spare", { zk: `${zk}-spare`, restored: { state, keys } });
  const transport = clusterTransport({ ca: b.read("ca"), allowsAgents: true, localAddress: spare.options.ip });
  const hint = { body: { ip: spare.options.ip, port: cluster.ports.cluster } };
  const { connection } = new ClusterClient({ url: b.url, transport });
  await rejects(connection.request("POST", "/v2/cluster/hint", hint), "conflict");
  expect(b.read("marathons")).toBe(`https://${a.options.ip}:${cluster.ports.marathon}`);
});

test("a master that the cluster has forgotten cannot become the leader, and keeps its tasks", async () => {
  const { cluster, zk, a } = await withFakeZooKeeper();
  const backup = a.state;
  const b = await cluster.add("b", "master", a);
  await Promise.all([a.stop(), b.stop()]);
  const state = { ...backup, machines: [], removedIds: backup.machines.map(({ id }) => id), revision: Date.now() };
  const c = await cluster.init("c", { zk, restored: { state, keys: JSON.parse(a.read("clusterKeys")) as ClusterKeys } });
  await b.start();
  await expect.poll(() => [...b.running].sort()).toEqual(["agent", "dns", "proxy"]);
  expect(b.hasKilledTasks).toBe(false);

  await b.stop();
  await b.join(await c.token("master"));
  await (
    await b.start()
  ).ready;
  expect(b.running).toContain("master");
});

test("a master that crashed after it had stored its own removal stops when it starts again", async () => {
  const { zookeeper, cluster, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "master", a);
  await b.stop();
  await a.client().removeMachine("b");
  await eventually("the copy has the removal", () => a.state.removedIds.length === 1, 10_000);
  await a.stop();
  await zookeeper.stop();
  writeFileSync(b.layout.state, a.read("state"));
  expect(await (await b.start()).failed).toMatchObject({ exitStatus: 0 });
});
