/** Keeps an earlier definition of a service from bringing back a stored variable that has been replaced or deleted since. */
import type { ProjectOrigin } from "@mesolite/api";
import { isSameJson } from "@mesolite/base";
import { type StoredEarlierValue, versionOf } from "../model/earlier-value.ts";
import type { FilledField } from "../model/project-values.ts";
import type { StoredSecret } from "../model/stored-secret.ts";
import { variablesOf } from "../model/variables.ts";
import type { App } from "../runspec/app/app.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { topGroupOf } from "../state/earlier-values.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { ReleaseRecord } from "../state/release-state.ts";
import type { ServiceSource } from "../state/service-origins.ts";

export interface VariableHistory {
  /** When each stored variable of the project last changed. One that was deleted has no `storedName`. */
  readonly variables: ReadonlyMap<string, { readonly changedAt: string; readonly storedName?: string }>;
  readonly releases: readonly ReleaseRecord[];
}

export function variableHistoryOf(
  projectId: string,
  secrets: Iterable<StoredSecret>,
  earlier: readonly StoredEarlierValue[],
  releases: readonly ReleaseRecord[],
): VariableHistory {
  const variables = new Map<string, { changedAt: string; storedName?: string }>();
  for (const [name, { record }] of variablesOf(secrets, projectId))
    variables.set(name, { changedAt: versionOf(record), storedName: record.name });
  const deletions = earlier.filter(({ reason }) => reason === "deleted").sort((a, b) => b.endedAtMs - a.endedAtMs);
  for (const [name, { record }] of variablesOf(deletions, projectId)) {
    const [known, changedAt] = [variables.get(name), timestampOf(record.endedAtMs)];
    if (changedAt > (known?.changedAt ?? "")) variables.set(name, { ...known, changedAt });
  }
  return { variables, releases };
}

export function currentHistoryOf({ secrets, earlierValues, releases }: MarathonState, projectId: string): VariableHistory {
  const earlier = earlierValues.ofGroup(topGroupOf(`${projectId.slice(1)}/`)).flat();
  return variableHistoryOf(projectId, secrets.values(), earlier, releases.of(projectId));
}

/** The other fields describe the code, its size, routes and data, which a rollback exists to return to. */
const settings = /^\/(env\/|labels\/|files\/|args$|healthChecks$|afterStart$|beforeKill$|container\/docker\/parameters$)/;

/** Keeps a project's record below about 300 KB. The fields that were dropped first are forgotten first. */
const maxFilledFields = 2_000;

function keyOf({ appId, variable, field }: FilledField): string {
  return `${appId} ${variable} ${field}`;
}

/** @param passedOn the fields that env files fill. With `env_file: .env`, each stored variable is there under its own name. */
function fieldsFilledBy(
  appId: string,
  names: ReadonlySet<string>,
  inputs: ServiceSource["inputs"],
  passedOn: readonly string[],
): FilledField[] {
  const named = inputs.flatMap(({ kind, name: variable, fields = [], copies = [] }) =>
    kind === "variable" ? fields.map((field) => ({ appId, variable, field, isCopy: copies.includes(field) })) : [],
  );
  const taken = new Set(named.map(({ field }) => field));
  const own = passedOn.flatMap((field) =>
    field.startsWith("/env/") && !taken.has(field) ? { appId, variable: field.slice("/env/".length), field, isCopy: true } : [],
  );
  return [...named, ...own].filter(({ variable, field }) => names.has(variable) && settings.test(field));
}

/** Returns the record of a project after a release, which has just been stored. */
export function filledFieldsAfter(
  state: MarathonState,
  id: string,
  { services }: ProjectOrigin,
): readonly FilledField[] | undefined {
  const names = new Set(variablesOf(state.secrets.values(), id).keys());
  const current = Object.entries(services).flatMap(([appId, { inputs }]) =>
    fieldsFilledBy(appId, names, inputs, inputs.find(({ name }) => name === ".env")?.fields ?? []),
  );
  const keys = new Set(current.map(keyOf));
  const earlier = (state.projects.get(id)?.filledFields ?? []).flatMap((one) => {
    // A service of another profile or file stays as it is.
    const stays = state.root.apps.has(one.appId) && !Object.hasOwn(services, one.appId);
    return keys.has(keyOf(one)) ? [] : stays || one.until ? one : { ...one, until: state.root.version };
  });
  const all = [...earlier, ...current].slice(-maxFilledFields);
  return all.length > 0 ? all : undefined;
}

/** @param source the record of the service's last release, which also covers the variables that were stored after it */
export function filledFieldsOf(
  appId: string,
  source: ServiceSource | undefined,
  { variables }: VariableHistory,
  recorded: readonly FilledField[] = [],
): readonly FilledField[] {
  const known = fieldsFilledBy(appId, new Set(variables.keys()), source?.inputs ?? [], source?.maskedFields ?? []);
  const own = recorded.filter((one) => one.appId === appId);
  return [...new Map([...known, ...own].map((one) => [keyOf(one), one])).values()];
}

interface CurrentValues {
  readonly fields: readonly FilledField[];
  readonly deployed: App | undefined;
  /** The version of the release that has `deployed`. */
  readonly deployedAt?: string;
  /** The plaintext of variables by their stored names. */
  readonly values?: Readonly<Record<string, string>>;
}

/**
 * Returns the earlier definition with the current value of each setting that a changed variable fills.
 * @returns also the names of the variables that were kept, and of those whose current value is not known for some setting
 */
export function withDeployedVariables(
  earlier: App,
  { variables, releases }: VariableHistory,
  { fields, deployed, deployedAt = "", values = {} }: CurrentValues,
): { readonly app: App; readonly kept: readonly string[]; readonly outdated: readonly string[] } {
  // A restart or a rollback gives a definition a new time, but no new values.
  const filledAt =
    releases.findLast(
      ({ kind, outcome, version }) =>
        kind === "update" && outcome === "succeeded" && version <= earlier.versionInfo.lastConfigChangeAt,
    )?.version ?? "";
  const [kept, outdated] = [new Set<string>(), new Set<string>()];
  let app = earlier;
  for (const { variable, field, isCopy, until } of fields) {
    const { changedAt = "", storedName } = variables.get(variable) ?? {};
    const filledIn = (version: string): boolean => until === undefined || version < until;
    const keys = keysOf(app, field);
    const then = valueAt(app, keys);
    if (changedAt <= filledAt || !filledIn(filledAt) || then === undefined) continue;
    const running = deployed && filledIn(deployedAt) ? valueAt(deployed, keysOf(deployed, field)) : undefined;
    const now = running ?? (isCopy && storedName !== undefined ? values[storedName] : undefined);
    if (now === undefined && !(isCopy && storedName === undefined)) outdated.add(variable);
    else if (!isSameJson(then, now)) {
      app = withValueAt(app, keys, now);
      kept.add(variable);
    }
  }
  return { app, kept: [...kept], outdated: [...outdated] };
}

function keysOf({ container }: App, field: string): readonly string[] {
  if (field.startsWith("/files/")) {
    const index = container?.volumes.findIndex(({ containerPath }) => `/files${containerPath}` === field);
    return ["container", "volumes", String(index), "files"];
  }
  // The name of a variable or label may contain slashes.
  return /^\/(env|labels)\/(.*)$/s.exec(field)?.slice(1) ?? field.split("/").slice(1);
}

function valueAt(value: unknown, [key, ...rest]: readonly string[]): unknown {
  if (key === undefined) return value;
  const hasKey = typeof value === "object" && value !== null && Object.hasOwn(value, key);
  return hasKey ? valueAt((value as Record<string, unknown>)[key], rest) : undefined;
}

/** The field must exist. An undefined value removes its key. */
function withValueAt<T>(outer: T, [key, ...rest]: readonly string[], value: unknown): T {
  if (key === undefined) return value as T;
  const inner = withValueAt(valueAt(outer, [key]), rest, value);
  if (Array.isArray(outer)) return outer.with(Number(key), inner) as T;
  return Object.fromEntries(
    Object.entries({ ...outer, [key]: inner }).filter(([one]) => one !== key || inner !== undefined),
  ) as T;
}
