/** Edits the master's maintenance schedule, which can only be replaced as a whole. */
import { master } from "./client.ts";
import { sendCalls } from "./operator-call.ts";

export interface MachineId {
  readonly hostname?: string;
  readonly ip?: string;
}

export interface Window {
  readonly machine_ids: readonly MachineId[];
  readonly unavailability: unknown;
}

/** Starts from the present schedule, because the page's copy can be old, and has rounded times. */
export async function changeSchedule(change: (windows: readonly Window[]) => readonly Window[]): Promise<void> {
  const { windows = [] } = await master.connection.get<{ readonly windows?: readonly Window[] }>("/maintenance/schedule");
  const schedule = { windows: change(windows) };
  await sendCalls([{ type: "UPDATE_MAINTENANCE_SCHEDULE", update_maintenance_schedule: { schedule } }]);
}

export function withoutMachines(windows: readonly Window[], isRemoved: (id: MachineId) => boolean): readonly Window[] {
  return windows
    .map((window) => ({ ...window, machine_ids: window.machine_ids.filter((id) => !isRemoved(id)) }))
    .filter(({ machine_ids }) => machine_ids.length > 0);
}

/** A host that already has a window moves to the new one. It keeps its address, which is a part of its identity. */
export function withWindow(windows: readonly Window[], hosts: readonly string[], unavailability: unknown): readonly Window[] {
  const scheduled = windows.flatMap(({ machine_ids }) => machine_ids);
  const machine_ids = [...new Set(hosts.map((host) => host.toLowerCase()))].flatMap((hostname) => {
    const known = scheduled.filter((id) => id.hostname?.toLowerCase() === hostname);
    return known.length > 0 ? known : [{ hostname }];
  });
  return [...withoutMachines(windows, (id) => machine_ids.includes(id)), { machine_ids, unavailability }];
}
