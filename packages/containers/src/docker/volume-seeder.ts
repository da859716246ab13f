/**
 * Fills an empty persistent volume with the files that the image has at its mount point, as Docker does for its own volumes.
 * The engine reads and writes the files through containers that never start. So the image needs no shell, the agent needs no root
 * privileges, and a link in the image or the volume cannot lead to the host's files.
 */
import { execFile } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { opendir, rm, stat, writeFile } from "node:fs/promises";
import { posix } from "node:path";
import { Readable } from "node:stream";
import { promisify } from "node:util";
import { type ContainerSpec, dockerContainerName, volumesOf } from "@mesolite/base";
import { syncDirectory } from "@mesolite/runtime/replace-file";
import { unlessAborted } from "../deadline.ts";
import { systemPath } from "../process/system-program.ts";
import { changeMode } from "../sandbox/access-group.ts";
import { persistentDirectory, withSubPath } from "../sandbox/persistent-volumes.ts";
import { addVolumeNote, volumeWithNote } from "../sandbox/volume-notes.ts";
import { type DockerSettings, ownerLabel, sourceOf } from "./create-body.ts";
import { defuseArchive } from "./defuse-archive.ts";
import { dockerArchive, missingProgram, podmanArchive } from "./directory-archive.ts";
import type { Engine } from "./engine.ts";
import { isPodman } from "./podman.ts";
import { previousContainers } from "./previous-container.ts";
import type { RemoveLater } from "./remove-later.ts";

interface Seeding {
  readonly spec: ContainerSpec;
  readonly image: string;
  readonly directory: string;
  /** The volume, if `directory` is only a part of it. */
  readonly root?: string;
  /** The mount point in the container. */
  readonly target: string;
  readonly isShared: boolean;
  readonly signal: AbortSignal;
}

const helperDirectory = "/mesolite-volume";

export class VolumeSeeder {
  readonly #engine: Engine;
  readonly #settings: DockerSettings;
  readonly #removeLater: RemoveLater;
  /** The end of the queue of launches that work on each directory. */
  readonly #queues = new Map<string, Promise<unknown>>();

  constructor(engine: Engine, settings: DockerSettings, removeLater: RemoveLater) {
    this.#engine = engine;
    this.#settings = settings;
    this.#removeLater = removeLater;
  }

  /**
   * Also waits for a copy that another launch makes into one of the volumes.
   * @returns the directories of the volumes with `copyImage` that are still empty, and that no other container's user owns
   * @throws an error with a user-facing message
   */
  async seed(spec: ContainerSpec, image: string, signal: AbortSignal): Promise<ReadonlySet<string>> {
    const volumes = volumesOf(spec);
    const empty = new Set<string>();
    for (const volume of volumes) {
      const directory = persistentDirectory(volume);
      if (directory === undefined) continue;
      const mounts = volumes.filter(
        ({ hostPath, containerPath }) =>
          containerPath.startsWith("/") && hostPath !== undefined && sourceOf(hostPath, volumes, spec.sandboxDir) === directory,
      );
      await this.#inTurn(directory, signal, async () => {
        if (volume.copyImage === undefined) return;
        // The agent creates a volume with the mode 700, and Docker with 755.
        if (addVolumeNote(directory, "keeps-mode") && (await isEmpty(directory))) changeMode(directory, (mode) => mode | 0o055);
        const isShared = volume.otherUsers !== undefined;
        // The engine follows links, so a subdirectory is filled only if no other container can replace it after the check.
        if (volume.imageVolumes && volume.isPersistent && !isShared)
          await this.#fillSubdirectories({ spec, image, directory, signal });
        let isCopied = false;
        for (const { containerPath } of volume.copyImage ? mounts : []) {
          const target = posix.resolve(containerPath);
          const hasCopied = await this.#fill({ spec, image, directory, target, isShared, signal }).catch((cause: Error) => {
            throw new Error(`cannot fill the new volume at ${target}: ${cause.message}`, { cause });
          });
          isCopied ||= hasCopied;
        }
        const isFree = !isShared || isCopied || (await stat(directory)).uid === 0;
        if (isFree && (await isEmpty(directory))) empty.add(directory);
      });
    }
    return empty;
  }

  async #fillSubdirectories(whole: Omit<Seeding, "target" | "isShared">): Promise<void> {
    for (const mount of volumesOf(whole.spec)) {
      const { persistentRoot: root, subPath, containerPath } = mount;
      if (root !== whole.directory || subPath === undefined) continue;
      await withSubPath(mount, undefined);
      await this.#fill({
        ...whole,
        root,
        directory: `${root}/${subPath}`,
        target: posix.resolve("/", containerPath),
        isShared: false,
      });
    }
  }

  async #inTurn(directory: string, signal: AbortSignal, work: () => Promise<void>): Promise<void> {
    const earlier = this.#queues.get(directory) ?? Promise.resolve();
    const own = unlessAborted(earlier, signal).then(work);
    const end = Promise.allSettled([earlier, own]);
    this.#queues.set(directory, end);
    void end.then(() => this.#queues.get(directory) === end && this.#queues.delete(directory));
    await own;
  }

  /** Returns whether it has copied the directory. */
  async #fill(seeding: Seeding): Promise<boolean> {
    const { directory, target, image, signal } = seeding;
    const marker = unfinishedMarker(directory, target);
    if (!existsSync(marker) && !(await isEmpty(directory))) return false;
    const helpers: string[] = [];
    const done = new AbortController();
    signal.throwIfAborted();
    signal.addEventListener("abort", () => done.abort(), { signal: done.signal });
    const createHelper = async (Mounts: readonly object[], Volumes = {}): Promise<string> => {
      // With such a name and label, a restarted agent removes the container as an orphan.
      const name = dockerContainerName(randomUUID());
      const Labels = { [ownerLabel]: this.#settings.ownerTag };
      const body = {
        Image: image,
        Entrypoint: [missingProgram],
        Volumes,
        User: "0",
        Labels,
        HostConfig: { NetworkMode: "none", Mounts },
      };
      helpers.push(name);
      await this.#engine.call({ method: "POST", path: "/containers/create", query: { name }, body });
      return name;
    };
    try {
      const previous = await this.#claimPrevious(seeding);
      const isOnPodman = await isPodman(this.#engine);
      const source = previous ?? (await createHelper([], isOnPodman ? { [target]: {} } : {}));
      const read = isOnPodman ? podmanArchive : dockerArchive;
      const archive = await read(this.#engine, source, target, done.signal);
      if (!archive && previous !== undefined) throw new Error("the previous container of the app has disappeared");
      if (!archive) return false;
      // The archive starts with the directory itself, whose owner and mode the volume gets.
      const Target = isOnPodman ? helperDirectory : `${helperDirectory}/${posix.basename(target)}`;
      const writer = await createHelper([{ Type: "bind", Source: directory, Target }]);
      if (!existsSync(marker)) await writeFile(marker, "", { flag: "wx" });
      await syncDirectory(posix.dirname(marker));
      const query = { path: helperDirectory, copyUIDGID: "false" };
      const body = Readable.from(defuseArchive(archive), { objectMode: false });
      for await (const _chunk of await this.#engine.stream({
        method: "PUT",
        path: `/containers/${writer}/archive`,
        query,
        body,
        signal,
      }));
      if (!(await isEmpty(directory, posix.basename(marker))))
        await promisify(execFile)("sync", ["-f", marker], { env: { PATH: systemPath() }, signal });
      await rm(marker, { force: true });
      // A marker that came back after a power cut would let the next launch overwrite the container's changes.
      await syncDirectory(posix.dirname(marker));
      return true;
    } finally {
      done.abort();
      await Promise.all(helpers.map((name) => this.#removeLater.addNow(name)));
    }
  }

  /** Returns the container whose anonymous volume this volume replaces. Each container passes its volumes to one instance. */
  async #claimPrevious({ spec, directory, root = directory, target, isShared }: Seeding): Promise<string | undefined> {
    const candidates = isShared ? [] : await previousContainers(this.#engine, this.#settings, spec, target);
    const own = new Set(volumesOf(spec).flatMap((volume) => persistentDirectory(volume) ?? []));
    const heirOf = (id: string): string | undefined => volumeWithNote(root, `replaces-${id}`);
    const free = candidates.filter(({ Id }) => heirOf(Id) === undefined);
    const chosen = candidates.find(({ Id }) => own.has(heirOf(Id) ?? "")) ?? free.find(({ State }) => !State.Running);
    if (!chosen && free.length > 0) throw new Error("the previous container of the app has the data, and is still running");
    if (chosen) addVolumeNote(root, `replaces-${chosen.Id}`);
    return chosen?.Id;
  }
}

/**
 * Returns the file that exists during a copy, so that the next launch repeats an interrupted one. Inside the volume, it follows the
 * partial data to another agent. An agent without root privileges could not remove it from there after the owner has changed.
 */
function unfinishedMarker(directory: string, target: string): string {
  const name = `.mesolite-unfinished-${createHash("sha256").update(target).digest("hex").slice(0, 8)}`;
  return process.getuid?.() === 0 ? `${directory}/${name}` : directory + name;
}

/** A volume that the agent may not read has been used. The ignored entries are those of a volume that is a whole disk. */
async function isEmpty(directory: string, except?: string): Promise<boolean> {
  try {
    for await (const { name } of await opendir(directory))
      if (name !== except && name !== "lost+found" && !name.startsWith(".destroyed-")) return false;
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EACCES") return false;
    throw error;
  }
}
