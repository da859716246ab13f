/**
 * Reads OOM kills from the kernel log. Unlike the cgroup v1 counters, the log shows whether the host or a particular cgroup ran
 * out of memory.
 */
import { constants, openSync, readSync } from "node:fs";
import { type Limitation, machineOutOfMemory } from "@mesolite/base";

export const killedForMachine: Limitation = {
  reason: "REASON_CONTAINER_LIMITATION_MEMORY",
  message: `${machineOutOfMemory}, and the kernel killed a process of this task`,
};

export interface OomKill {
  /** The name of the victim's cgroup. A container's cgroup is named after its id. */
  readonly victimOf: string;
  /** The name of the cgroup that reached its limit. Undefined if the whole host ran out of memory. */
  readonly limitOf: string | undefined;
}

/** Returns the OOM kills read from the log so far, oldest first. Returns none if the log is unreadable. */
export type OomKills = () => readonly OomKill[];

/**
 * How many kernel log records are read in one batch before pausing. A batch takes about 10 ms. A typical log buffer (1 MiB) holds
 * up to 10,000 records.
 */
const maxRecordsPerBatch = 1_000;
const pauseMs = 50;
/** How many OOM kills are remembered. Only recent kills matter for containers that are exiting now. */
const maxKills = 1_000;
/** The maximum record size, which is the kernel's CONSOLE_EXT_LOG_MAX. */
const recordBytes = 8192;

/**
 * Reads this host's kernel log. The first call opens the log, so make that call early. The log stays open, so that no record is
 * read twice.
 */
export const kernelOomKills: OomKills = oomKillsOf(openKernelLog);

/**
 * @param open returns a reader, or undefined if the log is unavailable. The reader returns the next record, or undefined if there
 * is none yet.
 */
export function oomKillsOf(open: () => (() => string | undefined) | undefined): OomKills {
  let next: (() => string | undefined) | undefined;
  let kills: readonly OomKill[] = [];
  let rest: NodeJS.Timeout | undefined;

  function read(): void {
    next ??= open();
    const more: OomKill[] = [];
    let left = maxRecordsPerBatch;
    for (; left > 0; left--) {
      const record = next?.();
      if (record === undefined) break;
      const kill = parseOomKill(record);
      if (kill) more.push(kill);
    }
    if (more.length > 0) kills = [...kills, ...more].slice(-maxKills);
    clearTimeout(rest);
    if (left === 0) rest = setTimeout(read, pauseMs).unref();
  }

  return () => {
    read();
    return kills;
  };
}

/**
 * Parses a /dev/kmsg record (Linux 5.0 and later). Other programs can write to the log too, so only the kernel's own records,
 * with priorities below 8, are accepted.
 */
export function parseOomKill(record: string): OomKill | undefined {
  const found = /^[0-7],[^;]*;oom-kill:constraint=.*?,(?:global_oom|oom_memcg=([^,]*)),task_memcg=([^,]*),/.exec(record);
  // With cgroup v2, the processes of a command and of a Podman container are in a child of the container's cgroup.
  const name = (path: string): string => /([^/]*?)(?:\/leaf|\/container)?$/.exec(path)?.[1] ?? "";
  return found?.[2] === undefined
    ? undefined
    : { victimOf: name(found[2]), limitOf: found[1] === undefined ? undefined : name(found[1]) };
}

function openKernelLog(): (() => string | undefined) | undefined {
  const buffer = Buffer.alloc(recordBytes);
  try {
    const file = openSync("/dev/kmsg", constants.O_RDONLY | constants.O_NONBLOCK);
    return function next(): string | undefined {
      try {
        return buffer.toString("latin1", 0, readSync(file, buffer));
      } catch (error) {
        // EPIPE means that some records were overwritten before they were read, and reading can continue. EAGAIN means that there
        // are no more records.
        return (error as NodeJS.ErrnoException).code === "EPIPE" ? "" : undefined;
      }
    };
  } catch {
    return undefined;
  }
}
