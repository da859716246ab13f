import { expect, test } from "vitest";
import { fakeTree, roots } from "../../../test/fake-cgroups.ts";
import { cgroupsV1 } from "../../cgroup/cgroup-v1.ts";
import { cgroupsV2 } from "../../cgroup/cgroup-v2.ts";
import { memoryBytes } from "../../cgroup/cgroup-limits.ts";
import { memoryIsolator } from "./memory-isolator.ts";

test.each([
  [
    "the container's limit (v2)",
    cgroupsV2,
    { "/cg/mesos/c1/memory.events": "oom 1\noom_kill 1\n", "/cg/mesos/c1/memory.events.local": "oom 1\n" },
    true,
  ],
  ["the host (v2)", cgroupsV2, { "/cg/mesos/c1/memory.events": "max 0\noom 0\noom_kill 1\n" }, false],
  [
    "a limit that the task set itself (v2)",
    cgroupsV2,
    { "/cg/mesos/c1/memory.events": "oom 1\noom_kill 1\n", "/cg/mesos/c1/memory.events.local": "oom 0\n" },
    false,
  ],
  [
    "the container's limit (v1)",
    cgroupsV1,
    { "/cg/memory/mesos/c1/memory.oom_control": "under_oom 0\noom_kill 1\n", "/cg/memory/mesos/c1/memory.failcnt": "9\n" },
    true,
  ],
  [
    "the host (v1)",
    cgroupsV1,
    { "/cg/memory/mesos/c1/memory.oom_control": "under_oom 0\noom_kill 1\n", "/cg/memory/mesos/c1/memory.failcnt": "0\n" },
    false,
  ],
  ["nothing (v1)", cgroupsV1, { "/cg/memory/mesos/c1/memory.oom_control": "under_oom 0\noom_kill 0\n" }, false],
] as const)("terminates a container only for its own limit, given an OOM kill caused by %s", (_name, make, contents, ended) => {
  const { tree, files } = fakeTree();
  for (const [path, text] of Object.entries(contents)) files.set(path, text);
  expect(memoryIsolator(make(roots, tree), () => []).limitation?.("c1") !== undefined).toBe(ended);
});

test.each([
  [
    "its own limit",
    [
      { victimOf: "c1", limitOf: undefined },
      { victimOf: "n1", limitOf: "c1" },
    ],
    true,
  ],
  [
    "the host, twice",
    [
      { victimOf: "c1", limitOf: undefined },
      { victimOf: "n1", limitOf: undefined },
    ],
    false,
  ],
  [
    "the nested container's limit and the host",
    [
      { victimOf: "c1", limitOf: undefined },
      { victimOf: "n1", limitOf: "n1" },
    ],
    false,
  ],
  ["a kill that is no longer in the log", [{ victimOf: "c1", limitOf: undefined }], true],
])("v1: if a container has hit its limit before, the kernel log decides which limit caused the kill: %s", (_, kills, ended) => {
  const { tree, files } = fakeTree();
  const cgroups = cgroupsV1(roots, tree);
  cgroups.nest("n1", "c1");
  files.set("/cg/memory/mesos/c1/memory.failcnt", "9\n");
  for (const path of ["c1", "c1/mesos/n1"]) files.set(`/cg/memory/mesos/${path}/memory.oom_control`, "under_oom 0\noom_kill 1\n");
  const others = [
    { victimOf: "c2", limitOf: "c2" },
    { victimOf: "c2", limitOf: undefined },
  ];
  expect(memoryIsolator(cgroups, () => [...others, ...kills]).limitation?.("c1") !== undefined).toBe(ended);
});

test("the message contains the limit, the peak usage and the kernel's statistics", () => {
  const { tree, files } = fakeTree();
  const at = (name: string, text: string) => files.set(`/cg/mesos/c1/${name}`, text);
  at("memory.events", "low 0\nhigh 0\nmax 7\noom 1\noom_kill 2\n");
  at("memory.max", `${2 ** 25}\n`);
  at("memory.peak", `${2 ** 25}\n`);
  at("memory.stat", "anon 1000\nfile 5\n");
  expect(memoryIsolator(cgroupsV2(roots, tree)).limitation?.("c1")).toEqual({
    reason: "REASON_CONTAINER_LIMITATION_MEMORY",
    message: "Memory limit exceeded: Requested: 32MB Maximum Used: 32MB\n\nMEMORY STATISTICS:\nanon 1000\nfile 5\n",
  });
});

test("raises a tiny limit to the minimum that a shell needs", () => {
  expect(memoryBytes(1)).toBe(32 * 2 ** 20);
});
