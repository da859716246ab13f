import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { discoverGpus } from "./discover-gpus.ts";
import { selectGpus } from "./select-gpus.ts";

let root = "";
let warnings: string[] = [];
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "mesolite-gpus-"));
  warnings = [];
  for (const name of ["nvidia0", "nvidia3", "nvidiactl"]) write(`dev/${name}`, "");
});
afterEach(() => rmSync(root, { recursive: true }));

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text, { mode: 0o755 });
}

function discover(script?: string, bootId = "1") {
  if (script !== undefined) write("nvidia-smi", `#!/bin/sh\n${script}`);
  const nvidiaSmi = script === undefined ? undefined : `${root}/nvidia-smi`;
  const sources = {
    cdiDirectories: [`${root}/etc`, `${root}/run`],
    nvidiaSmi,
    deviceDirectory: `${root}/dev`,
    lastReport: { path: `${root}/agent/report`, bootId },
  };
  return discoverGpus(sources, (message) => warnings.push(message));
}

const report = `cat <<END
Attached GPUs                             : 2
GPU 00000000:01:00.0
    Product Name                          : NVIDIA L4
    GPU UUID                              : GPU-aaaa
    Minor Number                          : 3

GPU 00000000:02:00.0
    Product Name                          : NVIDIA L40S
    GPU UUID                              : GPU-bbbb
    Minor Number                          : 0
END`;

function device(name: string, ...nodes: readonly string[]) {
  return {
    name,
    containerEdits: { deviceNodes: nodes.map((node) => ({ path: `/dev/${node}`, hostPath: `${root}/dev/${node}` })) },
  };
}

const spec = (...devices: readonly unknown[]) => JSON.stringify({ cdiVersion: "0.5.0", kind: "nvidia.com/gpu", devices });

describe("discovery", () => {
  test("a YAML spec that lists a GPU by index, by UUID and in `all` describes one GPU", async () => {
    const edits = `containerEdits: {deviceNodes: [{path: ${root}/dev/nvidia0}]}`;
    write(
      "etc/nvidia.yaml",
      `---
cdiVersion: 0.5.0
kind: nvidia.com/gpu
devices:
${['"4"', "GPU-aaaa", "all", '"4:0"', "MIG-cccc"].map((name) => `- name: ${name}\n  ${edits}`).join("\n")}
containerEdits:
  env: [NVIDIA_VISIBLE_DEVICES=void]
  hooks: [{hookName: createContainer, path: /usr/bin/nvidia-ctk}]
  mounts:
  - {hostPath: /lib/libcuda.so, containerPath: /lib/libcuda.so, options: [ro, bind]}
`,
    );
    expect(await discover("exit 1")).toMatchObject([
      {
        id: "GPU-aaaa",
        index: 4,
        cdi: { name: "nvidia.com/gpu=GPU-aaaa", directory: `${root}/etc` },
        shared: { env: { NVIDIA_VISIBLE_DEVICES: "void" }, hasHooks: true, mounts: [{ readOnly: true }] },
      },
    ]);
  });

  test("the last directory wins, and nvidia-smi supplies missing UUIDs", async () => {
    write("etc/old.json", spec(device("0", "nvidia0")));
    write("run/new.json", spec(device("0", "nvidia3"), device("1", "nvidia0")));
    write("run/other.json", '{"kind": "example.com/fpga", broken');
    expect((await discover(report)).map(({ id }) => id)).toEqual(["GPU-aaaa", "GPU-bbbb"]);
    expect((await discover()).map(({ id }) => id)).toEqual(["/dev/nvidia3", "/dev/nvidia0"]);
  });

  test("a GPU whose node is missing is skipped with a warning", async () => {
    write("etc/gpus.json", spec(device("0", "nvidia0"), device("1", "nvidia1")));
    expect(await discover()).toMatchObject([{ index: 0 }]);
    expect(warnings).toEqual([expect.stringContaining("dev/nvidia1 does not exist")]);
  });

  test.each<[string, () => string]>([
    ["invalid CDI spec", () => spec().slice(0, -1)],
    ["a device must be an object", () => spec(null)],
    ["has no device nodes", () => spec(device("0"))],
    ["must be an absolute path", () => spec({ name: "0", containerEdits: { deviceNodes: [{ path: "x" }] } })],
    ["NAME=VALUE", () => spec({ name: "0", containerEdits: { env: [1] } })],
    ["conflicting entries for GPU 0", () => spec(device("0", "nvidia0"), device("0", "nvidia3"))],
  ])("a bad spec is an error: %s", async (message, text) => {
    write("etc/gpus.json", text());
    await expect(discover()).rejects.toThrow(message);
  });

  test("without a spec, nvidia-smi maps indexes to device nodes", async () => {
    expect(await discover(report)).toMatchObject([
      { id: "GPU-aaaa", index: 0, name: "NVIDIA L4", own: { nodes: [{ containerPath: "/dev/nvidia3" }] } },
      { id: "GPU-bbbb", index: 1, shared: { nodes: [{ containerPath: "/dev/nvidiactl" }] } },
    ]);
  });

  test("the GPUs of running tasks keep their IDs if nvidia-smi fails before the next reboot", async () => {
    const before = await discover(report);
    expect(await discover("exit 18")).toEqual(before);
    await expect(discover("exit 18", "2")).rejects.toThrow("nvidia-smi failed");
  });

  test("a failure of nvidia-smi is an error only on a machine with device nodes", async () => {
    await expect(discover("echo version mismatch; exit 18")).rejects.toThrow("nvidia-smi failed: version mismatch");
    for (const name of ["nvidia0", "nvidia3"]) rmSync(`${root}/dev/${name}`);
    expect(await discover("exit 9")).toEqual([]);
  });
});

describe("selection", () => {
  test.each<[boolean, number | undefined, string[], string]>([
    [true, undefined, [], "/dev/nvidia0,/dev/nvidia3"],
    [true, 1, ["1"], "/dev/nvidia3"],
    [false, 1, [], "/dev/nvidia0"],
    [true, 1, [], "--resources has gpus:1, but the machine has 2 GPUs: 0 (/dev/nvidia0), 1 (/dev/nvidia3). Choose"],
    [false, 3, [], "--resources has gpus:3, but the machine has 2 GPUs"],
    [true, 2, ["1"], "--resources has gpus:2, but --nvidia_gpu_devices lists 1"],
    [true, undefined, ["2"], "--nvidia_gpu_devices: there is no GPU 2"],
    [true, undefined, ["1", "1"], "--nvidia_gpu_devices: GPU 1 is listed twice"],
  ])("isolator %s, count %s, devices %j", async (hasIsolator, count, listed, expected) => {
    const selected = selectGpus({ hasIsolator, count, listed }, await discover());
    if (selected.ok) expect(selected.value.map(({ id }) => id).join()).toBe(expected);
    else expect(selected.error.slice(0, expected.length)).toBe(expected);
  });

  test("--nvidia_gpu_devices takes indexes and UUIDs", async () => {
    const selected = selectGpus({ hasIsolator: true, count: undefined, listed: ["GPU-bbbb", "0"] }, await discover(report));
    expect(selected).toMatchObject({ value: [{ id: "GPU-aaaa" }, { id: "GPU-bbbb" }] });
  });

  test("without devices, a count is accepted only without the isolator", () => {
    expect(selectGpus({ hasIsolator: false, count: 2, listed: [] }, [])).toMatchObject({ value: [{ id: "0" }, { id: "1" }] });
    expect(selectGpus({ hasIsolator: true, count: 2, listed: [] }, [])).toMatchObject({
      error: expect.stringContaining("no GPUs"),
    });
    expect(selectGpus({ hasIsolator: false, count: 1e9, listed: [] }, [])).toMatchObject({
      error: expect.stringContaining("at most"),
    });
  });
});
