import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLogger, parseStoutFlags } from "@mesolite/runtime";
import { masterFlags } from "./flags.ts";
import { StartError } from "@mesolite/service";
import { ZooKeeper } from "@mesolite/zookeeper";
import { FakeZooKeeper } from "@mesolite/zookeeper/testing";
import { afterAll, expect, test, vi } from "vitest";
import type { MasterOptions } from "./master-options.ts";
import { masterOptionsFromFlags } from "./master-options-from-flags.ts";
import { roleOf, startMaster } from "./server.ts";

const dir = mkdtempSync(join(tmpdir(), "mesolite-master-"));
afterAll(() => rmSync(dir, { recursive: true }));

function optionsOf(...flags: readonly string[]): Promise<MasterOptions> {
  const argv = ["--registry=in_memory", "--ip=127.0.0.1", "--port=0", ...flags];
  const input = { program: "mesos-master", specs: masterFlags, argv, env: {}, readFile: () => "", version: "1" };
  const outcome = parseStoutFlags(input);
  if (outcome.kind !== "flags") throw new Error(JSON.stringify(outcome));
  return masterOptionsFromFlags(outcome.flags, createLogger({ program: "mesos-master", logDir: dir, quiet: true }));
}

test("serves --external_log_file as the master's log", async () => {
  writeFileSync(join(dir, "supervisor.log"), "from the supervisor\n");
  const master = await startMaster(await optionsOf(`--external_log_file=${dir}/supervisor.log`));
  const port = new URL(master.url).port;
  const answer = await fetch(`http://127.0.0.1:${port}/files/read?path=/master/log&offset=0`);
  await master.stop();
  expect(await answer.json()).toEqual({ offset: 0, data: "from the supervisor\n" });
});

test("logs the master's address, and the Mesos election message that scripts match on", async () => {
  const master = await startMaster(await optionsOf());
  await master.stop();
  const log = readFileSync(join(dir, "mesos-master.INFO"), "utf8");
  expect(log).toContain(`master listens at ${master.url}\n`);
  expect(log).toContain("] Elected as the leading master!\n");
});

test("reports a ZooKeeper error as one message that names the flag", async () => {
  const server = await FakeZooKeeper.start();
  const client = new ZooKeeper(`zk://${server.connectString}`);
  await client.create("/leaf", new Uint8Array(), { mode: "ephemeral" }); // An ephemeral node cannot have children.
  const refusal = await startMaster(await optionsOf(`--zk=zk://${server.connectString}/leaf`)).catch((error: unknown) => error);
  await client.close();
  await server.stop();
  expect(refusal).toBeInstanceOf(StartError);
  expect((refusal as StartError).message).toMatch(/^master: --zk: cannot join the leader election in \/leaf: /);
});

test("a standby's web UI shows the leader's data, and API clients are redirected to the leader", async () => {
  const server = await FakeZooKeeper.start();
  const zk = `--zk=zk://${server.connectString}/mesos`;
  const first = await startMaster(await optionsOf(zk, "--cluster=ours"));
  const second = await startMaster(await optionsOf(zk));
  try {
    const follower = `http://127.0.0.1:${new URL(second.url).port}`;
    const getState = (headers: Record<string, string>) => fetch(`${follower}/state`, { headers, redirect: "manual" });
    await vi.waitFor(async () => expect((await getState({})).status).toBe(307));
    expect(await (await getState({ Referer: `${follower}/` })).json()).toMatchObject({ cluster: "ours" });
    expect((await getState({ Referer: "http://elsewhere/" })).status).toBe(307);
  } finally {
    await second.stop();
    await first.stop();
    await server.stop();
  }
});

test("/metrics/snapshot has the registrar and allocation metrics of Apache Mesos", async () => {
  const startMs = Date.now();
  const master = await startMaster(await optionsOf());
  let metrics: Readonly<Record<string, number>> = {};
  await vi.waitFor(async () => {
    metrics = (await (await fetch(`http://127.0.0.1:${new URL(master.url).port}/metrics/snapshot`)).json()) as typeof metrics;
    expect(Object.keys(metrics)).toEqual(expect.arrayContaining(["allocator/mesos/allocation_run_ms"]));
  });
  await master.stop();
  const registrar = ["log/ensemble_size", "log/recovered", "queued_operations", "registry_size_bytes", "state_fetch_ms"];
  expect(Object.keys(metrics)).toEqual(expect.arrayContaining(registrar.map((name) => `registrar/${name}`)));
  expect(metrics["master/uptime_secs"]).toBeLessThanOrEqual((Date.now() - startMs) / 1000);
});

test("a master that is announced as the leader but has no term yet is recovering, and does not redirect to itself", () => {
  const leader = { id: "m", ip: 1, port: 5050, pid: "master@127.0.0.1:5050" };
  expect(roleOf(false, leader, () => "master@127.0.0.1:5050")).toBe("recovering");
  expect(roleOf(false, leader, () => "master@127.0.0.2:5050")).toBe("following");
  expect(roleOf(true, leader, () => "master@127.0.0.1:5050")).toBe("leading");
  const notListening = (): string => {
    throw new Error("it has no port yet");
  };
  expect(roleOf(false, undefined, notListening)).toBe("following");
});

test("the web UI stream sends the cluster state and then changes, also through a standby", async () => {
  const server = await FakeZooKeeper.start();
  const zk = `--zk=zk://${server.connectString}/mesos`;
  const first = await startMaster(await optionsOf(zk, "--cluster=ours"));
  const second = await startMaster(await optionsOf(zk));
  const end = new AbortController();
  try {
    const follower = `http://127.0.0.1:${new URL(second.url).port}`;
    const leader = `http://127.0.0.1:${new URL(first.url).port}`;
    const headers = { Referer: `${follower}/` };
    await vi.waitFor(async () => expect((await fetch(`${follower}/cluster`, { headers })).status).toBe(200));
    const answer = await fetch(`${follower}/cluster?follow=true`, { headers, signal: end.signal });
    let received = "";
    void (async () => {
      for await (const piece of answer.body ?? []) received += new TextDecoder().decode(piece as Uint8Array);
    })().catch(() => undefined);
    await vi.waitFor(() => expect(received).toContain('{"complete":true}'));
    expect(received).toContain('"cluster":"ours"');
    await fetch(`${leader}/weights`, { method: "PUT", body: '[{"role":"dev","weight":2}]' });
    await vi.waitFor(() => expect(received).toContain('"roles":[["dev",2,{},{}]]'));
  } finally {
    end.abort();
    await second.stop();
    await first.stop();
    await server.stop();
  }
});

test("the master's ZooKeeper node lists the capabilities of Mesos 1.11", async () => {
  const server = await FakeZooKeeper.start();
  const client = new ZooKeeper(`zk://${server.connectString}`);
  const master = await startMaster(await optionsOf(`--zk=zk://${server.connectString}/mesos`));
  try {
    const { data } = await client.getData("/mesos/json.info_0000000000");
    expect(JSON.parse(new TextDecoder().decode(data))).toMatchObject({
      capabilities: [{ type: "AGENT_UPDATE" }, { type: "AGENT_DRAINING" }, { type: "QUOTA_V2" }],
    });
  } finally {
    await master.stop();
    await client.close();
    await server.stop();
  }
});
