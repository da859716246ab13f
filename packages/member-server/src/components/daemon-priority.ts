/**
 * Gives the daemons priority over tasks: cgroup weights for the CPU and the disk, the real-time I/O class for disk schedulers that
 * ignore weights, and the last place in the order of the OOM killer. The settings apply to running processes and are not part of the units, so ZooKeeper needs no restart, and
 * a host that forbids one of them still starts the daemons.
 */
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { rmdir } from "node:fs/promises";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { ComponentName } from "@mesolite/api";
import { errorMessage, oneLine } from "@mesolite/base";
import {
  type CpuCgroup,
  cpuShares,
  cpuWeight,
  daemonsCgroup,
  helpersCgroup,
  vacateRoot,
} from "@mesolite/containers/daemon-cgroups";
import type { Log } from "@mesolite/runtime";
import { memberUnit, type Systemd, unitOf } from "./systemd.ts";

/** The daemons' weight as a multiple of the weight of all CPUs. A higher one would let a busy daemon starve the tasks. */
const weightFactor = 10;
/** Ten times the default, and the maximum of BFQ. */
const ioWeight = 1_000;
/** Below the score of every task. If a container forbids it, the tasks' scores are still higher by far. */
const oomAdjustment = -900;
/** systemd puts the instances of `mesolite@` into the slice. Docker containers are siblings of these units. */
const preferredUnits = [memberUnit, "system-mesolite.slice", "docker.service", "containerd.service"];
/** Old versions of systemd print the largest 64-bit number. */
const unsetWeight = /^(\[not set\]|18446744073709551615)$/;

type Units = Pick<Systemd, "run" | "show">;

/** No method rejects. Each kind of failure is logged once. */
export class DaemonPriority {
  readonly #log: Log;
  readonly #origin: CpuCgroup | undefined;
  readonly #cpus: number;
  readonly #reported = new Set<string>();
  /** The main process of each unit that has the priority. */
  readonly #pids = new Map<string, number>();

  /** @param origin the cgroup in which this process has started */
  constructor(log: Log, origin: CpuCgroup | undefined, cpus = availableParallelism()) {
    this.#log = log;
    this.#origin = origin;
    this.#cpus = cpus;
  }

  /** The later children of the process inherit the priority. */
  async raise(pid: number): Promise<void> {
    tryWrite(`/proc/${pid}/oom_score_adj`, oomAdjustment);
    await this.#attempt("CPU", () => this.#joinCgroup(pid));
    await this.#attempt("disk", () => setIoClass(pid, "realtime"));
  }

  /** Undoes `raise`. This process may then start another version, which must begin in the original cgroup. */
  async restore(pid: number): Promise<void> {
    tryWrite(`/proc/${pid}/oom_score_adj`, 0);
    await setIoClass(pid, "none").catch(() => {});
    if (!this.#origin) return;
    const { root, path } = this.#origin;
    tryWrite(join(root, path, "cgroup.procs"), pid);
    for (const name of [daemonsCgroup, helpersCgroup]) await rmdir(join(root, name)).catch(() => {}); // It may be in use.
  }

  /** Raises the priority of the member daemon and of these running daemons, unless their processes already have it. */
  raiseUnits(systemd: Units, names: readonly ComponentName[]): Promise<void> {
    return this.#attempt("CPU and disk", async () => {
      const units = [memberUnit, ...names.map(unitOf)].filter((unit) => !existsSync(`/proc/${this.#pids.get(unit) ?? 0}`));
      if (units.length === 0) return;
      // With cgroup v1, a systemd that starts to manage a hierarchy moves the running tasks out of their cgroups in it.
      const isManaged = this.#origin?.path.startsWith("/system.slice/");
      if (isManaged) await this.#attempt("CPU", () => this.#setUnitWeights(systemd));
      for (const [unit, properties] of await systemd.show(units, ["MainPID"])) {
        const main = Number(properties.get("MainPID"));
        if (!(main > 0)) continue;
        this.#pids.set(unit, main);
        // The main process of these two is a shell: see handover-unit.ts.
        for (const pid of [main, ...(unit === unitOf("dns") || unit === unitOf("proxy") ? childrenOf(main) : [])]) {
          tryWrite(`/proc/${pid}/oom_score_adj`, oomAdjustment);
          await (isManaged || this.#origin?.version === 2
            ? this.#attempt("disk", () => setIoClass(pid, "realtime"))
            : this.raise(pid));
        }
      }
    });
  }

  /** The settings last until the next boot. A weight that the operator has set stays. */
  async #setUnitWeights(systemd: Units): Promise<void> {
    const isV2 = this.#origin?.version === 2;
    const preferred = { CPUWeight: cpuWeight(weightFactor * this.#cpus), ...(isV2 && { IOWeight: ioWeight }) };
    // With cgroup v2, system.slice also has the Docker containers, so it must not outweigh the cgroup of the commands.
    const ofParent = isV2 ? { CPUWeight: cpuWeight(this.#cpus) } : preferred;
    for (const [unit, current] of await systemd.show(
      ["system.slice", ...preferredUnits],
      ["LoadState", "CPUWeight", "IOWeight"],
    )) {
      const settings = Object.entries(unit === "system.slice" ? ofParent : preferred)
        .filter(([name]) => current.get("LoadState") === "loaded" && unsetWeight.test(current.get(name) ?? ""))
        .map(([name, value]) => `${name}=${value}`);
      if (settings.length > 0) await systemd.run("set-property", "--runtime", unit, ...settings);
    }
  }

  #joinCgroup(pid: number): void {
    if (!this.#origin) throw new Error("the cpu cgroup controller is unavailable");
    const { version, root, path, isLimited } = this.#origin;
    if (isLimited) throw new Error(`they must stay within the limits of the cgroup ${path}. Raise the weight of that cgroup`);
    // With cgroup v2, a service manager regards a service whose cgroup is empty as stopped.
    const stays = version === 2 && path !== "/" && readFileSync(join(root, path, "cgroup.procs"), "utf8").trim() === `${pid}`;
    const target = stays ? path : `/${daemonsCgroup}`;
    if (version === 2) vacateRoot(root);
    const names = version === 2 ? target.split("/") : [];
    for (let depth = 1; depth < names.length; depth++) {
      const file = join(root, ...names.slice(0, depth), "cgroup.subtree_control");
      // In a cgroup that has processes, this fails, whereas `+cpu` alone would make its children unusable.
      writeFileSync(file, "+cpu +memory");
      tryWrite(file, "+io");
    }
    const [directory, cpus] = [join(root, target), weightFactor * this.#cpus];
    mkdirSync(directory, { recursive: true });
    if (version === 1) writeFileSync(join(directory, "cpu.shares"), `${cpuShares(cpus)}`);
    else {
      writeFileSync(join(directory, "cpu.weight"), `${cpuWeight(cpus)}`);
      for (const file of ["io.weight", "io.bfq.weight"]) tryWrite(join(directory, file), `default ${ioWeight}`);
    }
    writeFileSync(join(directory, "cgroup.procs"), `${pid}`);
  }

  async #attempt(resource: string, step: () => void | Promise<void>): Promise<void> {
    try {
      await step();
    } catch (error) {
      if (!this.#reported.has(resource))
        this.#log.warn(`Cannot give the daemons ${resource} priority over tasks: ${oneLine(errorMessage(error), 300)}`);
      this.#reported.add(resource);
    }
  }
}

async function setIoClass(pid: number, name: "realtime" | "none"): Promise<void> {
  const ionice = (...args: readonly string[]): Promise<unknown> =>
    promisify(execFile)("ionice", ["-c", name, ...(name === "realtime" ? ["-n", "7"] : []), ...args], { timeout: 10_000 });
  await ionice("-p", `${pid}`);
  // Each thread has its own class. `-t` ignores the threads that have exited in the meantime.
  await ionice("-t", "-p", ...readdirSync(`/proc/${pid}/task`));
}

function childrenOf(pid: number): readonly number[] {
  const file = `/proc/${pid}/task/${pid}/children`;
  return existsSync(file) ? (readFileSync(file, "utf8").match(/\d+/g) ?? []).map(Number) : [];
}

function tryWrite(file: string, value: string | number): void {
  try {
    writeFileSync(file, `${value}`);
  } catch {
    // The kernel lacks the feature, or the cgroup has been removed.
  }
}
