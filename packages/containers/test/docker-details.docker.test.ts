/** Tests of Docker containers that need a real engine. */
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import type { CheckProbe, ContainerSpec, Exit, Limitation } from "@mesolite/base";
import { docker, dockerAsync, importNginxImage } from "../../../tests/docker/image.ts";
import { startRegistry } from "../../../tests/docker/registry.ts";
import { engineSocket as socket, onMachineWith } from "../../../tests/support/needs.ts";
import type { DockerContainerizer } from "../src/docker/docker-containerizer.ts";
import type { InspectResponse } from "../src/docker/engine.ts";
import type { LaunchOutcome } from "../src/containerizer.ts";
import { dockerWorld, type DockerWorld, shellImage } from "./docker-world.ts";

let world: DockerWorld;
let containerizer: DockerContainerizer;
const exits = new Map<string, { exit: Exit; limitation?: Limitation }>();

const { beforeAll, afterAll } = onMachineWith("engine");
beforeAll(async () => {
  world = dockerWorld();
  containerizer = await world.make();
  await containerizer.recover([]);
  containerizer.onExit((exited) => exits.set(exited.containerId, exited));
});
afterAll(async () => {
  await containerizer.close();
  world.remove();
});

/** Simulates an agent restart. */
async function restart(): Promise<void> {
  await containerizer.close();
  containerizer = await world.make();
  containerizer.onExit((exited) => exits.set(exited.containerId, exited));
}

async function start(spec: ContainerSpec): Promise<Extract<LaunchOutcome, { kind: "started" }>> {
  const outcome = await containerizer.launch(spec, 1);
  if (outcome.kind === "failed") throw new Error(outcome.message);
  return outcome;
}

async function exitOf(spec: ContainerSpec, timeoutMs = 20_000): Promise<{ exit: Exit; limitation?: Limitation }> {
  for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += 10) {
    const exited = exits.get(spec.containerId);
    if (exited) return exited;
    await sleep(10);
  }
  throw new Error(`no exit within ${timeoutMs} ms`);
}

const output = (spec: ContainerSpec, name = "stdout") => readFileSync(`${spec.sandboxDir}/${name}`, "utf8");

async function run(spec: ContainerSpec): Promise<{ exit: Exit; limitation?: Limitation; stdout: string; stderr: string }> {
  await start(spec);
  const exited = await exitOf(spec);
  await containerizer.destroy(spec.containerId);
  return { ...exited, stdout: output(spec), stderr: output(spec, "stderr") };
}

test("umask applies to a command that is still process 1, on every engine", async () => {
  const parameters = [{ key: "umask", value: "0027" }];
  expect((await run(world.command("echo $$ $(umask)", {}, { parameters }))).stdout).toBe("1 0027\n");
  const command = { kind: "image", args: ["sh", "-c", "umask"] } as const;
  expect((await run(world.command("", { command }, { parameters }))).stdout).toBe("0027\n");
});

function withAfterStart(...commands: Record<string, unknown>[]): ContainerSpec {
  const parameters = commands.flatMap(({ user = "", ...command }) => [
    { key: "exec-user", value: user as string },
    { key: "after-start", value: JSON.stringify(command) },
  ]);
  return world.command("trap 'exit 0' TERM; sleep 60 & wait", {}, { parameters });
}

test("a launch ends after its commands after the start, and a restarted agent keeps the container", async () => {
  const spec = withAfterStart(
    { args: ["sh", "-c", "sleep 0.2; echo $A $PWD"], env: { A: "1" }, workdir: "/bin" },
    { args: ["sh", "-c", "echo > /made || echo denied"], user: "1234" },
  );
  await start(spec);
  expect(output(spec)).toBe("1 /bin\ndenied\n");
  await restart();
  await containerizer.recover([spec]);
  await containerizer.kill(spec.containerId, "SIGTERM");
  expect((await exitOf(spec)).exit).toEqual({ kind: "exited", code: 0 });
  await containerizer.destroy(spec.containerId);
});

test("a command after the start that fails, or a kill during one, ends the launch", async () => {
  const failing = withAfterStart({ args: ["sh", "-c", "echo no table; exit 3"] }, { args: ["sh", "-c", "echo next"] });
  await expect(start(failing)).rejects.toThrow(/command 1 after the start .* exit status 3.*no table/);
  expect(output(failing)).toBe("no table\n");
  const slow = withAfterStart({ args: ["sh", "-c", "echo begun; sleep 60"] });
  const outcome = containerizer.launch(slow, 1);
  await vi.waitFor(() => expect(output(slow)).toBe("begun\n"), 30_000);
  await containerizer.kill(slow.containerId, "SIGTERM");
  expect(await outcome).toMatchObject({ kind: "failed", message: expect.stringContaining("was killed") });
});

test("a mount gets its SELinux label", async () => {
  const volumes = [{ hostPath: `${world.directory}/labelled`, containerPath: "/a/", readOnly: true, bindOptions: ["z"] }];
  const spec = world.command("exit", { volumes });
  const { data } = await start(spec);
  expect(new TextDecoder().decode(data)).toContain('/labelled:/a:ro,z"');
  await exitOf(spec);
  await containerizer.destroy(spec.containerId);
});

test("supports colons in the sandbox path, and host paths that do not exist yet", async () => {
  const base = world.command("echo hello > $MESOS_SANDBOX/made && echo 1 > /new/made && echo 2 > /new:2/made");
  const sandboxDir = `${base.sandboxDir}/ct:1:0:job`;
  const volumes = ["/new", "/new:2"].map((path) => ({
    hostPath: world.directory + path,
    containerPath: path,
    readOnly: false,
  }));
  const environment = { MESOS_SANDBOX: "/mnt/mesos/sandbox" };
  expect((await run({ ...base, sandboxDir, volumes, environment })).exit).toEqual({ kind: "exited", code: 0 });
  expect(readFileSync(`${sandboxDir}/made`, "utf8")).toBe("hello\n");
  expect(readFileSync(`${world.directory}/new:2/made`, "utf8")).toBe("2\n");
});

test("environment, sandbox, arguments, stdout and stderr", async () => {
  const file = `${world.directory}/given`;
  writeFileSync(file, "fetched\n");
  const uris = [{ value: file, executable: false, extract: true, cache: false }];
  const { stdout, stderr, exit } = await run(
    world.command('echo "$MESOS_SANDBOX $A"; cat $MESOS_SANDBOX/given; echo oops >&2; exit 9', {
      environment: { A: "b c", MESOS_SANDBOX: "/mnt/mesos/sandbox" },
      uris,
    }),
  );
  expect(stdout).toBe("/mnt/mesos/sandbox b c\nfetched\n");
  expect(stderr).toContain("oops\n");
  expect(exit).toEqual({ kind: "exited", code: 9 });
  const direct = await run(
    world.command(
      "",
      { command: { kind: "exec", file: "/usr/bin/env", argv: ["env", "X=1", "sh", "-c", "echo $X $HOSTNAME"] } },
      { hostname: "boat", parameters: [] },
    ),
  );
  expect(direct.stdout).toBe("1 boat\n");
});

test("the container has the name, limits, labels and options of its spec", async () => {
  const parameters = [
    { key: "label", value: "team=blue" },
    { key: "env", value: "FROM=parameter" },
    { key: "ulimit", value: "nofile=100:200" },
    { key: "cap-drop", value: "CHOWN" },
    { key: "add-host", value: "db:10.1.2.3" },
    { key: "volume", value: `${world.directory}:/world:ro` },
    { key: "workdir", value: "/tmp" },
  ];
  const spec = world.command("sleep 3600", { cpus: 0.5, memMiB: 48 }, { parameters });
  const started = await start(spec);
  const inspected = JSON.parse(new TextDecoder().decode(started.data))[0] as InspectResponse & {
    Config: Record<string, unknown>;
    HostConfig: Record<string, unknown>;
  };
  expect(inspected.Name).toBe(`/mesos-${spec.containerId}`);
  expect(inspected.HostConfig).toMatchObject({
    CpuShares: 512,
    Memory: 48 * 2 ** 20,
    CapDrop: ["CHOWN"],
    ExtraHosts: ["db:10.1.2.3"],
    NetworkMode: "none",
  });
  expect(inspected.HostConfig["Ulimits"]).toEqual([{ Name: "nofile", Soft: 100, Hard: 200 }]);
  expect(inspected.HostConfig["Binds"]).toEqual([`${spec.sandboxDir}:/mnt/mesos/sandbox`, `${world.directory}:/world:ro`]);
  expect(inspected.Config).toMatchObject({
    WorkingDir: "/tmp",
    Labels: { team: "blue", "mesolite.container_id": spec.containerId },
  });
  expect(inspected.Config["Env"]).toEqual(expect.arrayContaining(["FROM=parameter"]));
  expect(started.pid).toBe(inspected.State.Pid);
  const usage = await containerizer.usage(spec.containerId);
  expect(usage).toMatchObject({ memLimitBytes: 48 * 2 ** 20, cpusUserSecs: expect.any(Number) });
  await containerizer.destroy(spec.containerId);
});

test("captures terminal output with and without an engine log, and supports a mount without a source", async () => {
  const tty = { key: "tty", value: "true" };
  const mount = { key: "mount", value: "type=tmpfs,target=/scratch,tmpfs-size=64k" };
  for (const more of [mount, { key: "log-driver", value: "none" }]) {
    const { stdout, exit } = await run(world.command("echo one; echo two >&2; exit 4", {}, { parameters: [tty, more] }));
    expect(stdout).toBe("one\r\ntwo\r\n");
    expect(exit).toEqual({ kind: "exited", code: 4 });
  }
});

test("reports a clear error for an unsupported option, a missing image or a bad command", async () => {
  const failure = async (spec: ContainerSpec) => {
    const outcome = await containerizer.launch(spec, 1);
    return outcome.kind === "failed" ? outcome.message : "started";
  };
  expect(await failure(world.command("true", {}, { parameters: [{ key: "flux-capacitor", value: "1" }] }))).toBe(
    'Docker parameter "flux-capacitor" is not supported',
  );
  expect(await failure(world.command("true", {}, { image: "127.0.0.1:1/none" }))).toMatch(
    /^could not pull image 127\.0\.0\.1:1\/none:latest: /,
  );
  expect(await failure(world.command("", { command: { kind: "exec", file: "/no/such", argv: [] } }))).toContain("/no/such");
  expect(world.names()).toEqual([]);
});

test("reports the memory limitation of an OOM-killed container", async () => {
  const { limitation } = await run(world.command("tail /dev/zero", { memMiB: 32 }));
  expect(limitation).toEqual({
    reason: "REASON_CONTAINER_LIMITATION_MEMORY",
    message: "Memory limit exceeded: Requested: 32MB Maximum Used: 32MB",
  });
});

test("does not report an OOM kill that the container survived as a failure", async () => {
  const spec = world.command("(a=x; while :; do a=$a$a; done) & wait $!; exit 0", { memMiB: 32 });
  expect(await run(spec)).toMatchObject({ exit: { kind: "exited", code: 0 } });
  expect((await run({ ...spec, containerId: randomUUID() })).limitation).toBeUndefined();
});

test("a service that listens on the container's own loopback passes its checks", async () => {
  const image = "mesolite-test/nginx-inside";
  importNginxImage(socket, image, "127.0.0.1:8080");
  const http = { kind: "http", scheme: "http", host: "127.0.0.1", port: 8080, path: "/" } as const;
  const tcp = { kind: "tcp", host: "127.0.0.1", port: 8080 } as const;
  try {
    for (const network of ["NONE", "BRIDGE"] as const) {
      const spec = world.command("", { command: { kind: "image", args: [] } }, { image, network });
      await start(spec);
      const check = (probe: CheckProbe) => containerizer.runProbe(spec.containerId, probe, 20_000);
      await vi.waitFor(async () => expect(await check(http)).toEqual({ kind: "http", statusCode: 200 }), 20_000);
      expect(await check(tcp)).toEqual({ kind: "tcp", connected: true });
      expect(await check({ ...http, path: "/none" })).toMatchObject({ message: "GET http://127.0.0.1:8080/none: status 404" });
      const message = "GET http://127.0.0.1:8081/: connection refused";
      expect(await check({ ...http, port: 8081 })).toEqual({ kind: "failed", message });
      const command = { kind: "shell", value: "echo 'no data' >&2; exit 4" } as const;
      expect(await check({ kind: "command", command, environment: {}, sandboxDir: spec.sandboxDir })).toMatchObject({
        exitCode: 4,
        message: "the check command failed with exit status 4, last line of its output: no data",
      });
      await containerizer.destroy(spec.containerId);
    }
  } finally {
    docker(socket, "rmi", "-f", image);
  }
});

test("the sandbox receives the agent's notes, and output even if the log driver keeps none", async () => {
  const spec = world.command(
    "echo out; echo err >&2; sleep 1; echo last",
    {},
    { parameters: [{ key: "log-driver", value: "none" }] },
  );
  expect(await run(spec)).toMatchObject({ exit: { code: 0 }, stdout: "out\nlast\n", stderr: "err\n" });
  // The log writer stays attached while the agent restarts.
  const long = world.command("echo first; until [ -e /mnt/mesos/sandbox/go ]; do sleep 0.1; done; echo second", {}, spec.docker);
  await containerizer.launch(long, 1);
  await vi.waitFor(() => expect(output(long)).toBe("first\n"));
  await restart();
  await containerizer.recover([long]);
  writeFileSync(join(long.sandboxDir, "go"), "");
  await vi.waitFor(() => expect(exits.get(long.containerId)).toBeDefined(), 10_000);
  expect([output(long), output(long, "stderr")]).toEqual(["first\nsecond\n", ""]);
  await containerizer.destroy(long.containerId);
});

test("interprets a seccomp profile file, device permissions and an address like docker run", async () => {
  const profile = join(world.directory, "profile.json");
  writeFileSync(
    profile,
    JSON.stringify(
      { defaultAction: "SCMP_ACT_ALLOW", syscalls: [{ names: ["mkdir", "mkdirat"], action: "SCMP_ACT_ERRNO" }] },
      null,
      2,
    ),
  );
  const parameters = [
    { key: "security-opt", value: `seccomp=${profile}` },
    { key: "device", value: "/dev/null:/dev/nothing:rw" },
    { key: "device", value: "/dev/zero:r" },
    { key: "mac-address", value: "92:d0:c6:0a:29:33" },
  ];
  const spec = world.command(
    "mkdir /x || echo refused; test -c /dev/nothing; cat /sys/class/net/eth0/address",
    {},
    { network: "BRIDGE", parameters },
  );
  expect(await run(spec)).toMatchObject({ exit: { code: 0 }, stdout: "refused\n92:d0:c6:0a:29:33\n" });
});

test("output is complete and has no duplicate lines across agent restarts", async () => {
  const spec = world.command("i=0; while [ $i -lt 400 ]; do echo $i; echo e$i >&2; i=$((i+1)); sleep 0.01; done");
  await start(spec);
  let current = containerizer;
  for (let restart = 0; restart < 3; restart++) {
    await sleep(700);
    await current.close();
    current = await world.make();
    expect((await current.recover([spec])).get(spec.containerId)?.kind).toBe("running");
  }
  const ended = new Promise<Exit>((resolve) => current.onExit((exited) => resolve(exited.exit)));
  expect(await ended).toEqual({ kind: "exited", code: 0 });
  const numbers = Array.from({ length: 400 }, (_, index) => String(index));
  expect(output(spec).trim().split("\n")).toEqual(numbers);
  expect(output(spec, "stderr").trim().split("\n")).toEqual(numbers.map((number) => `e${number}`));
  await current.destroy(spec.containerId);
  await current.close();
  containerizer = await world.make();
  await containerizer.recover([]);
  containerizer.onExit((exited) => exits.set(exited.containerId, exited));
});

test("images: the first launch pulls, the second does not, forcePullImage does; credentials are sent", async () => {
  const registry = await startRegistry("user:secret");
  const image = `${registry.host}/team/tool`;
  try {
    docker(socket, "tag", shellImage, `${image}:latest`);
    const config = `${world.directory}/config`;
    await dockerAsync(socket, "--config", config, "login", "-u", "user", "-p", "secret", registry.host);
    await dockerAsync(socket, "--config", config, "push", `${image}:latest`);
    docker(socket, "rmi", `${image}:latest`);
    registry.resetCounts();
    const auths = { [registry.host]: { auth: Buffer.from("user:secret").toString("base64") } };
    const other = await world.make({ dockerConfig: { auths } });
    const reads = () => [...registry.manifestReads.values()].reduce((sum, count) => sum + count, 0);
    for (const [forcePullImage, expected] of [
      [false, true],
      [false, false],
      [true, true],
    ] as const) {
      registry.resetCounts();
      const spec = world.command("true", {}, { image, forcePullImage });
      const before = registry.authorizations.length;
      expect((await other.launch(spec, 1)).kind).toBe("started");
      // A forced pull of a cached image requests the manifest again, at least with HEAD.
      expect(reads() > 0 || registry.authorizations.length > before).toBe(expected);
      await other.destroy(spec.containerId);
    }
    await other.close(); // This also removes the fetcher directory that agents with the same owner share.
    await restart();
    // As in Marathon's documentation, a URI delivers the credentials into the sandbox.
    const archive = `${world.directory}/docker.tar.gz`;
    execFileSync("tar", ["-C", world.directory, "-czf", archive, "--transform=s/^config/.docker/", "config/config.json"]);
    const uris = [{ value: `file://${archive}`, executable: false, extract: true, cache: false }];
    const brought = world.command("true", { uris }, { image, forcePullImage: true });
    expect(await containerizer.launch(brought, 1)).toMatchObject({ kind: "started" });
    await containerizer.destroy(brought.containerId);
    const without = await containerizer.launch(world.command("true", {}, { image, forcePullImage: true }), 1);
    expect(without).toMatchObject({ kind: "failed", message: expect.stringContaining(`could not pull image ${image}:latest: `) });
  } finally {
    docker(socket, "rmi", "-f", `${image}:latest`);
    await registry.close();
  }
});

test("nginx serves its page on the host's network and on a mapped port", async () => {
  const port = await freePort();
  const image = `mesolite-test/nginx-${port}`;
  importNginxImage(socket, image, port);
  try {
    const spec = world.command("", { command: { kind: "image", args: [] } }, { image, network: "HOST" });
    await start(spec);
    const page = async () => (await fetch(`http://127.0.0.1:${port}/`)).text();
    expect(await eventually(page)).toContain("Welcome to nginx!");
    const http = { kind: "http", scheme: "http", host: "127.0.0.1", port, path: "/none" } as const;
    expect(await containerizer.runProbe(spec.containerId, http, 5000)).toMatchObject({ kind: "http", statusCode: 404 });
    await containerizer.kill(spec.containerId, "SIGTERM");
    expect((await exitOf(spec)).exit).toEqual({ kind: "exited", code: 0 });
    expect(output(spec)).toMatch(/"GET \/ HTTP\/1.1" 200/);
    await containerizer.destroy(spec.containerId);

    const hostPort = await freePort();
    const mapped = world.command(
      "",
      { command: { kind: "image", args: [] } },
      { image, network: "BRIDGE", portMappings: [{ hostPort, containerPort: port, protocol: "tcp" }] },
    );
    const started = await start(mapped);
    expect(await eventually(async () => (await fetch(`http://127.0.0.1:${hostPort}/`)).text())).toContain("Welcome to nginx!");
    expect(started.networkInfo?.ipAddresses[0]).toMatch(/^\d+\.\d+\.\d+\.\d+$/);
    expect(await containerizer.runProbe(mapped.containerId, { kind: "tcp", host: "127.0.0.1", port }, 5000)).toEqual({
      kind: "tcp",
      connected: true,
    });
    await containerizer.destroy(mapped.containerId);
  } finally {
    docker(socket, "rmi", "-f", image);
  }
});

test("translates SIGTERM to the container's stop signal", async () => {
  const spec = world.command(
    "trap 'exit 33' QUIT; trap 'exit 44' TERM; sleep 3600 & wait",
    {},
    { parameters: [{ key: "stop-signal", value: "SIGQUIT" }] },
  );
  await start(spec);
  await sleep(300);
  await containerizer.kill(spec.containerId, "SIGTERM");
  expect((await exitOf(spec)).exit).toEqual({ kind: "exited", code: 33 });
  await containerizer.destroy(spec.containerId);
});

test("adopts containers with legacy names, and ignores those of other agents", async () => {
  const own = world.command("x");
  const foreign = world.command("x");
  docker(socket, "run", "-d", "--name", `mesos-agent-1-S0.${own.containerId}`, shellImage, "sleep", "3600");
  docker(
    socket,
    "run",
    "-d",
    "--name",
    `mesos-${foreign.containerId}`,
    "--label",
    "mesolite.owner=another-agent",
    shellImage,
    "sleep",
    "3600",
  );
  try {
    const other = await world.make();
    expect((await other.recover([own])).get(own.containerId)?.kind).toBe("running");
    expect(docker(socket, "inspect", "-f", "{{.State.Running}}", `mesos-${foreign.containerId}`)).toBe("true");
    await other.destroy(own.containerId);
    await other.close();
  } finally {
    docker(socket, "rm", "-f", `mesos-${foreign.containerId}`);
  }
});

test("a kill during a pull fails the launch immediately", async () => {
  const silent = createServer(() => undefined);
  const port = await new Promise<number>((resolve) => {
    silent.listen(0, "127.0.0.1", () => resolve((silent.address() as { port: number }).port));
  });
  const sockets = new Set<Socket>();
  silent.on("connection", (connection) => sockets.add(connection));
  const spec = world.command("true", {}, { image: `127.0.0.1:${port}/slow` });
  const steps: string[] = [];
  const launched = containerizer.launch(spec, 1, (step) => void steps.push(step.kind));
  await expect.poll(() => steps).toContain("pulling");
  await containerizer.kill(spec.containerId, "SIGTERM");
  expect(await launched).toMatchObject({ kind: "failed", message: "the container was killed while its image was being pulled" });
  expect(steps).toEqual(["pulling"]);
  for (const connection of sockets) connection.destroy();
  silent.close();
});

test("recovery treats a created container as never started, and a removed one as gone", async () => {
  const [created, removed, refetched] = [world.command("x"), world.command("sleep 3600"), world.command("x")];
  docker(socket, "create", "--name", `mesos-${created.containerId}`, shellImage, "sleep", "3600");
  await start(removed);
  docker(socket, "rm", "-f", `mesos-${removed.containerId}`);
  const other = await world.make();
  const found = await other.recover([created, removed, refetched]);
  expect([created, removed, refetched].map((spec) => found.get(spec.containerId)?.kind)).toEqual([
    "neverStarted",
    "gone",
    "neverStarted",
  ]);
  expect(docker(socket, "ps", "-aq", "--filter", `name=mesos-${created.containerId}`)).toBe("");
  expect((await other.launch({ ...created, command: { kind: "shell", value: "true" } }, 2)).kind).toBe("started");
  await other.destroy(created.containerId);
  await other.close();
});

test("without an engine, the error names the socket and the flag", async () => {
  const other = await world.make({ socketPath: `${world.directory}/no.sock` });
  await expect(other.checkEngine()).rejects.toThrow(
    `cannot reach the Docker Engine at ${world.directory}/no.sock: the socket does not exist; start it, or set --docker_socket`,
  );
  expect(await other.launch(world.command("true"), 1)).toMatchObject({
    kind: "failed",
    message: expect.stringContaining("--docker_socket"),
  });
  await other.close();
});

test("leaves no containers in the engine", () => {
  expect(world.names()).toEqual([]);
});

function freePort(): Promise<number> {
  return new Promise((resolve) => {
    const server = createServer().listen(0, "127.0.0.1", () => {
      const { port } = server.address() as { port: number };
      server.close(() => resolve(port));
    });
  });
}

async function eventually<T>(attempt: () => Promise<T>): Promise<T> {
  for (let tries = 0; ; tries++) {
    try {
      return await attempt();
    } catch (error) {
      if (tries > 100) throw error;
      await sleep(50);
    }
  }
}
