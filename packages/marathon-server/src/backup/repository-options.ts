import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Rebuild } from "@mesolite/api";
import { err, ok, parseJsonText, type Result } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import { backupScheduleProblem } from "@mesolite/marathon/volume-backups";
import { type Log, readTextFile } from "@mesolite/runtime";
import { replaceFileSync } from "@mesolite/runtime/replace-file";
import {
  parseRepositoryLocation,
  pruneProblem,
  type Reloading,
  reloadingFlag,
  type RepositorySettings,
  repositorySettings,
  repositorySyntax,
  StartError,
} from "@mesolite/service";
import { exitStatus } from "../exit-status.ts";
import type { MarathonServerFlags } from "../flags.ts";

/**
 * Does not contact the repository, because Marathon must also start while that is down.
 * @param dataDir undefined if several Marathons share their state, and so cannot each generate a passphrase
 */
export function repositoryFromFlags(
  flags: MarathonServerFlags,
  dataDir: string | undefined,
  log: Log,
): RepositorySettings | undefined {
  const invalid = (text: string): StartError => new StartError(`marathon: ${text}`, exitStatus.invalidFlag);
  for (const name of ["backup_schedule", "backup_check_schedule"] as const) {
    const problem = backupScheduleProblem(flags[name], 0);
    if (problem !== undefined) throw invalid(`--${name}: ${problem}`);
  }
  const settings = repositorySettings((name) => flags[`backup_${name}`]);
  if (!settings) return undefined;
  const location = parseRepositoryLocation(settings.location);
  if (!location) throw invalid(`--backup_repository: expected ${repositorySyntax}`);
  if (location.kind === "s3" && !(flags.backup_s3_access_key && flags.backup_s3_secret_key))
    throw invalid("--backup_repository: an S3 repository needs --backup_s3_access_key and --backup_s3_secret_key");
  const problem = pruneProblem(settings);
  if (problem !== undefined) throw invalid(problem.replaceAll(" backup.", " --backup_"));
  if (settings.passphrase !== "") return settings;
  if (dataDir === undefined)
    throw invalid("--backup_repository needs --backup_passphrase=file://PATH, with the same content for all Marathons");
  const path = join(dataDir, "backup-passphrase");
  try {
    if (!existsSync(path)) {
      replaceFileSync(path, `${randomBytes(20).toString("hex")}\n`, { durability: "content", mode: 0o600 });
      log.warn(
        `Generated the passphrase of the backup repository in ${path}. Keep a copy elsewhere: the backups are useless without it`,
      );
    }
    return { ...settings, passphrase: readTextFile(path).trim() };
  } catch (error) {
    throw invalid(`cannot keep the passphrase of the backup repository in ${path}: ${errorMessage(error)}`);
  }
}

/** Follows the file of `--backup_recovery_passphrase`, which changes when the cluster's keys are rotated. */
export function reloadingRepository(flags: MarathonServerFlags, log: Log): Reloading<RepositorySettings | undefined> | undefined {
  const parse = (text: string): Result<RepositorySettings | undefined> =>
    text === ""
      ? err("the file is empty")
      : ok(repositorySettings((name) => (name === "recovery_passphrase" ? text : flags[`backup_${name}`])));
  return reloadingFlag(flags, "backup_recovery_passphrase", parse, log);
}

export function reloadingRebuilds(flags: MarathonServerFlags, log: Log): Reloading<readonly Rebuild[]> | undefined {
  const parse = (text: string): Result<readonly Rebuild[]> => {
    const parsed = parseJsonText(text);
    return parsed.ok && Array.isArray(parsed.value) ? ok(parsed.value as Rebuild[]) : err("expected a JSON list");
  };
  return reloadingFlag(flags, "backup_rebuilds", parse, log);
}
