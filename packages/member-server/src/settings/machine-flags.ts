/** Combines the cluster's settings with the flags that a machine got from `init` or `join`. */
import type { Infer, Machine } from "@mesolite/api";
import { array, object, record, string } from "@mesolite/api/schema";
import {
  type ClusterState,
  type MachineSettings,
  machineSettingsOf,
  machineSettingsSchema,
  ownValues,
  type SettingValues,
  validate,
} from "@mesolite/membership";
import type { Layout } from "../machine/layout.ts";
import type { ClusterKeys, MachineConfig } from "../machine/machine-config.ts";
import { readJsonFile } from "../machine/machine-files.ts";
import { type Catalog, sectionOf } from "./catalog.ts";
import { decodeValue } from "./encrypted-values.ts";

export type Flags = MachineConfig["flags"];

export const noSettings: MachineSettings = { values: {}, overrides: {} };

const settingsFileSchema = object({
  /** The latest settings. */
  wanted: machineSettingsSchema,
  /** The settings with which each daemon last worked. */
  working: record(machineSettingsSchema),
  /** The flags with which the daemons run. */
  flags: record(array(string())),
});
export type SettingsFile = Infer<typeof settingsFileSchema>;

/** A damaged file counts as missing, because the cluster has the settings too. */
export function readSettingsFile(layout: Layout): Promise<SettingsFile | undefined> {
  return readJsonFile(layout.settings, (value) => validate(settingsFileSchema, value)).catch(() => undefined);
}

/** Returns `config` with the flags that the member daemon has last given to the daemons. */
export async function runningConfig(layout: Layout, config: MachineConfig): Promise<MachineConfig> {
  return { ...config, flags: (await readSettingsFile(layout))?.flags ?? config.flags };
}

/** The result contains secrets, and must reach only that machine. */
export function plainSettingsOf(state: ClusterState, machine: Machine, keys: ClusterKeys): MachineSettings {
  return machineSettingsOf(state, machine, (value) => decodeValue(keys, value));
}

export function valuesOfFlags(catalog: Catalog, flags: Flags): SettingValues {
  const parsed = Object.entries(flags).flatMap(([section, words]) =>
    words.flatMap((word) => catalog.parseWord(section, word) ?? []),
  );
  return Object.fromEntries(parsed.map(({ key, value }) => [key, value]));
}

/** Removes the flags that match. Those that are not settings, such as ZooKeeper's, stay. */
export function withoutFlags(catalog: Catalog, flags: Flags, matches: (key: string, value: string) => boolean): Flags {
  const isKept = (section: string, word: string): boolean => {
    const parsed = catalog.parseWord(section, word);
    return !parsed || !matches(parsed.key, parsed.value);
  };
  return Object.fromEntries(
    Object.entries(flags).map(([section, words]) => [section, words.filter((word) => isKept(section, word))]),
  );
}

/**
 * Returns the words for each daemon. They are sorted, so that a daemon does not restart if only the origin of a value changes.
 * @param protect may replace a value with the URL of a file that contains it
 */
export function effectiveFlags(
  catalog: Catalog,
  { flags, flagsRevision: revision = 0 }: Pick<MachineConfig, "flags" | "flagsRevision">,
  settings: MachineSettings,
  protect = (_key: string, value: string): string => value,
): Flags {
  const values = { ...settings.values, ...ownValues(settings, { values: valuesOfFlags(catalog, flags), revision }) };
  const words: Record<string, readonly string[]> = { ...withoutFlags(catalog, flags, () => true) };
  for (const key of Object.keys(values).sort()) {
    const section = sectionOf(key);
    words[section] = [...(words[section] ?? []), ...catalog.wordsOf(key, protect(key, values[key] ?? ""))];
  }
  return words;
}
