/** The local part of `mesolite leave`. Each step can be repeated. */
import { existsSync, readdirSync, rmdirSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { daemonsCgroup, helpersCgroup } from "@mesolite/containers/daemon-cgroups";
import { makeDirectory, silentLog } from "@mesolite/runtime";
import { unmountIfMounted, VolumeDisk } from "@mesolite/service/volume-disk";
import {
  cgroupsRootOf,
  componentSpecs,
  dockerSocketOf,
  type Layout,
  type MachineConfig,
  moveAside,
  networkHost,
  networkNames,
  runCleanup,
  runningConfig,
  runningPid,
  stopLeftoverChildren,
  stopOrder,
  stopRecorded,
  type Systemd,
  WireGuardDevice,
} from "@mesolite/member-server/parts";
import { removeUnits, runsOtherMachine } from "./member-unit.ts";

export interface TearDownOptions {
  readonly layout: Layout;
  readonly config: MachineConfig;
  readonly systemd: Systemd;
  /** Whether the cluster has removed the machine. If not, this may be the last master, so its keys are kept. */
  readonly isRemoved: boolean;
  readonly report: (line: string) => void;
}

/** The member daemon of a removed machine kills the tasks, waits for ZooKeeper's reconfiguration, and exits. */
const retireTimeoutMs = 90_000;
const memberStopTimeoutMs = 45_000;

/**
 * Stops the machine's daemons and tasks, and moves its data aside, so that the directory can be set up again.
 * @returns the directory that has the data
 */
export async function tearDown({
  layout,
  config,
  systemd,
  isRemoved,

  report,
}: TearDownOptions): Promise<string> {
  // The installer of an upgrade would start the daemons again.
  const isUpgrading = (): boolean => runningPid(layout.pidFile("installer")) !== undefined;
  if (isUpgrading()) report("Waiting for the upgrade of this machine to end");
  while (isUpgrading()) await sleep(200);
  const deadlineMs = performance.now() + (isRemoved ? retireTimeoutMs : 0);
  while (runningPid(layout.pidFile("member")) !== undefined && performance.now() < deadlineMs) await sleep(200);
  if (config.supervisor === "systemd" && !runsOtherMachine(systemd, layout.dir)) await removeUnits(systemd);
  await stopRecorded(layout.pidFile("member"), memberStopTimeoutMs);
  await stopLeftoverChildren(layout, silentLog);
  const warn = (what: string) => (error: Error) => report(`Warning: cannot ${what}: ${error.message}`);
  await new WireGuardDevice({ layout, config }, networkHost(config.ip)).remove().catch(warn("remove the WireGuard device"));
  // The member daemon writes the files that the daemons need before it starts them, and they are deleted after this step.
  if (existsSync(layout.credential) && existsSync(layout.view)) {
    const running = await runningConfig(layout, config);
    const { agent, dns } = componentSpecs({ layout, config: running });
    await runCleanup(agent, "--recover=cleanup")
      // The machine may be leaving because it has lost its address.
      .catch(() => runCleanup(agent, "--recover=cleanup", { MESOS_IP: "127.0.0.1", MESOS_PORT: "0" }))
      .catch(warn("stop the remaining tasks"));
    const { removeEngineNetwork } = await import("@mesolite/containers");
    const removed = await removeEngineNetwork(dockerSocketOf(running.flags), networkNames(layout).bridge);
    if (!removed.ok) report(`Warning: ${removed.error}`);
    // The packet filter stays until the containers have stopped.
    if (process.getuid?.() === 0) await runCleanup(dns, "--cleanup").catch(warn("remove the virtual IPs and the bridge"));
  }
  for (const root of [cgroupsRootOf(config), daemonsCgroup, helpersCgroup]) removeCgroups(root);
  const disk = new VolumeDisk(layout.workDir("agent"));
  for (const path of [disk.staging, ...(disk.isInUse() ? [disk.mountPoint] : [])])
    await unmountIfMounted(path).catch(warn("unmount the volume disk"));
  const kept = moveData(layout, config, isRemoved);
  await reportVolumeDisk(new VolumeDisk(join(kept, "agent")), report).catch(warn("find the volume disk"));
  return kept;
}

async function reportVolumeDisk(disk: VolumeDisk, report: TearDownOptions["report"]): Promise<void> {
  const record = disk.read();
  if (!record || !disk.isInUse()) return;
  const source = record.device === undefined ? disk.file : `UUID=${record.uuid}`;
  report(`The volumes stay on their disk. To read them, run: sudo mount ${source} ${disk.mountPoint}`);
}

/** Removes an empty top-level cgroup from the unified hierarchy, or from each hierarchy of cgroup v1. */
function removeCgroups(root: string, hierarchy = "/sys/fs/cgroup"): void {
  for (const parent of existsSync(hierarchy) ? ["", ...readdirSync(hierarchy)] : []) {
    try {
      rmdirSync(join(hierarchy, parent, root));
    } catch {
      // The cgroup does not exist in this hierarchy, or a task could not be stopped.
    }
  }
}

/** The directory itself stays, because it may be a mount point. The settings move last, so that a rerun finds them. */
function moveData(layout: Layout, config: MachineConfig, isRemoved: boolean): string {
  const target = join(layout.dir, `left-${config.name}-${config.id.slice(0, 8)}`);
  makeDirectory(target);
  rmSync(dirname(layout.credential), { recursive: true, force: true });
  const runtimeFiles = readdirSync(layout.run).map((name) => join(layout.run, name));
  for (const path of [
    layout.fetcherCache,
    join(layout.dir, "upgrade"),
    ...runtimeFiles.filter((each) => each !== layout.pidFile("setup")),
  ])
    rmSync(path, { recursive: true, force: true });
  const replaced = readdirSync(layout.dir).flatMap((name) =>
    name.startsWith("zookeeper-replaced-") ? join(layout.dir, name) : [],
  );
  const paths = [...stopOrder.map(layout.workDir), ...replaced, layout.backups, layout.logs, layout.ca, dirname(layout.machine)];
  for (const path of paths.filter((each) => existsSync(each))) moveAside(path, join(target, basename(path)), basename(target));
  if (isRemoved) rmSync(join(target, basename(dirname(layout.machine))), { recursive: true, force: true });
  return target;
}
