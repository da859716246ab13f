/** Keeps an earlier definition of a service from bringing back a stored variable that has been replaced or deleted since. */
import { isSameJson } from "@mesolite/base";
import { type StoredEarlierValue, versionOf } from "../model/earlier-value.ts";
import type { StoredSecret } from "../model/stored-secret.ts";
import { variablesOf } from "../model/variables.ts";
import type { App } from "../runspec/app/app.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import type { ReleaseRecord } from "../state/release-state.ts";
import type { ServiceSource } from "../state/service-origins.ts";

export interface VariableHistory {
  /** When each stored variable of the project last changed. */
  readonly changedAt: ReadonlyMap<string, string>;
  readonly releases: readonly ReleaseRecord[];
}

export function variableHistoryOf(
  projectId: string,
  secrets: Iterable<StoredSecret>,
  earlier: readonly StoredEarlierValue[],
  releases: readonly ReleaseRecord[],
): VariableHistory {
  const changedAt = new Map([...variablesOf(secrets, projectId)].map(([name, { record }]) => [name, versionOf(record)]));
  const deletions = earlier.filter(({ reason }) => reason === "deleted").sort((a, b) => b.endedAtMs - a.endedAtMs);
  for (const [name, { record }] of variablesOf(deletions, projectId))
    if (timestampOf(record.endedAtMs) > (changedAt.get(name) ?? "")) changedAt.set(name, timestampOf(record.endedAtMs));
  return { changedAt, releases };
}

/** The other fields describe the code, its size, routes and data, which a rollback exists to return to. */
const settings = /^\/(env\/|labels\/|files\/|args$|healthChecks$|beforeKill$|container\/docker\/parameters$)/;

/**
 * Returns the earlier definition with the deployed value of each setting that such a variable fills, and the names of the variables.
 * @param source the record of the service's last release
 */
export function withDeployedVariables(
  earlier: App,
  deployed: App,
  source: ServiceSource | undefined,
  { changedAt, releases }: VariableHistory,
): { readonly app: App; readonly kept: readonly string[] } {
  // A restart or a rollback gives a definition a new time, but no new values.
  const filledAt =
    releases.findLast(
      ({ kind, outcome, version }) =>
        kind === "update" && outcome === "succeeded" && version <= earlier.versionInfo.lastConfigChangeAt,
    )?.version ?? "";
  const inputs = new Map(source?.inputs.map(({ name, fields }) => [name, fields]));
  const masked = new Set(source?.maskedFields);
  const kept = new Set<string>();
  let app = earlier;
  for (const [name, time] of changedAt) {
    if (time <= filledAt) continue;
    // With `env_file: .env`, each stored variable is in the environment under its own name.
    const fields = [...(inputs.get(name) ?? []), ...(masked.has(`/env/${name}`) ? [`/env/${name}`] : [])];
    for (const field of fields.filter((one) => settings.test(one))) {
      const keys = keysOf(app, field);
      const [then, now] = [valueAt(app, keys), valueAt(deployed, keysOf(deployed, field))];
      if (then === undefined || now === undefined || isSameJson(then, now)) continue;
      app = withValueAt(app, keys, now);
      kept.add(name);
    }
  }
  return { app, kept: [...kept] };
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

/** The field must exist. */
function withValueAt<T>(outer: T, [key, ...rest]: readonly string[], value: unknown): T {
  if (key === undefined) return value as T;
  const inner = withValueAt(valueAt(outer, [key]), rest, value);
  return Array.isArray(outer) ? (outer.with(Number(key), inner) as T) : { ...outer, [key]: inner };
}
