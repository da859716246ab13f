import { expect, test } from "vitest";
import { fakeTree, roots } from "../../test/fake-cgroups.ts";
import { parsePids } from "./cgroups.ts";
import { cgroupsV1 } from "./cgroup-v1.ts";
import { cgroupsV2 } from "./cgroup-v2.ts";

test("v2: puts processes in the container's leaf and enables controllers in its ancestors", async () => {
  const { tree, directories, files, busy } = fakeTree();
  const cgroups = cgroupsV2(roots, tree);
  cgroups.create("c1");
  expect(Object.fromEntries(files)).toEqual({
    "/cg/cgroup.subtree_control": "+cpu +memory",
    "/cg/mesos/cgroup.subtree_control": "+cpu +memory",
    "/cg/mesos/c1/cgroup.subtree_control": "+cpu +memory",
  });
  expect(cgroups.joins("c1")).toEqual(["/cg/mesos/c1/leaf/cgroup.procs"]);
  cgroups.freeze("c1", true);
  expect(files.get("/cg/mesos/c1/cgroup.freeze")).toBe("1");
  expect(cgroups.pids("c1")).toBeUndefined();
  files.set("/cg/mesos/c1/leaf/cgroup.procs", "12\n13\n");
  expect(cgroups.pids("c1")).toEqual([12, 13]);
  busy.add("/cg/mesos/c1/leaf"); // Simulates a process that is still exiting.
  expect(await cgroups.remove("c1")).toBe(true);
  expect(directories.has("/cg/mesos/c1")).toBe(false);
});

test.each([
  ["v1", cgroupsV1, "/cg/freezer/mesos/c1"],
  ["v2", cgroupsV2, "/cg/mesos/c1/leaf"],
])("%s: child cgroups created by a task count as part of its container and are removed with it", async (_version, make, home) => {
  const { tree, directories, files } = fakeTree();
  const cgroups = make(roots, tree);
  cgroups.create("c1");
  cgroups.create("c10");
  tree.mkdir(`${home}/a/b`);
  for (const [path, pid] of [
    [home, 1],
    [`${home}/a`, 2],
    [`${home}/a/b`, 3],
  ] as const)
    files.set(`${path}/cgroup.procs`, `${pid}\n`);
  expect(cgroups.pids("c1")).toEqual([1, 2, 3]);
  expect(await cgroups.remove("c1")).toBe(true);
  expect([...directories].filter((path) => /\/c1(\/|$)/.test(path))).toEqual([]);
  expect([...directories].some((path) => path.endsWith("/c10"))).toBe(true);
});

test.each([
  ["v1", cgroupsV1, "/cg/freezer/mesos/c1", "/cg/freezer/mesos/c1/mesos/n1"],
  ["v2", cgroupsV2, "/cg/mesos/c1/leaf", "/cg/mesos/c1/mesos/n1/leaf"],
])("%s: a nested container's cgroup is inside its parent's and has its own processes", async (_version, make, outer, inner) => {
  const { tree, directories, files } = fakeTree();
  const cgroups = make(roots, tree);
  cgroups.create("c1");
  cgroups.nest("n1", "c1");
  cgroups.create("n1");
  files.set(`${outer}/cgroup.procs`, "1\n");
  files.set(`${inner}/cgroup.procs`, "2\n");
  expect([cgroups.pids("c1"), cgroups.pids("n1"), cgroups.count("c1").processes]).toEqual([[1], [2], 2]);
  expect(cgroups.nestedIn("c1")).toEqual(["n1"]);
  expect(await cgroups.remove("n1")).toBe(true);
  expect([...directories].some((path) => path.endsWith("/n1"))).toBe(false);
  expect(cgroups.nestedIn("c1")).toEqual([]);
});

test("v2: cgroups that enable controllers for a nested container contain no processes", () => {
  const { tree, files } = fakeTree();
  const cgroups = cgroupsV2(roots, tree);
  cgroups.create("c1");
  cgroups.nest("n1", "c1");
  cgroups.create("n1");
  const inner = [...files.keys()].map((path) => path.replace("/cgroup.subtree_control", ""));
  expect(inner).toContain("/cg/mesos/c1/mesos");
  for (const id of ["c1", "n1"])
    for (const joined of cgroups.joins(id)) expect(inner).not.toContain(joined.replace("/cgroup.procs", ""));
});

test("v1: one directory per controller", async () => {
  const { tree, directories } = fakeTree();
  const cgroups = cgroupsV1(roots, tree);
  cgroups.create("c1");
  expect(cgroups.joins("c1")).toHaveLength(4);
  await cgroups.remove("c1");
  expect([...directories].filter((path) => path.endsWith("c1"))).toEqual([]);
});

test("v1: with the pids controller, the freezer is unused and a container being killed cannot fork", async () => {
  const { tree, files } = fakeTree();
  const cgroups = cgroupsV1(roots, tree, ["pids"]);
  cgroups.create("c1");
  expect(cgroups.joins("c1").map((file) => file.split("/")[2])).toEqual(["cpu", "cpuacct", "memory", "pids"]);
  files.set("/cg/pids/mesos/c1/cgroup.procs", "7\n");
  expect([cgroups.exists("c1"), cgroups.pids("c1"), cgroups.list()]).toEqual([true, [7], ["c1"]]);
  cgroups.freeze("c1", true);
  cgroups.freeze("c1", false);
  expect(files.get("/cg/pids/mesos/c1/pids.max")).toBe("0");
});

test("v1: controllers that share a mount are joined once", async () => {
  const { tree, directories } = fakeTree();
  const mounts = { cpu: "cpu,cpuacct", cpuacct: "cpu,cpuacct" };
  const cgroups = cgroupsV1({ ...roots, mounts }, tree);
  cgroups.create("c1");
  expect(cgroups.joins("c1").map((file) => file.split("/")[2])).toEqual(["cpu,cpuacct", "memory", "freezer"]);
  expect(await cgroups.remove("c1")).toBe(true);
  expect([...directories].filter((path) => path.endsWith("/c1"))).toEqual([]);
});

test.each([
  ["without pids", [], ["pids"]],
  ["with pids", ["pids"], []],
] as const)(
  "v1: a container started by an agent %s is found, joined and removed by an agent with the opposite setting",
  async (_, old, now) => {
    const { tree, directories, files } = fakeTree();
    cgroupsV1(roots, tree, old).create("c1");
    for (const path of directories) if (path.endsWith("/c1")) files.set(`${path}/cgroup.procs`, "7\n");
    const cgroups = cgroupsV1(roots, tree, now);
    expect([cgroups.exists("c1"), cgroups.pids("c1"), cgroups.count("c1").processes]).toEqual([true, [7], 1]);
    expect(cgroups.joins("c1")).toHaveLength(4);
    expect(await cgroups.remove("c1")).toBe(true);
    expect([...directories].filter((path) => path.endsWith("/c1"))).toEqual([]);
  },
);

test("v2: enables additional controllers under their v2 names", () => {
  const { tree, files } = fakeTree();
  cgroupsV2(roots, tree, ["pids", "blkio"]).create("c1");
  expect(new Set(files.values())).toEqual(new Set(["+cpu +memory +pids +io"]));
});

test("ignores processes of another pid namespace, which appear as pid 0", () => {
  expect(parsePids("5\n0\n6\n")).toEqual([5, 6]);
});
