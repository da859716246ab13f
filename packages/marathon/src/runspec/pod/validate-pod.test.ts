import { describe, expect, it } from "vitest";
import { defaultConfig } from "../../config.ts";
import { podAsApp } from "./pod-as-app.ts";
import { newPod, readRawPod } from "./read-pod.ts";
import { validatePod } from "./validate-pod.ts";

const versionInfo = { lastScalingAt: "v", lastConfigChangeAt: "v" };
const main = { name: "main", exec: { command: { shell: "run" } }, resources: {} };
const image = { kind: "DOCKER", id: "busybox" };

/** Returns the paths of the validation errors, as in Marathon's response. */
function problems(given = {}, features: readonly string[] = []) {
  const raw = readRawPod({ id: "/pod", containers: [main], ...given });
  if (!raw.ok) return raw.error.violations.map(({ path }) => path);
  const pod = newPod(raw.value, "/", { ...defaultConfig, mesosRole: "*" }, "v", new Map());
  const found = validatePod(podAsApp(pod, versionInfo), pod, { enableFeatures: features, defaultRole: "*" });
  return found.map(({ path }) => path);
}

const container = (more = {}) => ({ containers: [{ ...main, ...more }] });

describe("a pod is rejected", () => {
  it.each([
    [
      "images in only some containers",
      {
        containers: [
          { ...main, image },
          { ...main, name: "other" },
        ],
      },
      "/containers(1)/image",
    ],
    ["two networks", { ...container({ image }), networks: ["a", "b"].map((name) => ({ mode: "container", name })) }, "/networks"],
    ["pod-level shared memory", { linuxInfo: { ipcInfo: { mode: "PRIVATE" } } }, "/linuxInfo/ipcInfo/mode"],
    ["a bridge network", { networks: [{ mode: "container/bridge" }] }, "/networks(0)/mode"],
    [
      "a path outside of the sandbox",
      { volumes: [{ name: "d" }], ...container({ volumeMounts: [{ name: "d", mountPath: "/d" }] }) },
      "/containers(0)/volumeMounts(0)/mountPath",
    ],
    [
      "a read-only volume",
      { volumes: [{ name: "d" }], ...container({ volumeMounts: [{ name: "d", mountPath: "d", readOnly: true }] }) },
      "/containers(0)/volumeMounts(0)/readOnly",
    ],
  ])("for %s, unless pod_isolation is enabled", (_, given, path) => {
    expect([problems(given), problems(given, ["pod_isolation"])]).toEqual([[path], []]);
  });
});

it("a pod with images may have its own network and arbitrary mounts", () => {
  const volumeMounts = [{ name: "d", mountPath: "/d", readOnly: true }];
  const given = { ...container({ image, exec: undefined, volumeMounts }), volumes: [{ name: "d", host: "/srv" }] };
  expect(problems({ ...given, networks: [{ mode: "container/bridge" }] })).toEqual([]);
});

it("a pod's id leaves space for the longest container name in a task id", () => {
  const named = container({ name: "c".repeat(63) });
  expect(problems({ ...named, id: `/${"a".repeat(136)}` })).toEqual([]);
  expect(problems({ ...named, id: `/${"a".repeat(137)}` })).toEqual(["/id"]);
});
