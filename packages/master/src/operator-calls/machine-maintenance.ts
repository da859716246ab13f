import { must } from "@mesolite/base";
import type { MachineID, master } from "@mesolite/wire";
import { takeDownNext } from "../agents/take-down.ts";
import { erase, keys, putMachine } from "../registry/registry.ts";
import type { MachineRecord } from "../state/machine.ts";
import { machineKey, machineOf } from "../state/maintenance.ts";
import type { MasterState } from "../state/master-state.ts";
import { log, persist, type Turn } from "../turn.ts";
import type { OperatorResponse } from "./call.ts";
import { machinesProblem, nameOf } from "./update-maintenance-schedule.ts";

/**
 * START_MAINTENANCE: takes scheduled machines down. Their agents are shut down and may not register until the machines are up
 * again.
 */
export function startMaintenance(turn: Turn, { machines = [] }: master.Call_StartMaintenance): OperatorResponse {
  const problem = machinesProblem(machines) ?? modeProblem(turn.state, machines, "DRAINING", "brought down");
  if (problem !== undefined) return { status: 400, message: problem };
  const down = machines.map((id) => ({ ...record(turn.state, id), mode: "DOWN" as const }));
  persist(turn, ...down.map(putMachine));
  for (const machine of down) turn.state.machines.set(machineKey(machine.id), machine);
  log(turn, "info", `${down.length} machines are down for maintenance`);
  const agents = [...turn.state.agents.values()].filter((agent) => machineOf(turn.state, agent)?.mode === "DOWN");
  takeDownNext(turn, { kind: "takeDown", agentIds: agents.map(({ id }) => id) });
  return { status: 200 };
}

/** STOP_MAINTENANCE: brings machines up and removes them from the schedule. */
export function stopMaintenance(turn: Turn, { machines = [] }: master.Call_StopMaintenance): OperatorResponse {
  const problem = machinesProblem(machines) ?? modeProblem(turn.state, machines, "DOWN", "brought up");
  if (problem !== undefined) return { status: 400, message: problem };
  persist(turn, ...machines.map((id) => erase(keys.machine(record(turn.state, id)))));
  for (const id of machines) turn.state.machines.delete(machineKey(id));
  log(turn, "info", `${machines.length} machines are up again after maintenance`);
  return { status: 200 };
}

function record({ machines }: MasterState, id: MachineID): MachineRecord {
  return must(machines.get(machineKey(id)), "a machine of the schedule");
}

function modeProblem(
  { machines }: MasterState,
  ids: readonly MachineID[],
  mode: MachineRecord["mode"],
  action: string,
): string | undefined {
  for (const id of ids) {
    const machine = machines.get(machineKey(id));
    if (!machine) return `${nameOf(id)} is not part of a maintenance schedule`;
    if (machine.mode !== mode) return `${nameOf(id)} is not in ${mode} mode and cannot be ${action}`;
  }
  return undefined;
}
