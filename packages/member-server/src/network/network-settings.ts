/** The `network.*` settings. They reach the daemons through a file, so a change restarts nothing. */
import { ok, oneLine, type Result } from "@mesolite/base";
import {
  capacityText,
  changeRange,
  type ClusterState,
  isIsolated,
  networkOf,
  type Refusal,
  type SettingEdit,
  type SettingValues,
} from "@mesolite/membership";
import { ClusterError } from "../cluster-error.ts";
import type { MasterContext } from "../masters/open-master.ts";
import { surveyUsage } from "./advance-network.ts";

const marathonTimeoutMs = 5_000;

/** Returns the values that apply while the settings are not set. */
export function networkPresets(state: ClusterState): SettingValues {
  const { range, isolatesByDefault } = networkOf(state);
  return { "network.isolation": String(isolatesByDefault), ...(range !== undefined && { "network.range": range }) };
}

/** Returns the change that must be stored together with the edits. @throws ClusterError */
export async function planNetworkEdits(
  master: MasterContext,
  edits: readonly SettingEdit[],
): Promise<(state: ClusterState) => Result<ClusterState, Refusal>> {
  const local = edits.find(({ key, machineId }) => key.startsWith("network.") && machineId !== undefined);
  if (local) throw new ClusterError("invalidSetting", `${local.key} applies to the whole cluster. Remove --machine`);
  // The rollback of another setting could not undo the change.
  if (edits.some(({ key }) => key.startsWith("network.")) && !edits.every(({ key }) => key.startsWith("network.")))
    throw new ClusterError("invalidSetting", "Change the network settings in a separate command");
  const range = newRange(edits);
  if (range === undefined) return ok;
  const usage = await surveyUsage(master, master.store.current.machines);
  return (state) => changeRange(state, range, usage);
}

/** Returns the consequences of the edits that the administrator should know. @param state the state after the edits */
export async function networkNotes(master: MasterContext, state: ClusterState, edits: readonly SettingEdit[]): Promise<string[]> {
  const range = newRange(edits);
  const isolates = isIsolated(state) && edits.some(({ key }) => key === "network.isolation");
  return [...(range === undefined ? [] : [capacityText(range)]), ...(isolates ? await hostPortNotes(master, state) : [])];
}

function newRange(edits: readonly SettingEdit[]): string | undefined {
  return edits.find(({ key }) => key === "network.range")?.value;
}

async function hostPortNotes(master: MasterContext, state: ClusterState): Promise<string[]> {
  const fields = ["apps", "id", "compose", "service", "networks", "mode"];
  const request = master.marathon().apps.list({ fields, signal: AbortSignal.timeout(marathonTimeoutMs) });
  const apps = await request.catch(() => undefined);
  if (!apps) return ["Marathon does not respond. To list the Compose projects that are not isolated yet, repeat this change"];
  const projects = apps
    .filter(({ compose, networks }) => compose && networks?.some(({ mode }) => mode === "container/bridge"))
    .map(({ id }) => id.slice(0, id.lastIndexOf("/")) || "/");
  if (projects.length === 0) return [];
  const names = oneLine([...new Set(projects)].sort().join(", "), 2_000);
  const when = networkOf(state).isReady ? "" : " when `mesolite cluster status` shows that the network is ready";
  return [`These Compose projects still use host ports, which other groups can reach: ${names}. Apply their files again${when}`];
}
