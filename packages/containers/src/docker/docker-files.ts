/** The runtime directory of Docker containers: `<runtime dir>/docker-<owner>/<container id>/`. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import type { LogStream } from "@mesolite/base";
import type { LogGap } from "../logs/writer-protocol.ts";

export class DockerFiles {
  readonly #root: string;

  constructor(runtimeDir: string, ownerTag: string) {
    this.#root = `${runtimeDir}/docker-${ownerTag}`;
    mkdirSync(this.#root, { recursive: true });
  }

  list(): readonly string[] {
    return readdirSync(this.#root);
  }

  create(containerId: string): void {
    mkdirSync(`${this.#root}/${containerId}`, { recursive: true });
  }

  /** This is outside the container's directory, which is removed with everything in it. */
  subPathDirectory(containerId: string): string {
    return `${this.#root}-subpaths/${containerId}`;
  }

  exists(containerId: string): boolean {
    return existsSync(`${this.#root}/${containerId}`);
  }

  /**
   * Returns how much of the engine's log an earlier Mesolite release has already copied to the sandbox. That release recorded its
   * progress in a file. The file contains a timestamp, and the sizes of the sandbox's log files after all entries before that
   * timestamp were copied.
   */
  copiedByEarlierRelease(containerId: string, sandboxDir: string): LogGap | undefined {
    try {
      const text = readFileSync(`${this.#root}/${containerId}/log-position`, "utf8");
      const position = JSON.parse(text) as Readonly<Record<"sinceSecond" | LogStream, number>>;
      const beyond = (stream: LogStream): number => Math.max(0, statSync(`${sandboxDir}/${stream}`).size - position[stream]);
      return { sinceMs: position.sinceSecond * 1000, skipBytes: { stdout: beyond("stdout"), stderr: beyond("stderr") } };
    } catch {
      return undefined;
    }
  }

  /** Saves the addresses of the launch plan. Most containers have none, and then no file is written. */
  writeAddresses(containerId: string, addresses: readonly string[]): void {
    if (addresses.length > 0) writeFileSync(`${this.#root}/${containerId}/addresses`, addresses.join("\n"));
  }

  readAddresses(containerId: string): readonly string[] {
    const file = `${this.#root}/${containerId}/addresses`;
    return existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];
  }

  /** Records that the engine may have started the container. */
  markStarting(containerId: string): void {
    writeFileSync(`${this.#root}/${containerId}/starting`, "");
  }

  mayHaveStarted(containerId: string): boolean {
    return existsSync(`${this.#root}/${containerId}/starting`);
  }

  /** Records whether the container still needs its commands after the start. */
  setUnfinished(containerId: string, isUnfinished: boolean): void {
    const file = `${this.#root}/${containerId}/unfinished`;
    if (isUnfinished) writeFileSync(file, "");
    else rmSync(file);
  }

  isUnfinished(containerId: string): boolean {
    return existsSync(`${this.#root}/${containerId}/unfinished`);
  }

  remove(containerId: string): void {
    rmSync(`${this.#root}/${containerId}`, { recursive: true, force: true });
  }
}
