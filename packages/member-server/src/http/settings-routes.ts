import { type Machine, type Setting, type SettingList, type SettingsRequest, settingsRequestSchema } from "@mesolite/api";
import { oneLine } from "@mesolite/base";
import {
  checkTeamsOf,
  type ClusterState,
  daemonOfKey,
  parseSsoRoles,
  type SettingEdit,
  settingsChanges,
  settingsOf,
  startRollout,
  usesSetting,
} from "@mesolite/membership";
import { type HttpRequest, jsonResponse } from "@mesolite/net";
import type { AuditLog } from "@mesolite/service";
import { checkBackupEdits } from "../backup/repository-settings.ts";
import { ClusterError, orThrow } from "../cluster-error.ts";
import { presetValues } from "../components/component-specs.ts";
import { booleanParameter, readJsonBody, type Routes } from "./route.ts";
import { networkNotes, networkPresets, planNetworkEdits } from "../network/network-settings.ts";
import { checkDomains } from "../settings/check-domains.ts";
import { encodeValue, shownValue } from "../settings/encrypted-values.ts";
import { describesMachine, machineOnlyKeys, permanentKeys } from "../settings/key-rules.ts";
import { type SettingsContext, surveySettings } from "../settings/survey-settings.ts";

/** The leaders only determine the order of the restarts, so a change does not wait for an election. */
const leaderTimeoutMs = 2_000;

export const settingsRoutes = {
  listSettings: async (request, _caller, context) => jsonResponse(await listSettings(request, context)),
  listSettingsChanges: async (_request, _caller, context) =>
    jsonResponse({ changes: settingsChanges(await latestState(context)) }),
  async changeSettings(request, { principal: by }, context) {
    const { store, audit, log } = context;
    const body = await readJsonBody(request, settingsRequestSchema);
    const before = await store.read();
    const given = body.edits.map((edit) => checkedEdit(context, before, edit));
    if (new Set(given.map(({ key, machineId }) => `${key} ${machineId}`)).size < given.length)
      throw new ClusterError("invalidField", "A setting is given twice. Remove one of the values");
    await checkDomains(context, before, given);
    const changeNetwork = await planNetworkEdits(context, given);
    const added = await checkBackupEdits(context, before, given);
    const edits = [...given.filter(({ key }) => !added.some((edit) => edit.key === key)), ...added];
    const summary = edits.map((edit) => editText(before, edit)).join(", ");
    audit.recordAction(request.raw, `config ${summary}`);
    const leaders = await leadersOf(context, before);
    const state = await store.change((latest) => {
      const changed = changeNetwork(latest);
      return changed.ok ? startRollout(changed.value, { by, atMs: Date.now(), summary, edits, leaders }) : changed;
    });
    log.info(`${by} is changing the settings: ${summary}`);
    const notes = await networkNotes(context, state, edits);
    return jsonResponse({ ...settingsChanges(state)[0], ...(notes.length > 0 && { notes }) });
  },
} satisfies Routes<SettingsContext & { readonly audit: AuditLog }>;

function latestState({ store }: SettingsContext): Promise<ClusterState> | ClusterState {
  return store.hasQuorum ? store.read() : store.current;
}

async function listSettings(request: HttpRequest, context: SettingsContext): Promise<SettingList> {
  const { catalog } = context;
  const state = await latestState(context);
  const [typedKey, name] = [request.query.get("key"), request.query.get("machine")];
  const only = typedKey === null ? undefined : keyNamed(context, state, typedKey);
  const machine = name === null ? undefined : machineNamed(state, name, only);
  const all = booleanParameter(request, "all") ? [...catalog.specs.keys()].filter((key) => !catalog.refusalOf(key)) : [];
  const machines = machine ? [machine] : state.machines.filter((one) => only === undefined || usesSetting(one, only));
  const surveyed = await surveySettings(context, state, machines);
  const overridden = new Set(surveyed.flatMap(({ own }) => Object.keys(own)));
  const { values } = settingsOf(state);
  const presets: Readonly<Record<string, string>> = {
    ...presetValues(context),
    ...networkPresets(state),
    ...(state.servesIpv6 && { "proxy.ipv6": "true" }),
  };
  const settingOf = (key: string): Setting => {
    const [spec, value] = [catalog.specs.get(key), values[key]];
    const presetVaries = key in presets && (describesMachine(key) || spec?.type === "path");
    return {
      key,
      help: spec?.help ?? "A setting of another version of Mesolite",
      type: spec?.type ?? "string",
      expected: spec?.meaning?.expected,
      default: presetVaries ? undefined : (presets[key] ?? spec?.default),
      scope: catalog.refusalOf(key) ? "none" : machineOnlyKeys.test(key) ? "machine" : "cluster",
      restarts: daemonOfKey(key),
      ...(value !== undefined && shownValue(value)),
      overrides: (overridden.has(key) ? surveyed : []).flatMap(({ machine: owner, own: { [key]: own } }) =>
        own === undefined ? [] : { machine: owner.name, ...shownValue(own) },
      ),
    };
  };
  const keys = only === undefined ? [...new Set([...all, ...Object.keys(values), ...overridden])].sort() : [only];
  return {
    settings: keys.filter((key) => !machine || usesSetting(machine, key)).map(settingOf),
    unknown: surveyed.flatMap((one) => (one.problem ? [{ machine: one.machine.name, reason: one.problem }] : [])),
  };
}

function keyNamed({ catalog }: SettingsContext, state: ClusterState, typed: string): string {
  const resolved = catalog.resolve(typed);
  if (resolved.ok) return resolved.value;
  const { values, overrides } = settingsOf(state);
  if ([values, ...Object.values(overrides)].some((stored) => Object.hasOwn(stored, typed))) return typed;
  throw new ClusterError("settingNotFound", resolved.error);
}

function machineNamed({ machines }: ClusterState, name: string, key: string | undefined): Machine {
  const machine = machines.find((one) => one.name === name);
  if (!machine) throw new ClusterError("machineNotFound", `The cluster has no machine named ${oneLine(name, 100)}`);
  if (key !== undefined && !usesSetting(machine, key))
    throw new ClusterError("invalidSetting", `${key} applies only to master machines, and ${name} is an agent machine`);
  return machine;
}

function checkedEdit(context: SettingsContext, state: ClusterState, edit: SettingsRequest["edits"][number]): SettingEdit {
  const { catalog, keys } = context;
  const key = keyNamed(context, state, edit.key);
  const machineId = edit.machine === undefined ? undefined : machineNamed(state, edit.machine, key).id;
  if (edit.value === undefined && !permanentKeys.test(key)) return { key, machineId };
  const refusal = catalog.refusalOf(key);
  if (refusal !== undefined) throw new ClusterError("invalidSetting", `${key} cannot be changed, because ${refusal}`);
  if (machineId === undefined && machineOnlyKeys.test(key))
    throw new ClusterError("invalidSetting", `${key} describes one machine. Name it with --machine`);
  if (machineId !== undefined && /^(login\.|proxy\.web_host$)/.test(key))
    throw new ClusterError("invalidSetting", `${key} applies to the whole cluster. Remove --machine`);
  const value = catalog.check(key, edit.value ?? "");
  if (!value.ok) throw new ClusterError("invalidSetting", `Invalid value of ${key}: ${value.error}`);
  const grants = key === "login.roles" ? (parseSsoRoles(value.value) ?? []).map(([, grant]) => grant) : [];
  orThrow(
    checkTeamsOf(
      state,
      grants.filter((grant) => grant.startsWith("/")),
    ),
  );
  return { key, value: encodeValue(keys, key, value.value), machineId };
}

function editText({ machines }: ClusterState, { key, value, machineId }: SettingEdit): string {
  const machine = machines.find(({ id }) => id === machineId);
  const action = value === undefined ? `unset ${key}` : `set ${key}=${oneLine(shownValue(value).value, 200)}`;
  return machine ? `${action} on ${machine.name}` : action;
}

async function leadersOf(context: SettingsContext, { machines }: ClusterState): Promise<string[]> {
  const signal = AbortSignal.timeout(leaderTimeoutMs);
  const [master, marathon] = await Promise.all([
    context
      .master()
      .call({ type: "GET_MASTER" }, { signal })
      .catch(() => undefined),
    context
      .marathon()
      .leader({ signal })
      .catch(() => undefined),
  ]);
  const masterIp = master?.response.get_master?.master_info?.address?.ip;
  return machines.filter(({ ip }) => ip === masterIp || marathon?.leader?.startsWith(`${ip}:`)).map(({ id }) => id);
}
