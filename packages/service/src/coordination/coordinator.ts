import { type Election, EmbeddedGroup, type Membership, type Store, type ZkSecurity } from "@mesolite/coordination";
import type { Result } from "@mesolite/base";
import type { LeaderWatch } from "@mesolite/net";
import type { Reloading } from "../auth/reloading.ts";

/** A daemon's leader election, and the store for the leader's state. */
export interface Coordinator {
  readonly election: Election;
  readonly membership: Membership;
  /** Opens the store. Called each time that this process has won the election. */
  openStore(): Promise<Store>;
  /** Reads other programs' nodes, using the same session as the election. Available only with ZooKeeper. */
  readonly readNodes?: ReadNodes;
  /** Returns how long the backend has been unreachable, or undefined while it is connected. */
  readonly outageMs?: () => number | undefined;
  close(): Promise<void>;
}

/** Returns the data of every node below a path, which is relative to the path of `--zk`. @throws StoreError */
export type ReadNodes = (below: string) => Promise<ReadonlyMap<string, Uint8Array>>;

/** How to connect to a coordination backend. */
export interface CoordinationOptions {
  /** A URL whose scheme selects the backend: `zk://user:password@host1:port1,host2:port2/path`. */
  readonly address: string;
  /** Replaces `address` if the servers can change while the daemon runs. */
  readonly latestAddress?: Reloading<string> | undefined;
  readonly sessionTimeoutMs: number;
  /** A user name and password, and TLS certificates. */
  readonly security: ZkSecurity;
}

/** Where one kind of daemon keeps its data. All paths are relative to the path in the backend's URL. */
export interface CoordinationPaths {
  /** The parent of the candidates' nodes. "" means the path in the URL itself. */
  readonly group: string;
  /** The prefix of a candidate's node name. The sequence number follows this prefix. */
  readonly label: string;
  /** The root of the leader's state. */
  readonly state: string;
}

/** A service, such as ZooKeeper, in which several daemons elect a leader and share its state. */
export interface CoordinationBackend {
  /** The URL scheme that selects the backend, without `://`. */
  readonly scheme: string;
  /**
   * Validates an address.
   * @returns the host of the first server, or an error message that contains no credentials. The message is appended to the
   * flag's name, so it starts with `:` or `=`
   */
  parseAddress(address: string): Result<{ readonly firstHost: string | undefined }>;
  /** Whether two valid addresses have the same path and credentials. */
  differsOnlyInServers(a: string, b: string, ignoresPassword: boolean): boolean;
  /** Opens the election and the store. The store must reject writes from a daemon that is not the leader. */
  openCoordinator(options: CoordinationOptions, paths: CoordinationPaths, warn: (message: string) => void): Coordinator;
  /** Follows the leading master without being a candidate. */
  watchMasters(options: CoordinationOptions, warn: (message: string) => void): MasterWatch;
}

export interface MasterWatch extends LeaderWatch {
  /** @param onCandidates receives the data of all masters after every change, if the backend can list them */
  watchLeader(
    onChange: (data: Uint8Array | undefined) => void,
    onCandidates?: (data: readonly Uint8Array[]) => void,
  ): Promise<{ stop(): void }>;
  close(): Promise<void>;
}

/**
 * The coordinator for a single daemon, which becomes the leader as soon as it joins the election. The same `store` is used for
 * every period of leadership, and the caller must close it.
 */
export function standalone(store: Store): Coordinator {
  const group = new EmbeddedGroup();
  const shared: Store = { load: () => store.load(), commit: (puts) => store.commit(puts), close: async () => {} };
  return { election: group.election(), membership: group, openStore: async () => shared, close: async () => {} };
}
