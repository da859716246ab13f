/** One isolator changes the launch of real tasks under both containerizers. */
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type CheckProbe, ok } from "@mesolite/base";
import { afterEach, describe, expect, test } from "vitest";
import { addNetns, type Netns } from "../../../tests/support/machines/netns.ts";
import { type PrivateDockerd, startPrivateDockerd } from "../../../tests/docker/private-dockerd.ts";
import { onMachineWith } from "../../../tests/support/needs.ts";
import type { Isolator } from "../src/isolators/isolator.ts";
import type { LaunchPlan } from "../src/launch-plan.ts";
import type { Containerizer } from "../src/containerizer.ts";
import { type DockerWorld, dockerWorld } from "./docker-world.ts";
import { type ProcessWorld, processWorld } from "./process-world.ts";
import { runToExit } from "./run-to-exit.ts";

const { beforeAll, afterAll } = onMachineWith("docker", "netns");
let directory: string;
let netns: Netns;
let engine: PrivateDockerd | undefined;
let worlds: { readonly mesos: ProcessWorld; readonly docker: DockerWorld } | undefined;
const opened: Containerizer[] = [];

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "mesolite-plan-"));
  for (const name of ["source", "mounted"]) mkdirSync(`${directory}/${name}`);
  writeFileSync(`${directory}/source/file`, "from the mount\n");
  writeFileSync(`${directory}/device`, "");
  netns = addNetns();
  engine = await startPrivateDockerd({ netns: netns.name });
  worlds = { mesos: processWorld({ switchUser: false }), docker: dockerWorld(engine.socket) };
});
afterEach(async () => {
  for (const containerizer of opened.splice(0)) await containerizer.close();
});
afterAll(async () => {
  for (const world of Object.values(worlds ?? {})) world.remove();
  await engine?.stop();
  netns.remove();
  rmSync(directory, { recursive: true });
});

type Name = "mesos" | "docker";

async function open(name: Name, part: Partial<LaunchPlan>, hooks: Isolator = {}): Promise<Containerizer> {
  const isolator: Isolator = { prepare: () => ok(part), ...hooks };
  const containerizer = await (name === "mesos" ? worlds!.mesos.make([isolator]) : worlds!.docker.make({}, [isolator]));
  opened.push(containerizer);
  return containerizer;
}

function accelerator(): Partial<LaunchPlan> {
  return {
    env: { FROM_ISOLATOR: "yes", OVERRIDDEN: "isolator" },
    mounts: [{ hostPath: `${directory}/source`, containerPath: `${directory}/mounted`, readOnly: true }],
    devices: [{ hostPath: "/dev/zero", containerPath: `${directory}/device` }],
  };
}

describe.each(["mesos", "docker"] as const)("%s containerizer", (name) => {
  test("the environment, mount and device of an isolator reach the task, and not the host", async () => {
    const script = [
      "echo $FROM_ISOLATOR $OVERRIDDEN",
      `cat ${directory}/mounted/file`,
      `(: > ${directory}/mounted/new) 2> /dev/null || echo read-only`,
      `head -c 3 ${directory}/device`,
    ].join("; ");
    const spec = worlds![name].command(script, { environment: { OVERRIDDEN: "task" } });
    expect(await runToExit(await open(name, accelerator()), spec)).toBe("yes task\nfrom the mount\nread-only\n\0\0\0");
    expect(readFileSync("/proc/self/mountinfo", "utf8")).not.toContain(`${directory}/mounted`);
  });

  test("checks see the plan after an agent restart, and the isolator is called at each step", async () => {
    const calls: string[] = [];
    const hooks: Isolator = {
      started: (_spec, { pid = 0 }) => void calls.push(`started ${pid > 0}`),
      recover: (_spec, { pid = 0 }) => void calls.push(`recover ${pid > 0}`),
      update: (_id, { cpus }) => void calls.push(`update ${cpus}`),
      release: () => void calls.push("release"),
    };
    const part = { ...accelerator(), namespaces: { network: { kind: "new" } }, addresses: ["127.0.0.77"] } as const;
    const spec = worlds![name].command("sleep 1000");
    const first = await open(name, part, hooks);
    expect(await first.launch(spec, 1)).toMatchObject({ kind: "started", networkInfo: { ipAddresses: ["127.0.0.77"] } });
    await opened.pop()?.close();
    const second = await open(name, {}, hooks);
    const found = (await second.recover([spec])).get(spec.containerId);
    const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.77");
    try {
      await once(server, "listening");
      const { port } = server.address() as AddressInfo;
      const tcp = await second.runProbe(spec.containerId, { kind: "tcp", host: "127.0.0.1", port }, 20_000);
      expect(tcp).toMatchObject({ connected: true });
      const pid = found?.kind === "running" ? found.pid : undefined;
      expect(readlinkSync(`/proc/${pid}/ns/net`)).not.toBe(readlinkSync("/proc/self/ns/net"));
      const value = `[ "$FROM_ISOLATOR" = yes ] && [ -f ${directory}/mounted/file ] && [ -c ${directory}/device ]`;
      const check: CheckProbe = {
        kind: "command",
        command: { kind: "shell", value },
        environment: {},
        sandboxDir: spec.sandboxDir,
      };
      expect(await second.runProbe(spec.containerId, check, 20_000)).toMatchObject({ exitCode: 0 });
      await second.updateResources(spec.containerId, { cpus: 0.2, memMiB: 64 });
    } finally {
      server.close();
      await second.destroy(spec.containerId);
    }
    expect(calls).toEqual(["started true", "recover true", "update 0.2", "release"]);
  });

  test("a container is killed for the limit that an isolator reports", async () => {
    const limitation = { reason: "REASON_CONTAINER_LIMITATION", message: "GPU memory limit exceeded" } as const;
    const containerizer = await open(name, {}, { limitation: () => limitation });
    const exited = new Promise((resolve) => containerizer.onExit(resolve));
    await runToExit(containerizer, worlds![name].command("sleep 1000"));
    expect(await exited).toMatchObject({ limitation });
  });

  test("a missing device fails the launch, and the isolator is released", async () => {
    const released: string[] = [];
    const devices = [{ hostPath: `${directory}/missing`, containerPath: `${directory}/missing` }];
    const containerizer = await open(name, { devices }, { release: (id) => void released.push(id) });
    const spec = worlds![name].command("true");
    const message = `an isolator requires ${directory}/missing, which does not exist on the agent`;
    expect(await containerizer.launch(spec, 1)).toMatchObject({ kind: "failed", message });
    expect(released).toEqual([spec.containerId]);
  });
});

test("a process container joins a network namespace by its path, and a Docker launch fails", async () => {
  const path = `/run/netns/${netns.name}`;
  const part = { namespaces: { network: { kind: "join", path } } } as const;
  const sameNamespace = worlds!.mesos.command(`[ /proc/self/ns/net -ef ${path} ] && echo joined`);
  expect(await runToExit(await open("mesos", part), sameNamespace)).toBe("joined\n");
  expect(await (await open("docker", part)).launch(worlds!.docker.command("true"), 1)).toMatchObject({
    kind: "failed",
    message: `an isolator requires the network namespace ${path}, but Docker cannot join a namespace by its path`,
  });
});

test.each<[string, () => Partial<LaunchPlan>]>([
  ["requires a pids limit, but this agent does not use cgroups", () => ({ limits: { pids: 10 } })],
  [
    "that mount point does not exist on the agent",
    () => ({ mounts: [{ hostPath: directory, containerPath: `${directory}/missing`, readOnly: false }] }),
  ],
])("a process launch fails: %s", async (message, part) => {
  const outcome = await (await open("mesos", part())).launch(worlds!.mesos.command("true"), 1);
  expect(outcome).toMatchObject({ kind: "failed", message: expect.stringContaining(message) });
});
