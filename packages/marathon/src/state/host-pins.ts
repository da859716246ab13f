/** The stored record of the machines on which an app has host data. */
export interface HostPin {
  readonly appId: string;
  /** The app's host paths and local Docker volumes. Empty if the data is in anonymous Docker volumes. */
  readonly paths: readonly string[];
  /** Oldest first. Empty after the app has been released, until it is launched again. */
  readonly hosts: readonly PinnedHost[];
  /** Set once the app has been removed. A service of the same group that mounts one of the paths returns to the data. */
  readonly removedAtMs?: number | undefined;
}

export interface PinnedHost {
  /** Finds the machine again, because the data outlives an agent ID. */
  readonly host: string;
  /** The agent that last ran the app there. */
  readonly agentId: string;
  /** Another agent with this host name may be a new machine. These are the paths that it has, or may start without, by its ID. */
  readonly confirmed?: Readonly<Record<string, readonly string[]>> | undefined;
  /** The number of instances that belong on the machine. */
  readonly instances: number;
  /** Set until a task has run there. A machine that cannot even start the first task has no data to return to. */
  readonly isUntried?: true | undefined;
  /** Set for an app that is pinned only until its instances have returned to this machine. */
  readonly isHeld?: true | undefined;
}

/** Keyed by app ID. */
export type HostPins = Map<string, HostPin>;

export function newHostPins(records: readonly HostPin[]): HostPins {
  return new Map(records.map((pin) => [pin.appId, pin]));
}
