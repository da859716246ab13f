import type { Credential, Credentials, AuthConfig } from "@mesolite/http-api";
import type { MarathonConfig } from "@mesolite/marathon";
import type { IdentityFiles } from "@mesolite/net";
import type { Logger } from "@mesolite/runtime";
import type { SecretBox, CoordinationOptions } from "@mesolite/service";

export interface HttpsOptions {
  /** All addresses when absent. */
  readonly address?: string | undefined;
  readonly port: number;
  readonly identity: IdentityFiles;
  /** There is no plain HTTP then. */
  readonly isOnly: boolean;
  /** Whether a standby passes requests on to a leader whose certificate is for another name. */
  readonly ignoresLeaderName: boolean;
}

/** Everything that a Marathon needs to start; made from flags by `marathonOptions`, or by hand in tests and `up`. */
export interface MarathonOptions {
  /** A file for who changed what, and who was refused. */
  readonly auditLog?: string | undefined;
  /** What to listen on; all addresses when absent. Port 0 takes a free one. */
  readonly httpAddress?: string | undefined;
  readonly httpPort: number;
  /** HTTPS, beside HTTP or in its place. */
  readonly https?: HttpsOptions | undefined;
  /** Directory of the embedded store; unused with ZooKeeper. */
  readonly dataDir: string;
  readonly core: MarathonConfig;
  /** Several Marathons share an ensemble, which holds their state; without it the store of `dataDir` is used. */
  readonly zookeeper?: CoordinationOptions | undefined;
  /** Where the masters' leader is found, when the core's `master` is a `zk://` address. */
  readonly masterZooKeeper?: CoordinationOptions | undefined;
  /** Of requests that a standby passes on to the leader. */
  readonly proxyTimeouts: { readonly connectTimeoutMs: number; readonly readTimeoutMs: number };
  /** Requests under way at a time; further ones are refused. Absent: as many as come. */
  readonly maxRequests?: number | undefined;
  /** The folder of uploaded artifacts; absent: none can be uploaded. */
  readonly artifactStore?: string | undefined;
  readonly gzip: boolean;
  /** Who this Marathon is for the master, and for agents. */
  readonly masterCredential?: Credential | undefined;
  /** Every request must bring the name and password of one of these, or a token. */
  readonly credentials?:
    | { readonly principals: Credentials; readonly principalOf?: AuthConfig["principalOf"]; readonly realm: string }
    | undefined;
  /** Closes and opens secrets; absent: there is no key, and none can be set. */
  readonly secrets?: SecretBox | undefined;
  /** Origins whose pages may call the API, or `*`. */
  readonly allowOrigins: readonly string[];
  /** The master's silence for this many of its heartbeats counts as a broken connection; default 5. */
  readonly heartbeatsMissed?: number | undefined;
  readonly eventStreamFrames: number;
  /** Who is posted events without having asked over the API, and how long one may take. */
  readonly callbacks?: { readonly urls: readonly string[]; readonly slowMs: number } | undefined;
  /** The folder of the built web pages. */
  readonly pagesDir: string;
  readonly guardOrigin?: { readonly hosts: readonly string[]; readonly ports: () => readonly number[] } | undefined;
  readonly log: Logger;
}
