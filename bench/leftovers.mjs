// Removes what a launch benchmark leaves behind. Containers are designed to outlive their agent, so stopping the daemons is not
// enough. Everything is synchronous, so that the interrupted benchmark cannot start more processes in the meantime.
import { existsSync, readdirSync, readFileSync, rmdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { parseStat } from "../packages/containers/dist/process/process-table.js";

const hierarchy = "/sys/fs/cgroup";
const maxAttempts = 100;
const retryMs = 20;

/**
 * Kills the processes that use `directory`, removes the cgroups of the containers that are recorded in it, and deletes it.
 * @param cgroupRoots the parent cgroups of those containers
 */
export function removeLeftovers(directory, cgroupRoots) {
  for (let attempt = 0; attempt < maxAttempts && killUsersOf(directory); attempt++) sleepSync(retryMs);
  const ids = containerIds(directory);
  for (const parent of cgroupRoots.flatMap(cgroupPaths)) for (const id of ids) removeCgroup(join(parent, id));
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
}

/** Removes a root cgroup that no other agent uses. */
export function removeCgroupRoot(root) {
  for (const path of cgroupPaths(root)) removeCgroup(path);
}

/** Returns the directories of a root cgroup: one with cgroup v2, and one per controller with cgroup v1. */
function cgroupPaths(root) {
  return ["", ...subdirectories(hierarchy)].map((mount) => join(hierarchy, mount, root)).filter((path) => existsSync(path));
}

/**
 * Kills this process's daemons, and the sessions of their supervisors and log writers. All of them have the directory in their
 * arguments.
 * @returns whether there were any
 */
function killUsersOf(directory) {
  const table = readdirSync("/proc").flatMap((name) => (/^\d+$/.test(name) && ignoreFailure(() => readProcess(name))) || []);
  const users = table.filter(({ args }) => args.includes(`${directory}/`));
  const daemons = users.filter(({ parent }) => parent === process.pid);
  const shells = users.filter(({ pid, session, args }) => pid === session && args.startsWith("/bin/sh\0"));
  const sessions = new Set(shells.map(({ session }) => session));
  const found = [...daemons, ...table.filter(({ session }) => sessions.has(session))];
  for (const { pid } of found) ignoreFailure(() => process.kill(pid, "SIGKILL"));
  return found.length > 0;
}

function readProcess(pid) {
  return { ...parseStat(readFileSync(`/proc/${pid}/stat`, "latin1")), args: readFileSync(`/proc/${pid}/cmdline`, "utf8") };
}

/** Returns the container IDs in all runtime directories. Skips the sandboxes, of which there are thousands. */
function containerIds(directory) {
  return subdirectories(directory).flatMap((name) => {
    if (name === "slaves") return [];
    return (name === "containers" ? subdirectories : containerIds)(join(directory, name));
  });
}

/** Retries, because a cgroup is busy until its killed processes have exited. */
function removeCgroup(path) {
  for (const name of subdirectories(path)) removeCgroup(join(path, name));
  for (let attempt = 0; existsSync(path); attempt++) {
    try {
      rmdirSync(path);
    } catch (error) {
      if (attempt === maxAttempts) return console.error(`Cannot remove the cgroup ${path}: ${error.message}`);
      sleepSync(retryMs);
    }
  }
}

function subdirectories(path) {
  const entries = ignoreFailure(() => readdirSync(path, { withFileTypes: true })) ?? [];
  return entries.filter((entry) => entry.isDirectory()).map((entry) => entry.name);
}

/** For operations on a process or directory that may be gone. */
function ignoreFailure(operation) {
  try {
    return operation();
  } catch {
    return undefined;
  }
}

function sleepSync(ms) {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}
