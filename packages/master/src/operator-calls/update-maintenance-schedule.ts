import { MachineID, type maintenance, type master, type Unavailability } from "@mesolite/wire";
import { patchAgent } from "../accounting/agents.ts";
import { offersOnAgent } from "../accounting/offers.ts";
import { rescindOffers } from "../offers/recover-offers.ts";
import { clearAgentInverseOffers } from "../offers/inverse-offers.ts";
import { erase, keys, putMachine } from "../registry/registry.ts";
import type { MachineRecord } from "../state/machine.ts";
import { machineKey, machineOf } from "../state/maintenance.ts";
import type { OfferRecord } from "../state/offer.ts";
import { log, persist, type Turn } from "../turn.ts";
import type { OperatorResponse } from "./call.ts";

/**
 * The maximum number of machines in a schedule (specific to Mesolite). It equals the number of agents in the largest clusters.
 * Processing a larger schedule would block the master.
 */
const maxMachines = 10_000;

/**
 * UPDATE_MAINTENANCE_SCHEDULE: replaces the schedule. Offers for these machines then carry their unavailability, and frameworks
 * with resources on them get inverse offers.
 */
export function updateMaintenanceSchedule(turn: Turn, { schedule }: master.Call_UpdateMaintenanceSchedule): OperatorResponse {
  const { machines } = turn.state;
  const problem = scheduleProblem(schedule, machines);
  if (problem !== undefined) return { status: 400, message: problem };
  const next = recordsOf(schedule, machines);
  persist(turn, ...changes([...machines.values()], next));
  machines.clear();
  for (const machine of next) machines.set(machineKey(machine.id), machine);
  log(turn, "info", `Maintenance is scheduled for ${next.length} machines`);
  renewUnavailability(turn);
  return { status: 200 };
}

function recordsOf({ windows = [] }: maintenance.Schedule, known: ReadonlyMap<string, MachineRecord>): MachineRecord[] {
  return windows.flatMap(({ machine_ids = [], unavailability }, window) =>
    machine_ids.map((id, place) => {
      const mode = known.get(machineKey(id))?.mode ?? "DRAINING";
      return { id, mode, unavailability, window, place };
    }),
  );
}

/** Returns the registry writes for the new schedule, skipping unchanged machines. */
function changes(before: readonly MachineRecord[], after: readonly MachineRecord[]): ReturnType<typeof putMachine>[] {
  const old = new Map(before.map((machine) => [keys.machine(machine), machine]));
  const puts = after.flatMap((machine) => {
    const key = keys.machine(machine);
    const was = old.get(key);
    old.delete(key);
    return was && isSame(was, machine) ? [] : [putMachine(machine)];
  });
  return [...puts, ...[...old.keys()].map(erase)];
}

function isSame(left: MachineRecord, right: MachineRecord): boolean {
  return (
    left.mode === right.mode &&
    machineKey(left.id) === machineKey(right.id) &&
    isSameTime(left.unavailability, right.unavailability)
  );
}

function isSameTime(left: Unavailability | undefined, right: Unavailability | undefined): boolean {
  return left?.start.nanoseconds === right?.start.nanoseconds && left?.duration?.nanoseconds === right?.duration?.nanoseconds;
}

/** Updates each agent's unavailability. Outdated offers and inverse offers are rescinded so that they are made again. */
function renewUnavailability(turn: Turn): void {
  const outdated: OfferRecord[] = [];
  for (const agent of [...turn.state.agents.values()]) {
    const unavailability = machineOf(turn.state, agent)?.unavailability;
    if (isSameTime(agent.unavailability, unavailability)) continue;
    patchAgent(turn, agent.id, { unavailability });
    clearAgentInverseOffers(turn, agent.id);
    outdated.push(...offersOnAgent(turn, agent.id));
  }
  rescindOffers(turn, outdated);
}

/** Returns an error if the schedule is invalid. The wording matches Mesos. */
function scheduleProblem(
  { windows = [] }: maintenance.Schedule,
  machines: ReadonlyMap<string, MachineRecord>,
): string | undefined {
  for (const { machine_ids = [], unavailability } of windows) {
    if (machine_ids.length === 0) return "List of machines in the maintenance window is empty";
    if ((unavailability.duration?.nanoseconds ?? 0) < 0) return "Unavailability 'duration' is negative";
  }
  const ids = windows.flatMap(({ machine_ids = [] }) => machine_ids);
  if (ids.length > maxMachines) return `The schedule has ${ids.length} machines, more than the limit of ${maxMachines}`;
  const problem = ids.length === 0 ? undefined : machinesProblem(ids);
  if (problem !== undefined) return problem;
  const scheduled = new Set(ids.map(machineKey));
  const missing = [...machines].find(([key, { mode }]) => mode === "DOWN" && !scheduled.has(key));
  return missing && `${nameOf(missing[1].id)} is deactivated and cannot be removed from the schedule`;
}

/** Returns an error if the list of machines is invalid regardless of the schedule. */
export function machinesProblem(ids: readonly MachineID[]): string | undefined {
  if (ids.length === 0) return "List of machines is empty";
  const seen = new Set<string>();
  for (const id of ids) {
    const { hostname = "", ip = "" } = id;
    if (hostname === "" && ip === "") return "Both 'hostname' and 'ip' for a machine are empty";
    if (ip !== "" && !isAddress(ip)) return `Machine IP '${ip}' is not a valid IPv4 address`;
    if (seen.size === seen.add(machineKey(id)).size) return `${nameOf(id)} appears more than once in the schedule`;
  }
  return undefined;
}

function isAddress(text: string): boolean {
  return /^\d{1,3}(\.\d{1,3}){3}$/.test(text) && text.split(".").every((part) => Number(part) <= 255);
}

/** Formats a machine for error messages, for example `Machine '{"hostname":"node-a"}'`. */
export function nameOf(id: MachineID): string {
  return `Machine '${MachineID.toJsonText(id)}'`;
}
