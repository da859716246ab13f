import { expect, test } from "vitest";
import { emptyPlan, extendPlan, type LaunchPlan } from "./launch-plan.ts";

const gpu = { hostPath: "/dev/nvidia0", containerPath: "/dev/nvidia0" };
const first: LaunchPlan = {
  ...emptyPlan,
  env: { A: "1" },
  devices: [gpu],
  namespaces: { network: { kind: "new" } },
  limits: { pids: 50 },
  addresses: ["10.0.0.2"],
};

test("the parts of several isolators are merged", () => {
  const part = { env: { B: "2" }, limits: { cpu: { cpus: 1 } }, addresses: ["fd00::2"] };
  expect(extendPlan(first, part)).toEqual({
    ok: true,
    value: { ...first, env: { A: "1", B: "2" }, limits: { pids: 50, cpu: { cpus: 1 } }, addresses: ["10.0.0.2", "fd00::2"] },
  });
});

test.each<[string, Partial<LaunchPlan>]>([
  ["two isolators set the environment variable A", { env: { A: "2" } }],
  ["two isolators set the mount point /dev/nvidia0", { mounts: [{ ...gpu, readOnly: true }] }],
  ["two isolators set the network namespace", { namespaces: { network: { kind: "join", path: "/run/netns/a" } } }],
  ["two isolators set the pids limit", { limits: { pids: 9 } }],
  ['the relative path "data"', { mounts: [{ hostPath: "/data", containerPath: "data", readOnly: false }] }],
])("a part is rejected: %s", (message, part) => {
  expect(extendPlan(first, part)).toEqual({ ok: false, error: expect.stringContaining(message) });
});
