import type { ComponentName, Machine } from "@mesolite/api";
import type { KeyPosition, Suspension } from "@mesolite/membership";

/** The settings of this machine. */
export interface MachineConfig extends Pick<Machine, "id" | "name" | "role" | "ip" | "ports" | "zookeeperId" | "joinedAtMs"> {
  readonly format: 1;
  readonly clusterId: string;
  /** The password of the machine's principal. */
  readonly secret: string;
  /** Present after a key rotation. `salt` is the first password, on which the names of some files depend. */
  readonly rotated?: KeyPosition & {
    readonly caHashes: readonly string[];
    readonly otherSecrets: readonly string[];
    readonly salt: string;
  };
  /** Whether systemd or the member daemon restarts the other daemons. */
  readonly supervisor: "systemd" | "foreground";
  /** Whether a Docker Engine has responded in any run of `init` or `join`. */
  readonly hasDocker?: boolean;
  /** The flags from `init` or `join` that apply only to this machine. They override the cluster's settings. */
  readonly flags: Readonly<Partial<Record<ComponentName | "member", readonly string[]>>>;
  /** The revision of the cluster state when `flags` were given. A later `mesolite config --machine` replaces them. */
  readonly flagsRevision?: number | undefined;
  /** The flags from `init` that are settings of the cluster, by key. The member daemon stores them in the cluster state. */
  readonly initSettings?: Readonly<Record<string, string>> | undefined;
  /** Set when the member daemon learns that the cluster has removed this machine. It then starts no daemon. */
  readonly isRemoved?: boolean;
  readonly suspension?: Suspension;
  /** The backup of the last `init --restore`. */
  readonly restoredFrom?: { readonly path: string; readonly createdAtMs: number };
}

export interface Authority {
  readonly certificate: string;
  readonly key: string;
  /** The certificates that link this CA to its predecessors, newest first. Servers send them after their own. */
  readonly links?: readonly string[] | undefined;
}

export interface RootKeys {
  /** 32 random bytes in base64. The passwords of machines, Marathon and ZooKeeper, and the secret key, are derived from them. */
  readonly rootKey: string;
  /** The secret key of an adopted Marathon, in base64. It replaces the derived one. */
  readonly secretKey?: string | undefined;
}

/** The keys that a rotation replaces. */
export interface KeyGeneration extends RootKeys {
  readonly ca: Authority;
  /** Signs only the certificates of ZooKeeper's quorum, so that an agent's certificate cannot join the ensemble. */
  readonly quorumCa: Authority;
}

/** The keys that all master machines share. */
export interface ClusterKeys extends KeyGeneration {
  /** `USER:PASSWORD` for an existing ZooKeeper ensemble, if the operator gave one. */
  readonly externalZooKeeperLogin?: string;
  /** During a rotation: accepted, but not used yet. */
  readonly next?: KeyGeneration | undefined;
  /** During a rotation: no longer used, but still accepted. */
  readonly previous?: KeyGeneration | undefined;
  /** All earlier generations including `previous`, oldest first. They open old backups, and grant no access. */
  readonly retired?: readonly (RootKeys & { readonly caCertificate?: string | undefined })[] | undefined;
}
