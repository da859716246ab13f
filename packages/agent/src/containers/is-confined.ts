import { confinedLabel, type ContainerSpec, noNewPrivilegesLabel } from "@mesolite/base";
import type { TaskInfo } from "@mesolite/wire";

/** Whether a policy without `privileged` has confined a task or executor. */
export function isConfined({ labels }: Pick<TaskInfo, "labels">): boolean {
  const has = (name: string, wanted?: string): boolean =>
    labels?.labels?.some(({ key, value }) => key === name && value === wanted) === true;
  return has(confinedLabel) && has(noNewPrivilegesLabel, "true");
}

/** The Docker Engine confines a container with an image. See `dockerSpec`. */
export function confinedSpec(spec: ContainerSpec): ContainerSpec {
  if (spec.docker) return { ...spec, docker: { ...spec.docker, isConfined: true } };
  return spec.containerizer === "mesos" ? { ...spec, linux: { ...spec.linux, isConfined: true } } : spec;
}
