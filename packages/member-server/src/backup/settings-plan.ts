import type { RestoreChange } from "@mesolite/api";
import { oneLine } from "@mesolite/base";
import {
  accessSettings,
  type ClusterState,
  daemonOfKey,
  editsBetween,
  machineSettingsOf,
  ownValues,
  type SettingEdit,
  settingsOf,
  type SettingValues,
} from "@mesolite/membership";
import { shownValue } from "../settings/encrypted-values.ts";

export interface SettingsPlan {
  readonly edits: readonly SettingEdit[];
  readonly changes: readonly RestoreChange[];
  readonly notes: readonly string[];
}

/** Returns the edits that restore the settings. A machine that has joined since the backup keeps its overrides. */
export function settingsPlan(current: ClusterState, backup: ClusterState): SettingsPlan {
  // Such a cluster had its flags on the machines, which may have lost them since.
  if (!backup.settings)
    return { edits: [], changes: [], notes: current.settings ? ["The backup has no settings, so they stay as they are"] : [] };
  const [now, then] = [settingsOf(current), backup.settings];
  const edits: SettingEdit[] = [];
  const changes: RestoreChange[] = [];
  const kept = new Set<string>();
  const compare = (before: SettingValues, after: SettingValues, suffix = "", machineId?: string): void => {
    for (const { key, value } of editsBetween(before, after)) {
      if (key === "network.range") continue; // Like the machines, their subnets stay as they are.
      if (accessSettings.test(key)) {
        kept.add(key);
        continue;
      }
      const texts = [before[key], value].flatMap((one) => (one === undefined ? [] : oneLine(shownValue(one).value, 100)));
      const action = value === undefined ? "delete" : key in before ? "update" : "create";
      edits.push({ key, value, machineId });
      changes.push({ kind: "setting", id: key + suffix, action, detail: texts.join(" -> ") });
    }
  };
  compare(now.values, then.values);
  const known = new Set(backup.machines.map(({ id }) => id));
  for (const machine of current.machines.filter(({ id }) => known.has(id) && (id in now.overrides || id in then.overrides))) {
    const [before = {}, after = {}] = [now, then].map((settings) =>
      ownValues(machineSettingsOf({ ...current, settings: { ...settings, rollout: undefined } }, machine), {
        values: {},
        revision: 0,
      }),
    );
    compare(before, after, ` on ${machine.name}`, machine.id);
  }
  const note = "Daemons whose settings change restart one machine at a time; `mesolite config history` shows the progress";
  const notes = edits.some(({ key }) => daemonOfKey(key)) ? [note] : [];
  if (kept.size > 0) notes.push(`These settings decide who can log in, and stay as they are: ${[...kept].join(", ")}`);
  return { edits, changes, notes };
}
