import { totalmem } from "node:os";

/**
 * Returns the heap limit for a daemon that holds the state of the whole cluster: three quarters of the memory of the machine or
 * cgroup. Node's default is at most 4 GB on any machine. Below 4 GiB of memory the result is undefined, and the default applies.
 * Only whole gibibytes count, so that small differences between boots do not change the systemd units.
 *
 * V8 reads the limit when it creates a process or thread: `v8.setFlagsFromString` cannot raise it later. The launchers in bin/
 * therefore pass `--max-old-space-size-percentage`.
 */
export function heapLimitMiB(
  memoryBytes: number = Math.min(totalmem(), process.constrainedMemory() || Infinity),
): number | undefined {
  const gibibytes = Math.floor(memoryBytes / 2 ** 30);
  return gibibytes < 4 ? undefined : gibibytes * 768;
}
