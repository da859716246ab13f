// `build:` in a cluster of two machines: `old` has Debian's Docker, and `current` has BuildKit and the containerd image store, which
// gives the same image another ID. Each machine runs a service, and acts as the laptop in turn.
// @module-tag slow
import { copyFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { containerdStoreFlag, currentDockerPrograms } from "../docker/current-docker.ts";
import { importImage } from "../docker/image.ts";
import { eventually } from "../support/eventually.ts";
import { openTestMachines, parseInitOutput, type TestMachine, type TestMachines } from "../support/machines/cluster-machines.ts";
import { onMachineWith } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";

const programs = ["docker", "zookeeper", "wireguard", "busybox", "registry", "micromamba", "dpkg"] as const;
const { beforeAll, afterAll } = onMachineWith("root", "netns", "cgroups", ...programs);
const names = ["old", "current"] as const;
const step = { retry: 0, timeout: 600_000 };
let scratch: ReturnType<typeof scratchDir>;
let machines: TestMachines<(typeof names)[number]>;
let old: TestMachine, current: TestMachine;

beforeAll(async () => {
  scratch = scratchDir("current-docker");
  const mounts = { current: { "/run/current-docker": currentDockerPrograms() } };
  machines = await openTestMachines({ directory: scratch.path, names, mounts });
  ({ old, current } = machines.byName);
  await current.run("ln -s /run/current-docker/* /run/npm/bin; mkdir .docker; ln -s /run/current-docker .docker/cli-plugins");
  for (const machine of [old, current]) {
    await machine.run("ip route add default dev eth0");
    await machine.install();
    const socket = await machine.startEngine(machine === current ? containerdStoreFlag : undefined);
    importImage(socket, "box", { programs: ["/bin/busybox", "/bin/sh"] });
  }
  expect(await current.run("docker info")).toMatch(/buildx[^]*io\.containerd\.snapshotter/);
  const { agentToken, login, password } = parseInitOutput(await old.setUp("init"));
  await current.setUp(`join ${agentToken}`);
  await current.run(`echo ${password} | ${login} --user admin --password-stdin`);
}, step.timeout);

afterAll(async () => {
  await machines.close();
  scratch.remove();
});

function writeProject(laptop: TestMachine, base: string, version: string): void {
  const services = names.map(
    (name) => `  on-${name}: { build: app, init: true, x-mesolite: { constraints: [[machine, IS, ${name}]] } }\n`,
  );
  laptop.write("compose.yaml", `name: shop\nservices:\n${services.join("")}`);
  laptop.write("app/version", version);
  // Only BuildKit has --mount.
  const copy = "RUN --mount=target=/source /bin/busybox cp /source/version /";
  laptop.write("app/Dockerfile", `FROM ${base}\n${copy}\nCMD ["/bin/busybox", "sleep", "9999"]\n`);
}

const buildBase = (laptop: TestMachine, text: string): Promise<string> =>
  laptop.run(`printf 'FROM box\\nRUN echo ${text} > /base' | docker build --tag base -`);
const onBoth = (lines: string): Promise<string[]> => Promise.all([old, current].map((machine) => machine.run(lines)));
const containers = (): Promise<string[]> => onBoth("docker ps --quiet");

async function expectRunning(text: string): Promise<void> {
  await expect.poll(() => onBoth("docker exec $(docker ps --quiet) /bin/busybox cat /base /version")).toEqual([text, text]);
}

async function expectNoChange(laptop: TestMachine): Promise<void> {
  const before = await containers();
  expect(await laptop.run("mesolite apply")).not.toMatch(/Building|Pushed/);
  expect(await containers()).toEqual(before);
}

describe.each(names)("with the %s Docker on the laptop", step, (name) => {
  test("both engines run the build, and an unchanged source restarts nothing", async () => {
    const laptop = machines.byName[name];
    await buildBase(laptop, name);
    writeProject(laptop, "base", "1");
    expect(await laptop.run("mesolite apply")).toContain("Pushed the image");
    await expectRunning(`${name}\n1`);
    await buildBase(laptop, name);
    await expectNoChange(laptop);
    const before = await containers();
    expect(await laptop.run("mesolite apply --build")).toContain("Building");
    expect(await containers()).toEqual(before);
  });

  test("a changed file sends one layer", async () => {
    writeProject(machines.byName[name], "base", "2");
    expect(await machines.byName[name].run("mesolite apply")).toContain("sent 1 layer ");
    await expectRunning(`${name}\n2`);
  });

  test("a changed local base image is deployed", async () => {
    await buildBase(machines.byName[name], "patched");
    expect(await machines.byName[name].run("mesolite apply")).toContain("Building");
    await expectRunning("patched\n2");
  });
});

test("the other kind of engine builds nothing from the same source and base image", step, async () => {
  await current.run("docker save --output base.tar base");
  copyFileSync(current.pathOf(`${current.home}/base.tar`), old.pathOf(`${old.home}/base.tar`));
  await old.run("docker load --input base.tar");
  await expectNoChange(old);
});

test("a laptop that has not pulled a registry's base image builds nothing", step, async () => {
  const base = "127.0.0.1:5999/base";
  current.write("registry.yaml", 'version: 0.1\nstorage: { inmemory: {} }\nhttp: { addr: "127.0.0.1:5999" }');
  await current.start("exec docker-registry serve registry.yaml").waitForOutput("listening on", 60_000);
  await current.run(`docker tag base ${base}; docker push ${base}; docker rmi base ${base}; docker builder prune -af`);
  await current.run(`docker pull ${base}`);
  for (const laptop of [old, current]) writeProject(laptop, base, "3");
  await current.run("mesolite apply");
  await expectRunning("patched\n3");
  await expectNoChange(old);
});

test("both agents remove unused images, and load one again for a rollback", step, async () => {
  for (const machine of [old, current]) {
    // An agent removes only what it has loaded itself, so these releases come from the other machine.
    const laptop = machine === old ? current : old;
    await buildBase(laptop, "last");
    const deploy = async (version: string): Promise<string> => {
      writeProject(laptop, "base", version);
      await laptop.run("mesolite apply");
      await expectRunning(`last\n${version}`);
      return machine.run("docker inspect --format '{{.Image}}' $(docker ps --quiet)");
    };
    const [unused, used] = [await deploy("4"), await deploy("5")];
    const images = (): Promise<string> => machine.run("docker images --all --quiet --no-trunc");
    expect(await images()).toContain(unused);
    const admin = `admin:${(await current.run(`mesolite user agent-password ${machine.ip}`)).trim()}`;
    await eventually(`${machine.name} removes the image`, async () => {
      await machine.run(`curl -fksS -u ${admin} --json '{"type":"PRUNE_IMAGES"}' https://${machine.ip}:5051/api/v1`);
      return !(await images()).includes(unused);
    });
    expect(await images()).toContain(used);
    await laptop.run("mesolite rollback /shop");
    await expectRunning("last\n4");
  }
});
