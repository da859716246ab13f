/**
 * Keeps what a container has written outside its volumes, as a restart of the same container would. When the container exits, its
 * writable layer moves into its sandbox, and the next container with the same `filesId` gets that directory as its own layer.
 * The engine's archive API could not carry deletions, and would copy everything at each restart. See ADR 46.
 */
import { execFile } from "node:child_process";
import { hash, randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { chmod, chown, lstat, mkdir, readdir, readFile, rename, rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { Readable } from "node:stream";
import { promisify } from "node:util";
import { containerFilesDirectory, type ContainerSpec, errorMessage } from "@mesolite/base";
import { tarHeader } from "@mesolite/net/archive";
import { replaceFile, syncDirectory } from "@mesolite/runtime/replace-file";
import { systemPath } from "../process/system-program.ts";
import { addLine } from "../sandbox/add-line.ts";
import { inspect } from "./docker-recovery.ts";
import type { Engine } from "./engine.ts";
import { layerDirOf } from "./layer-watch.ts";

/** The stored record of the last container with a `filesId`. A reboot loses the mount that shows its layer. */
interface Holder {
  readonly containerId: string;
  readonly imageId: string;
  readonly layerDir: string;
  /** The container's own sandbox, and that of its predecessor, which has the files if the move was interrupted. */
  readonly sandboxDirs: readonly [string, ...string[]];
}

/** How often the records of expired sandboxes are removed. */
const sweepIntervalMs = 86_400_000;

export class KeptLayers {
  readonly #engine: Engine;
  readonly #directory: string;
  readonly #log: (message: string) => void;
  /** The containers whose layers are still in the engine, by ID. */
  readonly #held = new Map<string, Holder & { readonly file: string }>();
  /** The layers that are being moved out, by container ID. */
  readonly #moves = new Map<string, Promise<void>>();
  #sweptAtMs = -Infinity;

  constructor(engine: Engine, directory: string, log: (message: string) => void) {
    this.#engine = engine;
    this.#directory = directory;
    this.#log = log;
  }

  /** Gives a created container the files of its predecessor. @throws if they exist but cannot be moved */
  async handOver(spec: ContainerSpec, engineId: string, signal: AbortSignal): Promise<void> {
    const file = this.#fileOf(spec);
    const last = file === undefined ? undefined : await read(file);
    if (file === undefined || !last || this.#held.has(last.containerId)) return;
    await this.#moves.get(last.containerId);
    const kept = (await Promise.all(last.sandboxDirs.map(keptIn))).find(Boolean);
    if (kept === undefined) return;
    const imageId = (await inspect(this.#engine, engineId))?.Image;
    const layerDir = imageId === last.imageId ? await this.#locate(engineId, last.layerDir, signal) : undefined;
    if (layerDir === undefined)
      return addLine(spec.sandboxDir, `mesolite: the image or the engine has changed, so the previous files stay in ${kept}`);
    // A program refuses to start if it finds its pid file or its socket.
    await run("find", [kept, "-xdev", "(", "-type", "s", "-o", "-type", "f", "-name", "*.pid", ")", "-delete"]);
    await rm(layerDir, { recursive: true });
    await this.#hold(file, { ...last, containerId: spec.containerId, layerDir, sandboxDirs: [spec.sandboxDir, dirname(kept)] });
    await moveTree(kept, layerDir);
  }

  /** Records the layer of a running container. Never rejects. */
  async track(spec: ContainerSpec, pid: number | undefined, imageId: string | undefined): Promise<void> {
    const { containerId, sandboxDir } = spec;
    const file = this.#held.has(containerId) ? undefined : this.#fileOf(spec);
    const layerDir = file === undefined ? undefined : await layerDirOf(pid);
    if (file === undefined || layerDir === undefined || imageId === undefined) return;
    await this.#hold(file, { containerId, imageId, layerDir, sandboxDirs: [sandboxDir] }).catch((error: unknown) =>
      this.#log(`cannot record the files of container ${containerId}: ${errorMessage(error)}`),
    );
  }

  /**
   * Moves the layer of a container that has ended into its sandbox. Never rejects.
   * @param isFinal whether the next container starts without the files
   */
  keep(containerId: string, isFinal = false): Promise<void> {
    const holder = this.#held.get(containerId);
    if (holder && this.#held.delete(containerId)) {
      const moved = moveOut(holder)
        .then(() => (isFinal ? rm(holder.file, { force: true }) : undefined))
        .then(() => this.#sweep())
        .catch((error: unknown) => this.#log(`cannot keep the files of container ${containerId}: ${errorMessage(error)}`))
        .finally(() => this.#moves.delete(containerId));
      this.#moves.set(containerId, moved);
    }
    return this.#moves.get(containerId) ?? Promise.resolve();
  }

  /** @param isRunning returns undefined for a container that the engine does not have */
  async recover(isRunning: (containerId: string) => boolean | undefined): Promise<void> {
    for (const [file, holder] of await this.#records()) {
      const state = isRunning(holder.containerId);
      if (state === undefined) continue;
      this.#held.set(holder.containerId, { ...holder, file });
      if (!state) await this.keep(holder.containerId);
    }
  }

  /** Another framework must not get the files, and only root can read the engine's directories. */
  #fileOf({ frameworkId, docker }: ContainerSpec): string | undefined {
    if (docker?.filesId === undefined || process.getuid?.() !== 0) return undefined;
    return join(this.#directory, hash("sha256", `${frameworkId}\n${docker.filesId}`));
  }

  async #hold(file: string, holder: Holder): Promise<void> {
    this.#held.set(holder.containerId, { ...holder, file });
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    await replaceFile(file, JSON.stringify(holder), { durability: "full", draft: `${file}.${holder.containerId}` });
  }

  /** The containerd image store does not report the layer of a container, so a marker shows which of the siblings it is. */
  async #locate(engineId: string, sibling: string, signal: AbortSignal): Promise<string | undefined> {
    const [marker, parent] = [`.mesolite-${randomUUID()}`, dirname(dirname(sibling))];
    const body = Readable.from([tarHeader(marker, 0), Buffer.alloc(1024)], { objectMode: false });
    const request = { method: "PUT", path: `/containers/${engineId}/archive`, query: { path: "/" }, body, signal } as const;
    for await (const _chunk of await this.#engine.stream(request));
    const layers = (existsSync(parent) ? await readdir(parent) : []).map((name) => join(parent, name, basename(sibling)));
    return layers.find((layer) => existsSync(join(layer, marker)));
  }

  async #records(): Promise<readonly (readonly [string, Holder])[]> {
    const names = existsSync(this.#directory) ? await readdir(this.#directory) : [];
    const found: [string, Holder][] = [];
    for (const file of names.filter((name) => !name.includes(".")).map((name) => join(this.#directory, name))) {
      const holder = await read(file);
      if (holder) found.push([file, holder]);
    }
    return found;
  }

  async #sweep(): Promise<void> {
    if (performance.now() < this.#sweptAtMs + sweepIntervalMs) return;
    this.#sweptAtMs = performance.now();
    for (const [file, { sandboxDirs }] of await this.#records()) if (!existsSync(sandboxDirs[0])) await rm(file, { force: true });
  }
}

function read(file: string): Promise<Holder | undefined> {
  return readFile(file, "utf8")
    .then((text) => JSON.parse(text) as Holder)
    .catch(() => undefined);
}

async function keptIn(sandboxDir: string): Promise<string | undefined> {
  const path = join(sandboxDir, containerFilesDirectory);
  return (await lstat(path).catch(() => undefined))?.isDirectory() ? path : undefined;
}

async function moveOut({ layerDir, sandboxDirs: [sandboxDir] }: Holder): Promise<void> {
  if (!existsSync(layerDir) || (await readdir(layerDir)).length === 0) return;
  // Other processes of the task's user must neither read the files nor replace them with links while they move.
  await chown(sandboxDir, 0, 0);
  await chmod(sandboxDir, 0o700);
  const kept = join(sandboxDir, containerFilesDirectory);
  await rm(kept, { recursive: true, force: true }); // The task can have put anything there.
  await moveTree(layerDir, kept);
  await mkdir(layerDir); // The engine still measures and removes it.
}

/** At any time, also after a power cut, each of the two paths has either all files or does not exist. */
async function moveTree(from: string, to: string): Promise<void> {
  try {
    await rename(from, to);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EXDEV") throw error;
    const [copy, old] = [`${to}.${randomUUID()}`, `${from}.${randomUUID()}`];
    try {
      await run("cp", ["--archive", "--no-target-directory", from, copy]);
      await run("sync", ["--file-system", copy]);
      await rename(copy, to);
      await syncDirectory(dirname(to));
      await rename(from, old);
    } finally {
      await run("rm", ["-rf", "--one-file-system", copy, old]);
    }
  }
  await syncDirectory(dirname(to));
}

async function run(program: string, args: readonly string[]): Promise<void> {
  await promisify(execFile)(program, args, { env: { PATH: systemPath(), LC_ALL: "C" } });
}
