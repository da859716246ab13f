/** The routes that list, restore and destroy the earlier values of secrets and variables. No response contains a value. */
import { type EarlierValue, type EarlierValueList, type EarlierValueSelection, earlierValueSelectionSchema } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import type { ApiRequestEvent } from "../messages.ts";
import { earlierValueLifetimeMs, type StoredEarlierValue } from "../model/earlier-value.ts";
import { canDecrypt } from "../model/stored-secret.ts";
import { storedNameOf, variableOf } from "../model/variables.ts";
import { forbidden, type MarathonAction, secretPath, viewOf } from "../permissions/permissions.ts";
import { invalid, type Refusal } from "../refusal.ts";
import { violation } from "../runspec/failure.ts";
import { absoluteId } from "../runspec/path-id.ts";
import { readJson } from "../runspec/read-json.ts";
import { secretNameProblem } from "../runspec/secret-uses.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Read, Write } from "./request.ts";
import { json, refusalResponse } from "./responses.ts";
import { saveSecrets, type SealBody, withValue } from "./secrets.ts";
import { forbiddenVariableChange, variableLimitRefusal } from "./variables.ts";

/** The body of a request as the core receives it. */
interface Selection extends EarlierValueSelection {
  /** Why routes could not use a value as their certificate or passwords. */
  readonly unusable?: string | undefined;
}

export const listEarlierValues: Read = (state, _params, request) => {
  const project = request.query["project"]?.[0];
  const owner = project === undefined ? undefined : absoluteId(project);
  const refusal = owner === undefined ? undefined : forbidden(state, request, "view_apps", owner);
  if (refusal) return refusalResponse(refusal);
  const canView = viewOf(state, request);
  const values = state.earlierValues
    .all()
    .filter(({ name }) => variableOf(name)?.owner === owner && (owner !== undefined || canView(secretPath(name))))
    .sort((a, b) => (a.name === b.name ? 0 : a.name < b.name ? -1 : 1));
  return json<EarlierValueList>({ values: values.map(earlierValueJson) });
};

function earlierValueJson({ name, version, changedBy, reason, endedAtMs, endedBy, sealed }: StoredEarlierValue): EarlierValue {
  const [endedAt, expiresAt] = [timestampOf(endedAtMs), timestampOf(endedAtMs + earlierValueLifetimeMs)];
  const isDestroyed = sealed === undefined;
  return { name: variableOf(name)?.name ?? name, version, changedBy, reason, endedAt, endedBy, expiresAt, isDestroyed };
}

/** Validates the body. A secret must pass the checks of a new value, which need its plaintext. */
export const readSelection: SealBody = (_params, body, seal, state) => {
  const read = readJson(earlierValueSelectionSchema, body);
  if (!read.ok) return err(refusalResponse(read.error));
  const { project, version } = read.value;
  const names = [...new Set(read.value.names)];
  const problem = project === undefined ? names.flatMap((name) => secretNameProblem(name) ?? [])[0] : undefined;
  if (problem !== undefined) return err(refusalResponse(invalid([violation("/names", problem)])));
  const [unusable] = (project === undefined ? names : []).flatMap((name) => {
    const sealed = restorable(state, name, version)?.sealed;
    const value = sealed === undefined ? undefined : seal?.decrypt?.(sealed, name);
    return (value && seal?.certificateProblem?.(value, name)) ?? [];
  });
  return ok({ project: project === undefined ? project : absoluteId(project), names, version, unusable } satisfies Selection);
};

/** The default is the last value that was in effect. If that was destroyed, an even older one would be a surprise. */
function restorable({ earlierValues }: MarathonState, name: string, version?: string): StoredEarlierValue | undefined {
  if (version !== undefined) return earlierValues.find(name, version);
  return earlierValues.of(name).find(({ reason }) => reason !== "discarded");
}

/** Returns the selected values of all names, or the first reason why the request must change nothing. */
function select(
  state: MarathonState,
  request: ApiRequestEvent,
  actionFor: (secret: string) => MarathonAction,
  valuesOf: (storedName: string) => readonly StoredEarlierValue[],
): Result<readonly StoredEarlierValue[], Refusal> {
  const { project, names, version } = request.body as Selection;
  const selected: StoredEarlierValue[] = [];
  for (const name of names) {
    const refusal =
      project === undefined
        ? forbidden(state, request, actionFor(name), secretPath(name))
        : forbiddenVariableChange(state, request, project);
    if (refusal) return err(refusal);
    const values = valuesOf(project === undefined ? name : storedNameOf(project, name));
    const which = version === undefined ? "earlier value" : `earlier value with the version ${version}`;
    if (values.length === 0) return err({ kind: "notFound", message: `${name} has no ${which}. ${historyHint(project)}` });
    selected.push(...values);
  }
  return ok(selected);
}

function historyHint(project: string | undefined): string {
  return `"mesolite ${project === undefined ? "secret history" : `env history -p '${project}'`}" lists those of the last week`;
}

export const restoreEarlierValues: Write = (turn, _params, request) => {
  const { state } = turn;
  const { project, version, unusable } = request.body as Selection;
  const actionFor = (name: string): MarathonAction => (state.secrets.has(name) ? "update_apps" : "create_apps");
  const selected = select(state, request, actionFor, (name) => [restorable(state, name, version) ?? []].flat());
  if (!selected.ok) return refusalResponse(selected.error);
  if (unusable !== undefined) return refusalResponse(invalid([violation("/names", unusable)]));
  const secrets = [];
  for (const value of selected.value) {
    const { name, sealed, keyId } = value;
    if (sealed === undefined || !canDecrypt(state, value)) {
      const fate = sealed === undefined ? "destroyed" : "encrypted with another key";
      const message = `The version ${value.version} of ${earlierValueJson(value).name} was ${fate}. Choose another: ${historyHint(project)}`;
      return refusalResponse({ kind: "conflict", message });
    }
    secrets.push(withValue(turn, name, { sealed, keyId, sameAs: sealed }));
  }
  const refusal = project === undefined ? undefined : variableLimitRefusal(state, project, secrets, []);
  if (refusal) return refusalResponse(refusal);
  saveSecrets(turn, secrets);
  return json<EarlierValueList>({ values: selected.value.map(earlierValueJson) });
};

export const destroyEarlierValues: Write = (turn, _params, request) => {
  const { earlierValues } = turn.state;
  const { version } = request.body as Selection;
  const selected = select(
    turn.state,
    request,
    () => "delete_apps",
    (name) => earlierValues.of(name).filter((one) => version === undefined || one.version === version),
  );
  if (!selected.ok) return refusalResponse(selected.error);
  const destroyed = selected.value.map((value) => ({ ...value, sealed: undefined }));
  for (const value of destroyed) earlierValues.put(turn, value);
  return json<EarlierValueList>({ values: destroyed.map(earlierValueJson) });
};
