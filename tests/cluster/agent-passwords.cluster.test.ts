/** Real daemons with the files that member daemons have written. A relay in front of one agent records everything sent to it. */
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { agentUrl, withLogin } from "../../packages/cli/src/cluster/credentials.ts";
import { agentAt } from "../../packages/cli/src/cluster/request.ts";
import * as start from "../../packages/cluster/test/start.ts";
import { readStderrTail } from "../../packages/marathon-server/src/explain/stderr-tail.ts";
import { withFakeZooKeeper } from "../../packages/member-server/test/test-cluster.ts";
import { agentPassword } from "../../packages/net/src/index.ts";
import type { Daemon } from "../../packages/service/src/index.ts";
import { freePorts } from "../support/scratch.ts";

const soon = { timeout: 30_000, interval: 200 };

/** @returns a function that returns the logins that have passed through the relay, as `PRINCIPAL:SECRET` */
async function recordLogins(host: string, port: number, targetPort: number): Promise<() => string[]> {
  const streams: string[] = [];
  const relay = createServer((client) => {
    const index = streams.push("") - 1;
    const target = connect(targetPort, host);
    client.on("data", (chunk: Buffer) => (streams[index] += chunk.toString("latin1")));
    client.pipe(target).pipe(client);
    for (const socket of [client, target]) socket.on("error", () => {}).on("close", () => [client.end(), target.end()]);
  });
  await once(relay.listen(port, host), "listening");
  onTestFinished(() => void relay.close());
  return () => [...new Set([...streams.join().matchAll(/^authorization: Basic (\S+)/gim)].map(([, login]) => atob(login!)))];
}

test("the passwords that an agent receives are valid nowhere else", { timeout: 120_000 }, async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const { password } = await a.client().addUser({ name: "olga", role: "admin" });
  const ofViewer = (await a.client().addUser({ name: "vera", role: "viewer" })).password;
  const b = await cluster.add("b", "agent", a);
  await expect.poll(() => a.read("masterCredentials"), soon).toContain("machine/b");
  await expect.poll(() => a.read("agentCredentials"), soon).toContain("vera");
  const [port = 0, relayPort = 0] = await freePorts(2);
  const logins = await recordLogins(b.options.ip, relayPort, port);

  const daemons: Daemon[] = [];
  onTestFinished(async () => {
    for (const daemon of daemons.reverse()) await daemon.stop();
  });
  const started = async (daemon: Promise<Daemon>): Promise<Daemon> => daemons[daemons.push(await daemon) - 1]!;
  const shared = [`--acls=${a.layout.acls}`, "--authenticate_http_readonly", "--authenticate_http_readwrite"];
  const master = await started(
    start.master(...shared, `--credentials=${a.layout.masterCredentials}`, "--authenticate_http_frameworks"),
  );
  const agentOf = ({ layout, options }: typeof a, ...flags: string[]): Promise<Daemon> => {
    const files = [`--http_credentials=${layout.agentCredentials}`, `--credential=${layout.credential}`];
    const own = [`--attributes=machine:${options.name}`, "--no-switch_user"];
    return started(start.agent(join(layout.dir, "test-agent"), master, ...shared, ...files, ...own, ...flags));
  };
  const otherAgent = await agentOf(a);
  await agentOf(b, `--ip=${b.options.ip}`, `--port=${port}`, `--advertise_port=${relayPort}`);
  const ofMarathon = ["--acls", a.layout.acls, "--http_credentials_file", a.layout.httpCredentials];
  const login = ["--mesos_authentication_principal", "marathon", "--mesos_authentication_secret_file", a.layout.marathonSecret];
  const marathon = await started(start.marathon(join(a.layout.dir, "test-marathon"), master, ...ofMarathon, ...login));

  const headers = { Authorization: `Basic ${btoa(`olga:${password}`)}`, "Content-Type": "application/json" };
  const send = (url: string, method = "GET", body?: object): Promise<Response> =>
    fetch(url, { method, headers, ...(body && { body: JSON.stringify(body) }) });
  type Task = { id: string; framework_id: string; slave_id: string; state: string };
  const task = async (): Promise<Task | undefined> =>
    ((await (await send(`${master.url}/tasks`)).json()) as { tasks: Task[] }).tasks[0];
  const app = { id: "/web", cmd: "echo hello >&2; sleep 120", cpus: 0.1, mem: 16, constraints: [["machine", "IS", "b"]] };
  expect((await send(`${marathon.url}/v2/apps`, "POST", app)).status).toBe(201);
  onTestFinished(async () => {
    await send(`${marathon.url}/v2/apps/web?force=true`, "DELETE");
    await expect.poll(task, soon).toMatchObject({ state: "TASK_KILLED" });
  });
  await expect.poll(task, soon).toMatchObject({ state: "TASK_RUNNING" });
  const { id, framework_id, slave_id } = (await task())!;

  const path = `/frameworks/${framework_id}/executors/${id}/runs/latest/stderr`;
  for (const { url } of [master, marathon])
    for (const endpoint of [`files/read?offset=0&path=${path}`, "monitor/statistics"])
      expect([url, endpoint, (await send(`${url}/agents/${slave_id}/${endpoint}`)).status]).toEqual([url, endpoint, 200]);
  const download = await send(`${master.url}/agents/${slave_id}/files/download?path=${path}`);
  expect(download.headers.get("content-security-policy")).toContain("sandbox");
  const address = `${b.options.ip}:${relayPort}`;
  const asMarathon = `Basic ${btoa(`marathon:${a.read("marathonSecret")}`)}`;
  expect(await readStderrTail(() => Promise.resolve(address), framework_id, id, asMarathon)).toHaveProperty("lines");
  expect(await agentAt(agentUrl(withLogin(master.url, a.credential), address)).flags()).toHaveProperty("work_dir");
  await expect(agentAt(agentUrl(withLogin(master.url, b.credential), address)).flags()).rejects.toMatchObject({ status: 403 });

  const terminal = await send(`${master.url}/terminals?framework_id=${framework_id}&task_id=${id}`, "POST");
  expect(terminal.status).toBe(200);
  const asViewer = (endpoint: string): Promise<Response> =>
    start.ask(`http://${address}/${endpoint}`, `vera:${agentPassword(ofViewer, b.options.ip)}`);
  expect((await asViewer("metrics/prometheus")).status).toBe(200);
  const viewer = agentAt(agentUrl(withLogin(master.url, { principal: "vera", secret: ofViewer }), address));
  const containers = JSON.stringify(await viewer.call({ type: "GET_CONTAINERS", get_containers: { show_nested: true } }));
  // A viewer sees the terminal's container, but must not learn the ID with which it could type there.
  expect(containers).toContain('"parent"');
  expect(containers).not.toContain(terminal.headers.get("mesolite-terminal"));
  await terminal.body?.cancel();

  const received = logins().map((text) => ({ principal: text.split(":")[0]!, secret: text.split(":")[1]!, text }));
  expect(new Set(received.map(({ principal }) => principal))).toEqual(
    new Set(["olga", "marathon", "root@a", "machine/b", "vera"]),
  );
  // One login for each principal stays below the limit of the login throttle.
  for (const { principal, secret, text } of new Map(received.map((one) => [one.principal, one])).values()) {
    const urls = [`${master.url}/state`, `${marathon.url}/v2/apps`, `${otherAgent.url}/state`];
    const statuses = await Promise.all(urls.map(async (url) => (await start.ask(url, text)).status));
    expect([principal, statuses]).toEqual([principal, [401, 401, 401]]);
    await expect(a.client({ principal, secret }).whoami()).rejects.toMatchObject({ code: "unauthenticated" });
  }
  expect(received.filter(({ secret }) => !secret.startsWith("mesolite_agent_"))).toEqual([]);
  expect((await start.ask(`${otherAgent.url}/state`, `olga:${agentPassword(password, a.options.ip)}`)).status).toBe(200);

  // Wrong passwords from the same address do not lock out a generated one.
  for (let i = 0; i < 12; i++) await start.ask(`${master.url}/state`, "olga:wrong");
  expect((await send(`${master.url}/state`)).status).toBe(200);
});
