/**
 * Copies a changing directory in passes. A pass reads only the files whose inode or ctime has changed, and each of them once.
 *
 * Large files and files with several names are kept by inode in `kept`, and are linked into `tree`, so a rename costs no copy. rsync
 * creates everything else meanwhile. The kept files get their attributes once, after their last write.
 * Paths are Latin-1 strings, which preserves names that are not valid UTF-8.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { promisify } from "node:util";
import { recentSeconds } from "../copy/change-tracking.ts";
import { segmentBytes } from "./copy-segment.ts";
import { KeptFile, maxThreads } from "./kept-file.ts";

export interface MirrorSpec {
  /** The source is its subdirectory `tree`, because rsync cannot copy the attributes of `.` without its entries. */
  readonly from: string;
  /** An empty directory. The copy is its subdirectory `tree`. */
  readonly to: string;
  readonly clones: boolean;
  /** When the file system was last synchronized. Undefined if its times do not show writes to mapped files. */
  readonly syncedAtMs: number | undefined;
}

const root = "tree";
const keptBytes = 2 ** 20;
const rsyncArgs = ["-dlptgoDAX", "--numeric-ids", "--sparse", "--size-only", "--modify-window=-1", "--force", "--from0"];
/** Without -R, cp would open a FIFO that has replaced the file. */
const cpArgs = ["-PR", "--preserve=mode,ownership,timestamps,xattr", "--attributes-only", "--parents"];
const rsyncCodes = { writeFailed: 11, vanished: 24 };
/** The errors for a path that was removed or replaced. */
const raceCodes: ReadonlySet<unknown> = new Set(["ENOENT", "ENOTDIR", "ELOOP", "ENXIO", "EAGAIN", "ESTALE", "EACCES"]);
/** The version of an entry that may change without a trace. */
const uncertain = "?";

export class TreeMirror {
  readonly #spec: MirrorSpec;
  readonly #kept = new Map<string, KeptFile>();
  readonly #updates = new Set<Promise<unknown>>();
  /** The `NAME/VERSION` records of each directory, in one string to save memory. */
  #listings = new Map<string, string>();
  #pass = 0;
  #isFinal = false;
  /** Whether rsync or cp skipped entries in the last pass. They do not say which. */
  #wasPartial = false;
  /** The open file with the paths for rsync. */
  #list = -1;

  constructor(spec: MirrorSpec) {
    this.#spec = spec;
    for (const name of ["kept", root]) fs.mkdirSync(`${spec.to}/${name}`, 0o700);
  }

  /** @param isFinal whether the source has stopped changing. Only such a pass yields an exact copy, and none can follow it */
  async pass(isFinal: boolean): Promise<void> {
    this.#pass++;
    this.#isFinal = isFinal;
    this.#list = fs.openSync(`${this.#spec.to}/list`, "w");
    const listings = new Map<string, string>();
    this.#addToList(root);
    await this.#visitDirectory(root, listings);
    this.#listings = listings;
    fs.closeSync(this.#list);
    await Promise.all([...this.#updates, this.#runRsync()]);
    for (const [id, { pass, path }] of isFinal ? [] : this.#kept)
      if (pass !== this.#pass && this.#kept.delete(id)) fs.unlinkSync(path);
    if ((await this.#run("xargs", ["-0r", "cp", ...cpArgs, "-t", this.#spec.to], "kept-list")) !== 0) this.#wasPartial = true;
    fs.unlinkSync(`${this.#spec.to}/kept-list`);
  }

  async #visitDirectory(directory: string, listings: Map<string, string>): Promise<void> {
    const before = new Set(this.#listings.get(directory)?.split("\0"));
    const unseen = new Set(fs.readdirSync(this.#target(directory), "latin1"));
    const records = [];
    let isChanged = false;
    const clear = (name: string): Buffer => {
      if (!isChanged) fs.chmodSync(this.#target(directory), 0o700);
      isChanged = true;
      const target = this.#target(`${directory}/${name}`);
      if (unseen.has(name)) remove(target);
      return target;
    };
    for (const name of this.#unlessRaced(() => fs.readdirSync(this.#source(directory), "latin1")) ?? []) {
      const path = `${directory}/${name}`;
      const nowMs = Date.now();
      const stats = this.#unlessRaced(() => fs.lstatSync(this.#source(path), { bigint: true }));
      if (!stats) continue;
      const isSettled = this.#spec.syncedAtMs !== undefined && stats.ctimeMs < nowMs - recentSeconds * 1000;
      let version = isSettled ? versionOf(stats) : uncertain;
      const isCurrent = isSettled && unseen.has(name) && before.has(`${name}/${version}`);
      if (stats.isFile() && (stats.size >= keptBytes || stats.nlink > 1)) {
        const kept = await this.#keep(path, stats, version);
        version = kept.path;
        if (!unseen.has(name) || !before.has(`${name}/${version}`)) fs.linkSync(kept.path, clear(name));
      } else {
        if (!isCurrent || this.#wasPartial) this.#addToList(path);
        if (stats.isDirectory()) {
          if (!unseen.has(name) || !fs.lstatSync(this.#target(path)).isDirectory()) fs.mkdirSync(clear(name), 0o700);
          await this.#visitDirectory(path, listings);
        } else if (!isCurrent && !this.#prepareSmall(path, stats, version, clear(name))) version = uncertain;
      }
      unseen.delete(name);
      records.push(`${name}/${version}`);
    }
    for (const name of unseen) clear(name);
    if (isChanged) this.#addToList(directory);
    listings.set(directory, records.join("\0"));
  }

  /** @returns false if the file was replaced in the meantime */
  #prepareSmall(path: string, stats: fs.BigIntStats, version: string, target: Buffer): boolean {
    const needsSync = this.#needsSync(stats, version);
    if (!stats.isFile() || !(needsSync || this.#spec.clones)) return true;
    const file = this.#open(path, stats);
    if (file === undefined) return false;
    if (needsSync) fs.fdatasyncSync(file);
    // A clone would first wait for the disk, so rsync is faster for a file that was just written.
    if (this.#spec.clones && version !== uncertain)
      fs.copyFileSync(`/proc/self/fd/${file}`, target, fs.constants.COPYFILE_FICLONE);
    fs.closeSync(file);
    return true;
  }

  /** Starts the update of a kept file, if it needs one. */
  async #keep(path: string, stats: fs.BigIntStats, version: string): Promise<KeptFile> {
    const id = `${stats.dev}-${stats.ino}`;
    let kept = this.#kept.get(id);
    if (kept?.pass === this.#pass) return kept;
    const isCurrent = version !== uncertain && kept?.version === version;
    // cp cannot remove an extended attribute.
    if (!kept || (kept.hasAttributes && !isCurrent)) {
      if (kept) fs.unlinkSync(kept.path);
      kept = new KeptFile(`${this.#spec.to}/kept/${id}-${this.#pass}`);
    }
    // A volume can have too many files of medium size for the final pass.
    const isEarly = !this.#kept.has(id) && version !== uncertain && stats.size < segmentBytes;
    if (kept.hasAttributes ? this.#wasPartial : this.#isFinal || isEarly) {
      fs.appendFileSync(`${this.#spec.to}/kept-list`, `${path}\0`, "latin1");
      kept.hasAttributes = true;
    }
    kept.pass = this.#pass;
    this.#kept.set(id, kept);
    const file = isCurrent ? undefined : this.#open(path, stats);
    if (file === undefined) return kept;
    const update = async (): Promise<void> => {
      if (this.#needsSync(stats, version)) await promisify(fs.fdatasync)(file);
      await kept.update(file, Number(stats.size), this.#spec.clones);
      if (this.#isFinal && versionOf(fs.fstatSync(file, { bigint: true })) !== versionOf(stats)) throw changedError(path);
      kept.version = version;
      fs.closeSync(file);
    };
    const running: Promise<unknown> = update().then(() => this.#updates.delete(running));
    this.#updates.add(running);
    if (this.#updates.size > 2 * maxThreads) await Promise.race(this.#updates);
    return kept;
  }

  /** A write to a mapped page changes the ctime only if the page was clean, so a version counts only for data that is on the disk. */
  #needsSync({ ctimeMs }: fs.BigIntStats, version: string): boolean {
    return !this.#isFinal && version !== uncertain && ctimeMs >= (this.#spec.syncedAtMs ?? 0) - recentSeconds * 1000;
  }

  /** Returns undefined if the path now names something else, such as a FIFO. */
  #open(path: string, { ino }: fs.BigIntStats): number | undefined {
    const file = this.#unlessRaced(() => fs.openSync(this.#source(path), fs.constants.O_NONBLOCK | fs.constants.O_NOFOLLOW));
    if (file === undefined) return undefined;
    const opened = fs.fstatSync(file, { bigint: true });
    if (opened.isFile() && opened.ino === ino) return file;
    fs.closeSync(file);
    if (this.#isFinal) throw changedError(path);
    return undefined;
  }

  async #runRsync(): Promise<void> {
    const args = [...rsyncArgs, ...(this.#isFinal ? [] : ["--ignore-missing-args"]), "--files-from=-", "./", `${this.#spec.to}/`];
    const status = await this.#run("rsync", args, "list");
    this.#wasPartial = status !== 0 && status !== rsyncCodes.vanished;
    if (status === rsyncCodes.writeFailed) throw new Error("rsync cannot write the copy. Check the disk and its free space");
  }

  /** Runs a program on a list of paths. Only in the final pass is every failure an error. */
  async #run(program: string, args: readonly string[], listName: string): Promise<number | null> {
    const list = fs.openSync(`${this.#spec.to}/${listName}`, "a+");
    const child = spawn(program, args, { cwd: this.#spec.from, stdio: [list, "ignore", this.#isFinal ? "inherit" : "ignore"] });
    fs.closeSync(list);
    const [status] = (await once(child, "exit")) as [number | null];
    if (status !== 0 && this.#isFinal) throw new Error(`${program} exited with status ${status}`);
    return status;
  }

  #unlessRaced<T>(read: () => T): T | undefined {
    try {
      return read();
    } catch (error) {
      if (this.#isFinal || !raceCodes.has((error as NodeJS.ErrnoException).code)) throw error;
      return undefined;
    }
  }

  #addToList(path: string): void {
    fs.appendFileSync(this.#list, `${path}\0`, "latin1");
  }

  #source(path: string): Buffer {
    return Buffer.from(`${this.#spec.from}/${path}`, "latin1");
  }

  #target(path: string): Buffer {
    return Buffer.from(`${this.#spec.to}/${path}`, "latin1");
  }
}

function versionOf({ ino, ctimeNs, size }: fs.BigIntStats): string {
  return `${ino}:${ctimeNs}:${size}`;
}

function changedError(path: string): Error {
  const name = Buffer.from(path.slice(root.length + 1), "latin1").toString();
  return new Error(`${name} changed during the pause. Check whether a process outside the volume's containers writes to it`);
}

/** Unlike `rmSync`, this also removes read-only directories without root. */
function remove(path: Buffer): void {
  if (!fs.lstatSync(path).isDirectory()) return fs.unlinkSync(path);
  fs.chmodSync(path, 0o700);
  for (const name of fs.readdirSync(path, "buffer")) remove(Buffer.concat([path, Buffer.from("/"), name]));
  fs.rmdirSync(path);
}
