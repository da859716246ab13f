import { Migrations, type StoreMigration } from "@mesolite/base";
import { type DrainInfo, quota, registry, WeightInfo } from "@mesolite/wire";
import type { AgentDrain } from "../state/agent.ts";
import { machineKey } from "../state/maintenance.ts";
import type { MasterState } from "../state/master-state.ts";

export const migrations = new Migrations<StoreMigration>("The master's registry", []);

/**
 * Loads the registry. A value that cannot be decoded throws a WireError and stops the master, because continuing would silently
 * lose agents or quotas.
 */
export function recoverRegistry(state: MasterState, recovered: ReadonlyMap<string, Uint8Array>): void {
  for (const [key, value] of recovered) recoverEntry(state, key, value);
  const byAge = [...state.unreachableAgents].sort(([, a], [, b]) => a.unreachableSinceMs - b.unreachableSinceMs);
  state.unreachableAgents.clear();
  for (const [id, agent] of byAge) state.unreachableAgents.set(id, agent);
  const bySchedule = [...state.machines].sort(([, a], [, b]) => a.window - b.window || a.place - b.place);
  state.machines.clear();
  for (const [key, machine] of bySchedule) state.machines.set(key, machine);
  state.recoveredAgentCount = state.recoveredAgents.size;
}

function recoverEntry(state: MasterState, key: string, value: Uint8Array): void {
  const [, kind, name] = /^registry\/([a-z]+)\/(.+)$/.exec(key) ?? [];
  if (name === undefined) return;
  switch (kind) {
    case "agents": {
      const { info, drain_info, deactivated = false } = registry.Registry_Agent.decode(value);
      state.recoveredAgents.set(name, { id: name, info, drain: drainOf(drain_info), deactivated });
      return;
    }
    case "unreachable": {
      const { timestamp, drain_info, deactivated = false } = registry.Registry_UnreachableAgent.decode(value);
      const unreachableSinceMs = timestamp.nanoseconds / 1e6;
      state.unreachableAgents.set(name, { id: name, unreachableSinceMs, drain: drainOf(drain_info), deactivated });
      return;
    }
    case "gone": {
      const { timestamp } = registry.Registry_GoneAgent.decode(value);
      state.goneAgents.set(name, { id: name, goneSinceMs: timestamp.nanoseconds / 1e6 });
      return;
    }
    case "machines": {
      const { id, mode, unavailability = { start: { nanoseconds: 0 } } } = registry.Registry_Machine.decode(value).info;
      const [window = 0, place = 0] = name.split("-").map(Number);
      const record = { id, mode: mode === "DOWN" ? mode : "DRAINING", unavailability, window, place } as const;
      state.machines.set(machineKey(id), record);
      return;
    }
    case "quota": {
      const config = quota.QuotaConfig.decode(value);
      state.quotas.set(config.role, config);
      return;
    }
    case "weights": {
      const { role = "*", weight } = WeightInfo.decode(value);
      state.weights.set(role, weight);
      return;
    }
    default:
      return; // An entry that a later Mesolite release wrote is ignored, but it stays in the store.
  }
}

function drainOf(info: DrainInfo | undefined): AgentDrain | undefined {
  return info && { state: info.state === "DRAINED" ? "DRAINED" : "DRAINING", config: info.config };
}
