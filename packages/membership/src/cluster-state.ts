import type { JoinTokenInfo, Machine, MachinePorts, NamedToken, Rebuild, Session, Team, User } from "@mesolite/api";
import { daemons } from "@mesolite/base/daemons";
import type { LinkRecord, NetworkState, NetworkView } from "./network/network-state.ts";
import type { NotificationState, QuorumDuty } from "./notifications/notification-state.ts";
import type { RotationRecord } from "./rotation/rotation-state.ts";
import type { MachineSettings, SettingsState } from "./settings/settings-state.ts";
import type { UpgradeRecord, UpgradeTurn } from "./upgrade/upgrade-state.ts";

export const defaultPorts: MachinePorts = {
  cluster: 8444,
  agent: daemons.agent.ports.port.default,
  master: daemons.master.ports.port.default,
  marathon: daemons.marathon.ports.https_port.default,
  zookeeper: 2281,
  zookeeperQuorum: 2888,
  zookeeperElection: 3888,
};

/** The cluster's machines, users, teams and join tokens. It is one document in ZooKeeper, and contains no secret in plain text. */
export interface ClusterState {
  /** See `stateMigrations`. */
  readonly format: number;
  /** Grows with every change, also across a restore, so that a machine can recognize a stale copy. */
  readonly revision: number;
  readonly clusterId: string;
  readonly name: string;
  /** The `zk://HOSTS/PATH` of an existing ensemble, without credentials. Absent if the masters run ZooKeeper themselves. */
  readonly externalZooKeeper?: string;
  readonly nextZooKeeperId: number;
  readonly machines: readonly MachineRecord[];
  /** The IDs of removed machines. A machine that finds its ID here stops its daemons. */
  readonly removedIds: readonly string[];
  /** The agents of removed machines that the master has not marked as gone yet. */
  readonly goneAgentIds?: readonly string[];
  /**
   * The agents of masters that a recovery has dropped, and that the master has not drained yet. They are not marked as gone, because
   * their persistent volumes would then count as lost.
   */
  readonly lostAgentIds?: readonly string[];
  /** The masters that a recovery or a restore has dropped, and that may return. `removedIds` has them too. */
  readonly droppedMachines?: readonly MachineRecord[];
  /** The agents of masters that have returned, and that the master has not reactivated yet. */
  readonly returnedAgentIds?: readonly string[];
  /** Present if `init --adopt` has created the cluster. `masters` are the old ones. */
  readonly adoption?: {
    readonly id: string;
    readonly atMs: number;
    readonly masters: readonly { readonly ip: string; readonly port: number }[];
  };
  readonly users: readonly UserRecord[];
  /** Read them with `teamsOf`. Each group of an account has a policy in them. */
  readonly teams?: readonly TeamRecord[];
  readonly joinTokens: readonly JoinTokenRecord[];
  /** Set by a rebuild, because `login.roles` may have a rule that was dropped since. New accounts from it begin suspended. */
  readonly suspendsSsoRules?: true | undefined;
  readonly settings?: SettingsState;
  /** Read it with `networkOf`. */
  readonly network?: NetworkState;
  /** The last upgrade. Backups omit it. */
  readonly upgrade?: UpgradeRecord | undefined;
  /** Set if the cluster has never had a master that made backups without a signature. */
  readonly signsAllBackups?: true | undefined;
  /** The default of `proxy.ipv6`. An older or adopted cluster lacks it, because its firewalls may cover only IPv4. */
  readonly servesIpv6?: true | undefined;
  /** Read it with `notificationsOf`. */
  readonly notifications?: NotificationState | undefined;
  /** The rebuilds through which this cluster descends from the first one, oldest first. */
  readonly rebuilds?: readonly Rebuild[] | undefined;
  /** The last rotation of the keys. */
  readonly rotation?: RotationRecord | undefined;
}

export interface MachineRecord extends Machine {
  /** The SHA-256 hash of the machine's public key. Certificates are issued only for this key. */
  readonly keySha256: string;
  /** Absent until the machine's WireGuard device has worked. */
  readonly link?: LinkRecord;
}

/** The values that verify a password. Neither is enough to authenticate. */
export interface PasswordVerifiers {
  /** Passwords are generated with 128 random bits or more, so a fast hash is enough. In hexadecimal. */
  readonly passwordSha256: string;
  /** Verifies the user's agent passwords. Without it, agents reject the user. */
  readonly publicKey?: string | undefined;
  /** Masters derive the password of a framework account from it. */
  readonly passwordSalt?: string | undefined;
}

/** Read it with `userOf`. */
export interface StoredUser extends User {
  readonly role: Exclude<User["role"], "framework">;
  /** Marks a framework account, which is stored as a deployer without groups. */
  readonly framework?: Pick<User, "groups" | "runAs">;
}

export interface UserRecord extends StoredUser, PasswordVerifiers {
  /** Each is another password of the user. */
  readonly sessions?: readonly SessionRecord[] | undefined;
  /** Marks the account of a named token. It has a `name` if another team's token already had the usual principal. */
  readonly token?: (Omit<NamedToken, "name" | "team" | "principal" | "suspension"> & { readonly name?: string }) | undefined;
  /** The issuer and the subject, if single sign-on has created the user. Its password is then unknown. */
  readonly ssoSubject?: string | undefined;
  /** The provider's groups at the last login, if they are known. */
  readonly ssoGroups?: readonly string[] | undefined;
  /** The verified e-mail address and its domain, in the form of `login.roles`. */
  readonly ssoAddresses?: readonly string[] | undefined;
  /** When the provider last confirmed the person, or an administrator resumed the account. */
  readonly ssoConfirmedAtMs?: number | undefined;
  /** Encrypted. With it, the masters ask the provider about the person. Backups omit it. */
  readonly ssoRefreshToken?: string | undefined;
  /** The session that has received the password or token. */
  readonly issuedToSession?: string | undefined;
  /** The sessions that have received the framework secret. */
  readonly secretSessions?: readonly string[] | undefined;
  /** Changes the framework secret of a user who keeps its password. */
  readonly secretSalt?: string | undefined;
}

export interface SessionRecord extends Omit<Session, "user">, PasswordVerifiers {}

/** The fields of a user that an agent machine receives. */
export interface ViewedUser extends StoredUser, Pick<PasswordVerifiers, "publicKey"> {
  readonly sessions?: readonly Pick<SessionRecord, "publicKey" | "expiresAtMs">[] | undefined;
  readonly token?: Pick<NamedToken, "expiresAtMs" | "projects"> | undefined;
}

/** The settings of a team that the master also stores, and that its operator API can change. */
export const shareFields = ["guarantee", "limit", "weight"] as const;
export type ShareField = (typeof shareFields)[number];

export interface TeamRecord extends Team {
  /** The fields whose new values the master has yet to receive. The other ones follow the master. */
  readonly pending?: readonly ShareField[];
}

export interface JoinTokenRecord extends JoinTokenInfo {
  readonly secretSha256: string;
  /** Revoked and expired tokens are kept for a while, so that `join` can report why it was rejected. */
  readonly isRevoked?: boolean;
  readonly issuedToSession?: string | undefined;
}

/** The part of the state that every machine keeps on disk, and from which it writes its daemons' configuration files. */
export interface MachineView extends Pick<
  ClusterState,
  "revision" | "clusterId" | "name" | "externalZooKeeper" | "rotation" | "servesIpv6"
> {
  readonly users: readonly ViewedUser[];
  readonly teams?: readonly TeamRecord[];
  /** All master machines, including those that are still joining. */
  readonly masters: readonly Machine[];
  /** The IP addresses of all machines. See `isCompleteView`. */
  readonly addresses?: readonly string[];
  /** The public keys of Marathon and of the masters' local administrators, by principal. */
  readonly serviceKeys: Readonly<Record<string, string>>;
  /** The same for the second passwords that they have during a key rotation. */
  readonly otherServiceKeys?: Readonly<Record<string, string>> | undefined;
  /** The settings of the machine that receives or stores the view. They may contain secrets. */
  readonly settings?: MachineSettings | undefined;
  readonly network?: NetworkView | undefined;
  readonly upgrade?: UpgradeTurn | undefined;
  /** Only for some agent machines. It contains secrets. */
  readonly quorumDuty?: QuorumDuty | undefined;
}

/** The principal with which a machine's member daemon, agent, DNS server and proxy authenticate. */
export function machinePrincipal(name: string): string {
  return `machine/${name}`;
}

/** The administrator's principal that root uses on a master machine. */
export function rootPrincipal(name: string): string {
  return `root@${name}`;
}

export const marathonPrincipal = "marathon";
