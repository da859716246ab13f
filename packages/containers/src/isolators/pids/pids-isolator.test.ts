import type { ContainerSpec } from "@mesolite/base";
import { expect, test } from "vitest";
import { fakeTree, roots } from "../../../test/fake-cgroups.ts";
import { changeLimits, setLimits } from "../../cgroup/cgroup-limits.ts";
import { cgroupsV1 } from "../../cgroup/cgroup-v1.ts";
import { cgroupsV2 } from "../../cgroup/cgroup-v2.ts";
import { planLaunch, type PreparedContainer, recoverLimits } from "../isolator.ts";
import { eventFileOf, pidsIsolator } from "./pids-isolator.ts";
import { pidsLimit } from "./pids-limit.ts";

const prepared = (containerId: string, parent?: string) => ({ spec: { containerId, parent } }) as unknown as PreparedContainer;

test.each([
  ["v1", cgroupsV1, "/cg/pids/mesos/c1", "pids.events"],
  ["v2, since Linux 6.11", cgroupsV2, "/cg/mesos/c1", "pids.events"],
  ["v2, before Linux 6.11", cgroupsV2, "/cg/mesos/c1", "leaf/pids.events"],
])(
  "%s: limits a container together with its nested containers, and reports each tenfold increase in rejected forks",
  async (_, make, directory, events) => {
    const { tree, files } = fakeTree();
    const cgroups = make(roots, tree, ["pids"]);
    const isolator = pidsIsolator(cgroups, 50);
    for (const container of [prepared("c1"), prepared("n1", "c1")]) {
      const plan = await planLaunch([isolator], container);
      if (plan.ok) setLimits(cgroups, container.spec.containerId, plan.value.limits);
    }
    expect(Object.fromEntries(files)).toEqual({ [`${directory}/pids.max`]: "50" });
    const throttleNotice = [0, 0, 1, 9, 10, 99, 2000].map((refused) => {
      files.set(`${directory}/${events}`, `max ${refused}\n`);
      return isolator.throttleNotice?.("c1")?.match(/(\d+) fork/)?.[1];
    });
    expect(throttleNotice).toEqual([undefined, undefined, "1", undefined, "10", undefined, "2000"]);
  },
);

test("applies the current limit after a restart, except to a container that never had one", async () => {
  const { tree, files } = fakeTree();
  const cgroups = cgroupsV1(roots, tree, ["pids"]);
  const isolator = pidsIsolator(cgroups, 50);
  files.set("/cg/pids/mesos/c1/pids.max", "20");
  for (const containerId of ["c1", "older"])
    changeLimits(cgroups, containerId, await recoverLimits([isolator], { containerId } as ContainerSpec, {}));
  expect(Object.fromEntries(files)).toEqual({ "/cg/pids/mesos/c1/pids.max": "50" });
});

test("accepts a number or a percentage of the host's limit", () => {
  const limits = ["4096", "15%", "0.5%", " 100% "].map((text) => pidsLimit(text, 32_768));
  expect(limits.map((limit) => limit.ok && limit.value)).toEqual([4096, 4915, 163, 32_768]);
});

test.each(["", "%", "0", "3", "-1", "1.5", "101%", "0.001%", "many", "1e9", "max"])("rejects the limit %j", (text) => {
  expect(pidsLimit(text, 32_768)).toMatchObject({ ok: false });
});

test.each([
  ["v1", "12:cpu,cpuacct:/docker/c\n8:pids:/docker/c\n0::/x\n", "/cg/pids/docker/c/pids.events"],
  ["v2", "0::/system.slice/docker-c.scope\n", "/cg/system.slice/docker-c.scope/pids.events"],
  ["a process that is gone", undefined, undefined],
])("with cgroup %s, finds the counter of rejected forks through the container's process", (_, text, file) => {
  const paths: string[] = [];
  const read = (path: string) => (paths.push(path), text);
  expect(eventFileOf(7, "/cg", read)).toBe(file);
  expect(paths).toEqual(["/proc/7/cgroup"]);
});
