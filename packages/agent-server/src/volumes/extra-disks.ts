/**
 * Keeps volumes off the directory below an additional disk that is not mounted. The root of a disk need not be a mount point, so the
 * agent remembers the mount that each root was on. The disk from `mesolite volume-disk` is one of the roots.
 */
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { join, resolve } from "node:path";
import { errorMessage } from "@mesolite/base/error-message";
import type { Resources } from "@mesolite/resources";
import type { Log } from "@mesolite/runtime";
import { replaceFileSync } from "@mesolite/runtime/replace-file";
import { OptionalParts } from "@mesolite/service";
import { VolumeDisk } from "@mesolite/service/volume-disk";
import { mountPointOf } from "../work-dir/remove-sandbox.ts";

export class ExtraDisks {
  /** Undefined unless the volumes of the work directory are on a disk of their own. */
  readonly volumeDisk: VolumeDisk | undefined;
  #mountError: string | undefined;
  readonly #file: string;
  readonly #roots: readonly string[];
  readonly #log: Log;
  readonly #parts: OptionalParts;
  /** By root. */
  readonly #mountPoints: Record<string, string>;
  /** The roots with a postponed creation or deletion. It runs at the next start, and must not meet newer data. */
  readonly #blocked = new Set<string>();

  constructor(workDir: string, resources: Resources, log: Log) {
    const roots = resources.flatMap(({ disk }) => (disk?.source?.path ?? disk?.source?.mount)?.root ?? []);
    const volumeDisk = new VolumeDisk(workDir);
    this.volumeDisk = volumeDisk.isInUse() ? volumeDisk : undefined;
    if (this.volumeDisk) roots.push(volumeDisk.mountPoint);
    this.#file = join(workDir, "disk-mounts.json");
    this.#roots = [...new Set(roots.map((root) => resolve(workDir, root)))];
    this.#log = log;
    this.#parts = new OptionalParts(workDir, log);
    this.#mountPoints = {};
    try {
      if (existsSync(this.#file)) Object.assign(this.#mountPoints, JSON.parse(readFileSync(this.#file, "utf8")));
    } catch (error) {
      log.error(`Cannot read ${this.#file}: ${errorMessage(error)}`);
      for (const root of this.#roots) this.#blocked.add(root);
    }
    if (!this.volumeDisk) this.#findMissing();
  }

  /** Never rejects, because tasks without volumes can run without the disk. */
  async mountVolumeDisk(): Promise<void> {
    const disk = this.volumeDisk;
    if (!disk) return;
    const mount = (): Promise<void> => disk.mount((message) => this.#log.warn(message));
    this.#mountError = await mount().then(() => undefined, errorMessage);
    this.#findMissing();
    // A device can appear late in a boot. A file is left alone, because the operator may be repairing it.
    if (this.#mountError === undefined || existsSync(disk.file)) return;
    const retry = (): Promise<void> => mount().catch(() => Promise.reject(new Error(this.#describe(this.#findMissing()))));
    void this.#parts.retry("disks", undefined, retry).then((isMounted) => {
      this.#mountError = undefined;
      if (isMounted) this.#findMissing();
    });
  }

  stop(): void {
    this.#parts.stop();
  }

  /** Returns why the volume at `path` must not be used, if its disk is missing. */
  problemOf(path: string): string | undefined {
    const roots = this.#rootsOf(path);
    const missing = roots.length === 0 ? [] : this.#findMissing().filter((root) => roots.includes(root));
    return missing.length === 0 ? undefined : this.#describe(missing);
  }

  /** Call this before creating or deleting the volume at `path`. @throws if its disk is missing */
  checkChange(path: string): void {
    const problem = this.problemOf(path);
    if (problem === undefined) return;
    for (const root of this.#rootsOf(path)) this.#blocked.add(root);
    throw new Error(problem);
  }

  #rootsOf(path: string): readonly string[] {
    return this.#roots.filter((root) => isWithin(resolve(path), root));
  }

  #findMissing(): readonly string[] {
    const missing = this.#roots.filter((root) => this.#blocked.has(root) || !this.#isMounted(root));
    if (missing.length > 0) this.#parts.failed("disks", this.#describe(missing));
    else this.#parts.worked("disks", undefined);
    return missing;
  }

  #isMounted(root: string): boolean {
    if (root === this.volumeDisk?.mountPoint) return this.volumeDisk.isMounted();
    const target = existsSync(`${root}/.`) ? realpathSync(root) : root; // This also triggers an automount.
    const lines = readFileSync("/proc/self/mountinfo", "utf8").split("\n");
    const mounted = lines.filter((line) => line !== "" && !line.includes(" - autofs ")).map(mountPointOf);
    const known = this.#mountPoints[root];
    if (known !== undefined && !mounted.includes(known)) return false;
    const current = mounted
      .filter((point) => isWithin(target, point))
      .toSorted()
      .at(-1);
    if (current === undefined || current === known) return true;
    this.#mountPoints[root] = current;
    try {
      replaceFileSync(this.#file, JSON.stringify(this.#mountPoints), { durability: "content", mode: 0o644 });
    } catch (error) {
      this.#log.warn(`Cannot write ${this.#file}: ${errorMessage(error)}`);
    }
    return true;
  }

  #describe(roots: readonly string[]): string {
    if (this.volumeDisk && roots.includes(this.volumeDisk.mountPoint)) {
      if (this.volumeDisk.isMounted())
        return "A volume was created or deleted while the volume disk was missing. Restart the agent";
      const cause = this.#mountError === undefined ? "" : ` (${this.#mountError})`;
      return `The volume disk is not mounted${cause}. Attach or repair it, and run "sudo mesolite volume-disk" on its machine`;
    }
    const points = roots.map((root) => this.#mountPoints[root] ?? root).join(" and ");
    return `The disk at ${points} was not found. Mount it, and restart the agent. If you have moved its data, first delete ${this.#file}`;
  }
}

function isWithin(path: string, directory: string): boolean {
  return `${path}/`.startsWith(join(directory, "/"));
}
