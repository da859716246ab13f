/** The clients against a master, an agent and Marathon that run in this process. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import * as start from "../../cluster/test/start.ts";
import { fetchTransport, MarathonClient, MasterClient, type StreamItem } from "../src/index.ts";
import { nodeTransport } from "../src/node-transport.ts";
import { relay, unusedUrl } from "./servers.ts";

type Daemon = Awaited<ReturnType<typeof start.master>>;

const dir = mkdtempSync(join(tmpdir(), "mesolite-client-"));
const credential = { principal: "ann", secret: "s3cret" };
const idle = { cmd: "sleep 1000", cpus: 0.1, mem: 32, instances: 0 };
const fast = { minBackoffMs: 5, maxBackoffMs: 20 };
let master: Daemon;
let agent: Daemon;
let server: Daemon;

beforeAll(async () => {
  master = await start.master();
  agent = await start.agent(join(dir, "agent"), master);
  server = await start.marathon(join(dir, "marathon"), master, "--http_credentials", "ann:s3cret");
});

afterAll(async () => {
  for (const daemon of [server, agent, master]) await daemon.stop();
  rmSync(dir, { recursive: true, force: true });
});

/** Reads items until one satisfies the predicate, and returns all of them. */
async function readUntil<Event>(
  stream: AsyncGenerator<StreamItem<Event>, void>,
  isLast: (item: StreamItem<Event>) => boolean,
): Promise<StreamItem<Event>[]> {
  const items: StreamItem<Event>[] = [];
  for (;;) {
    const { value } = await stream.next();
    if (!value) throw new Error(`the stream ended after ${JSON.stringify(items)}`);
    items.push(value);
    if (isLast(value)) return items;
  }
}

describe.each([
  ["node", nodeTransport],
  ["fetch", fetchTransport],
])("with the %s transport", (name, transport) => {
  const connect = (url: string | string[] = server.url): MarathonClient => new MarathonClient({ url, credential, transport });
  const settled = (client: MarathonClient): Promise<void> => expect.poll(() => client.deployments.list()).toEqual([]);

  test("an app is planned, created, updated, rolled back and removed", async () => {
    const client = connect();
    const id = `/${name}/web`;
    expect(await client.plans.isSupported()).toBe(true);
    expect(await client.plans.apply([{ id, ...idle }])).toMatchObject({ apps: [{ id, change: "create" }] });
    await expect(client.apps.get(id)).rejects.toMatchObject({ name: "ClientError", code: "appNotFound", status: 404 });

    const created = await client.apps.put(id, { ...idle, memory: 1 } as never);
    expect(created).toMatchObject({ status: 201, deploymentId: expect.any(String), warnings: [expect.stringContaining("mem")] });
    await settled(client);
    await expect(client.apps.create({ id, ...idle })).rejects.toMatchObject({ code: "alreadyExists" });
    await client.apps.update(id, { mem: 64 });
    await settled(client);
    expect(await client.apps.get(id)).toMatchObject({ cmd: idle.cmd, mem: 64 });
    const version = (await client.apps.versions(id)).versions.at(-1) ?? "";
    expect(await client.apps.version(id, version)).toMatchObject({ mem: 32 });
    expect(await client.plans.rollBack("apps", id, { version })).toMatchObject({ apps: [{ id, change: "update" }] });
    await client.apps.rollBack(id, { version });
    await settled(client);
    expect((await client.groups.get(`/${name}`)).apps).toMatchObject([{ id, mem: 32 }]);
    expect([await client.tasks.ofApp(id), await client.volumes.list({ app: id })]).toEqual([[], []]);

    await client.apps.remove(id);
    expect((await client.apps.list()).map((app) => app.id)).not.toContain(id);
  });

  test("an app that does not fit is queued, explained and locked by its deployment", async () => {
    const client = connect();
    const id = `/${name}-large`;
    const { deploymentId = "" } = await client.apps.put(id, { ...idle, cpus: 10_000, instances: 1 });
    await expect.poll(() => client.queue.list()).toMatchObject([{ app: { id } }]);
    expect(await client.apps.explain(id)).toMatchObject({ appId: id, running: 0 });
    await expect(client.apps.restart(id)).rejects.toMatchObject({ code: "lockedByDeployment", status: 409 });
    await client.queue.resetDelay(id);
    await client.deployments.rollBack(deploymentId);
    await settled(client);
    await expect(client.deployments.promote(deploymentId)).rejects.toMatchObject({ code: "deploymentNotFound" });
  });

  test("a rejected definition lists its invalid fields", async () => {
    const error: unknown = await connect()
      .apps.put("/invalid", { ...idle, cpus: -1 })
      .catch((caught: unknown) => caught);
    expect(error).toMatchObject({ status: 422, violations: [{ path: "/cpus" }] });
  });

  test("pods and groups are created and removed", async () => {
    const client = connect();
    const id = `/${name}-pod`;
    const containers = [{ name: "a", exec: { command: { shell: "true" } }, resources: { cpus: 0.1, mem: 32 } }];
    const { body, deploymentId } = await client.pods.create({ id, containers, scaling: { kind: "fixed", instances: 0 } });
    expect([body.id, deploymentId]).toEqual([id, expect.any(String)]);
    await client.groups.put(`/${name}-group`, { apps: [{ id: "a", ...idle }] });
    await settled(client);
    expect(await client.pods.status(id)).toMatchObject({ id, instances: [] });
    expect((await client.pods.versions(id)).versions).toEqual([body.version]);
    expect(await client.apps.get(`/${name}-group/a`)).toMatchObject({ cmd: idle.cmd });
    await client.pods.remove(id);
    await client.groups.remove(`/${name}-group`);
    await settled(client);
    expect(await client.pods.list()).toEqual([]);
  });

  test("a job is scheduled, started, stopped and removed, and keeps its secret from being removed", async () => {
    const { jobs, secrets } = connect();
    expect((await secrets.set(`${name}/key`, { value: "x" })).status).toBe(201);
    const uses = { env: { KEY: { secret: "key" } }, secrets: { key: { source: `${name}/key` } } };
    await jobs.put(name, { id: name, run: { cmd: "true", cpus: 10_000, mem: 32, disk: 0, ...uses } });
    await jobs.addSchedule(name, { id: "yearly", cron: "0 0 1 1 *" });
    await jobs.updateSchedule(name, { id: "yearly", cron: "0 0 1 1 *", enabled: false });
    const { body: run } = await jobs.startRun(name);
    expect(await jobs.get(name, { embed: ["activeRuns"] })).toMatchObject({
      activeRuns: [{ id: run.id }],
      schedules: [{ enabled: false }],
    });
    await expect(secrets.remove(`${name}/key`)).rejects.toMatchObject({ code: "inUse" });
    await jobs.stopRun(name, run.id);
    await jobs.remove(name, { stopRuns: true });
    await expect(jobs.runs(name)).rejects.toMatchObject({ code: "jobNotFound" });
    await secrets.remove(`${name}/key`, { force: true });
    expect(await secrets.list()).toEqual([]);
  });

  test("credentials in the URL take precedence, and wrong ones end an event stream", async () => {
    const client = connect(server.url.replace("//", "//ann:wrong@"));
    await expect(client.info()).rejects.toMatchObject({ code: "unauthenticated", server: server.url });
    await expect(client.events().next()).rejects.toMatchObject({ code: "unauthenticated" });
  });

  test("events that occur while the stream is disconnected arrive after it reconnects", async () => {
    const link = await relay(server.url);
    const stream = connect(link.url).events({ types: ["job_created"], ...fast });
    onTestFinished(async () => void (await stream.return()));
    const create = (id: string): Promise<unknown> =>
      connect().jobs.put(id, { id, run: { cmd: "true", cpus: 0.1, mem: 32, disk: 0 } });
    await readUntil(stream, ({ kind }) => kind === "connected");
    await create(`${name}.first`);
    await readUntil(stream, ({ kind }) => kind === "event");
    link.cut();
    await create(`${name}.second`);
    expect(await readUntil(stream, ({ kind }) => kind === "event")).toMatchObject([
      { kind: "disconnected" },
      { kind: "connected" },
      { kind: "event", event: { eventType: "job_created", jobId: `${name}.second` } },
    ]);
  });

  test("the master's client skips an unreachable address, and sends calls", async () => {
    const client = new MasterClient({ url: [await unusedUrl(), master.url], transport });
    await expect.poll(async () => (await client.agents()).slaves).toHaveLength(1);
    const { response } = await client.call({ type: "GET_AGENTS" });
    expect(response.get_agents?.agents?.[0]?.agent_info.id?.value).toBe((await client.agents()).slaves[0]?.id);
    const weight_infos = [{ role: name, weight: 2 }];
    expect(await client.call({ type: "UPDATE_WEIGHTS", update_weights: { weight_infos } })).toMatchObject({ response: {} });
    await expect(client.call({ type: "DRAIN_AGENT" })).rejects.toMatchObject({ code: "badRequest", status: 400 });
  });

  test("the master's event stream starts with the whole state on every connection", async () => {
    const link = await relay(master.url);
    const stream = new MasterClient({ url: link.url, transport }).events(fast);
    onTestFinished(async () => void (await stream.return()));
    const isSnapshot = (item: StreamItem<{ type?: string }>): boolean =>
      item.kind === "event" && item.event.type === "SUBSCRIBED";
    await readUntil(stream, isSnapshot);
    link.cut();
    expect((await readUntil(stream, isSnapshot)).slice(-3)).toMatchObject([
      { kind: "disconnected" },
      { kind: "connected" },
      { event: { subscribed: { get_state: { get_agents: { agents: [{ active: true }] } } } } },
    ]);
  });
});

test("after a failover the stream moves to the new leader and reports missed events", async () => {
  const first = await start.marathon(join(dir, "failover"), master);
  const link = await relay(first.url);
  const standby = await relay(await unusedUrl());
  const client = new MarathonClient({ url: [link.url, standby.url], transport: nodeTransport });
  const stream = client.events({ types: ["api_post_event"], ...fast });
  await readUntil(stream, ({ kind }) => kind === "connected");
  await client.apps.put("/before", idle);
  await readUntil(stream, ({ kind }) => kind === "event");
  await first.stop();
  const second = await start.marathon(join(dir, "failover"), master);
  onTestFinished(async () => {
    await stream.return();
    await second.stop();
  });
  standby.target = second.url;
  await readUntil(stream, ({ kind }) => kind === "missed");
  await client.apps.put("/after", idle);
  expect(await readUntil(stream, ({ kind }) => kind === "event")).toMatchObject([{ event: { appDefinition: { id: "/after" } } }]);
});
