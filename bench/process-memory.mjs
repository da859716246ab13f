// Reads processes and their memory use from /proc.
import { readdirSync, readFileSync } from "node:fs";

/** Returns the process and its descendants. Orphaned processes are not found. */
export function processTree(pid) {
  return [pid, ...childrenOf(pid).flatMap(processTree)];
}

export function childrenOf(pid) {
  return readOrEmpty(`/proc/${pid}/task/${pid}/children`).trim().split(" ").filter(Boolean).map(Number);
}

export function pidsMentioning(text) {
  const numbers = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  return numbers.filter((pid) => readOrEmpty(`/proc/${pid}/cmdline`).includes(text)).map(Number);
}

/** Returns "" if the file cannot be read, for example because the process has exited. */
export function readOrEmpty(file) {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}

/** Returns the total proportional set size (PSS), in which a shared page is divided among the processes that map it. */
export function pssKiB(pids) {
  return pids.reduce(
    (sum, pid) => sum + Number(/^Pss:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, "utf8"))[1]),
    0,
  );
}

/** The CPU time of all threads. */
export function cpuUs(pid) {
  const nanoseconds = (thread) => Number(readOrEmpty(`/proc/${pid}/task/${thread}/schedstat`).split(" ")[0]);
  return readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => sum + nanoseconds(thread) / 1_000, 0);
}

export function residentMB(pid) {
  return (Number(/^VmRSS:\s+(\d+)/m.exec(readOrEmpty(`/proc/${pid}/status`))[1]) * 1024) / 1e6;
}
