/** The Docker containerizer before an engine that dies at bad moments: a server on a unix socket that knows containers by name only. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { nginxContainer } from "../../test/nginx.ts";
import type { ContainerExited } from "../port.ts";
import { startLaunching } from "../process/launching.ts";
import { DockerContainerizer } from "./docker-containerizer.ts";

const place = mkdtempSync(join(tmpdir(), "mesolite-docker-"));
const socketPath = join(place, "docker.sock");
const options = {
  runtimeDir: join(place, "run"),
  owner: "o",
  socketPath,
  sandboxDirectory: "/mnt/mesos/sandbox",
  isolators: [],
  switchUser: false,
  removeDelayMs: 1_000,
  killOrphans: true,
  log: () => {},
};

/** What the engine has; it answers nobody while `down`, and goes down at a request that `dieAt` matches. */
const engine = { containers: new Set<string>(), down: false, dieAt: /never/, hangAt: /never/, removals: 0 };
/** How every container has ended, and what it wrote: to whoever was attached when it started, as its log driver keeps nothing. */
const ended = { state: {}, limits: {}, said: "", hasStarted: false };
const server = createServer((request, response) => {
  const call = `${request.method} ${request.url}`;
  const removal = request.method === "DELETE";
  if (engine.dieAt.test(call)) engine.down = true;
  if (engine.down) request.socket.destroy();
  else if (!engine.hangAt.test(call)) answer(request, response);
  if (removal) engine.removals++;
});

function answer(request: IncomingMessage, response: ServerResponse): void {
  const url = new URL(request.url ?? "", "http://engine");
  const name = url.searchParams.get("name") ?? /\/containers\/([^/]+)/.exec(url.pathname)?.[1] ?? "";
  const reply = (status: number, body: unknown) => void response.writeHead(status).end(JSON.stringify(body));
  if (url.pathname === "/version") return reply(200, { Version: "1", ApiVersion: "1.40" });
  if (url.pathname.endsWith("/logs")) {
    if (ended.said === "") return void response.writeHead(200).end();
    return reply(501, { message: "configured logging driver does not support reading" });
  }
  if (url.pathname.endsWith("/attach")) return void response.writeHead(200).end(ended.hasStarted ? "" : stdoutFrame(ended.said));
  if (url.pathname.endsWith("/start")) ended.hasStarted = true;
  if (url.pathname.endsWith("/containers/create")) engine.containers.add(name);
  if (request.method === "DELETE") return reply(engine.containers.delete(name) ? 204 : 404, {});
  const State = { Running: false, ExitCode: 0, Pid: 0, ...ended.state };
  reply(200, { Config: {}, State, NetworkSettings: {}, HostConfig: ended.limits });
}

/** As the engine sends output of a container without a terminal: the stream's number and the length come first. */
function stdoutFrame(text: string): Buffer {
  const head = Buffer.from([1, 0, 0, 0, 0, 0, 0, 0]);
  head.writeUInt32BE(Buffer.byteLength(text), 4);
  return Buffer.concat([head, Buffer.from(text)]);
}

const spec = { ...nginxContainer, sandboxDir: join(place, "sandbox") };
const launching = startLaunching({
  ...options,
  fetcher: { cacheDir: join(place, "cache"), cacheBytes: 1e6, stallTimeoutMs: 300 },
});

beforeAll(() => new Promise<void>((resolve) => server.listen(socketPath, resolve)));
afterEach(() => vi.useRealTimers());
afterAll(async () => {
  await launching.close();
  server.closeAllConnections();
  server.close();
  rmSync(place, { recursive: true, force: true });
});

/** A maker whose sweeps come when the test lets time pass. */
function make(): DockerContainerizer {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "Date"] });
  Object.assign(engine, { down: false, dieAt: /never/, hangAt: /never/, removals: 0 });
  Object.assign(ended, { state: {}, limits: {}, said: "", hasStarted: false });
  return new DockerContainerizer(options, launching);
}

/** Lets minutes pass until the engine has heard of one: a sweep that comes while another is under way does nothing. */
async function sweep(): Promise<void> {
  const before = engine.removals;
  await vi.waitFor(() => {
    if (engine.removals === before) vi.advanceTimersByTime(61_000);
    expect(engine.removals).toBeGreaterThan(before);
  });
}

test("a container whose start was not answered is removed when the engine answers again", async () => {
  const maker = make();
  engine.dieAt = /\/start/;
  expect((await maker.launch(spec, 1)).kind).toBe("failed");
  expect([...engine.containers]).toEqual([`mesos-${spec.containerId}`]);
  await sweep();
  engine.dieAt = /never/;
  engine.down = false;
  await sweep();
  expect([...engine.containers]).toEqual([]);
  await maker.close();
});

test("a launch that failed is told although the engine does not answer the removal", async () => {
  const maker = make();
  engine.hangAt = /^DELETE/;
  const unknown = { ...nginxContainer.docker!, parameters: [{ key: "nonsense", value: "1" }] };
  expect(await maker.launch({ ...spec, docker: unknown }, 1)).toMatchObject({ kind: "failed" });
  expect(engine.removals).toBe(1);
  server.closeAllConnections();
  await maker.close();
});

test("a launch whose attach request hangs can be killed, and does not start the container", async () => {
  const maker = make();
  engine.hangAt = /\/attach/;
  const launched = maker.launch(spec, 1);
  await vi.waitFor(() => expect(engine.containers.size).toBe(1), 10_000);
  await maker.kill(spec.containerId, "SIGKILL");
  expect(await launched).toMatchObject({ kind: "failed", message: "the container was killed before it started" });
  expect(ended.hasStarted).toBe(false);
  await maker.close();
});

test("a removal that failed is tried again", async () => {
  const maker = make();
  const exited = new Promise<void>((resolve) => maker.onExit(() => resolve()));
  expect((await maker.launch(spec, 1)).kind).toBe("started");
  await exited;
  await maker.destroy(spec.containerId);
  engine.down = true;
  await sweep();
  engine.down = false;
  await sweep();
  expect([...engine.containers]).toEqual([]);
  await maker.close();
});

const limits = { Memory: 2 ** 25 };
test.each([
  ["for its own limit", { ExitCode: 137 }, limits, "Memory limit exceeded: Requested: 32MB Maximum Used: 32MB"],
  ["one process of several, and it did well", { ExitCode: 0 }, limits, undefined],
  ["without a limit of its own", { ExitCode: 137 }, {}, undefined],
])("a container of which the kernel killed %s", async (_, state, HostConfig, message) => {
  const maker = make();
  Object.assign(ended, { state: { ...state, OOMKilled: true }, limits: HostConfig });
  const exited = new Promise<ContainerExited>((resolve) => maker.onExit(resolve));
  expect((await maker.launch(spec, 1)).kind).toBe("started");
  expect((await exited).limitation?.message).toBe(message);
  await maker.destroy(spec.containerId);
  await maker.close();
});

test("the sandbox has the output of a container whose log driver keeps none", async () => {
  const maker = make();
  ended.said = "hello\n";
  const docker = { ...nginxContainer.docker!, parameters: [{ key: "log-driver", value: "none" }] };
  const exited = new Promise((resolve) => maker.onExit(resolve));
  expect((await maker.launch({ ...spec, docker }, 1)).kind).toBe("started");
  await exited;
  expect(readFileSync(join(spec.sandboxDir, "stdout"), "utf8")).toBe("hello\n");
  await maker.destroy(spec.containerId);
  await maker.close();
});

test("a volume whose directory the kernel denies fails its launch, and holds up nothing else", async () => {
  const maker = make();
  // Only such a path is the agent's to make; the engine does so for others.
  const volumes = [{ hostPath: "/proc/no:pe", containerPath: "/data", readOnly: false }];
  const outcome = await maker.launch({ ...spec, docker: { ...nginxContainer.docker!, volumes } }, 1);
  expect(outcome).toMatchObject({
    kind: "failed",
    message: expect.stringMatching(/^cannot create the directory \/proc\/no:pe: .*No such file/),
  });
  await maker.close();
});
