/** Measures and limits the disk space of a container's sandbox and writable layer. Links and mounts in the sandbox are not followed. */
import { ok } from "@mesolite/base";
import type { Isolator } from "../isolator.ts";
import type { DiskWatch } from "./disk-watch.ts";

/** A nested container's sandbox is inside its parent's sandbox, and is counted there. */
export function diskIsolator(watch: DiskWatch): Isolator {
  return {
    prepare({ spec }) {
      if (spec.parent === undefined) watch.add(spec);
      return ok(undefined);
    },
    recover(spec) {
      if (spec.parent === undefined) watch.add(spec);
    },
    update: (containerId, { diskMiB }) => watch.update(containerId, diskMiB),
    limitation: (containerId) => watch.limitation(containerId),
    usage: ({ containerId }) => watch.usage(containerId),
    release: (containerId) => watch.remove(containerId),
  };
}

/**
 * The disk isolator for Docker containers. It also measures nested containers, because each has its own writable layer. A
 * container's disk limit does not change after the container has started.
 */
export function dockerDiskIsolator(watch: DiskWatch): Isolator {
  return {
    started: (spec, { writableLayer }) => watch.add(spec, writableLayer),
    recover: (spec, { writableLayer }) => watch.add(spec, writableLayer),
    usage: ({ containerId }) => watch.usage(containerId),
    release: (containerId) => watch.remove(containerId),
  };
}
