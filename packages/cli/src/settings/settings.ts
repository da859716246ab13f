/** Flags and variables of a daemon that people keep in files below /etc, where Mesosphere's packages had them. */
export interface Settings {
  /** Arguments, as they would stand on the command line. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** As `ulimit` takes them: `-n 8192`. */
  readonly limits: string;
  /** Which file each of them comes from: `--quorum` → `/etc/mesos-master/quorum`. */
  readonly sources: ReadonlyMap<string, string>;
  /** Files that are nobody's settings, such as an editor's backups. */
  readonly passedOver: readonly string[];
  readonly warnings: readonly string[];
}

/** The folder that stands for /etc: tests, and people who try something out, have their own. */
export function settingsRoot(env: NodeJS.ProcessEnv): string {
  return env["MESOLITE_ETC"] || "/etc";
}

/** One line: what was read from where. */
export function settingsLine({ sources, passedOver }: Settings, root: string): string {
  const read = [...sources].map(([name, file]) => `${name} from ${file}`).join(", ");
  const passed = passedOver.length === 0 ? "" : `; skipped: ${passedOver.join(", ")}`;
  return `${read ? `settings: ${read}` : `no settings in ${root}`}${passed}`;
}

/** Whether a flag is set by a variable of the environment, `MESOS_ZK` or `MESOS_zk`. */
export function hasVariable(env: NodeJS.ProcessEnv, variable: string): boolean {
  return Object.keys(env).some((name) => name.toUpperCase() === variable.toUpperCase());
}
