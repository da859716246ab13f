import type { ClusterWarning, ComponentName, ComponentStatus } from "@mesolite/api";
import type { Log } from "@mesolite/runtime";
import type { Layout } from "../machine/layout.ts";
import type { MachineConfig } from "../machine/machine-config.ts";
import type { Address } from "./is-listening.ts";
import type { ProcessSpec } from "./process-spec.ts";

/** Keeps a machine's daemons running. Calls take effect in the order in which they are made. */
export interface Runner {
  /** Starts the daemon, or restarts it if the spec has changed. A daemon that fails is restarted, and `status` has the reason. */
  ensure(name: ComponentName, spec: ProcessSpec): Promise<void>;
  /** Stops the daemon, also if a previous member daemon has started it. Tasks keep running. */
  stop(name: ComponentName): Promise<void>;
  /** Makes the agent unregister and kill its tasks, and then stops it. */
  stopAgentAndTasks(agent: Address): Promise<void>;
  /** Makes the agent stop its tasks and exit, because the machine is shutting down. Under systemd, the agent's own unit does that. */
  stopTasks?(): Promise<void>;
  /** The daemons that have been started with `ensure` and not stopped. */
  status(): ComponentStatus[];
  /** Passes changed configuration files on to the daemons that read copies of them. `ensure` does that too. */
  refreshFiles?(): Promise<void>;
  warnings?(): ClusterWarning[];
  /**
   * Stops child processes. systemd units keep running, so that the member daemon can restart alone. During an upgrade, so do the
   * children that hand over their ports.
   */
  close(): Promise<void>;
}

export interface RunnerOptions {
  readonly layout: Layout;
  readonly config: Pick<MachineConfig, "supervisor">;
  readonly log: Log;
}

/** All daemons, in the order in which they are stopped. The leaders need ZooKeeper to resign. */
export const stopOrder: readonly ComponentName[] = ["proxy", "dns", "agent", "marathon", "master", "zookeeper"];

/** Returns a function that runs asynchronous steps one after another. */
export function serialQueue(): (step: () => Promise<void>) => Promise<void> {
  let last: Promise<void> = Promise.resolve();
  return (step) => {
    const result = last.then(step);
    last = result.catch(() => {});
    return result;
  };
}
