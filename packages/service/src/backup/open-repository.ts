/**
 * Creates a repository and its keys. In a cluster from `mesolite init`, the daemons use a passphrase that is derived from the recovery
 * passphrase, so that agents do not learn that one. It and the operator's own passphrase are further keys of the repository.
 */
import { createHmac } from "node:crypto";
import { chmod, readdir } from "node:fs/promises";
import { join } from "node:path";
import type { BackupRepository } from "@mesolite/base";
import { ResticError } from "../restic.ts";
import { findKey } from "./find-key.ts";
import { invalidLocationText, parseRepositoryLocation } from "./repository-location.ts";
import { type ResticOptions, runRestic } from "./run-restic.ts";

const variables = {
  s3_access_key: "AWS_ACCESS_KEY_ID",
  s3_secret_key: "AWS_SECRET_ACCESS_KEY",
  s3_region: "AWS_DEFAULT_REGION",
  rest_user: "REST_USER",
  rest_password: "REST_PASSWORD",
  ca_certificate: "CA_CERTIFICATE",
  ssh_key: "SSH_KEY",
  ssh_host_key: "SSH_HOST_KEY",
} as const;

/** The settings that have a second value, `prune_NAME`, for deleting. */
export const pruneSettings = ["repository", "s3_access_key", "s3_secret_key", "rest_user", "rest_password"] as const;

type SettingName =
  | keyof typeof variables
  | `prune_${(typeof pruneSettings)[number]}`
  | "repository"
  | "passphrase"
  | "recovery_passphrase";

export interface RepositorySettings extends BackupRepository {
  readonly ownPassphrase: string | undefined;
  readonly recoveryPassphrase: string | undefined;
  /** The recovery passphrases from before key rotations, newest first. */
  readonly earlierPassphrases: readonly string[];
  /** The access that may delete, if that of the agents may not. */
  readonly prune: Omit<BackupRepository, "passphrase"> | undefined;
  /** Secrets that agents do not have. The first one signs. */
  readonly signingKeys: readonly string[];
}

interface OpenOptions extends ResticOptions {
  readonly mayCreate: boolean;
  /** The action if the daemons' passphrase opens the repository, but the operator's does not. By default, that is not checked. */
  readonly unknownPassphrase?: "add" | "reject" | undefined;
}

interface Key {
  readonly id: string;
  readonly current: boolean;
  readonly userName: string;
}

/** Each of these commands reads a few small files, and runs scrypt for about a second per key. */
const commandTimeoutMs = 45_000;

/** @param setting returns the value of `backup.NAME`, which is Marathon's flag `--backup_NAME` */
export function repositorySettings(setting: (name: SettingName) => string | undefined): RepositorySettings | undefined {
  const location = setting("repository");
  if (location === undefined) return undefined;
  const ownPassphrase = setting("passphrase") || undefined;
  const [recoveryPassphrase, ...lines] = setting("recovery_passphrase")?.split(/\r?\n/) ?? [];
  const earlierPassphrases = lines.filter((line) => line !== "" && line !== recoveryPassphrase);
  const passphrase = recoveryPassphrase === undefined ? (ownPassphrase ?? "") : derive(recoveryPassphrase, "daemons");
  const overrides = new Map<SettingName, string | undefined>(pruneSettings.map((name) => [name, setting(`prune_${name}`)]));
  const prune = [...overrides.values()].some(Boolean) ? accessOf((name) => overrides.get(name) || setting(name)) : undefined;
  const secrets = [recoveryPassphrase, ...earlierPassphrases, overrides.get("s3_secret_key"), overrides.get("rest_password")];
  const signingKeys = secrets.flatMap((secret) => (secret ? derive(secret, "signatures") : []));
  return { ...accessOf(setting), passphrase, ownPassphrase, recoveryPassphrase, earlierPassphrases, prune, signingKeys };
}

/** Includes only the credentials for this kind of location, because the others may be those for pruning. */
function accessOf(setting: (name: SettingName) => string | undefined): Omit<BackupRepository, "passphrase"> {
  const location = setting("repository") ?? "";
  const prefixes = ["ca_", `${parseRepositoryLocation(location)?.kind.replace("sftp", "ssh")}_`];
  const values = Object.entries(variables).flatMap(([name, variable]) => {
    const value = prefixes.some((prefix) => name.startsWith(prefix)) && setting(name as SettingName);
    return value ? [[variable, value] as const] : [];
  });
  return { location, environment: Object.fromEntries(values) };
}

/** Returns the access for deleting. @param opened the result of `openRepository` */
export function pruneAccess({ prune }: RepositorySettings, opened: BackupRepository): BackupRepository {
  const hint = { RESTIC_KEY_HINT: opened.environment["RESTIC_KEY_HINT"] ?? "" };
  return prune ? { ...opened, location: prune.location, environment: { ...prune.environment, ...hint } } : opened;
}

/** Returns what is wrong with the settings for pruning, as far as that shows without a request. */
export function pruneProblem({ prune, environment, signingKeys }: RepositorySettings): string | undefined {
  if (!prune) return undefined;
  if (!parseRepositoryLocation(prune.location)) return aboutPruning(invalidLocationText(prune.location));
  const isShared = ["AWS_SECRET_ACCESS_KEY", "REST_PASSWORD"].some(
    (name) => name in environment && environment[name] === prune.environment[name],
  );
  if (!isShared && signingKeys.length > 0) return undefined;
  return "Pruning needs a secret that agents do not get. Set backup.prune_rest_password or backup.prune_s3_secret_key";
}

/** Makes an error message name the settings for pruning. */
export function aboutPruning(message: string): string {
  return message.replaceAll(/ backup\.(?=s3_|rest_)/g, " backup.prune_");
}

function derive(passphrase: string, purpose: string): string {
  return createHmac("sha256", passphrase).update(purpose).digest("hex");
}

/** Returns the value of the `key` tag of the cluster backups that a recovery passphrase decrypts. */
export function archiveKeyId(recovery: string): string {
  return derive(recovery, "archive-id").slice(0, 16);
}

function recoveryKeyName(recovery: string): string {
  return `mesolite-recovery-${derive(recovery, "name").slice(0, 8)}`;
}

async function keysOf(repository: BackupRepository, options: ResticOptions): Promise<readonly Key[]> {
  const output = await runRestic(repository, ["key", "list", "--json", "--no-lock"], { timeoutMs: commandTimeoutMs, ...options });
  return JSON.parse(String(output)) as Key[];
}

function ifWrongPassphrase(error: unknown): undefined {
  if (error instanceof ResticError && error.code === "wrongPassphrase") return undefined;
  throw error;
}

/** Finishes an interrupted earlier call. The result contains only what agents may know. @throws ResticError */
export async function openRepository(settings: RepositorySettings, options: OpenOptions): Promise<BackupRepository> {
  const { location, environment, passphrase, ownPassphrase: own, recoveryPassphrase: recovery } = settings;
  if (own !== undefined && /[\r\n]/.test(own)) throw new ResticError("invalid", "backup.passphrase must be one line of text");
  if (environment["SSH_KEY"]?.includes("PRIVATE KEY-----") === false)
    throw new ResticError("invalid", "backup.ssh_key must be the content of a private key file");
  const run = (using: string, args: readonly string[], input?: string): Promise<Buffer> =>
    runRestic({ location, environment, passphrase: using }, args, { timeoutMs: commandTimeoutMs, ...options, input });
  const listKeys = (using: string): Promise<readonly Key[]> => keysOf({ location, environment, passphrase: using }, options);
  const addKey = (using: string, added: string, name: string): Promise<Buffer> =>
    run(using, ["key", "add", `--user=${name}`], `${added}\n`);

  const keys = await listKeys(passphrase).catch(async (error: unknown) => {
    const code = error instanceof ResticError && error.code;
    // Older versions ignore --no-lock here. The passphrase is right, and a daemon needs it to restore and to remove a stale lock.
    if (code === "locked" && !options.unknownPassphrase) return undefined;
    const first = own ?? passphrase;
    if (code === "missing" && options.mayCreate) {
      await run(first, ["init"]);
      if (location.startsWith("/") && process.getuid?.() !== 0) await shareWithRoot(location);
      if (first !== passphrase) await addKey(first, passphrase, "mesolite-daemons");
    } else if (code === "wrongPassphrase" && recovery !== undefined) {
      const earlier = settings.earlierPassphrases.flatMap((one) => [derive(one, "daemons"), one]);
      // Each attempt takes seconds, so the likeliest passphrases come first.
      for (const using of new Set([...earlier.slice(0, 1), own ?? recovery, recovery, ...earlier]))
        if (await addKey(using, passphrase, "mesolite-daemons").catch(ifWrongPassphrase)) return listKeys(passphrase);
      throw error;
    } else throw error;
    return listKeys(passphrase);
  });
  const hint = keys ? keys.find(({ current }) => current)?.id : await findKey(settings, options.signal).catch(() => undefined);
  const opened = { location, passphrase, environment: { ...environment, RESTIC_KEY_HINT: hint ?? "" } };
  if (!keys) return opened;
  const recoveryName = recoveryKeyName(recovery ?? "");
  if (recovery !== undefined && !keys.some(({ userName }) => userName === recoveryName))
    await addKey(passphrase, recovery, recoveryName);
  if (own !== undefined && options.unknownPassphrase)
    await listKeys(own).catch(async (error: unknown) => {
      if (!(error instanceof ResticError) || error.code !== "wrongPassphrase") throw error;
      if (options.unknownPassphrase === "add") return addKey(passphrase, own, "mesolite-operator");
      throw new ResticError(error.code, `${error.message}. To change the passphrase, first run \`restic key passwd\``);
    });
  return opened;
}

/**
 * Opens a repository whose exclusive lock keeps `openRepository` from adding the keys of a rotation. A restore and the removal of
 * an abandoned lock must not wait for those.
 * @returns the newest of the daemons' passphrases that has a key, if any @throws ResticError
 */
export async function openLockedRepository(
  { location, environment, passphrase: current, earlierPassphrases }: RepositorySettings,
  { signal }: ResticOptions,
): Promise<BackupRepository | undefined> {
  for (const passphrase of [current, ...earlierPassphrases.map((one) => derive(one, "daemons"))]) {
    const hint = await findKey({ location, environment, passphrase }, signal);
    if (hint !== undefined) return { location, passphrase, environment: { ...environment, RESTIC_KEY_HINT: hint } };
  }
  return undefined;
}

/**
 * Removes the keys of earlier recovery passphrases, which no running backup or restore may still use.
 * @param repository opened with the current passphrase
 * @param runExclusive runs a restic command that takes the exclusive lock
 * @throws ResticError
 */
export async function removeEarlierKeys(
  repository: BackupRepository,
  { earlierPassphrases, ownPassphrase }: Pick<RepositorySettings, "earlierPassphrases" | "ownPassphrase">,
  runExclusive: (args: readonly string[]) => Promise<void>,
  options: ResticOptions,
): Promise<void> {
  const keys = await keysOf(repository, options);
  const environment = { ...repository.environment, RESTIC_KEY_HINT: "" };
  for (const earlier of earlierPassphrases) {
    const named = keys.filter(({ userName }) => userName === recoveryKeyName(earlier));
    if (named.length === 0) continue;
    // Only its passphrase identifies a key of the daemons. Two daemons may each have added one.
    const daemons = { ...repository, environment, passphrase: derive(earlier, "daemons") };
    for (let left = keys.length; left > 0; left--) {
      const key = (await keysOf(daemons, options).catch(ifWrongPassphrase))?.find(({ current }) => current);
      if (!key) break;
      await runExclusive(["key", "remove", key.id]);
    }
    // These go last, so that the next call finishes an interrupted one.
    if (earlier !== ownPassphrase) for (const { id } of named) await runExclusive(["key", "remove", id]);
  }
}

/**
 * Lets this user read the files that agents write as root. They inherit the group of a setgid directory, and restic makes them
 * readable for the group if `config` is.
 */
async function shareWithRoot(directory: string): Promise<void> {
  const data = (await readdir(join(directory, "data"))).map((name) => `data/${name}`);
  for (const name of ["data", ...data, "index", "keys", "locks", "snapshots"]) await chmod(join(directory, name), 0o2700);
  await chmod(join(directory, "config"), 0o440);
}
