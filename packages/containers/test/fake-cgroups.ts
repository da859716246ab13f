/** An in-memory cgroup file system, for testing the cgroup version that the host lacks. */
import type { CgroupFiles } from "../src/cgroup/cgroups.ts";

/** Creates an in-memory tree of directories and file contents. Removing a directory in `busy` fails once with EBUSY. */
export function fakeTree() {
  const directories = new Set<string>();
  const files = new Map<string, string>();
  const busy = new Set<string>();
  const tree: CgroupFiles = {
    mkdir(path) {
      path.split("/").forEach((_part, index, parts) => directories.add(parts.slice(0, index + 1).join("/")));
    },
    rmdir(path) {
      if (!directories.has(path)) throw Object.assign(new Error("ENOENT"), { code: "ENOENT" });
      const hasChild = [...directories].some((one) => one.startsWith(`${path}/`));
      if (busy.delete(path) || hasChild) throw Object.assign(new Error("EBUSY"), { code: "EBUSY" });
      directories.delete(path);
    },
    read: (path) => files.get(path),
    directories: (path) =>
      [...directories].filter((one) => one.slice(0, one.lastIndexOf("/")) === path).map((one) => one.slice(path.length + 1)),
    write: (path, text) => void files.set(path, text),
  };
  return { tree, directories, files, busy };
}

export const roots = { hierarchy: "/cg", root: "mesos" };
