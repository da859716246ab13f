import { readFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { type BackupRepository, spanText } from "@mesolite/base";
import { checkServer, unreachableRepository } from "../restic.ts";
import { parseRepositoryLocation } from "./repository-location.ts";

/** A long transfer outlasts a quick restart of the server. */
const maxOutageMs = 25_000;
/** 90 seconds, because a server may take a while to list a large repository. */
const maxIdlePolls = 18;
/** More than a waiting restic needs in that time for keep-alive messages and progress reports. */
const idleWork: Work = { bytes: 32_768, cpuTicks: 200 };

interface Work {
  readonly bytes: number;
  readonly cpuTicks: number;
}

/**
 * Reports a server that goes away or hangs while restic runs, for which restic itself would wait for many minutes, or forever.
 * A server may hang on a single request, so a hang is recognized by restic's lack of progress.
 * @returns the error, or undefined if nothing needs watching or the signal is aborted
 */
export async function watchRepository(
  repository: BackupRepository,
  pid: number | undefined,
  signal: AbortSignal,
  intervalMs = 5_000,
): Promise<Error | undefined> {
  const kind = parseRepositoryLocation(repository.location)?.kind;
  if (kind === "directory") return undefined;
  let reachedAtMs = performance.now();
  const history: (Work | undefined)[] = [];
  while (await sleep(intervalMs, true, { signal }).catch(() => false)) {
    try {
      if (kind !== "sftp") await checkServer(repository); // ssh checks its own connection.
      reachedAtMs = performance.now();
    } catch (error) {
      if (performance.now() - reachedAtMs >= maxOutageMs && !signal.aborted) return error as Error;
    }
    const now = await workOf(pid).catch(() => undefined);
    const before = history.push(now) > maxIdlePolls ? history.shift() : undefined;
    if (now && before && now.bytes - before.bytes < idleWork.bytes && now.cpuTicks - before.cpuTicks < idleWork.cpuTicks)
      return unreachableRepository(repository, `no response within ${spanText(maxIdlePolls * intervalMs)}`);
  }
  return undefined;
}

/** An upload also counts, because restic reads it from a temporary file. Writes to pipes do not, because of the progress reports. */
async function workOf(pid: number | undefined): Promise<Work> {
  const [io, stat] = await Promise.all([readFile(`/proc/${pid}/io`, "latin1"), readFile(`/proc/${pid}/stat`, "latin1")]);
  const sum = (numbers: readonly string[]): number => numbers.reduce((total, text) => total + Number(text), 0);
  return {
    bytes: sum(io.match(/(?<=^(?:rchar|read_bytes|write_bytes): )\d+/gm) ?? []),
    cpuTicks: sum(stat.slice(stat.lastIndexOf(")")).split(" ").slice(12, 14)),
  };
}
