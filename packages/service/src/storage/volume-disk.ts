/**
 * The XFS file system that `mesolite volume-disk` mounts over an agent's `volumes` directory. The agent mounts it at each start, so
 * it needs no entry in /etc/fstab. The record's step from `copying` to `switching` decides which copy of the volumes counts.
 */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, openSync, readFileSync } from "node:fs";
import { chmod, mkdir, rename, rm, symlink } from "node:fs/promises";
import { resolve } from "node:path";
import { promisify } from "node:util";
import { defaultPath, errorMessage, oneLine } from "@mesolite/base";
import { replaceFile } from "@mesolite/runtime/replace-file";

export interface VolumeDiskRecord {
  readonly step: "copying" | "switching" | "done";
  readonly uuid: string;
  /** Undefined for a file. The name may change in a reboot. */
  readonly device?: string | undefined;
  readonly sizeBytes: number;
}

/** A file in the root of the file system, which contains its UUID. */
export const volumeDiskMark = "disk-id";

export class VolumeDisk {
  readonly workDir: string;
  readonly mountPoint: string;
  readonly file: string;
  /** Where the file system is mounted while it is filled. Only root can enter its parent. */
  readonly staging: string;
  readonly oldCopy: string;
  readonly #lock: string;
  readonly #record: string;

  constructor(workDir: string) {
    this.workDir = resolve(workDir);
    this.mountPoint = resolve(workDir, "volumes");
    this.file = `${this.mountPoint}.xfs`;
    this.staging = `${this.mountPoint}.new/disk`;
    this.oldCopy = `${this.mountPoint}.old`;
    this.#lock = resolve(workDir, "volume-disk.lock");
    this.#record = resolve(workDir, "volume-disk.json");
  }

  /** @throws if the record is damaged */
  read(): VolumeDiskRecord | undefined {
    if (!existsSync(this.#record)) return undefined;
    try {
      const record = JSON.parse(readFileSync(this.#record, "utf8")) as VolumeDiskRecord;
      if (["copying", "switching", "done"].includes(record.step) && record.uuid && record.sizeBytes > 0) return record;
      throw new Error("a field is missing");
    } catch (error) {
      throw new Error(`Cannot read ${this.#record}: ${errorMessage(error)}`, { cause: error });
    }
  }

  write(record: VolumeDiskRecord): Promise<void> {
    return replaceFile(this.#record, JSON.stringify(record), { durability: "full", mode: 0o644 });
  }

  /** Whether the volumes are on this disk. A damaged record counts as a yes. */
  isInUse(): boolean {
    try {
      return (this.read()?.step ?? "copying") !== "copying";
    } catch {
      return true;
    }
  }

  isMounted(): boolean {
    return existsSync(`${this.mountPoint}/${volumeDiskMark}`);
  }

  /** Completes an interrupted switch, and mounts the disk if it is in use. The agent and the command can do this at once. */
  async mount(warn: (message: string) => void): Promise<void> {
    const unlock = await this.lock();
    await this.mountWhileLocked(warn).finally(unlock);
  }

  async mountWhileLocked(warn: (message: string) => void): Promise<void> {
    const record = this.isMounted() ? undefined : this.read();
    if (!record || record.step === "copying") return;
    if (record.step === "switching") {
      if (!existsSync(this.oldCopy)) await rename(this.mountPoint, this.oldCopy);
      await chmod(this.oldCopy, 0o700);
      await mkdir(this.mountPoint, { recursive: true });
      // With these dangling links, no program can create a volume below the mount.
      for (const link of ["roles", "transfers"].map((name) => `${this.mountPoint}/${name}`)) {
        await rm(link, { force: true });
        await symlink("the-volume-disk/is-not-mounted", link);
      }
      await runDiskTool("sync", this.mountPoint, this.workDir);
      await this.write({ ...record, step: "done" });
    }
    if (!(await isMountPoint(this.mountPoint))) await this.mountAt(this.mountPoint, record, warn);
    if (!this.isMounted()) throw new Error(`${this.mountPoint} has I/O errors, or is another file system. Unmount it`);
  }

  async mountAt(path: string, { device, uuid }: VolumeDiskRecord, warn: (message: string) => void): Promise<void> {
    if (device !== undefined) {
      await runDiskTool("mount", "-t", "xfs", (await uuidOf(device)) === uuid ? device : `UUID=${uuid}`, path);
      return;
    }
    // mount reuses the file's loop device if it has one, and the kernel releases the device with its last mount.
    await runDiskTool("mount", "-t", "xfs", "-o", "loop", this.file, path);
    await runDiskTool("losetup", "--direct-io=on", await mountedDevice(path)).catch((error: unknown) =>
      warn(`${this.file} is used without direct I/O, which is slower: ${errorMessage(error)}`),
    );
  }

  /**
   * Keeps agents from starting, and other processes from mounting. The lock belongs to the open file, so it ends with this process.
   * @returns the function that releases it
   */
  async lock(): Promise<() => void> {
    const file = openSync(this.#lock, "w", 0o600);
    try {
      const flock = spawn("flock", ["0"], { stdio: [file], env: { PATH: defaultPath } });
      await once(flock, "exit");
      if (flock.exitCode !== 0) throw new Error("flock failed");
    } catch (error) {
      closeSync(file);
      throw new Error(`Cannot lock ${this.#lock}: ${errorMessage(error)}`, { cause: error });
    }
    return () => closeSync(file);
  }

  /** Resolves when the command has switched to the disk, or has exited. */
  async awaitUnlocked(): Promise<void> {
    if (existsSync(this.#lock)) await runDiskTool("flock", this.#lock, "true");
  }
}

export async function unmountIfMounted(path: string): Promise<void> {
  if (await isMountPoint(path)) await runDiskTool("umount", path);
}

export function mountedDevice(path: string): Promise<string> {
  return runDiskTool("findmnt", "--noheadings", "--first-only", "--output=SOURCE", "--mountpoint", path);
}

export function uuidOf(device: string): Promise<string | undefined> {
  return runDiskTool("blkid", "-p", "-s", "UUID", "-o", "value", device).catch(() => undefined);
}

function isMountPoint(path: string): Promise<boolean> {
  return mountedDevice(path).then(
    () => true,
    () => false,
  );
}

/** @returns the trimmed output */
export async function runDiskTool(program: string, ...args: readonly string[]): Promise<string> {
  try {
    return (await promisify(execFile)(program, args, { env: { PATH: defaultPath, LC_ALL: "C" } })).stdout.trim();
  } catch (error) {
    const { stderr, message } = error as Error & { readonly stderr?: string };
    throw new Error(oneLine((stderr || message).trim().split("\n")[0] ?? "", 300).replace(/\.$/, ""), { cause: error });
  }
}
