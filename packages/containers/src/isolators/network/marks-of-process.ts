/**
 * Determines how to identify the packets of a container that another runtime, such as Docker, has started. A container on the
 * host network is identified by its cgroup, and a container with its own network namespace by its addresses.
 */
import { readFileSync, readlinkSync } from "node:fs";
import { readKernelFile } from "./interfaces.ts";
import { classOf, type Mark } from "./rules.ts";
import { groupName, joinNetCls } from "./acquire-link.ts";

export interface CgroupLocation {
  readonly hierarchy: string;
  readonly version: 1 | 2;
  /** The path at which a cgroup can be created for the container. The parent directory already exists. */
  readonly own: string;
}

/**
 * @param pid the container's main process
 * @returns an empty list if the container's cgroup stores its traffic class, or if the process has exited
 */
export function marksOfProcess(pid: number, minor: number, location: CgroupLocation): readonly Mark[] {
  try {
    if (readlinkSync(`/proc/${pid}/ns/net`) !== readlinkSync("/proc/self/ns/net")) {
      const v4 = addressesIn(readKernelFile(`/proc/${pid}/net/fib_trie`) ?? "");
      const v6 = addressesV6In(readKernelFile(`/proc/${pid}/net/if_inet6`) ?? "");
      return [...v4, ...v6].map((value) => ({ kind: "address", value }));
    }
    const groups = readFileSync(`/proc/${pid}/cgroup`, "utf8");
    if (location.version === 2) return [{ kind: "group", value: groupName(location.hierarchy, groupOf(groups, "")) }];
    markNetCls(groups, minor, location);
  } catch (error) {
    if (!["ENOENT", "ESRCH"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  }
  return [];
}

/**
 * Stores the traffic class in the container's net_cls cgroup. Docker normally creates that cgroup. If the container was started
 * before net_cls was mounted, this function creates it instead.
 */
function markNetCls(groups: string, minor: number, { hierarchy, own }: CgroupLocation): void {
  const group = groupOf(groups, "net_cls");
  if (group !== "/") return joinNetCls(`${hierarchy}/net_cls${group}`, classOf(minor), () => []);
  const all = (): readonly string[] =>
    readFileSync(`${hierarchy}/memory${groupOf(groups, "memory")}/cgroup.procs`, "utf8").split("\n");
  joinNetCls(own, classOf(minor), () => all().filter((pid) => pid !== ""));
}

/**
 * @param text the content of /proc/PID/cgroup
 * @param controller "" for cgroup v2
 */
export function groupOf(text: string, controller: string): string {
  const rows = text.split("\n").map((line) => /^\d+:([^:]*):(.*)$/.exec(line));
  return rows.find((row) => row?.[1]?.split(",").includes(controller))?.[2] ?? "/";
}

/** @param text the content of /proc/PID/net/fib_trie, where a local address is on the line before "/32 host LOCAL" */
export function addressesIn(text: string): readonly string[] {
  const found = [...text.matchAll(/\|-- (\S+)\n\s*\/32 host LOCAL/g)].map(([, address = ""]) => address);
  return [...new Set(found)].filter((address) => !address.startsWith("127."));
}

/**
 * @param text the content of /proc/PID/net/if_inet6, whose lines have 32 hex digits first and the interface last. Link-local
 * addresses (fe80::) are skipped because they are never forwarded.
 */
export function addressesV6In(text: string): readonly string[] {
  return text
    .split("\n")
    .filter((line) => line !== "" && !line.startsWith("fe80") && !line.endsWith(" lo"))
    .map((line) => (line.slice(0, 32).match(/.{4}/g) ?? []).join(":"));
}
