/** Gives a Docker container its GPUs. The engine denies all devices that a container was not given. */
import { type ContainerSpec, err, ok } from "@mesolite/base";
import type { Device, LaunchPlan } from "../../launch-plan.ts";
import type { Isolator } from "../isolator.ts";
import { AssignedGpus, gpuVariables } from "./assigned-gpus.ts";
import { engineMethod } from "./engine-gpu-support.ts";
import type { GpuDevice, GpuIsolatorOptions } from "./gpu-device.ts";

export function dockerGpuIsolator({ devices, engineSupport }: Pick<GpuIsolatorOptions, "devices" | "engineSupport">): Isolator {
  const assigned = new AssignedGpus(devices);
  const hasDevices = devices.some(({ own }) => own.nodes.length > 0);

  return {
    async prepare({ spec }) {
      const bypass = hasDevices ? bypassOf(spec) : undefined;
      if (bypass !== undefined)
        return err(
          `${bypass} would give the container the GPUs of other tasks. Remove it, and request the resource gpus instead`,
        );
      const found = assigned.add(spec);
      if (!found.ok) return found;
      const gpus = spec.command.kind === "none" ? [] : found.value;
      // Without GPUs, this overrides NVIDIA_VISIBLE_DEVICES=all, which the CUDA base images set.
      const env = gpuVariables(gpus, hasDevices && spec.docker?.privileged !== true);
      if (gpus.length === 0) return ok(hasDevices ? { env } : undefined);
      const method = engineMethod(gpus, await engineSupport());
      if (method === "edits") return ok(editsOf(gpus, env));
      const ids = gpus.map(({ cdi, uuid, index }) => (method === "cdi" && cdi ? cdi.name : (uuid ?? String(index))));
      return ok({ env, deviceRequest: { driver: method, ids } });
    },
    recover: (spec) => void assigned.add(spec),
    release: (containerId) => assigned.set(containerId, []),
  };
}

function bypassOf({ docker, environment }: ContainerSpec): string | undefined {
  const parameters = docker?.parameters ?? [];
  if (parameters.some(({ key }) => key === "gpus")) return "the Docker parameter gpus";
  const prefix = "NVIDIA_VISIBLE_DEVICES=";
  const given = parameters.filter(({ key, value }) => (key === "env" || key === "e") && value.startsWith(prefix));
  const values = [environment["NVIDIA_VISIBLE_DEVICES"] ?? "", ...given.map(({ value }) => value.slice(prefix.length))];
  return values.every((value) => ["", "void", "none"].includes(value)) ? undefined : "the variable NVIDIA_VISIBLE_DEVICES";
}

function editsOf(gpus: readonly GpuDevice[], variables: LaunchPlan["env"]): Partial<LaunchPlan> {
  const edits = gpus.flatMap(({ shared, own }) => [shared, own]);
  return {
    env: edits.reduce((all, { env }) => ({ ...all, ...env }), variables),
    devices: distinct(edits.flatMap(({ nodes }) => nodes)),
    mounts: distinct(edits.flatMap(({ mounts }) => mounts)),
  };
}

function distinct<T extends Device>(items: readonly T[]): readonly T[] {
  return [...new Map(items.map((item) => [item.containerPath, item])).values()];
}
