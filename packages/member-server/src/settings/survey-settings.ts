/** The settings as the machines have them, for `mesolite config list` and `mesolite cluster status`. */
import type { ClusterWarning, Machine, SettingsReport } from "@mesolite/api";
import { oneLine } from "@mesolite/base";
import {
  type ClusterState,
  machineSettingsOf,
  ownValues,
  settingsChanges,
  settingsOf,
  type SettingValues,
  usesSetting,
} from "@mesolite/membership";
import { forEachLimited } from "../loops.ts";
import type { MasterContext } from "../masters/open-master.ts";
import type { Catalog } from "./catalog.ts";
import { shownValue } from "./encrypted-values.ts";
import { describesMachine } from "./key-rules.ts";

/** Machines that could not be asked within this time count as missing. */
const surveyTimeoutMs = 15_000;
const maxConcurrentRequests = 32;

export type SettingsContext = MasterContext & { readonly catalog: Catalog };

export interface Surveyed {
  readonly machine: Machine;
  /** The machine's overrides and stored flags, with encrypted secrets. */
  readonly own: SettingValues;
  /** Why the stored flags are unknown. */
  readonly problem?: "missing";
}

export async function surveySettings(
  context: MasterContext,
  state: ClusterState,
  machines: readonly Machine[],
): Promise<Surveyed[]> {
  const deadlineMs = performance.now() + surveyTimeoutMs;
  const reports = new Map<string, SettingsReport | "missing">();
  await forEachLimited(machines, maxConcurrentRequests, async (machine) => {
    if (performance.now() < deadlineMs) reports.set(machine.id, await context.machines.settingsOf(machine));
  });
  const onlyOverrides = { ...state, settings: { ...settingsOf(state), values: {}, rollout: undefined } };
  return machines.map((machine) => {
    const report = reports.get(machine.id) ?? "missing";
    const stored = typeof report === "string" ? { values: {}, revision: 0 } : report.stored;
    const own = Object.entries(ownValues(machineSettingsOf(onlyOverrides, machine), stored));
    const used = Object.fromEntries(own.filter(([key]) => usesSetting(machine, key)));
    return { machine, own: used, ...(typeof report === "string" && { problem: report }) };
  });
}

/** Reports a rollout, and the settings that would change with the leader. */
export function settingsWarnings(catalog: Catalog, state: ClusterState, masters: readonly Surveyed[]): ClusterWarning[] {
  const { values } = settingsOf(state);
  const warnings: ClusterWarning[] = [];
  const [change] = settingsChanges(state);
  if (change?.machine !== undefined) {
    const text = `${change.machine} is ${change.state === "applying" ? "applying" : "rolling back"} a change of settings, and may restart a daemon`;
    warnings.push({ code: "settingsChanging", text: `${text}. See \`mesolite config history\`` });
  }
  const known = masters.filter(({ problem }) => problem === undefined);
  for (const key of new Set(known.flatMap(({ own }) => Object.keys(own)))) {
    if (!/^(master|marathon)\./.test(key) || describesMachine(key) || catalog.specs.get(key)?.effect !== "yes") continue;
    const valueOn = ({ own }: Surveyed): string | undefined => own[key] ?? values[key];
    if (new Set(known.map(valueOn)).size === 1) continue;
    const list = known.map((one) => `${oneLine(shownValue(valueOn(one) ?? "not set").value, 100)} on ${one.machine.name}`);
    const unset = known.filter(({ own }) => key in own).map(({ machine }) => `config unset ${key} --machine ${machine.name}`);
    const commands = [...(key in values ? [] : [`config set ${key} VALUE`]), ...unset].map(
      (command) => `\`mesolite ${command}\``,
    );
    const fix = catalog.refusalOf(key)
      ? `Run \`mesolite join -- --${key}=VALUE\` with the same value on each master, together with its other flags`
      : `Run ${commands.join(", then ")}`;
    warnings.push({
      code: "settingsDiffer",
      text: `The masters differ in ${key} (${list.join(", ")}), so a failover changes it. ${fix}`,
    });
  }
  return warnings;
}
