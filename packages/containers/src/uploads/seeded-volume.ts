/**
 * Keeps uploaded files in a volume. The agent records what it has put there, and so can tell the changes of tasks from those of the
 * next upload. It discards a task's change only if Marathon passes on a user's consent.
 */
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { readdir, readFile, rm, stat } from "node:fs/promises";
import {
  type FileList,
  fileListText,
  isUploadContent,
  oneLine,
  type UploadIndex,
  type UploadLosses,
  type UploadStatus,
  type UploadTerms,
} from "@mesolite/base";
import { replaceFile } from "@mesolite/runtime/replace-file";
import { addVolumeNote, hasVolumeNote, notesOf } from "../sandbox/volume-notes.ts";
import { applyMerge, isSingleFile } from "./apply-merge.ts";
import { findEntry, giveEntries, hasEntry, ignoreMissing, readIndex, statOf, temporaryName } from "./file-tree.ts";
import { type Entries, paced, PlacedFiles } from "./placed-files.ts";
import { lacksData, type Merge, type MergeOptions, planMerge } from "./plan-merge.ts";

/** The note `files.json`. The index of each upload that it names is the note `files-HASH`. */
interface SeedRecord {
  readonly sha256?: string | undefined;
  readonly atMs?: number | undefined;
  /** Uploads whose placement was interrupted. */
  readonly pending?: readonly string[] | undefined;
  /** The entries that the interrupted placement was overwriting, and whose content therefore does not matter. */
  readonly overwritten?: readonly string[] | undefined;
  /** A task's file that was in the way of the latest upload. */
  readonly conflict?: string | undefined;
  /** A file that a task had written before `atMs`. */
  readonly written?: string | undefined;
  readonly adopted?: readonly string[] | undefined;
  /** The volume was moved, restored or imported, and `sha256` is the upload that it resembles most. */
  readonly isRecognized?: boolean | undefined;
}

export interface WantedUpload {
  readonly sha256: string;
  /** The newest first. */
  readonly earlier: readonly string[];
  readonly signal: AbortSignal;
  /** Calls `use` with a local copy of a blob. */
  readonly withArchive: <T>(sha256: string, use: (file: string) => Promise<T>) => Promise<T>;
}

const maxListedPaths = 10;
/** Limits the downloads that can delay the first launch after a move. */
const maxRecognizedBytes = 256 * 2 ** 20;
/** Each index is held in memory. The files of a forgotten upload count as those of a task. */
const maxPending = 4;
/** File times come from a clock that lags by up to one tick. */
const clockSlackMs = 50;

/** Its methods must not run concurrently for one directory. */
export class SeededVolume {
  readonly #directory: string;
  readonly #notes: string;

  constructor(directory: string) {
    const notes = notesOf(directory);
    if (notes === undefined) throw new Error("a volume that is a whole disk cannot hold uploaded files");
    this.#directory = directory;
    this.#notes = notes;
  }

  /**
   * Returns undefined for a volume with files of which the agent has no record.
   * @param running the upload of the container that started last
   */
  async status(running: WantedUpload | undefined): Promise<UploadStatus | undefined> {
    const record = (await this.#record()) ?? (running && (await this.#recognize(running, false)));
    const placed = await this.#placed(record ?? {});
    if (!record || !(await placed.hasContent())) {
      const path = await this.#firstContent();
      return path === undefined ? { state: record?.sha256 ? "uploaded" : "empty" } : record && { state: "written", path };
    }
    const path = await writtenPath(record, placed);
    if (path !== undefined && (await hasOnlyLiveState(placed))) return { state: "written", path };
    const obstacle = running && running.sha256 !== record.sha256 ? (record.conflict ?? path) : undefined;
    return obstacle === undefined ? { state: "uploaded", path } : { state: "written", path: obstacle, isBehind: true };
  }

  /** Changes nothing in the volume. @param index a blob that begins with the upload's index */
  async preview(upload: WantedUpload, index: string): Promise<UploadLosses> {
    const record = (await this.#record()) ?? (await this.#recognize(upload, true));
    const [placed, { entries }] = [await this.#placed(record), await upload.withArchive(index, readIndex)];
    return lossesOf(record, placed, entries, await planMerge(placed, entries, optionsOf(record, upload)));
  }

  /**
   * @returns a message about the part of the upload that was not placed
   * @throws before any change, if the upload is required and would destroy more than the terms allow
   */
  async update(upload: WantedUpload, terms: UploadTerms): Promise<string | undefined> {
    addVolumeNote(this.#directory, "keeps-mode");
    const record = (await this.#record()) ?? (await this.#recognize(upload, terms.isRequired === true));
    if (record.sha256 === upload.sha256 && !record.pending) {
      if (record.conflict !== undefined || record.isRecognized)
        await this.#save({ ...record, conflict: undefined, isRecognized: undefined });
      return undefined;
    }
    let isFetched = false;
    const replace = (file: string): Promise<string | undefined> => {
      isFetched = true;
      return this.#replace(record, upload, terms, file);
    };
    return upload.withArchive(upload.sha256, replace).catch((error: Error) => {
      // A lost blob must not keep a task from its data.
      if (isFetched || terms.isRequired || (record.conflict === undefined && !record.isRecognized)) throw error;
      return `nothing was updated: ${error.message}`;
    });
  }

  /**
   * Gives the uploaded files to the first user other than root that mounts them writable.
   * @param localUid replaces root, but only once, because such a container may take the files for itself
   */
  async giveTo(containerUid: number, localUid = 0): Promise<void> {
    const uid = containerUid || (hasVolumeNote(this.#directory, "has-owner") ? 0 : localUid);
    if (uid === 0 || (await stat(this.#directory)).uid !== 0) return;
    const paths = new Set(["", ...(await this.#entries((await this.#record())?.sha256)).keys()]);
    // An import has replaced the upload.
    if (paths.size === 1) await findEntry(this.#directory, "", ({ path }) => !paths.add(path));
    await giveEntries(this.#directory, [...paths], uid);
    addVolumeNote(this.#directory, "has-owner");
  }

  async #replace(record: SeedRecord, upload: WantedUpload, terms: UploadTerms, archive: string): Promise<string | undefined> {
    const { sha256, signal } = upload;
    const [index, placed] = [await readIndex(archive), await this.#placed(record)];
    const wanted = index.entries;
    if (wanted.get("")?.type !== "directory") throw new Error("the upload for a volume must be a directory");
    const written = await writtenPath(record, placed);
    const options = optionsOf(record, upload);
    let merge = await planMerge(placed, wanted, options);
    const { conflicts, removals } = await lossesOf({ ...record, written }, placed, wanted, merge);
    const isUndo = terms.undoes !== undefined && [record.sha256, ...(record.pending ?? [])].includes(terms.undoes);
    const kept = terms.mayRemove || isUndo ? undefined : removals;
    const isAccepted = conflicts !== undefined && conflicts.digest === terms.overwrites;
    const overwritten = new Set([...options.overwritten, ...(isAccepted ? merge.conflicts : [])]);
    if (kept || isAccepted) merge = await planMerge(placed, wanted, { ...options, overwritten, mayRemove: !kept });
    const open = await listOf(merge.conflicts);
    const problem = open
      ? `both the upload and a task have changed ${fileListText(open)}`
      : kept && `the upload lacks ${fileListText(kept)}, which may be data`;
    if (problem !== undefined && terms.isRequired) throw new Error(`${problem}. Roll back, and apply again to see your options`);
    // Half of an upload may not work. In these cases, however, the files that the volume has are no better.
    const mustProceed = isUndo || record.pending || (record.isRecognized && record.sha256 !== undefined);
    if (open && !mustProceed) {
      if (await this.#record()) await this.#save({ ...record, conflict: open.paths[0] });
      return `nothing was updated, because ${problem}`;
    }
    const stillAdopted = (record.adopted ?? []).filter((path) => wanted.has(path) && !merge.writes.has(path));
    const adopted = [...new Set([...stillAdopted, ...merge.adopted])];
    await this.#keepIndex(sha256, archive, index);
    await this.#save({
      sha256: record.sha256,
      pending: [...new Set([...(record.pending ?? []), sha256])].slice(-maxPending),
      overwritten: [...overwritten, ...(isSingleFile(index) ? merge.writes.keys() : [])],
      adopted: [...(record.adopted ?? []), ...merge.adopted],
      written,
    });
    await applyMerge(this.#directory, merge, { archive, index, overwritten, signal });
    await this.#save({ sha256, atMs: Date.now() - clockSlackMs, written, adopted });
    return problem && `some files were kept, because ${problem}`;
  }

  /**
   * The record does not follow a volume through a move or a restore. This finds the upload that the volume resembles most.
   * @param isNew the upload has not been deployed, so files that differ from it are not a task's changes to it
   */
  async #recognize({ sha256: own, earlier, withArchive, signal }: WantedUpload, isNew: boolean): Promise<SeedRecord> {
    if ((await this.#firstContent()) === undefined) return {};
    addVolumeNote(this.#directory, "keeps-mode");
    let best: string | undefined;
    let [bestScore, bytes, isCertain] = [0, 0, true];
    for (const [i, sha256] of (isNew ? earlier : [own, ...earlier]).entries()) {
      if (bytes > maxRecognizedBytes) break;
      await withArchive(sha256, async (file) => {
        bytes += (await stat(file)).size;
        const index = await readIndex(file);
        let [equal, changed, missing] = [0, 0, 0];
        for await (const entry of paced(index.entries.values())) {
          if (!isUploadContent(entry)) continue;
          if (await hasEntry(this.#directory, entry)) equal++;
          else if (await statOf(this.#directory, entry.path)) changed++;
          else missing++;
        }
        // Without better evidence, the differences from the newest upload are the work of tasks.
        if (i === 0 ? equal + changed === 0 : equal - missing <= bestScore) return;
        await this.#keepIndex(sha256, file, index);
        [best, bestScore] = [sha256, Math.max(0, equal - missing)];
      }).catch(() => (isCertain = false));
    }
    signal.throwIfAborted();
    const record = { sha256: best, isRecognized: true };
    if (isCertain || best !== undefined) await this.#save(record);
    return record;
  }

  #firstContent(): Promise<string | undefined> {
    return findEntry(this.#directory, "", (entry) => isUploadContent(entry) && !entry.path.endsWith(temporaryName));
  }

  async #entries(sha256: string | undefined): Promise<Entries> {
    return sha256 === undefined ? new Map() : (await readIndex(`${this.#notes}/files-${sha256}`)).entries;
  }

  async #placed({ sha256, pending = [] }: SeedRecord): Promise<PlacedFiles> {
    const interrupted = await Promise.all(pending.map((one) => this.#entries(one)));
    return new PlacedFiles(this.#directory, [await this.#entries(sha256), ...interrupted]);
  }

  async #record(): Promise<SeedRecord | undefined> {
    const text = await readFile(`${this.#notes}/files.json`, "utf8").catch(ignoreMissing);
    // An empty record says nothing about the files.
    return text === undefined || text === "{}" ? undefined : (JSON.parse(text) as SeedRecord);
  }

  #keepIndex(sha256: string, archive: string, { offset }: UploadIndex): Promise<void> {
    return replaceFile(`${this.#notes}/files-${sha256}`, createReadStream(archive, { end: offset - 1 }), { durability: "full" });
  }

  async #save(record: SeedRecord): Promise<void> {
    await replaceFile(`${this.#notes}/files.json`, JSON.stringify(record), { durability: "full" });
    const used = [record.sha256, ...(record.pending ?? [])].map((sha256) => `files-${sha256}`);
    for (const name of await readdir(this.#notes))
      if (name.startsWith("files-") && !used.includes(name)) await rm(`${this.#notes}/${name}`);
  }
}

function optionsOf({ adopted, overwritten }: SeedRecord, { signal }: WantedUpload): MergeOptions {
  return { adopted: new Set(adopted), overwritten: new Set(overwritten), mayRemove: true, signal };
}

async function writtenPath({ written, atMs }: SeedRecord, placed: PlacedFiles): Promise<string | undefined> {
  return written ?? (placed.uploads[0].size === 0 ? undefined : placed.firstWritten("", atMs));
}

async function hasOnlyLiveState(placed: PlacedFiles): Promise<boolean> {
  const isLive = await placed.liveState();
  for await (const entry of paced(placed.uploads[0].values()))
    if (isUploadContent(entry) && !(await isLive(entry.path))) return false;
  return true;
}

async function lossesOf(record: SeedRecord, placed: PlacedFiles, wanted: Entries, merge: Merge): Promise<UploadLosses> {
  const { conflicts, removedFiles } = merge;
  const mayBeData =
    removedFiles.length > 0 &&
    ((await lacksData(placed.uploads[0], wanted, removedFiles)) || (await writtenPath(record, placed)) !== undefined);
  return { conflicts: await listOf(conflicts), removals: mayBeData ? await listOf(removedFiles) : undefined };
}

async function listOf(all: Iterable<string>): Promise<FileList | undefined> {
  const hash = createHash("sha256");
  const paths: string[] = [];
  let count = 0;
  for await (const path of paced(all)) {
    hash.update(`${path}\0`);
    if (++count <= maxListedPaths) paths.push(oneLine(path, 200));
  }
  return count === 0 ? undefined : { count, paths, digest: hash.digest("hex") };
}
