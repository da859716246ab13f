/** Hides what variables and env files have put into a Compose service from the callers who could not read it with `env get`. */
import { hiddenValue, isComposeService } from "@mesolite/base";
import { Viewer } from "@mesolite/http-api";
import type { App } from "../runspec/app/app.ts";
import { mapTexts, textsOf } from "../runspec/app/map-texts.ts";
import { violation, type Violation } from "../runspec/failure.ts";
import type { RootDraft } from "../runspec/root.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { maxMaskedFields, type ServiceSource } from "../state/service-origins.ts";
import type { Caller } from "./permissions.ts";

/** Returns a function that converts a definition to what the caller may read. */
export function readableBy(state: MarathonState, { principal }: Caller): (app: App) => App {
  const viewer = new Viewer(state.config.acls, principal);
  return (app) => {
    if (viewer.seesAll || !isComposeService(app) || viewer.may("update_apps", app.id)) return app;
    // The record of the variables' places may be younger than an earlier definition.
    const isCurrent = state.root.apps.get(app.id)?.versionInfo.lastConfigChangeAt === app.versionInfo.lastConfigChangeAt;
    return withHiddenValues(app, isCurrent ? state.origins.get(app.id)?.source : undefined);
  };
}

/** Returns a definition for an event, which viewers get too. */
export function published(app: App): App {
  return isComposeService(app) ? withHiddenValues(app, undefined) : app;
}

/** Lists compare definitions by identity, to reuse their text. */
const known = new WeakMap<App, { readonly source: ServiceSource | undefined; readonly hidden: App }>();

/** @param source without it, any text may come from a variable */
function withHiddenValues(app: App, source: ServiceSource | undefined): App {
  const cached = known.get(app);
  if (cached && cached.source === source) return cached.hidden;
  const isHidden = source && source.maskedFields.length < maxMaskedFields ? placesOf(source) : (): boolean => true;
  const hidden = mapTexts(app, (text, path) => (isHidden(path) ? hiddenValue : text));
  known.set(app, { source, hidden });
  return hidden;
}

function placesOf({ maskedFields, inputs }: ServiceSource): (path: string) => boolean {
  const fields = new Set(maskedFields);
  // Most keys of a service become Docker parameters or options of a volume driver, and are not recorded one by one.
  if (fields.size > 0 || inputs.some(({ kind }) => kind === "variable")) fields.add("/container");
  return (path) => fields.has(path) || fields.has(/^\/\w+/.exec(path)![0]);
}

/** Gives the definitions that were read with hidden values, and are written back, their stored values again. */
export function* restoreHiddenValues(draft: RootDraft): Sliced<readonly Violation[]> {
  const violations: Violation[] = [];
  for (const [id, { before, after }] of Object.entries(draft.apps.changes())) {
    if (!after || !(isComposeService(after) || isComposeService(before))) continue;
    const stored = before ? textsOf(before) : new Map<string, string>();
    const [storedLists, sentLists] = [before && listsOf(before), listsOf(after)];
    const restored = mapTexts(after, (text, path) => {
      if (text !== hiddenValue) return text;
      const list = /^\/(?!env\/|labels\/)([^(]*)\(/.exec(path)?.[1];
      const value = list === undefined || storedLists?.[list] === sentLists[list] ? stored.get(path) : undefined;
      if (value === undefined) violations.push(violation(path, `${id} ${unknownText}`));
      return value ?? text;
    });
    if (restored !== after) draft.apps.set(id, restored);
    yield 0.5 + stored.size / 100;
  }
  return violations;
}

const unknownText = `has no stored value for this "${hiddenValue}", or its list has changed. Write the value, or apply the Compose files`;

/** Describes each list without its texts. An entry is found by its position, which means nothing once entries have moved. */
function listsOf({ args, fetch, healthChecks, readinessChecks, check, container }: App): Readonly<Record<string, unknown>> {
  return {
    args: args?.length,
    fetch: fetch.length,
    healthChecks: healthChecks.map(({ protocol }) => protocol).join(),
    readinessChecks: readinessChecks.map(({ name }) => name).join(),
    "check/exec/command/argv": check?.exec?.command?.argv?.length,
    "container/docker/parameters": container?.docker?.parameters?.map(({ key }) => key).join(),
    "container/volumes": container?.volumes.map(({ containerPath }) => containerPath).join(),
  };
}
