import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ContainerSpec } from "@mesolite/base";
import { expect, onTestFinished, test } from "vitest";
import { fakeTree, roots } from "../../../test/fake-cgroups.ts";
import { cgroupsV1 } from "../../cgroup/cgroup-v1.ts";
import { cgroupsV2 } from "../../cgroup/cgroup-v2.ts";
import type { MeasuredContainer, PreparedContainer } from "../isolator.ts";
import { blkioIsolator } from "./blkio-isolator.ts";
import { ioLimit } from "./io-limit.ts";

const measured = { containerId: "c1" } as MeasuredContainer;
const spec = { containerId: "c1", cpus: 20 } as ContainerSpec;

test("v1: reports I/O per device and in total, and sets no limits", () => {
  const { tree, files } = fakeTree();
  const isolator = blkioIsolator(cgroupsV1(roots, tree, ["blkio"]), undefined);
  void isolator.prepare?.({ spec } as PreparedContainer);
  expect([...files]).toEqual([]);
  expect(isolator.usage?.(measured)).toEqual({});
  files.set("/cg/blkio/mesos/c1/blkio.throttle.io_serviced", "8:0 Read 2\n8:0 Write 1\nTotal 3\n");
  files.set("/cg/blkio/mesos/c1/blkio.throttle.io_service_bytes", "8:0 Read 8192\n8:0 Write 512\nTotal 8704\n");
  expect(isolator.usage?.(measured)).toEqual({
    transfers: [
      { device: [8, 0], requests: { read: 2, write: 1 }, bytes: { read: 8192, write: 512 } },
      { requests: { total: 3 }, bytes: { total: 8704 } },
    ],
  });
});

test("v2: reports I/O, sets a weight from cpus if the kernel supports it, and applies a configured limit", () => {
  const { tree, files } = fakeTree();
  const isolator = blkioIsolator(cgroupsV2(roots, tree, ["blkio"]), "8:0 wbps=1000");
  files.set("/cg/mesos/c1/io.stat", "8:0 rbytes=8192 wbytes=512 rios=2 wios=1 dbytes=0 dios=0\n8:16 \n");
  files.set("/cg/mesos/c1/io.bfq.weight", "default 100\n");
  void isolator.prepare?.({ spec } as PreparedContainer);
  const written = ["io.bfq.weight", "io.weight", "io.max"].map((file) => files.get(`/cg/mesos/c1/${file}`));
  expect(written).toEqual(["default 1000", undefined, "8:0 wbps=1000"]);
  expect(isolator.usage?.(measured)).toEqual({
    transfers: [
      {
        device: [8, 0],
        requests: { read: 2, write: 1, discard: 0, total: 3 },
        bytes: { read: 8192, write: 512, discard: 0, total: 8704 },
      },
    ],
  });
  isolator.update?.("c1", { cpus: 2, memMiB: 1 });
  expect(files.get("/cg/mesos/c1/io.bfq.weight")).toBe("default 200");
});

test("a limit must have a valid name and apply to a local disk", () => {
  const directory = mkdtempSync(join(tmpdir(), "io-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const text of ["", "wbps", "wbps=0", "bps=1", "riops=5MB", "wbps=1=2", "wbps=many"])
    expect(ioLimit(text, directory)).toMatchObject({ error: expect.stringContaining("expected limits such as") });
  const limit = ioLimit("wbps=50MB, riops=1000", directory);
  if (limit.ok) expect(limit.value).toMatch(/^\d+:\d+ wbps=52428800 riops=1000$/);
  else expect(limit.error).toContain("not on a single local block device"); // The directory is on a tmpfs or a container's overlay file system.
  expect(ioLimit("wbps=1", "/proc")).toMatchObject({
    error: expect.stringContaining("/proc is not on a single local block device"),
  });
});
