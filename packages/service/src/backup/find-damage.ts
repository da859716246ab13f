/** Finds the damaged files and snapshots of a repository. Nothing here takes a lock, so it runs beside backups. */
import { type BackupRepository, oneLine } from "@mesolite/base";
import { damagedRepository, ResticError, withoutLogins } from "../restic.ts";
import { type ResticOptions, runRestic } from "./run-restic.ts";

const faults = {
  missing: { text: "is missing", pattern: /^pack ([\da-f]{64}): does not exist/ },
  truncated: { text: "has the wrong size", pattern: /^pack ([\da-f]{64}): unexpected file size/ },
  corrupt: { text: "is corrupt", pattern: /^(?:Pack ID does not match, want|pack) ([\da-f]{64})(?:, got| contains)/ },
  badIndex: { text: "is corrupt", pattern: /error loading index ([\da-f]{64}).*(invalid data|verification failed|too short)/ },
} as const;

type Fault = keyof typeof faults;
/** By the ID of the pack or the index file. */
export type DamagedFiles = ReadonlyMap<string, Fault>;

/** Runs restic until it exits or `stop` is aborted. `onLine` receives both outputs. */
export type RunCheck = (args: readonly string[], onLine: (line: string) => void, stop: AbortSignal) => Promise<unknown>;

/** Far below the kernel's limit for a command line. */
const maxIdsPerRun = 1_000;

export function checkRunner(repository: BackupRepository, { signal }: ResticOptions = {}): RunCheck {
  return async (args, onLine, stop) => {
    const either = new AbortController();
    const abort = (): void => either.abort();
    signal?.throwIfAborted();
    for (const one of [signal, stop]) one?.addEventListener("abort", abort);
    await runRestic(repository, args, { onLine, signal: either.signal }).finally(() =>
      signal?.removeEventListener("abort", abort),
    );
  };
}

/**
 * A backup skips all data that the index lists, so it is restorable only if the index is readable and its packs are complete. That is
 * the first phase of `restic check`, which reads the index and the list of packs, and no pack.
 */
export async function findLostFiles(run: RunCheck): Promise<DamagedFiles> {
  const scan = async (): Promise<DamagedFiles> => {
    const [files, finished] = [new Map<string, Fault>(), new AbortController()];
    const onLine = (line: string): void => (line.startsWith("check snapshots") ? finished.abort() : noteFault(files, line));
    await run(["check", "--no-lock", "--no-cache"], onLine, finished.signal).catch((error: unknown) => {
      if (!finished.signal.aborted && files.size === 0) throw error;
    });
    return files;
  };
  // A file that another machine is uploading or pruning looks damaged for a moment.
  const first = await scan();
  return first.size === 0 ? first : scan();
}

/** @throws ResticError if a new backup might refer to these files */
export function rejectDamage(repository: BackupRepository, files: DamagedFiles): void {
  const advice = "Nothing was saved. Marathon tries to repair the repository: see `mesolite cluster status`, and retry";
  if (files.size > 0) throw damagedRepository(repository, `${damageText(files)}. ${advice}`);
}

export function damageText(files: DamagedFiles): string {
  const named = [...files]
    .slice(0, 2)
    .map(([id, fault]) => `the ${fault === "badIndex" ? "index file" : "pack"} ${id.slice(0, 8)} ${faults[fault].text}`);
  return `${named.join(", and ")}${files.size > named.length ? ` (${files.size} files in all)` : ""}`;
}

interface CheckResult {
  readonly files: DamagedFiles;
  /** Whether snapshots refer to data that the index lacks, or to directories that cannot be read. */
  readonly lacksData: boolean;
  /** Any other fault, such as an unreadable snapshot. */
  readonly otherError: string | undefined;
}

/**
 * Checks all snapshots, and reads some of the packs.
 * @param part as in `--read-data-subset`
 * @param options its cache must be new, because it would hide damage
 */
export async function checkRepository(
  repository: BackupRepository,
  part: string | undefined,
  options: ResticOptions,
): Promise<CheckResult> {
  const files = new Map<string, Fault>();
  let [lacksData, hasCorruptTree, isComplete] = [false, false, false];
  let otherError: string | undefined;
  const onLine = (line: string): void => {
    noteFault(files, line);
    lacksData ||= line.startsWith("error for tree");
    hasCorruptTree ||= line.startsWith("  decrypting blob");
    isComplete ||= line.startsWith("Fatal: repository contains errors");
    if (/^(error: |download error|pack \w+ failed)/.test(line))
      otherError ??= oneLine(withoutLogins(line).replace(/^error: /, ""), 200);
  };
  const args = ["check", "--no-lock", "--with-cache", ...(part === undefined ? [] : [`--read-data-subset=${part}`])];
  await runRestic(repository, args, { ...options, onLine }).catch((error: unknown) => {
    if (!isComplete || !(files.size > 0 || lacksData || otherError)) throw error;
  });
  // Only reading a pack shows its ID.
  return hasCorruptTree && part !== "1/1" ? checkRepository(repository, "1/1", options) : { files, lacksData, otherError };
}

/** Returns the arguments of a run that fails if the index lacks data of one of the snapshots. */
export function completenessArgs(ids: readonly string[]): readonly string[] {
  return ["stats", "--no-lock", "--mode=raw-data", ...ids];
}

/** restic does not name the snapshots that lack data, so this bisects them. */
export async function incompleteSnapshots(
  repository: BackupRepository,
  ids: readonly string[],
  options: ResticOptions,
): Promise<readonly string[]> {
  if (ids.length <= maxIdsPerRun)
    try {
      if (ids.length > 0) await runRestic(repository, completenessArgs(ids), options);
      return [];
    } catch (error) {
      if (!(error instanceof ResticError) || error.code !== "damaged") throw error;
      if (ids.length === 1) return ids;
    }
  const half = Math.ceil(ids.length / 2);
  const first = await incompleteSnapshots(repository, ids.slice(0, half), options);
  return [...first, ...(await incompleteSnapshots(repository, ids.slice(half), options))];
}

function noteFault(files: Map<string, Fault>, line: string): void {
  for (const [fault, { pattern }] of Object.entries(faults)) {
    const id = pattern.exec(line)?.[1];
    if (id !== undefined && !files.has(id)) files.set(id, fault as Fault);
  }
}
