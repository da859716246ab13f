/**
 * Tests the Docker containerizer against a mock engine that fails at inconvenient moments. The mock listens on a unix socket and
 * knows containers only by name.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { nginxContainer } from "../../test/nginx.ts";
import type { ContainerExited } from "../containerizer.ts";
import { startLaunching } from "../launching.ts";
import { DockerContainerizer } from "./docker-containerizer.ts";

const directory = mkdtempSync(join(tmpdir(), "mesolite-docker-"));
const socketPath = join(directory, "docker.sock");
const options = {
  runtimeDir: join(directory, "run"),
  owner: "o",
  socketPath,
  sandboxDirectory: "/mnt/mesos/sandbox",
  isolators: [],
  switchUser: false,
  removeDelayMs: 1_000,
  killOrphans: true,
  log: () => {},
};

/** The mock engine's state. It drops every request while `down` is set, and goes down on a request that matches `dieAt`. */
const engine = { containers: new Set<string>(), down: false, dieAt: /never/, hangAt: /never/, removals: 0 };
/**
 * The exit state and output of every container. The mock's log driver keeps nothing, so only clients that attached before the
 * start receive the output.
 */
const ended = { state: {}, limits: {}, output: "", hasStarted: false };
const calls: string[] = [];
const api = { version: "1.40", created: Promise.resolve<unknown>(undefined) };
const server = createServer((request, response) => {
  const call = `${request.method} ${request.url}`;
  calls.push(call);
  const removal = request.method === "DELETE";
  if (engine.dieAt.test(call)) engine.down = true;
  if (engine.down) request.socket.destroy();
  else if (!engine.hangAt.test(call)) respond(request, response);
  if (removal) engine.removals++;
});

function respond(request: IncomingMessage, response: ServerResponse): void {
  const url = new URL(request.url ?? "", "http://engine");
  const name = url.searchParams.get("name") ?? /\/containers\/([^/]+)/.exec(url.pathname)?.[1] ?? "";
  const reply = (status: number, body: unknown) => void response.writeHead(status).end(JSON.stringify(body));
  if (url.pathname === "/version") return reply(200, { Version: "1", ApiVersion: api.version });
  if (url.pathname === "/_ping") return void response.writeHead(200, { "Api-Version": api.version }).end();
  if (url.pathname.endsWith("/containers/create")) api.created = json(request).catch(() => undefined);
  if (url.pathname.endsWith("/logs")) {
    if (ended.output === "") return void response.writeHead(200).end();
    return reply(501, { message: "configured logging driver does not support reading" });
  }
  if (url.pathname.endsWith("/attach"))
    return void response.writeHead(200).end(ended.hasStarted ? "" : stdoutFrame(ended.output));
  if (url.pathname.endsWith("/start")) ended.hasStarted = true;
  if (url.pathname.endsWith("/containers/create")) engine.containers.add(name);
  if (request.method === "DELETE") return reply(engine.containers.delete(name) ? 204 : 404, {});
  const State = { Running: false, ExitCode: 0, Pid: 0, ...ended.state };
  reply(200, { Config: {}, State, NetworkSettings: {}, HostConfig: ended.limits });
}

/**
 * Encodes output as the engine does for a container without a terminal: a header with the stream number and the length, then the
 * data.
 */
function stdoutFrame(text: string): Buffer {
  const head = Buffer.from([1, 0, 0, 0, 0, 0, 0, 0]);
  head.writeUInt32BE(Buffer.byteLength(text), 4);
  return Buffer.concat([head, Buffer.from(text)]);
}

const spec = { ...nginxContainer, sandboxDir: join(directory, "sandbox") };
const launching = startLaunching({
  ...options,
  fetcher: { cacheDir: join(directory, "cache"), cacheBytes: 1e6, stallTimeoutMs: 300 },
});

beforeAll(() => new Promise<void>((resolve) => server.listen(socketPath, resolve)));
afterEach(() => vi.useRealTimers());
afterAll(async () => {
  await launching.close();
  server.closeAllConnections();
  server.close();
  rmSync(directory, { recursive: true, force: true });
});

/** Creates a containerizer whose periodic cleanup runs only when the test advances the fake clock. */
function make(): DockerContainerizer {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "Date"] });
  Object.assign(engine, { down: false, dieAt: /never/, hangAt: /never/, removals: 0 });
  Object.assign(ended, { state: {}, limits: {}, output: "", hasStarted: false });
  calls.length = 0;
  return new DockerContainerizer(options, launching);
}

/**
 * Advances the clock a minute at a time until the engine receives a removal request. A sweep does nothing while another is in
 * progress.
 */
async function sweep(): Promise<void> {
  const before = engine.removals;
  await vi.waitFor(() => {
    if (engine.removals === before) vi.advanceTimersByTime(61_000);
    expect(engine.removals).toBeGreaterThan(before);
  });
}

test("removes a container whose start request got no response, once the engine is back", async () => {
  const containerizer = make();
  engine.dieAt = /\/start/;
  expect((await containerizer.launch(spec, 1)).kind).toBe("failed");
  expect([...engine.containers]).toEqual([`mesos-${spec.containerId}`]);
  await sweep();
  engine.dieAt = /never/;
  engine.down = false;
  await sweep();
  expect([...engine.containers]).toEqual([]);
  await containerizer.close();
});

test.each([
  ["1.43", true],
  ["1.52", false],
])("with the API %s, whether a MAC address is also set for the whole container is %s", async (version, isForContainer) => {
  const containerizer = make();
  api.version = version;
  onTestFinished(() => void (api.version = "1.40"));
  const MacAddress = "92:d0:c6:0a:29:33";
  const parameters = [
    { key: "mac-address", value: MacAddress },
    { key: "network", value: "lan" },
  ];
  await containerizer.launch({ ...spec, docker: { ...spec.docker!, parameters } }, 1);
  await containerizer.destroy(spec.containerId);
  await containerizer.close();
  engine.containers.clear();
  const body = (await api.created) as Record<string, unknown>;
  expect(body["NetworkingConfig"]).toEqual({ EndpointsConfig: { lan: { MacAddress } } });
  expect(body["MacAddress"]).toBe(isForContainer ? MacAddress : undefined);
});

test("reports a failed launch even if the removal request hangs", async () => {
  const containerizer = make();
  engine.hangAt = /^DELETE/;
  const unknown = { ...nginxContainer.docker!, parameters: [{ key: "nonsense", value: "1" }] };
  expect(await containerizer.launch({ ...spec, docker: unknown }, 1)).toMatchObject({ kind: "failed" });
  expect(engine.removals).toBe(1);
  server.closeAllConnections();
  await containerizer.close();
});

test("a launch whose attach request hangs can be killed, and does not start the container", async () => {
  const containerizer = make();
  engine.hangAt = /\/attach/;
  const launched = containerizer.launch(spec, 1);
  await vi.waitFor(() => expect(engine.containers.size).toBe(1), 10_000);
  await containerizer.kill(spec.containerId, "SIGKILL");
  expect(await launched).toMatchObject({ kind: "failed", message: "the container was killed before it started" });
  expect(ended.hasStarted).toBe(false);
  await containerizer.close();
});

test("retries a failed removal", async () => {
  const containerizer = make();
  const exited = new Promise<void>((resolve) => containerizer.onExit(() => resolve()));
  expect((await containerizer.launch(spec, 1)).kind).toBe("started");
  await exited;
  await containerizer.destroy(spec.containerId);
  engine.down = true;
  await sweep();
  engine.down = false;
  await sweep();
  expect([...engine.containers]).toEqual([]);
  await containerizer.close();
});

test("inspects a present image once per launch", async () => {
  const containerizer = make();
  const docker = { ...nginxContainer.docker!, forcePullImage: false };
  for (const launches of [1, 2]) {
    const exited = new Promise((resolve) => containerizer.onExit(resolve));
    expect((await containerizer.launch({ ...spec, docker }, 1)).kind).toBe("started");
    expect(calls.filter((call) => call.includes("/images/"))).toHaveLength(launches);
    await exited;
    await containerizer.destroy(spec.containerId);
  }
  await containerizer.close();
});

test("does not request the engine's version for each container, because the engine runs programs to report it", async () => {
  const containerizer = make();
  for (let launch = 0; launch < 2; launch++) {
    calls.length = 0;
    const exited = new Promise((resolve) => containerizer.onExit(resolve));
    expect((await containerizer.launch(spec, 1)).kind).toBe("started");
    await exited;
    await containerizer.destroy(spec.containerId);
  }
  expect(calls.filter((call) => call.endsWith("/version"))).toEqual([]);
  await containerizer.close();
});

test("watches many containers without a warning about listeners", async () => {
  const containerizer = make();
  const warn = vi.spyOn(process, "emitWarning");
  onTestFinished(() => warn.mockRestore());
  engine.hangAt = /\/wait/;
  const ids = Array.from({ length: 11 }, (_, index) => `many${index}`);
  await Promise.all(
    ids.map((containerId) => containerizer.launch({ ...spec, containerId, sandboxDir: join(directory, containerId) }, 1)),
  );
  await vi.waitFor(() => expect(calls.filter((call) => call.includes("/wait"))).toHaveLength(ids.length), 10_000);
  await containerizer.close();
  for (const id of ids) await launching.logs.remove(id);
  expect(warn).not.toHaveBeenCalled();
});

test("concurrent callers share one request for the engine's settings", async () => {
  const containerizer = make();
  await Promise.all([containerizer.canLimitProcesses(), containerizer.canLimitProcesses()]);
  expect(calls.filter((call) => call.endsWith("/info"))).toHaveLength(1);
  await containerizer.close();
});

const limits = { Memory: 2 ** 25 };
test.each([
  [
    "a process for exceeding the container's limit",
    { ExitCode: 137 },
    limits,
    "Memory limit exceeded: Requested: 32MB Maximum Used: 32MB",
  ],
  ["one of several processes, but which still succeeded", { ExitCode: 0 }, limits, undefined],
  [
    "a process although the container has no limit",
    { ExitCode: 137 },
    {},
    "The machine ran out of memory, and the kernel killed a process of this task",
  ],
])("a container in which the kernel killed %s", async (_, state, HostConfig, message) => {
  const containerizer = make();
  Object.assign(ended, { state: { ...state, OOMKilled: true }, limits: HostConfig });
  const exited = new Promise<ContainerExited>((resolve) => containerizer.onExit(resolve));
  expect((await containerizer.launch(spec, 1)).kind).toBe("started");
  expect((await exited).limitation?.message).toBe(message);
  await containerizer.destroy(spec.containerId);
  await containerizer.close();
});

test("captures output in the sandbox even if the log driver keeps none", async () => {
  const containerizer = make();
  ended.output = "hello\n";
  const docker = { ...nginxContainer.docker!, parameters: [{ key: "log-driver", value: "none" }] };
  const exited = new Promise((resolve) => containerizer.onExit(resolve));
  expect((await containerizer.launch({ ...spec, docker }, 1)).kind).toBe("started");
  await exited;
  expect(readFileSync(join(spec.sandboxDir, "stdout"), "utf8")).toBe("hello\n");
  await containerizer.destroy(spec.containerId);
  await containerizer.close();
});

test("fails the launch without blocking if the kernel refuses to create a volume's directory", async () => {
  const containerizer = make();
  // The agent creates the directory only for paths with a colon. The engine creates all others.
  const volumes = [{ hostPath: "/proc/no:pe", containerPath: "/data", readOnly: false }];
  const outcome = await containerizer.launch({ ...spec, docker: { ...nginxContainer.docker!, volumes } }, 1);
  expect(outcome).toMatchObject({
    kind: "failed",
    message: expect.stringMatching(/^cannot create the directory \/proc\/no:pe: .*No such file/),
  });
  await containerizer.close();
});
