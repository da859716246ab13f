import type { Random } from "@mesolite/base";
import { type Disk, type DiskFile, type DiskLock, LockHeldError } from "./disk.ts";
import { SimFile } from "./sim-file.ts";

export type SimDiskCall = "open" | "rename" | "link" | "remove" | "syncDir" | "write" | "sync" | "truncate" | "close";

/**
 * An in-memory disk for tests and the simulator. `crash` simulates a power loss: each unsynced write independently survives
 * completely, partly or not at all, and unsynced directory entries may be reverted. `capacityBytes` can be changed at any time.
 */
export class SimDisk {
  capacityBytes = Infinity;
  /** When set, every sync fails with this error code, which simulates a failing device. */
  syncFault: string | undefined;
  /**
   * Called before every operation that can modify the disk. If it returns an error code, the operation fails without any effect.
   */
  faultOf: (call: SimDiskCall, path: string) => string | undefined = () => undefined;
  readonly #random: Random;
  #names = new Map<string, SimFile>();
  #durableNames = new Map<string, SimFile>();
  readonly #locks = new Set<string>();
  #boot = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  /**
   * Returns a view of the disk that is valid until the next crash. After that every call fails, so code left over from before the
   * crash cannot modify the disk.
   */
  mount(): Disk {
    const boot = this.#boot;
    const alive = (): void => {
      if (boot !== this.#boot) throw fault("EIO", "the machine went down");
    };
    const enter = (call: SimDiskCall, path: string): void => {
      alive();
      const code = this.faultOf(call, path);
      if (code !== undefined) throw fault(code, `${call} ${path}`);
    };
    return {
      makeDir: async () => alive(),
      list: async (dir) => {
        alive();
        const prefix = `${dir}/`;
        return [...this.#names.keys()].filter((path) => path.startsWith(prefix)).map((path) => path.slice(prefix.length));
      },
      readFile: async (path) => {
        alive();
        return this.content(path);
      },
      open: async (path) => {
        enter("open", path);
        return this.#handle(this.#fileAt(path), (call) => enter(call, path));
      },
      rename: async (from, to) => {
        enter("rename", from);
        this.#rename(from, to);
      },
      link: async (existing, added) => {
        enter("link", existing);
        const file = this.#names.get(existing);
        if (!file || this.#names.has(added)) throw fault(file ? "EEXIST" : "ENOENT", `link ${existing}`);
        this.#names.set(added, file);
      },
      remove: async (path) => {
        enter("remove", path);
        this.#names.delete(path);
      },
      syncDir: async (dir) => {
        enter("syncDir", dir);
        this.#syncDir(dir);
      },
      lock: async (dir) => {
        alive();
        return this.#lock(dir);
      },
    };
  }

  /** Returns a file's current content, even if the file is open. */
  content(path: string): Uint8Array | undefined {
    return this.#names.get(path)?.content();
  }

  #fileAt(path: string): SimFile {
    const known = this.#names.get(path);
    if (known) return known;
    const file = new SimFile();
    this.#names.set(path, file);
    return file;
  }

  #rename(from: string, to: string): void {
    const file = this.#names.get(from);
    if (!file) throw fault("ENOENT", `rename ${from}`);
    this.#names.delete(from);
    this.#names.set(to, file);
  }

  #syncDir(dir: string): void {
    this.#failSync();
    const inDir = (path: string): boolean => path.startsWith(`${dir}/`);
    for (const path of [...this.#durableNames.keys()].filter(inDir)) this.#durableNames.delete(path);
    for (const [path, file] of this.#names) if (inDir(path)) this.#durableNames.set(path, file);
  }

  #lock(dir: string): DiskLock {
    if (this.#locks.has(dir)) throw new LockHeldError(`${dir}/lock`, 1);
    this.#locks.add(dir);
    const boot = this.#boot;
    const release = async (): Promise<void> => {
      if (boot === this.#boot) this.#locks.delete(dir);
    };
    return { release };
  }

  /** Simulates a power loss and reboot, which invalidates open files and releases all locks. */
  crash(): void {
    this.#boot++;
    this.#locks.clear();
    // Unsynced directory changes are either all kept or all lost.
    if (this.#random.chance(0.5)) this.#names = new Map(this.#durableNames);
    this.#durableNames = new Map(this.#names);
    for (const file of new Set(this.#names.values())) file.tear(this.#random);
  }

  /** Flips one stored bit to simulate a bad sector. */
  corrupt(path: string, offset: number): void {
    const file = this.#names.get(path);
    if (!file) throw fault("ENOENT", path);
    file.flipBit(offset);
  }

  /** The total size of all files. */
  usedBytes(): number {
    let sum = 0;
    for (const file of new Set(this.#names.values())) sum += file.length;
    return sum;
  }

  #failSync(): void {
    if (this.syncFault !== undefined) throw fault(this.syncFault, "sync");
  }

  #handle(file: SimFile, enter: (call: SimDiskCall) => void): DiskFile {
    return {
      write: async (bytes, offset) => {
        enter("write");
        const freeBytes = Math.max(0, this.capacityBytes - this.usedBytes()) + Math.max(0, file.length - offset);
        const kept = bytes.slice(0, Math.max(0, Math.min(bytes.length, freeBytes)));
        file.write(kept, offset);
        if (kept.length < bytes.length) throw fault("ENOSPC", "no space left on simulated device");
      },
      sync: async () => {
        enter("sync");
        this.#failSync();
        file.sync();
      },
      truncate: async (size) => {
        enter("truncate");
        file.truncate(size);
      },
      close: async () => enter("close"),
    };
  }
}

function fault(code: string, message: string): Error {
  return Object.assign(new Error(`${code}: ${message}`), { code });
}
