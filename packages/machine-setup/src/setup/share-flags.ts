/** Decides which flags of `init` become settings of the cluster, and which stay on the machine. */
import { type MachineSettings, ownValues, type SettingValues } from "@mesolite/membership";
import {
  Catalog,
  effectiveFlags,
  type Flags,
  type MachineConfig,
  noSettings,
  readIdentity,
  readSettingsFile,
  valuesOfFlags,
  withoutFlags,
} from "@mesolite/member-server/parts";
import { storedView } from "../enrollment/situation.ts";
import type { PlannedMachine, SetupRequest } from "./setup-request.ts";
import { droppedFlags, withAddress } from "./stored-flags.ts";

interface SharedFlags {
  readonly stored: Pick<MachineConfig, "flags" | "flagsRevision" | "initSettings">;
  /** The flags with which the daemons will start, as far as the machine knows the settings. */
  readonly effective: Flags;
}

/** Changes nothing. @throws if the operator does not confirm that flags are dropped */
export async function shareFlags(request: SetupRequest, machine: PlannedMachine, before?: MachineConfig): Promise<SharedFlags> {
  const { goal, layout, report } = request;
  const catalog = new Catalog(request.daemons);
  const known = (before && (await readSettingsFile(layout))?.wanted) ?? noSettings;
  const expected = { ...known, values: { ...request.clusterSettings, ...known.values } };
  const result = (stored: SharedFlags["stored"]): SharedFlags => ({
    stored,
    effective: withAddress(effectiveFlags(catalog, stored, expected), before?.ip ?? machine.ip, machine.ip),
  });
  const { flagsRevision, initSettings } = before ?? {};
  if (before && !request.flags) return result({ flags: machine.flags, flagsRevision, initSettings });

  const view = before && (await storedView(await readIdentity(layout, before)).catch(() => undefined));
  // With further machines, a change needs a rollout.
  const mayShare = goal.command === "init" && !goal.backup && (!before || view?.addresses?.length === 1);
  const common = Object.entries(valuesOfFlags(catalog, machine.flags)).filter(([key, value]) => catalog.isShared(key, value));
  const shared = mayShare ? Object.fromEntries(common) : initSettings;
  // The command that created a cluster also restarts its machine, and must not undo `mesolite config set`.
  // The access to the repository of --restore is already among the restored settings.
  const isShared = (key: string, value: string): boolean =>
    goal.command === "init" && (shared?.[key] === value || (goal.backup?.isRepository === true && key.startsWith("backup.")));
  const flags = withoutFlags(catalog, machine.flags, isShared);

  const dropped = before ? droppedBy(catalog, machine.flags, before, known, (mayShare && initSettings) || {}) : [];
  if (dropped.length > 0) await request.confirmDroppedFlags(dropped);
  for (const [key, value] of goal.command === "init" ? common : []) {
    if (!isShared(key, value))
      report(`Note: --${key} applies only to this machine. For all machines, use \`mesolite config set\``);
    else if (known !== noSettings && initSettings?.[key] === value && known.values[key] !== value)
      report(`Note: --${key} is ignored, because \`mesolite config\` has changed that setting since`);
  }
  return result({ flags, flagsRevision: view?.revision ?? flagsRevision, initSettings: shared });
}

/** Returns the earlier flags that still apply, and that `next` lacks. */
function droppedBy(
  catalog: Catalog,
  next: Flags,
  before: MachineConfig,
  known: MachineSettings,
  shared: SettingValues,
): string[] {
  const given = valuesOfFlags(catalog, next);
  const own = ownValues(known, { values: valuesOfFlags(catalog, before.flags), revision: before.flagsRevision ?? 0 });
  const local = withoutFlags(catalog, before.flags, (key, value) => own[key] !== value || key in given);
  const values = Object.fromEntries(Object.entries(shared).filter(([key]) => !(key in given)));
  return [local, effectiveFlags(catalog, { flags: {} }, { values, overrides: {} })].flatMap((flags) => droppedFlags(flags, next));
}
