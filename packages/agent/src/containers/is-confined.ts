import { confinedLabel, type ContainerSpec, noNewPrivilegesLabel, privateTmpLabel } from "@mesolite/base";
import type { TaskInfo } from "@mesolite/wire";

/** Whether a policy without `privileged` has confined a task or executor. */
export function isConfined({ labels }: Pick<TaskInfo, "labels">): boolean {
  const has = (name: string, wanted?: string): boolean =>
    labels?.labels?.some(({ key, value }) => key === name && value === wanted) === true;
  return has(confinedLabel) && has(noNewPrivilegesLabel, "true");
}

/** The Docker Engine confines a container with an image. See `dockerSpec`. */
export function confinedSpec(spec: ContainerSpec, { labels }: Pick<TaskInfo, "labels">): ContainerSpec {
  if (spec.docker) return { ...spec, docker: { ...spec.docker, isConfined: true } };
  const tmp = labels?.labels?.some(({ key }) => key === privateTmpLabel) && { hasPrivateTmp: true as const };
  return spec.containerizer === "mesos" ? { ...spec, linux: { ...spec.linux, isConfined: true, ...tmp } } : spec;
}
