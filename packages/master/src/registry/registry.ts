import { type Put, sameBytes } from "@mesolite/base";
import { AgentInfo, type DrainInfo, type MasterInfo, quota, registry, WeightInfo } from "@mesolite/wire";
import type { AgentDrain, GoneAgent, RecoveredAgent, UnreachableAgent } from "../state/agent.ts";
import type { MachineRecord } from "../state/machine.ts";
import { timeInfo } from "../tasks/status.ts";

// The registry: what must survive the master. One key each, so that a change writes little. Frameworks and tasks are not in it:
// they come back with their schedulers and agents.

export const keys = {
  master: "registry/master",
  /** Present while the migration window is open: the IDs of the masters that have led since the registry was created, one per line. */
  migration: "registry/migration",
  agent: (id: string): string => `registry/agents/${id}`,
  unreachable: (id: string): string => `registry/unreachable/${id}`,
  gone: (id: string): string => `registry/gone/${id}`,
  quota: (role: string): string => `registry/quota/${encodeURIComponent(role)}`,
  machine: ({ window, place }: Pick<MachineRecord, "window" | "place">): string => `registry/machines/${window}-${place}`,
  weight: (role: string): string => `registry/weights/${encodeURIComponent(role)}`,
};

export function putMaster(info: MasterInfo): Put {
  return { key: keys.master, value: registry.Registry_Master.encode({ info }) };
}

export function putAgent({ id, info, deactivated, drain }: RecoveredAgent): Put {
  return { key: keys.agent(id), value: registry.Registry_Agent.encode({ info, drain_info: drainInfo(drain), deactivated }) };
}

/** A drain in the wire's form. */
export function drainInfo(drain: AgentDrain | undefined): DrainInfo | undefined {
  return drain && { state: drain.state, config: drain.config };
}

/** Whether both are the same to the registry. */
export function sameInfo(left: AgentInfo, right: AgentInfo): boolean {
  return sameBytes(AgentInfo.encode(left), AgentInfo.encode(right));
}

export function putUnreachable(agent: UnreachableAgent): Put {
  const { id, drain, deactivated } = agent;
  const timestamp = timeInfo(agent.unreachableSinceMs);
  return {
    key: keys.unreachable(id),
    value: registry.Registry_UnreachableAgent.encode({
      id: { value: id },
      timestamp,
      drain_info: drainInfo(drain),
      deactivated,
    }),
  };
}

export function putGone({ id, goneSinceMs }: GoneAgent): Put {
  const value = registry.Registry_GoneAgent.encode({ id: { value: id }, timestamp: timeInfo(goneSinceMs) });
  return { key: keys.gone(id), value };
}

/** Its place in the schedule is in the key. */
export function putMachine(machine: MachineRecord): Put {
  const { id, mode, unavailability } = machine;
  return { key: keys.machine(machine), value: registry.Registry_Machine.encode({ info: { id, mode, unavailability } }) };
}

export function putQuota(config: quota.QuotaConfig): Put {
  return { key: keys.quota(config.role), value: quota.QuotaConfig.encode(config) };
}

export function putWeight(role: string, weight: number): Put {
  return { key: keys.weight(role), value: WeightInfo.encode({ role, weight }) };
}

export function erase(key: string): Put {
  return { key, value: undefined };
}
