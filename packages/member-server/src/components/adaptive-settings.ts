import type { MachineConfig } from "../machine/machine-config.ts";
import { operatorFlag } from "./operator-flags.ts";

/** Each row has a flag that adapts to the cluster, followed by the other flags and deprecated names that set the same limit. */
const adaptiveFlags = {
  master: [
    ["agent_reregister_timeout", "slave_reregister_timeout"],
    ["agent_ping_timeout", "slave_ping_timeout", "max_agent_ping_timeouts", "max_slave_ping_timeouts"],
    ["allocator_recovery_timeout"],
  ],
  marathon: [["launch_tokens"], ["max_instances_per_offer", "max_tasks_per_offer"], ["max_running_deployments"]],
} as const;

/** Returns the value of `--adaptive_timeouts` or `--adaptive_limits`. It omits what the operator has set, which stays fixed. */
export function adaptiveSettings(daemon: keyof typeof adaptiveFlags, flags: MachineConfig["flags"]): string | undefined {
  const isSet = (name: string): boolean => operatorFlag(flags, daemon, name) !== undefined;
  return adaptiveFlags[daemon].flatMap((names) => (names.some(isSet) ? [] : [names[0]])).join(",") || undefined;
}
