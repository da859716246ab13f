/** A daemon's flags and variables, read from the files in /etc that Mesosphere's packages used. */
export interface Settings {
  /** Flags in command-line form. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Options of `ulimit`, such as `-n 8192`. */
  readonly limits: string;
  /** The source of each flag and variable: `--quorum` → `/etc/mesos-master/quorum`. */
  readonly sources: ReadonlyMap<string, string>;
  /** Files that were skipped, such as editor backups. */
  readonly skipped: readonly string[];
  readonly warnings: readonly string[];
}

/** Returns /etc, or the directory that replaces it in tests and experiments. */
export function settingsRoot(env: NodeJS.ProcessEnv): string {
  return env["MESOLITE_ETC"] || "/etc";
}

/** Returns a log line that lists each setting with its source. */
export function settingsLine({ sources, skipped }: Settings, root: string): string {
  const read = [...sources].map(([name, file]) => `${name} from ${file}`).join(", ");
  const passed = skipped.length === 0 ? "" : `; skipped: ${skipped.join(", ")}`;
  return `${read ? `settings: ${read}` : `no settings in ${root}`}${passed}`;
}

/** Whether the environment has the variable, ignoring case (`MESOS_ZK` or `MESOS_zk`). */
export function hasVariable(env: NodeJS.ProcessEnv, variable: string): boolean {
  return Object.keys(env).some((name) => name.toUpperCase() === variable.toUpperCase());
}
