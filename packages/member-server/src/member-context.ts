import type { Result } from "@mesolite/base";
import type { MarathonClient, MasterClient } from "@mesolite/client";
import type { ZkSecurity } from "@mesolite/coordination";
import type { ClusterState, Refusal } from "@mesolite/membership";
import type { Log } from "@mesolite/runtime";
import type { Layout } from "./machine/layout.ts";
import type { ClusterKeys, MachineConfig } from "./machine/machine-config.ts";

/** The cluster state in ZooKeeper. */
export interface StateStore {
  /** The newest state that this machine has seen. It is available without a quorum, but may be stale. */
  readonly current: ClusterState;
  /**
   * Returns the latest state.
   * @throws ClusterError `noQuorum`
   */
  read(): Promise<ClusterState>;
  /**
   * Applies a change by compare-and-set, increments the revision, and returns the stored state. `change` is called again after a
   * conflict, so it must have no side effects. If it returns its argument, nothing is written.
   * @throws ClusterError with the refusal's code, or `noQuorum`
   */
  change(change: (state: ClusterState) => Result<ClusterState, Refusal>): Promise<ClusterState>;
}

export interface ZooKeeperAccess {
  /** The zk:// address of the masters, with the password. */
  readonly master: string;
  /** The zk:// address of Marathon's state, with the password. */
  readonly marathon: string;
  readonly security: ZkSecurity;
}

/** The resources of the member daemon on a master machine. */
export interface MemberContext {
  readonly layout: Layout;
  readonly config: MachineConfig;
  readonly keys: ClusterKeys;
  readonly log: Log;
  readonly store: StateStore;
  /** The results of these three functions depend on the current masters, so callers must not keep them. */
  zookeeper(): ZooKeeperAccess;
  /** Returns a client with the permissions of an administrator. The default timeout is 10 s. */
  master(timeoutMs?: number): MasterClient;
  /** Returns a client with the permissions of an administrator. The default timeout is 10 s. */
  marathon(timeoutMs?: number): MarathonClient;
}
