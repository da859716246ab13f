/** The Docker containerizer on Podman's Docker-compatible socket. */
import { toolEnv } from "@mesolite/host-network";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { describe, expect, onTestFinished, test } from "vitest";
import { docker } from "../../../tests/docker/image.ts";
import { addNetns, type Netns } from "../../../tests/support/machines/netns.ts";
import { type PrivatePodman, startPrivatePodman } from "../../../tests/docker/private-podman.ts";
import { onMachineWith } from "../../../tests/support/needs.ts";
import type { DockerContainerizer } from "../src/docker/docker-containerizer.ts";
import { testKeptFiles } from "./docker-kept-files.ts";
import { testUsers } from "./docker-users.ts";
import { testVolumes } from "./docker-volumes.ts";
import { dockerWorld, type DockerWorld } from "./docker-world.ts";
import { FakeLeaseServer } from "./fake-lease-server.ts";
import { killLogWriter } from "./task-output.ts";
import { launched, nestedIn, runToExit } from "./run-to-exit.ts";

let shared: string;
let netns: Netns;
let podman: PrivatePodman;
let world: DockerWorld;
let containerizer: DockerContainerizer;

const { beforeAll, afterAll } = onMachineWith("podman", "netns");
beforeAll(async () => {
  // This Podman has its own mount namespace, which receives the agent's mounts only below a shared one.
  shared = mkdtempSync("/tmp/mesolite-podman-");
  chmodSync(shared, 0o755);
  execFileSync("mount", ["--bind", "--make-shared", shared, shared]);
  netns = addNetns();
  podman = await startPrivatePodman({ netns: netns.name });
  world = dockerWorld(podman.socket, shared);
  containerizer = await world.make({ switchUser: true });
  await containerizer.recover([]);
});
afterAll(async () => {
  try {
    await containerizer?.close();
    world?.remove();
  } finally {
    await podman?.stop();
    netns?.remove();
    execFileSync("umount", ["--lazy", shared]);
    rmSync(shared, { recursive: true });
  }
});

const sandbox = "/mnt/mesos/sandbox";

test("output reaches the sandbox byte for byte on both streams", async () => {
  const input = randomBytes(2_000_000);
  const spec = world.command(`cat ${sandbox}/input; cat ${sandbox}/input >&2`);
  mkdirSync(spec.sandboxDir, { recursive: true });
  writeFileSync(`${spec.sandboxDir}/input`, input);
  await runToExit(containerizer, spec);
  expect(["stdout", "stderr"].map((name) => readFileSync(`${spec.sandboxDir}/${name}`).equals(input))).toEqual([true, true]);
});

test("a launch fails, instead of getting an empty directory, if Podman does not see the mount of a subpath", async () => {
  const parent = `${shared}/private`;
  mkdirSync(parent);
  execFileSync("mount", ["--bind", "--make-private", parent, parent]);
  const own = await world.make({ runtimeDir: `${parent}/run` });
  onTestFinished(() => own.close());
  const root = `${parent}/volume`;
  mkdirSync(`${root}/a`, { recursive: true });
  const mount = { hostPath: `${root}/a`, persistentRoot: root, subPath: "a", containerPath: "/sub", readOnly: false };
  await expect(runToExit(own, world.command("echo row > /sub/table", {}, { volumes: [mount] }))).rejects.toThrow(
    /not a directory/i,
  );
});

test("the containers of a pod share its network, with the address from the parameter mac-address", async () => {
  const parameters = [{ key: "mac-address", value: "92:d0:c6:0a:29:33" }];
  const pod = await launched(containerizer, world.command("", { command: { kind: "none" } }, { network: "BRIDGE", parameters }));
  const member = nestedIn(pod, world.command("cat /sys/class/net/eth0/address", {}, { network: "BRIDGE" }));
  expect(await runToExit(containerizer, member)).toBe("92:d0:c6:0a:29:33\n");
  await containerizer.destroy(pod.containerId);
});

test("a restarted agent finds a running container, checks it, and reports its exit code", async () => {
  const spec = await launched(containerizer, world.command("trap 'exit 7' TERM; echo ready; sleep 3600 & wait"));
  await expect.poll(() => readFileSync(`${spec.sandboxDir}/stdout`, "utf8")).toBe("ready\n");
  await containerizer.close();
  containerizer = await world.make({ switchUser: true });
  expect((await containerizer.recover([spec])).get(spec.containerId)).toMatchObject({ kind: "running" });
  const probe = { kind: "command", command: { kind: "shell", value: "exit 3" }, environment: {}, sandboxDir: sandbox } as const;
  expect(await containerizer.runProbe(spec.containerId, probe, 20_000)).toMatchObject({ exitCode: 3 });
  const exited = new Promise((resolve) => containerizer.onExit(resolve));
  await containerizer.kill(spec.containerId, "SIGTERM");
  expect(await exited).toMatchObject({ exit: { kind: "exited", code: 7 } });
  await containerizer.destroy(spec.containerId);
});

test("a container that exits while the agent and the log writer are down keeps its exit code and its output", async () => {
  const spec = await launched(containerizer, world.command(`until [ -e ${sandbox}/go ]; do sleep 0.05; done; echo last; exit 5`));
  await containerizer.close();
  await killLogWriter(world.directory, { withShell: true });
  writeFileSync(`${spec.sandboxDir}/go`, "");
  docker(podman.socket, "wait", `mesos-${spec.containerId}`);
  containerizer = await world.make({ switchUser: true });
  expect((await containerizer.recover([spec])).get(spec.containerId)).toMatchObject({ kind: "exited", exit: { code: 5 } });
  expect(readFileSync(`${spec.sandboxDir}/stdout`, "utf8")).toBe("last\n");
  await containerizer.destroy(spec.containerId);
});

test("a pod on the cluster network gets its interface and its port mappings from the agent", async () => {
  const dir = world.directory;
  // The agent's tools must change Podman's network namespace, and not that of this process.
  for (const tool of ["ip", "nft"]) {
    const enter = `[ /proc/self/ns/net -ef /proc/${process.pid}/ns/net ] && prefix="${netns.prefix.join(" ")}"`;
    writeFileSync(`${dir}/${tool}`, `#!/bin/sh\nPATH=/usr/sbin:/usr/bin\n${enter}\nexec $prefix ${tool} "$@"\n`, { mode: 0o755 });
  }
  const { PATH } = toolEnv;
  toolEnv.PATH = `${dir}:${PATH}`;
  const server = new FakeLeaseServer();
  await server.listen(`${dir}/leases`);
  onTestFinished(async () => {
    toolEnv.PATH = PATH;
    await server.close();
  });
  const rules = (): string => execFileSync("ip", ["netns", "exec", netns.name, "nft", "list", "ruleset"], { encoding: "utf8" });
  execFileSync("ip", ["-n", netns.name, "link", "add", "ml0", "up", "type", "bridge"]);
  writeFileSync(`${dir}/resolv.conf`, "nameserver 10.89.1.1\n");
  const addresses = { range: "10.89.0.0/16", subnet: "10.89.1.0/24", machines: [] };
  const current = { ...addresses, mtu: 1400, bridge: "ml0", leaseSocket: `${dir}/leases`, isolation: true, isReady: true };
  await containerizer.close();
  containerizer = await world.make({
    switchUser: true,
    resolverDir: dir,
    clusterNetwork: { current, sourceFor: () => undefined },
  });
  await containerizer.recover([]);

  const user = { network: "USER", userNetwork: "a" } as const;
  const portMappings = [{ hostPort: 31_000, containerPort: 80, protocol: "tcp" }] as const;
  const settings = { ...user, networks: [{ name: "a", id: "/a", labels: [] }], portMappings };
  const pod = await launched(containerizer, world.command("", { command: { kind: "none" } }, settings));
  const show = "cat /sys/class/net/eth0/address /etc/resolv.conf /proc/net/fib_trie";
  expect(await runToExit(containerizer, nestedIn(pod, world.command(show, {}, user)))).toMatch(
    /^02:aa:00:00:00:10\nnameserver 10\.89\.1\.1\n.* 10\.89\.1\.10\n/s,
  );
  expect(rules()).toContain("tcp dport 31000 dnat to 10.89.1.10:80");
  await containerizer.destroy(pod.containerId);
  expect(rules()).not.toContain("10.89.1.10");
  expect(server.leases.size).toBe(0);
  expect(await runToExit(containerizer, world.command(show, {}, settings))).toContain("10.89.1.11");
});

describe("users", () => testUsers(() => ({ socket: podman.socket, world, containerizer })));
describe("kept files", () => testKeptFiles(() => ({ socket: podman.socket, world, containerizer })));
describe("volumes", () => testVolumes(() => ({ socket: podman.socket, world, containerizer })));
