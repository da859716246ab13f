/** Compares the master's settings with a backup. A running master takes them through its operator API. */
import type { RestoreChange } from "@mesolite/api";
import { type MachineID, type maintenance, type master, quota, registry, type Unavailability, WeightInfo } from "@mesolite/wire";
import type { Contents } from "./archive.ts";

export interface MasterPlan {
  readonly changes: readonly RestoreChange[];
  readonly notes: readonly string[];
  readonly calls: readonly master.Call[];
}

export function masterPlan(current: Contents, backup: Contents): MasterPlan {
  const plans = [quotaPlan, weightPlan, maintenancePlan]
    .map((plan) => plan(current, backup))
    .filter(({ changes, notes }) => changes.length + notes.length > 0);
  return {
    changes: plans.flatMap(({ changes }) => changes),
    notes: plans.flatMap(({ notes }) => notes),
    calls: plans.flatMap(({ changes, calls }) => (changes.length > 0 ? calls : [])),
  };
}

function quotaPlan(current: Contents, backup: Contents): MasterPlan {
  const read = (store: Contents): Map<string, quota.QuotaConfig> =>
    new Map(
      entries(store, "quota")
        .map(([, value]) => quota.QuotaConfig.decode(value))
        .map((config) => [config.role, config]),
    );
  const wanted = read(backup);
  const changes = compare("quota", read(current), wanted, quotaText);
  const quota_configs = changes.map(({ id }) => wanted.get(id) ?? { role: id });
  // Without `force`, the master rejects a quota that exceeds the agents that are registered at the moment.
  return { changes, notes: [], calls: [{ type: "UPDATE_QUOTA", update_quota: { force: true, quota_configs } }] };
}

function quotaText(config: quota.QuotaConfig): string {
  type Amounts = Readonly<Record<string, { readonly value: number }>>;
  const json = JSON.parse(quota.QuotaConfig.toJsonText(config)) as { guarantees?: Amounts; limits?: Amounts };
  return (["guarantees", "limits"] as const)
    .map(
      (name) =>
        [
          name,
          Object.entries(json[name] ?? {})
            .map(([resource, { value }]) => `${resource}:${value}`)
            .sort(),
        ] as const,
    )
    .flatMap(([name, amounts]) => (amounts.length > 0 ? `${name} ${amounts.join(";")}` : []))
    .join(", ");
}

function weightPlan(current: Contents, backup: Contents): MasterPlan {
  // A weight cannot be deleted, so the default of 1 counts as no weight.
  const read = (store: Contents): Map<string, number> =>
    new Map(
      entries(store, "weights")
        .map(([, value]) => WeightInfo.decode(value))
        .flatMap(({ role = "*", weight }) => (weight === 1 ? [] : [[role, weight] as const])),
    );
  const wanted = read(backup);
  const changes = compare("weight", read(current), wanted, String);
  const weight_infos = changes.map(({ id }) => ({ role: id, weight: wanted.get(id) ?? 1 }));
  return { changes, notes: [], calls: [{ type: "UPDATE_WEIGHTS", update_weights: { weight_infos } }] };
}

interface ScheduledMachine {
  readonly id: MachineID;
  readonly isDown: boolean;
  readonly unavailability: Unavailability;
}

/** Restores the schedule, but takes no machine down or up: the first would kill tasks, and the second may be premature. */
function maintenancePlan(current: Contents, backup: Contents): MasterPlan {
  const [now, wanted] = [scheduleOf(current), scheduleOf(backup)];
  const notes: string[] = [];
  for (const [name, { isDown }] of wanted)
    if (isDown && !now.get(name)?.isDown)
      notes.push(`${name} was down for maintenance. It is scheduled again, but not taken down`);
  for (const [name, machine] of now) {
    if (!machine.isDown || wanted.get(name)?.isDown) continue;
    notes.push(`${name} is down for maintenance, and stays down`);
    wanted.set(name, machine);
  }
  const byTime = new Map<string, maintenance.Window & { machine_ids: MachineID[] }>();
  for (const { id, unavailability } of wanted.values()) {
    const window = byTime.get(JSON.stringify(unavailability)) ?? { machine_ids: [], unavailability };
    window.machine_ids.push(id);
    byTime.set(JSON.stringify(unavailability), window);
  }
  const schedule = { windows: [...byTime.values()] };
  const calls = [{ type: "UPDATE_MAINTENANCE_SCHEDULE", update_maintenance_schedule: { schedule } }] as const;
  return { changes: compare("maintenance", now, wanted, windowText), notes, calls };
}

function scheduleOf(store: Contents): Map<string, ScheduledMachine> {
  const machines = entries(store, "machines")
    .map(([name, value]) => ({ position: name.split("-").map(Number), ...registry.Registry_Machine.decode(value).info }))
    .sort((a, b) => (a.position[0] ?? 0) - (b.position[0] ?? 0) || (a.position[1] ?? 0) - (b.position[1] ?? 0));
  return new Map(
    machines.map(({ id, mode, unavailability = { start: { nanoseconds: 0 } } }) => [
      [id.hostname?.toLowerCase(), id.ip].filter(Boolean).join("/"),
      { id, isDown: mode === "DOWN", unavailability },
    ]),
  );
}

function windowText({ unavailability: { start, duration } }: ScheduledMachine): string {
  return `from ${new Date(start.nanoseconds / 1e6).toISOString()}${duration ? ` for ${duration.nanoseconds / 1e9} s` : ""}`;
}

/** Compares settings by their descriptions. */
export function compare<T>(
  kind: RestoreChange["kind"],
  current: ReadonlyMap<string, T>,
  wanted: ReadonlyMap<string, T>,
  describe: (setting: T) => string,
): RestoreChange[] {
  return [...new Set([...current.keys(), ...wanted.keys()])].flatMap((id): RestoreChange[] => {
    const [now, then] = [current.get(id), wanted.get(id)].map((setting) =>
      setting === undefined ? undefined : describe(setting),
    );
    if (now === then) return [];
    if (now === undefined || then === undefined)
      return [{ kind, id, action: now === undefined ? "create" : "delete", detail: now ?? then }];
    return [{ kind, id, action: "update", detail: `${now} -> ${then}` }];
  });
}

/** Returns the registry entries of one kind, by name. */
function entries(store: Contents, kind: string): (readonly [string, Uint8Array])[] {
  const prefix = `registry/${kind}/`;
  return [...store].flatMap(([key, value]) => (key.startsWith(prefix) ? [[key.slice(prefix.length), value] as const] : []));
}
