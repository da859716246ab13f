import { defaultPorts, type SettingValues } from "@mesolite/membership";
import { StartError } from "@mesolite/runtime";
import {
  extractPorts,
  type Layout,
  type MachineConfig,
  parseZooKeeperFlags,
  type RestoredCluster,
  type SettingsSection,
  type Systemd,
} from "@mesolite/member-server/parts";
import type { MachineSurvey, SettingFiles } from "../adopt/machine/index.ts";

/** The file or the repository of `init --restore`. */
export interface BackupFile {
  readonly path: string;
  readonly isRepository?: boolean;
  /** Needs no passphrase. @returns undefined for a repository or an unreadable file */
  summary(): Promise<{ readonly clusterId: string; readonly createdAtMs: number } | undefined>;
  /** Verifies and decrypts the backup. */
  open(): Promise<RestoredCluster>;
  /** Called before the backup replaces the state of a machine that is set up. @throws to cancel */
  confirmInPlace(createdAtMs: number): Promise<void>;
}

export interface InitGoal {
  readonly command: "init";
  readonly clusterName?: string | undefined;
  readonly networkRange?: string | undefined;
  /** The address of an existing ZooKeeper ensemble. */
  readonly zk?: string | undefined;
  readonly backup?: BackupFile | undefined;
}

interface JoinGoal {
  readonly command: "join";
  /** Optional if the machine has already joined. */
  readonly token: string | undefined;
  /** Whether the cluster uses an existing ensemble, so that a master needs no ZooKeeper. */
  readonly hasExternalZooKeeper: boolean;
  /** Whether a master with a new address may drop the other masters if none responds. */
  readonly recover?: boolean | undefined;
}

export interface SetupRequest {
  readonly goal: InitGoal | JoinGoal;
  readonly layout: Layout;
  readonly supervisor: MachineConfig["supervisor"];
  readonly name?: string | undefined;
  readonly publicAddress?: string | undefined;
  readonly ip?: string | undefined;
  /** Replaces the stored flags. */
  readonly flags?: MachineConfig["flags"] | undefined;
  /** The flag rows of the daemons. Without its row, a flag cannot become a setting of the cluster. */
  readonly daemons?: readonly SettingsSection[];
  /** Reads the configuration files of daemons that were set up by hand. */
  readonly settingFiles?: SettingFiles;
  /** Whether a new machine must be free of unmanaged daemons and tasks. */
  readonly refusesExisting?: boolean;
  /** The daemons that will be stopped, so that their ports and units are no obstacle. */
  readonly adopted?: MachineSurvey;
  /** The settings of the cluster that are known before the member daemon has run. */
  readonly clusterSettings?: SettingValues;
  readonly systemd: Systemd;
  readonly report: (line: string) => void;
  /** Decides whether software may be installed. @param missing a sentence that names the missing software */
  readonly mayInstall: (missing: string) => Promise<boolean>;
  /** Receives the stored flags that `flags` lacks, before anything is changed. @throws to cancel */
  readonly confirmDroppedFlags: (flags: readonly string[]) => Promise<void>;
}

export type PlannedMachine = Pick<MachineConfig, "name" | "role" | "ip" | "ports" | "flags">;

export interface SetupPlan {
  readonly machine: PlannedMachine;
  readonly runsZooKeeper: boolean;
  /** Writes the machine's files, after the preflight checks have passed. */
  apply(): Promise<unknown>;
}

/** @throws StartError */
export function requestedFlags(request: SetupRequest, before?: MachineConfig): Pick<MachineConfig, "flags" | "ports"> {
  const extracted = extractPorts(request.flags ?? before?.flags ?? {});
  if (!extracted.ok) throw new StartError(extracted.error);
  const { flags, ports } = extracted.value;
  const zookeeperFlags = parseZooKeeperFlags(flags.zookeeper ?? []);
  if (!zookeeperFlags.ok) throw new StartError(zookeeperFlags.error);
  return { flags, ports: { ...(before?.ports ?? defaultPorts), ...ports } };
}
