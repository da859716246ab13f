/** The `backup.*` settings. They are flags of Marathon, and the member daemon uses them for the backups of the cluster. */
import { execFile } from "node:child_process";
import type { BackupRepository } from "@mesolite/base";
import { resolveFileValue } from "@mesolite/base/flags";
import { backupScheduleProblem } from "@mesolite/marathon/volume-backups";
import { type ClusterState, type SettingEdit, settingsOf, type SettingValues } from "@mesolite/membership";
import { readTextFile } from "@mesolite/runtime";
import {
  aboutPruning,
  openRepository,
  parseRepositoryLocation,
  pruneAccess,
  pruneProblem,
  type RepositorySettings,
  repositorySettings,
  runRestic,
} from "@mesolite/service";
import { ClusterError } from "../cluster-error.ts";
import type { ClusterKeys } from "../machine/machine-config.ts";
import { type Catalog, namesFile } from "../settings/catalog.ts";
import { decodeValue } from "../settings/encrypted-values.ts";
import { recoveryPassphrases } from "./encrypted-keys.ts";

/** Returns the `backup.*` settings, with the content of the files that they name. @throws ClusterError */
export function backupValues(catalog: Catalog, values: SettingValues): SettingValues {
  const entries = Object.entries(values).flatMap(([key, value]) => {
    const spec = key.startsWith("backup.") && catalog.specs.get(key);
    if (!spec) return [];
    const resolved = resolveFileValue(spec, value, readTextFile);
    if (!resolved.ok) throw new ClusterError("invalidSetting", `${key}: ${resolved.error}`);
    return [[key, resolved.value.text] as const];
  });
  return Object.fromEntries(entries);
}

export function repositoryOf(catalog: Catalog, keys: ClusterKeys, values: SettingValues): RepositorySettings | undefined {
  const resolved = backupValues(catalog, values);
  return repositorySettings((name) => (name === "recovery_passphrase" ? recoveryPassphrases(keys) : resolved[`backup.${name}`]));
}

/**
 * Opens or creates the repository that the edits lead to, so that a mistake is rejected before any daemon restarts.
 * @returns further edits
 * @throws ClusterError
 */
export async function checkBackupEdits(
  { catalog, keys }: { readonly catalog: Catalog; readonly keys: ClusterKeys },
  state: ClusterState,
  allEdits: readonly SettingEdit[],
): Promise<readonly SettingEdit[]> {
  const edits = allEdits.filter(({ key }) => key.startsWith("backup."));
  for (const edit of edits) checkEdit(catalog, keys, edit);
  const edited = Object.fromEntries(edits.flatMap(({ key, value, machineId }) => (machineId ? [] : [[key, value] as const])));
  if (Object.keys(edited).every((key) => /^backup\.(schedule|keep_|check_)/.test(key))) return [];
  const { values: before } = settingsOf(state);
  const values = Object.fromEntries(
    Object.entries({ ...before, ...edited }).flatMap(([key, value]) =>
      value === undefined ? [] : [[key, decodeValue(keys, value)]],
    ),
  );
  const hostKey = edited["backup.ssh_host_key"] === undefined ? await firstHostKey(before, values) : undefined;
  if (hostKey) values["backup.ssh_host_key"] = hostKey;
  const repository = repositoryOf(catalog, keys, values);
  if (!repository) return [];
  const unknownPassphrase = before["backup.passphrase"] === undefined ? "add" : "reject";
  const opened = await openRepository(repository, { mayCreate: "backup.repository" in edited, unknownPassphrase }).catch(
    (error: Error) => {
      const lacksAccess = edits.length === 1 && "backup.repository" in edited && !repository.location.startsWith("/");
      const hint = lacksAccess ? ". Give the repository and its credentials in one command, as KEY=VALUE KEY=VALUE" : "";
      throw new ClusterError("invalidSetting", `${error.message}. No setting was changed${hint}`);
    },
  );
  const problem =
    pruneProblem(repository) ??
    (await pruneAccessProblem(repository, opened).catch(({ message }: Error) => aboutPruning(message)));
  if (problem !== undefined) throw new ClusterError("invalidSetting", `${problem}. No setting was changed`);
  return hostKey ? [{ key: "backup.ssh_host_key", value: hostKey }] : [];
}

async function pruneAccessProblem(settings: RepositorySettings, opened: BackupRepository): Promise<string | undefined> {
  if (!settings.prune) return undefined;
  const configOf = (access: BackupRepository): Promise<Buffer> =>
    runRestic(access, ["cat", "config", "--no-lock"], { timeoutMs: 45_000 });
  const isSame = (await configOf(pruneAccess(settings, opened))).equals(await configOf(opened));
  return isSame ? undefined : "backup.prune_repository and backup.repository must lead to the same repository";
}

function checkEdit(catalog: Catalog, keys: ClusterKeys, { key, value, machineId }: SettingEdit): void {
  const spec = catalog.specs.get(key);
  if (value === undefined || !spec) return;
  if (machineId !== undefined) throw new ClusterError("invalidSetting", `${key} applies to the whole cluster. Remove --machine`);
  // A rebuilt cluster would not have the file.
  if (namesFile(spec, decodeValue(keys, value)))
    throw new ClusterError(
      "invalidSetting",
      `${key} takes a value, and not the name of a file. Use: mesolite config set ${key} - < FILE`,
    );
  const problem = key.endsWith("schedule") ? backupScheduleProblem(value, Date.now()) : undefined;
  if (problem !== undefined)
    throw new ClusterError("invalidSetting", `Invalid value of ${key}: ${problem}. The value off disables the schedule`);
}

/** Trusts an SFTP server on first use, and returns its key for all machines to verify. */
export async function firstHostKey(before: SettingValues, values: SettingValues): Promise<string | undefined> {
  const [previous, server] = [before, values].map((one) => parseRepositoryLocation(one["backup.repository"] ?? ""));
  if (server?.kind !== "sftp" || !values["backup.ssh_key"]) return undefined;
  const isAnother = previous?.kind === "sftp" && (previous.host !== server.host || previous.port !== server.port);
  if (values["backup.ssh_host_key"] && !isAnother) return undefined;
  const args = ["-T", "5", "-p", String(server.port ?? 22), server.host];
  // If this fails, so does the connection of restic, with a better message.
  const output = await new Promise<string>((resolve) =>
    execFile("ssh-keyscan", args, { timeout: 20_000 }, (_error, stdout) => resolve(stdout)),
  );
  return (/ssh-ed25519 AAAA\S+/.exec(output) ?? /\S+ AAAA\S+/.exec(output))?.[0];
}
