/**
 * Keeps volumes off the directory below an additional disk that is not mounted. The root of a disk need not be a mount point, so the
 * agent remembers the mount that each root was on.
 */
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { join, resolve } from "node:path";
import { errorMessage } from "@mesolite/base/error-message";
import type { Resources } from "@mesolite/resources";
import type { Log } from "@mesolite/runtime";
import { replaceFileSync } from "@mesolite/runtime/replace-file";
import { OptionalParts } from "@mesolite/service";
import { mountPointOf } from "../work-dir/remove-sandbox.ts";

export class ExtraDisks {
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
    this.#findMissing();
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
    const points = roots.map((root) => this.#mountPoints[root] ?? root).join(" and ");
    return `The disk at ${points} was not found. Mount it, and restart the agent. If you have moved its data, first delete ${this.#file}`;
  }
}

function isWithin(path: string, directory: string): boolean {
  return `${path}/`.startsWith(join(directory, "/"));
}
