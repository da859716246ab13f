/** Converts Marathon's responses to definitions that `apply` accepts. Applying such a definition changes nothing. */
import { isDeepStrictEqual } from "node:util";
import * as api from "@mesolite/api";

type Json = Readonly<Record<string, unknown>>;

/** The fields that are printed even with their default value, because they are the first that a reader looks for. */
const alwaysShown: ReadonlySet<string> = new Set(["instances", "cpus", "mem", "scaling"]);

/**
 * Removes the given fields, and those that have their constant default. Defaults that depend on Marathon's flags stay, and so do
 * the fields of a newer Marathon.
 */
function without(response: object, removed: readonly string[], fields: api.Fields): Json {
  const isDefault = (name: string, value: unknown): boolean =>
    !alwaysShown.has(name) && isDeepStrictEqual(value, fields[name]?.annotations.default);
  return Object.fromEntries(
    Object.entries(response).filter(([name, value]) => !removed.includes(name) && !isDefault(name, value)),
  );
}

/** Returns the names of the fields that a response has in addition to those of a definition. */
function stateFields(response: { readonly fields: api.Fields }, definition: { readonly fields: api.Fields }): string[] {
  return Object.keys(response.fields).filter((name) => !(name in definition.fields));
}

const appState = [...stateFields(api.appSchema, api.appFields), "version", "versionInfo"];

export function appDefinitionOf(app: api.AppDefinition): Json {
  // With `onEveryAgent`, the response counts the matching agents in `instances`, and a definition must not set it.
  return without(app, app.onEveryAgent ? [...appState, "instances"] : appState, api.appFields.fields);
}

export function podDefinitionOf(pod: api.PodDefinition): Json {
  return without(pod, ["version"], api.podFields.fields);
}

/** Keeps empty lists, because a group definition replaces only the lists that it has. */
export function groupDefinitionOf({ id, dependencies, enforceRole, apps = [], pods = [], groups = [] }: api.Group): Json {
  return {
    id,
    dependencies,
    enforceRole,
    apps: apps.map(appDefinitionOf),
    pods: pods.map(({ spec }) => podDefinitionOf(spec)),
    groups: groups.map(groupDefinitionOf),
  };
}

export function jobDefinitionOf(job: api.Job): Json {
  const schedules = job.schedules.map((schedule) => without(schedule, ["nextRunAt"], {}));
  const run = without(job.run, [], (api.jobFields.fields.run as api.ObjectSchema<api.Fields>).fields);
  return without({ ...job, schedules, run }, stateFields(api.jobSchema, api.jobFields), api.jobFields.fields);
}
