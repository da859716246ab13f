// Tests the test machines themselves. `npm run test:debian -- suite` runs this file with cgroup v2.
// @module-tag slow
import { existsSync, readFileSync } from "node:fs";
import { expect, onTestFailed, test } from "vitest";
import { importImage } from "../../docker/image.ts";
import { cgroupPath, cgroupVersion } from "../cgroups.ts";
import { onMachineWith } from "../needs.ts";
import { scratchDir } from "../scratch.ts";
import { openTestMachines, type TestMachine, type TestMachines } from "./cluster-machines.ts";

const { beforeAll, afterAll } = onMachineWith("root", "netns", "cgroups", "docker", "zookeeper", "busybox");
const step = { retry: 0, timeout: 600_000 };
let scratch: ReturnType<typeof scratchDir>;
let machines: TestMachines<"a">;
let a: TestMachine;

beforeAll(async () => {
  scratch = scratchDir("machines");
  machines = await openTestMachines({ directory: scratch.path, names: ["a"], diskGiB: 4 });
  a = machines.byName.a;
  await a.install();
  importImage(await a.startEngine(), "box", { programs: ["/bin/busybox", "/bin/sh"] });
}, step.timeout);

afterAll(async () => {
  await machines.close();
  scratch.remove();
});

test("the agent from init enforces the memory limits of a command and a container", step, async () => {
  onTestFailed(() => console.log(machines.logTails()));
  expect(await a.setUp("init")).not.toContain("not enforced");
  for (const image of ["", "--image box"]) {
    const hog = `mesolite run ${image} --cpus 1 --mem 32 -- /bin/busybox dd if=/dev/zero of=/dev/null bs=200M count=1`;
    await expect(a.run(hog)).rejects.toThrow(/memory limit/i);
  }
  for (const name of ["mesos", "docker"]) expect(existsSync(cgroupPath("memory", `${a.host.netns}/${name}`)), name).toBe(true);
});

test("a power cut kills a frozen container, removes the cgroups and loses unsynchronized writes", step, async () => {
  const id = (await a.run("docker run --detach --network none box /bin/busybox sleep 999")).trim();
  await a.run(`docker pause ${id}`);
  const root = cgroupPath("freezer", a.host.netns);
  const state = readFileSync(`${root}/docker/${id}/${cgroupVersion === 2 ? "cgroup.events" : "freezer.state"}`, "utf8");
  expect(state).toMatch(/frozen 1|FROZEN/);
  await a.run("cd /var/lib/mesolite; echo kept > note; sync note .; echo lost >> note");
  await a.powerOff();
  expect(existsSync(root)).toBe(false);
  await a.boot();
  expect(await a.run("cat /var/lib/mesolite/note")).toBe("kept\n");
  await a.startEngine();
  expect(await a.run("docker run --rm box /bin/busybox echo up")).toBe("up\n");
});

test("the memory limit of a machine applies to its commands", step, async () => {
  for (const mib of [1_000, 300]) {
    a.limitMemory(mib);
    expect(await a.run("cat /proc/meminfo")).toMatch(new RegExp(`^MemTotal: +${mib * 1024} kB`));
  }
  const allocate = (mib: number): string => `dd if=/dev/zero of=/dev/null bs=${mib}M count=1 status=none`;
  expect(await a.run(`${allocate(50)}; ${allocate(400)} || echo status $?`)).toContain("status 137");
});
