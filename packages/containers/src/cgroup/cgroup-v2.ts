/**
 * cgroup v2 backend. A container's limits are set on `<hierarchy>/<root>/<container id>`, and its processes run in a child cgroup
 * named `leaf`. The child is needed because a cgroup cannot both contain processes and enable controllers for its children, such
 * as nested containers.
 */
import {
  type CgroupFiles,
  type Cgroups,
  kernelCgroupFiles,
  pidsBelow,
  removeDirectories,
  type OptionalController,
} from "./cgroups.ts";
import { type CgroupRoots } from "./cgroup-v1.ts";
import { Nesting } from "./nesting.ts";

/**
 * Returns the cgroup v2 names of the controllers that a container needs. In v2, network traffic and devices have no
 * controller.
 */
export function controllersV2(wanted: readonly OptionalController[]): readonly string[] {
  return [
    "cpu",
    "memory",
    ...wanted.filter((one) => one !== "net_cls" && one !== "devices").map((one) => (one === "blkio" ? "io" : one)),
  ];
}

/** Returns the text to write to `cgroup.subtree_control` to enable these controllers. */
export function subtreeControl(controllers: readonly string[]): string {
  return controllers.map((one) => `+${one}`).join(" ");
}

/** @param wanted the controllers to use in addition to cpu and memory */
export function cgroupsV2(
  roots: CgroupRoots,
  files: CgroupFiles = kernelCgroupFiles,
  wanted: readonly OptionalController[] = [],
): Cgroups {
  const nesting = new Nesting();
  const enabled = subtreeControl(controllersV2(wanted));
  const base = `${roots.hierarchy}/${roots.root}`;
  const path = (id: string) => `${base}/${nesting.pathOf(id)}`;
  const read = (id: string, file: string) => files.read(`${path(id)}/${file}`);
  const exists = (id: string) => read(id, "leaf/cgroup.procs") !== undefined;
  const nestedIn = (id: string): readonly string[] => nesting.childrenOf(id).flatMap((child) => [child, ...nestedIn(child)]);

  return {
    version: 2,
    nest: (id, parent) => nesting.add(id, parent),
    create(id) {
      files.mkdir(`${path(id)}/leaf`);
      const names = nesting.pathOf(id).split("/");
      const between = names.map((_, index) => `${base}/${names.slice(0, index + 1).join("/")}`);
      for (const inner of [roots.hierarchy, base, ...between]) files.write(`${inner}/cgroup.subtree_control`, enabled);
    },
    exists,
    read: (id, _controller, file) => read(id, file),
    write: (id, _controller, file, text) => files.write(`${path(id)}/${file}`, text),
    joins: (id) => [`${path(id)}/leaf/cgroup.procs`],
    pids(id) {
      // The caller kills these processes one by one. Writing to cgroup.kill is not an option: it would also kill the container's
      // supervisor process, which must survive to record the command's exit status.
      return exists(id) ? pidsBelow(files, path(id), "cgroup.procs", nesting.childrenOf(id).map(path)) : undefined;
    },
    count: (id) => ({
      processes: pidsBelow(files, path(id), "cgroup.procs").length,
      threads: pidsBelow(files, path(id), "cgroup.threads").length,
    }),
    nestedIn,
    freeze: (id, frozen) => files.write(`${path(id)}/cgroup.freeze`, frozen ? "1" : "0"),
    async remove(id) {
      // Most containers have no child cgroup other than the leaf.
      const removed = (await removeDirectories(files, [`${path(id)}/leaf`])) && (await removeDirectories(files, [path(id)]));
      if (removed) nesting.forget(id);
      return removed;
    },
    list: () => files.directories(base),
  };
}
