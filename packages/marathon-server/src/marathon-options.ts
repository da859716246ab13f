import type { Rebuild } from "@mesolite/api";
import type { Acls, Credential, Credentials, AuthConfig } from "@mesolite/http-api";
import type { MarathonConfig } from "@mesolite/marathon";
import type { IdentityFiles } from "@mesolite/net";
import type { Logger } from "@mesolite/runtime";
import type { ClusterNetworkFile, SecretBox, CoordinationOptions, Reloading, RepositorySettings } from "@mesolite/service";
import type { AcmeOptions } from "./acme-options.ts";
import type { MarathonServerFlags } from "./flags.ts";

export interface HttpsOptions {
  /** Defaults to all addresses. */
  readonly address?: string | undefined;
  readonly port: number;
  readonly identity: IdentityFiles;
  /** Whether plain HTTP is disabled. */
  readonly isOnly: boolean;
}

interface ArtifactOptions {
  readonly directory: string;
  readonly maxBytes?: number | undefined;
  readonly maxTeamBytes?: number | undefined;
  readonly gcDelayMs?: number | undefined;
  /** Returns the URLs of the Marathons that keep copies. They may include this one. */
  readonly peers?: (() => readonly string[]) | undefined;
}

/** Everything that Marathon needs to start. Built by `marathonOptionsFromFlags`, or directly in tests and `up`. */
export interface MarathonOptions {
  /** Path of the audit log, which records changes and denied requests. */
  readonly auditLog?: string | undefined;
  /** The address to listen on. Defaults to all addresses. Port 0 selects a free port. */
  readonly httpAddress?: string | undefined;
  readonly httpPort: number;
  /** Enables HTTPS, in addition to HTTP or instead of it. */
  readonly https?: HttpsOptions | undefined;
  /** Directory of the embedded store; unused with ZooKeeper. */
  readonly dataDir: string;
  readonly core: MarathonConfig;
  /** The rules of `--acls`. They replace those in `core`. */
  readonly acls?: Reloading<Acls> | undefined;
  /** Absent without `--cluster_network`. */
  readonly network?: ClusterNetworkFile | undefined;
  /** The ensemble in which several Marathon instances share their state. Without it, the store in `dataDir` is used. */
  readonly zookeeper?: CoordinationOptions | undefined;
  /** Where to discover the leading master, if the core's `master` is a `zk://` address. */
  readonly masterZooKeeper?: CoordinationOptions | undefined;
  /** Timeouts for requests that a standby forwards to the leader. */
  readonly proxyTimeouts: { readonly connectTimeoutMs: number; readonly readTimeoutMs: number };
  /** Maximum number of concurrent requests. Further ones are rejected. Unlimited if absent. */
  readonly maxRequests?: number | undefined;
  /** The artifact store is disabled if absent. */
  readonly artifacts?: ArtifactOptions | undefined;
  /** The origin of the member daemon that serves /v2/cluster. */
  readonly clusterApi?: string | undefined;
  readonly gzip: boolean;
  /** Marathon's credential for the master and agents. */
  readonly masterCredential?: Credential | undefined;
  /** If set, every request needs the name and password of one of these principals, or a token. */
  readonly credentials?:
    | { readonly principals: Reloading<Credentials>; readonly principalOf?: AuthConfig["principalOf"]; readonly realm: string }
    | undefined;
  /** The principals that may fetch the keys of certificates if authentication is enabled and there are no ACLs. */
  readonly proxyPrincipals: readonly string[];
  /** Encrypts and decrypts secrets. If absent, there is no key and secrets cannot be set. */
  readonly secrets?: SecretBox | undefined;
  /** If absent, Marathon orders no certificates. */
  readonly acme?: AcmeOptions | undefined;
  /** The repository for backups of volumes. */
  readonly repository?: RepositorySettings | undefined;
  /** Without it, the data in the repository is not read on a schedule. */
  readonly repositoryCheck?: { readonly cron: string; readonly parts: number } | undefined;
  /** Takes precedence over `repository`. */
  readonly latestRepository?: Reloading<RepositorySettings | undefined> | undefined;
  readonly rebuilds?: Reloading<readonly Rebuild[]> | undefined;
  /** Origins whose pages may call the API, or `*`. */
  readonly allowOrigins: readonly string[];
  /** The connection counts as lost after this many missed heartbeats from the master. Default 5. */
  readonly heartbeatsMissed?: number | undefined;
  readonly eventStreamFrames: number;
  /** The webhook URLs from the command line, and the timeout for each delivery. */
  readonly callbacks?: { readonly urls: readonly string[]; readonly slowMs: number } | undefined;
  /** The directory of the built web UI. */
  readonly pagesDir: string;
  readonly guardOrigin?: { readonly hosts: readonly string[]; readonly ports: () => readonly number[] } | undefined;
  /** The parsed flags, for settings that need no conversion. Absent if a program builds the options directly. */
  readonly flags?: MarathonServerFlags;
  readonly log: Logger;
}
