import { setTimeout as sleep } from "node:timers/promises";
import type { BackupRepository } from "@mesolite/base";
import { checkS3 } from "../restic.ts";
import { parseRepositoryLocation } from "./repository-location.ts";

const intervalMs = 5_000;
/** A long transfer outlasts a quick restart of the server. */
const maxOutageMs = 25_000;

/**
 * Reports an S3 server that goes away while restic runs, which restic itself would retry for many minutes. ssh does that for SFTP.
 * @returns the error, or undefined if nothing needs watching or the signal is aborted
 */
export async function watchRepository(repository: BackupRepository, signal: AbortSignal): Promise<Error | undefined> {
  const location = parseRepositoryLocation(repository.location);
  if (location?.kind !== "s3") return undefined;
  let reachedAtMs = performance.now();
  while (await sleep(intervalMs, true, { signal }).catch(() => false)) {
    try {
      await checkS3(repository, location);
      reachedAtMs = performance.now();
    } catch (error) {
      if (performance.now() - reachedAtMs >= maxOutageMs && !signal.aborted) return error as Error;
    }
  }
  return undefined;
}
