import { readFile } from "node:fs/promises";
import { findLayerData } from "./find-layer-data.ts";

/** Files that a container writes this soon after its start are written again at the next one. */
const startupMs = 60_000;
const minIntervalMs = 25_000;

/** Follows the measurements of one container's writable layer, and reports a directory in which data accumulates. */
export class LayerWatch {
  readonly #layerDir: () => Promise<string | undefined>;
  readonly #report: (directory: string | undefined) => void;
  #searched = { atMs: 0, bytes: 0 };
  #found: string | undefined;
  #reported: string | undefined;

  /** @param report gets undefined when the data is gone */
  constructor(layerDir: () => Promise<string | undefined>, report: (directory: string | undefined) => void) {
    this.#layerDir = layerDir;
    this.#report = report;
  }

  /** Searches the layer if its size has changed. Two searches must find data, so that a temporary file does not count. */
  async measured(bytes: number, startedAtMs: number, nowMs: number): Promise<void> {
    const sinceMs = startedAtMs + startupMs;
    const isWanted = bytes !== this.#searched.bytes || this.#found !== this.#reported;
    if (!isWanted || nowMs < Math.max(sinceMs, this.#searched.atMs + minIntervalMs)) return;
    this.#searched = { atMs: nowMs, bytes };
    const [before, layerDir] = [this.#found, await this.#layerDir()];
    this.#found = layerDir === undefined ? undefined : await findLayerData(layerDir, sinceMs);
    if (this.#found !== before || this.#found === this.#reported) return;
    this.#reported = this.#found;
    this.#report(this.#found);
  }
}

/**
 * Returns the writable layer of a process whose root is an overlay. Docker's containerd image store does not report it. A container
 * that may create namespaces could claim any path, so the path comes from the mounts of its parent, which belongs to the engine.
 */
export async function layerDirOf(pid: number | undefined): Promise<string | undefined> {
  const read = (of: number | string | undefined, file: string): Promise<string> =>
    readFile(`/proc/${of}/${file}`, "utf8").catch(() => "");
  const [own, status] = await Promise.all([read(pid, "mountinfo"), read(pid, "status")]);
  const device = /^\d+ \d+ (\d+:\d+) \S+ \/ /m.exec(own)?.[1];
  const mounts = await read(/^PPid:\s*(\d+)/m.exec(status)?.[1], "mountinfo");
  return new RegExp(String.raw`^\d+ \d+ ${device} .* - overlay \S+ \S*?,upperdir=(/[^,\s]+)`, "m").exec(mounts)?.[1];
}
