import { settingsOf } from "@mesolite/membership";
import { StartError } from "@mesolite/runtime";
import { openRepository, repositorySettings, ResticError } from "@mesolite/service";
import { Catalog, type SettingsSection } from "../settings/catalog.ts";
import { encodeValues } from "../settings/encrypted-values.ts";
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
): Promise<RestoredCluster> {
  const [, location = "", id] = /^(.*?)(?:#([\da-f]{4,64}))?$/s.exec(source) ?? [];
  const { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_DEFAULT_REGION, RESTIC_CACERT } = location.startsWith("s3:")
    ? process.env
    : {};
  const catalog = new Catalog(daemons);
  const given: Record<string, string> = backupValues(catalog, {
    ...(AWS_ACCESS_KEY_ID && { "backup.s3_access_key": AWS_ACCESS_KEY_ID }),
    ...(AWS_SECRET_ACCESS_KEY && { "backup.s3_secret_key": AWS_SECRET_ACCESS_KEY }),
    ...(AWS_DEFAULT_REGION && { "backup.s3_region": AWS_DEFAULT_REGION }),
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
  const { archive, recovery } = await downloadBackup({ location, passphrase, environment }, id).catch((error: unknown) => {
    if (!(error instanceof ResticError)) throw error;
    if (error.code === "wrongPassphrase")
      throw new StartError(
        `The passphrase is wrong. ${location} needs the output of \`mesolite backup --show-passphrase\`, or the value of backup.passphrase. A key rotation replaces the recovery passphrase`,
      );
    throw new StartError(error.message.replaceAll(/ backup\.(?=s3_|ssh_|ca_)/g, " the daemon flag --backup_"));
  });
  const restored = await seedFromBackup(archive, recovery);
  // A backup from before a key rotation brings back a passphrase that no longer opens the repository.
  const access = repositorySettings((name) => (name === "recovery_passphrase" ? recovery : given[`backup.${name}`]));
  if (access && id !== undefined && recovery !== passphrase)
    await openRepository({ ...access, ownPassphrase: passphrase }, { mayCreate: false }).catch(({ message }: Error) => {
      throw new StartError(`Cannot add the keys of the restored cluster to ${location}: ${message}`);
    });
  const settings = settingsOf(restored.state);
  const values = { ...settings.values, ...encodeValues(restored.keys, given) };
  return { ...restored, state: { ...restored.state, settings: { ...settings, values } } };
}
