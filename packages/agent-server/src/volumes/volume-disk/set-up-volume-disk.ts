/** The work of `mesolite volume-disk`. It runs beside the agent, and writes nothing to the present volumes. */
import { existsSync } from "node:fs";
import { lstat, mkdir, readdir, readFile, realpath, rename, rm, rmdir, statfs, writeFile } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { bytesText } from "@mesolite/base";
import {
  runDiskTool,
  unmountIfMounted,
  uuidOf,
  VolumeDisk,
  volumeDiskMark,
  type VolumeDiskRecord,
} from "@mesolite/service/volume-disk";
import { mountsBelow } from "../../work-dir/remove-sandbox.ts";
import { canClone, mirrorDirectories } from "../mirror/mirror.ts";
import { requireProgram } from "../run-confined.ts";
import { syncVolume } from "../volume-scripts.ts";
import { type DiskTarget, formatDisk, growDisk, planDisk } from "./prepare-disk.ts";

export interface VolumeDiskHost {
  readonly report: (line: string) => void;
  /** Rejects if the operator declines. */
  readonly confirm: () => Promise<void>;
  /** Resolves when the agent has exited. Its supervisor starts it again. */
  readonly stopAgentAndTasks: () => Promise<void>;
  /** Tasks keep running. */
  readonly restartAgent: () => Promise<void>;
}

/** An interrupted command simply exits, and the next run cleans up. */
const { signal } = new AbortController();

/**
 * Moves the volumes to a new disk, or mounts and enlarges the one that they are on.
 * @returns a description of the result
 */
export async function setUpVolumeDisk(workDir: string, target: DiskTarget | undefined, host: VolumeDiskHost): Promise<string> {
  const disk = new VolumeDisk(await realpath(workDir));
  let record = disk.read();
  await removeStaging(disk);
  if (record && disk.isInUse()) record = await update(disk, record, target, host);
  else if (target) record = await create(disk, target, host);
  else return `The volumes are in ${disk.mountPoint}. To move them to XFS, add --device with an empty disk, or --size for a file`;
  const { bavail, bsize } = await statfs(disk.mountPoint);
  const summary = `The volumes are on XFS in ${record.device ?? disk.file}: ${bytesText(bavail * bsize)} of ${bytesText(record.sizeBytes)} are free`;
  return existsSync(disk.oldCopy) ? `${summary}\nWhen the apps work, delete the old copy: sudo rm -r ${disk.oldCopy}` : summary;
}

async function update(
  disk: VolumeDisk,
  record: VolumeDiskRecord,
  target: DiskTarget | undefined,
  host: VolumeDiskHost,
): Promise<VolumeDiskRecord> {
  const isSame = !target || ("device" in target ? (await uuidOf(target.device)) === record.uuid : record.device === undefined);
  if (!isSame)
    throw new Error(
      `The volumes are already in ${record.device ?? disk.file}. To grow it, ${record.device === undefined ? "use --size" : "enlarge the device, and run the command without options"}`,
    );
  const wasMounted = disk.isMounted();
  await disk.mount(host.report);
  const grown = await growDisk(disk, { ...record, step: "done" }, target && "sizeBytes" in target ? target.sizeBytes : undefined);
  // At its start, the agent detects the size, and creates and deletes the volumes that had to wait.
  if (!wasMounted || grown.sizeBytes > record.sizeBytes) await host.restartAgent();
  return grown;
}

async function create(disk: VolumeDisk, target: DiskTarget, host: VolumeDiskHost): Promise<VolumeDiskRecord> {
  const { mountPoint, staging, oldCopy } = disk;
  for (const program of ["mkfs.xfs", "rsync"]) requireProgram(program);
  await mkdir(mountPoint, { recursive: true });
  const [mounted] = (await lstat(mountPoint)).isDirectory() ? await mountsBelow(mountPoint) : [mountPoint];
  if (mounted !== undefined) throw new Error(`The volumes cannot be moved, because ${mounted} is a mount point or a link`);
  if (existsSync(oldCopy)) throw new Error(`${oldCopy} already exists. Move it away`);
  // du fails if a file vanishes.
  const dataBytes = Number.parseInt(await runDiskTool("sh", "-c", 'du -sB1 "$0" 2> /dev/null || :', mountPoint));
  const record = await planDisk(disk, target, dataBytes);
  host.report(
    `This formats ${record.device ?? disk.file} (${bytesText(record.sizeBytes)}), and copies ${bytesText(dataBytes)} to it.`,
  );
  host.report("All tasks on this machine then stop for the last changes, and start again.");
  await host.confirm();
  try {
    await formatDisk(disk, record);
    await mkdir(staging, { recursive: true, mode: 0o700 });
    await disk.mountAt(staging, record, host.report);
    await fillAndSwitch(disk, record, host);
  } finally {
    await removeStaging(disk);
    if (!disk.isInUse()) await rm(disk.file, { force: true });
  }
  return record;
}

async function fillAndSwitch(disk: VolumeDisk, record: VolumeDiskRecord, host: VolumeDiskHost): Promise<void> {
  const { mountPoint, staging } = disk;
  const scratch = `${staging}/.copy`;
  await runDiskTool("rm", "-rf", scratch, ...(await readdir(mountPoint)).map((name) => `${staging}/${name}`));
  await mkdir(`${scratch}/mirror`, { recursive: true, mode: 0o700 });
  if (!(await canClone(scratch, signal))) throw new Error("Backups cannot clone files on this machine. That needs Linux 5.18");
  host.report("Copying the volumes while the tasks run");
  let unlock: (() => void) | undefined;
  try {
    const [copy = ""] = await mirrorDirectories(
      [{ path: mountPoint, clones: false }],
      `${scratch}/mirror`,
      signal,
      async (mirror) => {
        await mirror.catchUp(Infinity);
        await syncVolume(staging, signal);
        unlock = await disk.lock();
        host.report("Stopping the tasks");
        await host.stopAgentAndTasks();
        await requireUnused(disk);
        await mirror.finish(signal);
      },
    );
    for (const name of await readdir(copy)) await rename(`${copy}/${name}`, `${staging}/${name}`);
    await rm(scratch, { recursive: true });
    await writeFile(`${staging}/${volumeDiskMark}`, record.uuid);
    await syncVolume(staging, signal);
    await disk.write({ ...record, step: "switching" });
    await disk.mountWhileLocked(() => {}); // The first mount has reported the same warning.
  } finally {
    unlock?.();
  }
}

/** The agent may have crashed instead of stopping its tasks, and other programs may use a volume too. */
async function requireUnused({ mountPoint }: VolumeDisk): Promise<void> {
  const roles = `${mountPoint}/roles/`;
  const search = 'find /proc/[0-9]*/fd -lname "$0*" -print -quit 2> /dev/null || :';
  let user = (await runDiskTool("sh", "-c", search, roles.replace(/[*?[\\]/g, "\\$&"))).split("/")[2];
  // A container shows the source of a mount relative to the root of its file system.
  const where = await runDiskTool("findmnt", "--json", "--output=MAJ:MIN,FSROOT,TARGET", "--target", mountPoint);
  const outer = (JSON.parse(where) as { filesystems: Record<"maj:min" | "fsroot" | "target", string>[] }).filesystems.at(-1)!;
  const source = ` ${outer["maj:min"].trim()} ${join(outer.fsroot, relative(outer.target, roles)).replaceAll(" ", "\\040")}/`;
  for (const pid of (await readdir("/proc")).filter((name) => /^\d+$/.test(name)))
    if ((await readFile(`/proc/${pid}/mountinfo`, "utf8").catch(() => "")).includes(source)) user ??= pid;
  if (user !== undefined)
    throw new Error(
      `Process ${user} still uses a volume, so the volumes stay where they are. Stop it, and run the command again`,
    );
}

async function removeStaging({ staging }: VolumeDisk): Promise<void> {
  await unmountIfMounted(staging);
  for (const path of [staging, dirname(staging)]) if (existsSync(path)) await rmdir(path);
}
