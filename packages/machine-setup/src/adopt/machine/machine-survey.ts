import type { ComponentName } from "@mesolite/api";
import type { NetworkState } from "@mesolite/membership";
import type { Layout, MachineConfig, SettingsSection, Systemd } from "@mesolite/member-server/parts";

export type Values = Readonly<Record<string, string>>;

/** The unmanaged daemons and tasks of this machine, as plain JSON. The flags may contain secrets. */
export interface MachineSurvey {
  readonly bootId: string;
  /** The daemons of an `up` share one process. */
  readonly daemons: readonly FoundDaemon[];
  readonly upDir?: string | undefined;
  readonly agent?: FoundAgent | undefined;
  /** The other agents of an `up`. They have neither tasks nor volumes, and do not return. */
  readonly retiredAgentIds?: readonly string[] | undefined;
  /** With this network, a new cluster gives its first machine the subnet that the containers of an `up` are using. */
  readonly network?: NetworkState | undefined;
  readonly bridge?: string | undefined;
  /** The machine cannot be adopted with any of these. Each text includes the fix. */
  readonly problems: readonly string[];
  readonly notes: readonly string[];
}

export interface FoundDaemon {
  readonly name: ComponentName;
  readonly uid: number;
  readonly isApache?: true | undefined;
  /** Absent if the daemon is stopped. See `identityOf`. */
  readonly process?: { readonly pid: number; readonly identity: string } | undefined;
  readonly unit?: string | undefined;
  readonly isEnabled?: boolean | undefined;
  readonly upDir?: string | undefined;
  /** The flags that were set, under their current names and with absolute paths. */
  readonly flags: Values;
  /** Whether the daemon may have had further flags. */
  readonly isPartial?: boolean | undefined;
  readonly problem?: string | undefined;
  /** The variables that configure TLS. */
  readonly env: Values;
}

export interface FoundAgent {
  readonly id?: string | undefined;
  readonly hostname?: string | undefined;
  readonly workDir: string;
  readonly uid: number;
  /** The IDs of the running tasks. */
  readonly tasks: readonly string[];
  readonly uncheckpointedTasks: readonly string[];
  readonly volumes: number;
  /** The flags that the checkpoint and the running containers imply. */
  readonly flags: Values;
  readonly usesNetwork: boolean;
  readonly problem?: string | undefined;
}

/** The logic of the daemons' launchers, which are in a higher layer. */
export interface SettingFiles {
  /** Reads /etc/mesos and its siblings. This runs the commands in /etc/default with `env`. */
  read(
    daemon: "master" | "slave" | "agent" | "marathon",
    env: Values,
    typed: readonly string[],
  ): { readonly args: readonly string[]; readonly env: Values };
  assignUpFlags(words: readonly string[]): Readonly<Record<string, readonly string[]>>;
}

export interface SurveyRequest {
  readonly layout: Layout;
  readonly systemd: Systemd;
  readonly report: (line: string) => void;
  readonly daemons?: readonly SettingsSection[] | undefined;
  readonly ip?: string | undefined;
  readonly flags?: MachineConfig["flags"] | undefined;
  readonly settingFiles?: SettingFiles | undefined;
  /** The default is /proc. */
  readonly procDir?: string | undefined;
}
