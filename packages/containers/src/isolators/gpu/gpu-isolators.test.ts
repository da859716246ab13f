import { expect, test } from "vitest";
import { applyPlan } from "../../docker/apply-plan.ts";
import type { ContainerBody } from "../../docker/run-options.ts";
import { type Isolator, planLaunch } from "../isolator.ts";
import { dockerGpuIsolator } from "./docker-gpu-isolator.ts";
import type { EngineGpuSupport, GpuDevice } from "./gpu-device.ts";
import { gpuIsolator } from "./gpu-isolator.ts";

const none = { nodes: [], mounts: [], env: {}, hasHooks: false };

function gpus(more: Partial<GpuDevice> = {}, paths = ["/dev/zero", "/dev/full"]): readonly GpuDevice[] {
  return paths.map((hostPath, index) => ({
    id: `g${index}`,
    index,
    own: { ...none, nodes: [{ hostPath, containerPath: `/dev/nvidia${index}` }] },
    shared: { ...none, hasHooks: true, nodes: [{ hostPath: "/dev/null", containerPath: "/dev/nvidiactl" }] },
    cdi: { name: `nvidia.com/gpu=${index}`, directory: "/etc/cdi" },
    ...more,
  }));
}

function plan(isolator: Isolator, spec: object) {
  return planLaunch([isolator], { spec: { containerId: "c", command: { kind: "shell" }, environment: {}, ...spec } } as never);
}

async function create(engine: Partial<EngineGpuSupport>, spec: object, devices = gpus()) {
  const engineSupport = async () => ({ cdiDirectories: [], hasNvidiaDriver: false, ...engine });
  const planned = await plan(dockerGpuIsolator({ devices, engineSupport }), spec);
  if (!planned.ok) throw new Error(planned.error);
  const body = { Env: [], HostConfig: {} } as unknown as ContainerBody;
  applyPlan(body, planned.value);
  return body;
}

test("an engine that reads the spec's directory gets a CDI device request", async () => {
  const { HostConfig } = await create({ cdiDirectories: ["/etc/cdi"], hasNvidiaDriver: true }, { gpus: ["g1"] });
  expect(HostConfig).toEqual({ DeviceRequests: [{ Driver: "cdi", DeviceIDs: ["nvidia.com/gpu=1"] }] });
});

test("an engine with the NVIDIA Container Toolkit gets an nvidia device request", async () => {
  const { HostConfig } = await create({ cdiDirectories: ["/other"], hasNvidiaDriver: true }, { gpus: ["g1"] });
  expect(HostConfig).toEqual({ DeviceRequests: [{ Driver: "nvidia", DeviceIDs: ["1"], Capabilities: [["gpu"]] }] });
});

test("any other engine gets the device nodes, and shared nodes only once", async () => {
  const { HostConfig } = await create({}, { gpus: ["g0", "g1"] });
  expect(HostConfig["Devices"]).toMatchObject(["ctl", "0", "1"].map((name) => ({ PathInContainer: `/dev/nvidia${name}` })));
});

test("a container without GPUs sees none, and cannot request them from the engine", async () => {
  expect((await create({}, {})).Env).toEqual(["CUDA_VISIBLE_DEVICES=", "NVIDIA_VISIBLE_DEVICES=void"]);
  await expect(create({}, { docker: { parameters: [{ key: "gpus", value: "all" }] } })).rejects.toThrow("parameter gpus");
  await expect(create({}, { environment: { NVIDIA_VISIBLE_DEVICES: "all" } })).rejects.toThrow("request the resource gpus");
});

test.each([
  [true, undefined, "0"],
  [false, undefined, "1"],
  [true, "GPU-b", "GPU-b"],
])("CUDA_VISIBLE_DEVICES of the second GPU (others denied: %s, UUID: %s) is %s", async (canDeny, uuid, expected) => {
  const planned = await plan(gpuIsolator({ devices: gpus({ uuid }), canDeny }), { gpus: ["g1"] });
  expect(planned).toMatchObject({ value: { env: { CUDA_VISIBLE_DEVICES: expected } } });
});

test("/dev/null is never denied", async () => {
  const planned = await plan(gpuIsolator({ devices: gpus({ shared: none }, ["/dev/null", "/dev/full"]), canDeny: true }), {});
  expect(planned.ok && planned.value.deviceAccess).toEqual({ "/dev/full": false });
});

test("a launch fails if the node of its GPU has disappeared", async () => {
  const planned = await plan(gpuIsolator({ devices: gpus({}, ["/dev/no-such-gpu"]), canDeny: true }), { gpus: ["g0"] });
  expect(planned).toMatchObject({
    error: expect.stringContaining("GPU 0 is not available, because /dev/no-such-gpu no longer exists"),
  });
});
