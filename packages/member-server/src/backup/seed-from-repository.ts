import { settingsOf, type SettingValues } from "@mesolite/membership";
import { StartError } from "@mesolite/runtime";
import { openRepository, pruneSettings, repositorySettings, ResticError } from "@mesolite/service";
import type { ClusterKeys } from "../machine/machine-config.ts";
import { Catalog, type SettingsSection } from "../settings/catalog.ts";
import { decodeValue, encodeValues } from "../settings/encrypted-values.ts";
import { type Flags, valuesOfFlags } from "../settings/machine-flags.ts";
import { downloadBackup } from "./repository-backups.ts";
import { backupValues, firstHostKey } from "./repository-settings.ts";
import { type RestoredCluster, seedFromBackup } from "./seed.ts";

/**
 * `mesolite init --restore REPOSITORY[#ID]`. The location and the credentials that have worked here replace those in the backup's
 * settings, because the repository may be a copy. An unknown host key is safe to accept, because the backup is authenticated.
 */
export async function seedFromRepository(
  source: string,
  passphrase: string,
  daemons: readonly SettingsSection[],
  flags: Flags,
): Promise<RestoredCluster & { readonly note: string | undefined }> {
  const [, location = "", id] = /^(.*?)(?:#([\da-f]{4,64}))?$/s.exec(source) ?? [];
  const { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_DEFAULT_REGION } = location.startsWith("s3:") ? process.env : {};
  const { RESTIC_REST_USERNAME, RESTIC_REST_PASSWORD } = location.startsWith("rest:") ? process.env : {};
  const { RESTIC_CACERT } = /^(s3|rest):/.test(location) ? process.env : {};
  const catalog = new Catalog(daemons);
  const given: Record<string, string> = backupValues(catalog, {
    ...(AWS_ACCESS_KEY_ID && { "backup.s3_access_key": AWS_ACCESS_KEY_ID }),
    ...(AWS_SECRET_ACCESS_KEY && { "backup.s3_secret_key": AWS_SECRET_ACCESS_KEY }),
    ...(AWS_DEFAULT_REGION && { "backup.s3_region": AWS_DEFAULT_REGION }),
    ...(RESTIC_REST_USERNAME && { "backup.rest_user": RESTIC_REST_USERNAME }),
    ...(RESTIC_REST_PASSWORD && { "backup.rest_password": RESTIC_REST_PASSWORD }),
    ...(RESTIC_CACERT && { "backup.ca_certificate": `file://${RESTIC_CACERT}` }),
    ...valuesOfFlags(catalog, flags),
    "backup.repository": location,
  });
  if (location.startsWith("s3:") && !(given["backup.s3_access_key"] && given["backup.s3_secret_key"]))
    throw new StartError(
      "An S3 repository needs the variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. To pass them through sudo, use sudo -E",
    );
  const hostKey = await firstHostKey({}, given);
  if (hostKey) given["backup.ssh_host_key"] = hostKey;
  const environment = repositorySettings((name) => given[`backup.${name}`])?.environment ?? {};
  const { archive, recovery, note } = await downloadBackup({ location, passphrase, environment }, id).catch((error: unknown) => {
    if (!(error instanceof ResticError)) throw error;
    if (error.code === "wrongPassphrase")
      throw new StartError(
        `The passphrase is wrong. ${location} needs the output of \`mesolite backup --show-passphrase\`, or the value of backup.passphrase. A key rotation replaces the recovery passphrase`,
      );
    const message = error.message.replace(
      "backup.rest_user and backup.rest_password",
      "the variables RESTIC_REST_USERNAME and RESTIC_REST_PASSWORD",
    );
    throw new StartError(message.replaceAll(/ backup\.(?=s3_|ssh_|ca_)/g, " the daemon flag --backup_"));
  });
  const restored = await seedFromBackup(archive, recovery);
  // A backup from before a key rotation brings back a passphrase that no longer opens the repository.
  const access = repositorySettings((name) => (name === "recovery_passphrase" ? recovery : given[`backup.${name}`]));
  if (access && id !== undefined && recovery !== passphrase)
    await openRepository({ ...access, ownPassphrase: passphrase }, { mayCreate: false }).catch(({ message }: Error) => {
      throw new StartError(`Cannot add the keys of the restored cluster to ${location}: ${message}`);
    });
  const settings = settingsOf(restored.state);
  const values = withAccess(settings.values, given, restored.keys);
  return { ...restored, note, state: { ...restored.state, settings: { ...settings, values } } };
}

function withAccess(stored: SettingValues, given: SettingValues, keys: ClusterKeys): SettingValues {
  const isGiven = (name: string, storedName: string): boolean => {
    const value = stored[`backup.${storedName}`];
    return value !== undefined && decodeValue(keys, value).replace(/\/$/, "") === given[`backup.${name}`]?.replace(/\/$/, "");
  };
  const without = (values: SettingValues, prefix: string): SettingValues =>
    Object.fromEntries(Object.entries(values).filter(([key]) => !pruneSettings.some((name) => key === prefix + name)));
  const isSamePlace = isGiven("repository", "repository");
  const isPrunePlace = !isSamePlace && isGiven("repository", "prune_repository");
  // The access for pruning also rebuilds a cluster, but must not become that of the agents.
  if (isPrunePlace || ["s3_secret_key", "rest_password"].some((name) => isGiven(name, `prune_${name}`))) {
    if (isPrunePlace || isSamePlace) return { ...stored, ...encodeValues(keys, without(given, "backup.")) };
    throw new StartError(
      "These are the credentials for pruning, and the repository has a new address. Use the credentials that agents may get",
    );
  }
  // A cluster that runs on a copy must not prune the original.
  const keepsPruning =
    isSamePlace || (stored["backup.prune_repository"] === undefined && isGiven("s3_secret_key", "s3_secret_key"));
  return { ...(keepsPruning ? stored : without(stored, "backup.prune_")), ...encodeValues(keys, given) };
}
