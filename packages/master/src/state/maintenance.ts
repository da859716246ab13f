import type { MachineID, maintenance, Unavailability } from "@mesolite/wire";
import { parsePid } from "../protocol/pid.ts";
import type { AgentRecord } from "./agent.ts";
import type { MachineRecord } from "./machine.ts";
import type { MasterState } from "./master-state.ts";

/** Returns the key that identifies a machine. Hostnames are case-insensitive. */
export function machineKey({ hostname = "", ip = "" }: MachineID): string {
  return `${hostname.toLowerCase()}/${ip}`;
}

/**
 * Returns the scheduled machine that an agent runs on. If a schedule entry omits the hostname or the IP address, the omitted
 * field matches any value. In Mesos, such an entry matches no agent.
 */
export function machineOf(
  { machines }: MasterState,
  { pid, info }: Pick<AgentRecord, "pid" | "info">,
): MachineRecord | undefined {
  if (machines.size === 0) return undefined;
  const { hostname } = info;
  const ip = parsePid(pid)?.ip;
  return machines.get(machineKey({ hostname, ip })) ?? machines.get(machineKey({ hostname })) ?? machines.get(machineKey({ ip }));
}

/** Whether an agent's machine is down for maintenance. */
export function isDown(state: MasterState, agent: Pick<AgentRecord, "pid" | "info">): boolean {
  return machineOf(state, agent)?.mode === "DOWN";
}

/** Returns the schedule as it was submitted, without the machines that have since been brought up. */
export function scheduleOf({ machines }: MasterState): maintenance.Schedule {
  const windows = new Map<number, { readonly machine_ids: MachineID[]; readonly unavailability: Unavailability }>();
  for (const { id, window, unavailability } of machines.values()) {
    const found = windows.get(window);
    if (found) found.machine_ids.push(id);
    else windows.set(window, { machine_ids: [id], unavailability });
  }
  return windows.size === 0 ? {} : { windows: [...windows.values()] };
}

/** Returns the draining machines with the frameworks' inverse offer responses, and the machines that are down. */
export function maintenanceStatus(state: MasterState): maintenance.ClusterStatus {
  const answers = new Map<string, NonNullable<maintenance.ClusterStatus_DrainingMachine["statuses"]>[number][]>();
  for (const [agentId, byFramework] of state.inverseAsks) {
    const agent = state.agents.get(agentId);
    const machine = agent && machineOf(state, agent);
    if (!machine) continue;
    const key = machineKey(machine.id);
    const known = answers.get(key) ?? [];
    answers.set(key, known);
    for (const { answer } of byFramework.values()) if (answer) known.push(answer);
  }
  const draining: maintenance.ClusterStatus_DrainingMachine[] = [];
  const down: MachineID[] = [];
  for (const [key, { id, mode }] of state.machines) {
    if (mode === "DOWN") down.push(id);
    else draining.push({ id, statuses: answers.get(key) });
  }
  return {
    draining_machines: draining.length > 0 ? draining : undefined,
    down_machines: down.length > 0 ? down : undefined,
  };
}
