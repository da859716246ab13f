/** The variables of projects. The CLI fills them into the Compose files, so a caller who may change a project can read them. */
import { type Variable, variableChangeSchema, type VariableList } from "@mesolite/api";
import { err, ok } from "@mesolite/base";
import { decodeUtf8, encodeUtf8 } from "@mesolite/wire";
import { forgetSecret, storeSecret } from "../deployments/settle-secrets.ts";
import type { SealedValue, SecretSeal, StoredSecret } from "../model/stored-secret.ts";
import { storedNameOf, variablesOf } from "../model/variables.ts";
import { type Caller, forbidden } from "../permissions/permissions.ts";
import type { Forbidden, Refusal } from "../refusal.ts";
import { absoluteId, parentId } from "../runspec/path-id.ts";
import { readJson } from "../runspec/read-json.ts";
import { currentHistoryOf, filledFieldsOf } from "../secrets/keep-variables.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Read, Write } from "./request.ts";
import { flag, json, refusalResponse } from "./responses.ts";
import { maxBytes, noKey, type SealBody, sealBytes, withValue } from "./secrets.ts";

/** The values of a project are encrypted and decrypted without a pause. */
const limits = { count: 500, sealedLength: 2 ** 20 };

interface SealedChange {
  readonly set: readonly (SealedValue & { readonly name: string })[];
  readonly unset: readonly string[];
}

export const listVariables: Read = (state, [path = ""], request) => {
  const id = absoluteId(path);
  const refusal = forbidden(state, request, "view_apps", id);
  if (refusal) return refusalResponse(refusal);
  const mayChange = !forbidden(state, request, "update_apps", id);
  const hasValues = mayChange && flag(request.query, "values");
  const variables: Variable[] = [];
  for (const [name, { owner, record: secret }] of [...variablesOf(state.secrets.values(), id)].sort(([a], [b]) =>
    a < b ? -1 : 1,
  )) {
    const bytes = hasValues ? request.seal?.decrypt?.(secret.sealed, secret.name) : undefined;
    if (hasValues && !bytes)
      return refusalResponse({
        kind: "conflict",
        message: `The variable ${name} of ${owner} was encrypted with another key. Set it again`,
      });
    variables.push({ name, owner, changedAt: secret.changedAt, changedBy: secret.changedBy, value: bytes && decodeUtf8(bytes) });
  }
  return json<VariableList>({ variables, mayChange });
};

/**
 * Decrypts the variables that earlier definitions have had in their environment. Such values are plaintext in the core anyway.
 * @param id the project, or one of its services
 */
export function rollbackValuesOf(
  state: MarathonState,
  id: string,
  seal: SecretSeal | undefined,
): Record<string, string> | undefined {
  const project = state.projects.get(id) ?? state.projects.of(id);
  if (!project) return undefined;
  const history = currentHistoryOf(state, project.id);
  const known = project.services.flatMap((appId) => filledFieldsOf(appId, state.origins.get(appId)?.source, history));
  const names = new Set([...known, ...(project.filledFields ?? [])].flatMap(({ variable, isCopy }) => (isCopy ? variable : [])));
  const values = [...variablesOf(state.secrets.values(), project.id)].flatMap(([name, { record }]) => {
    const bytes = names.has(name) ? seal?.decrypt?.(record.sealed, record.name) : undefined;
    return bytes ? [[record.name, decodeUtf8(bytes)] as const] : [];
  });
  return values.length > 0 ? Object.fromEntries(values) : undefined;
}

export const sealVariables: SealBody = ([path = ""], body, seal, state) => {
  const rejected = (message: string): ReturnType<SealBody> => err(refusalResponse({ kind: "unprocessable", message }));
  const owner = absoluteId(path);
  if (owner.length > 200 || !/^(\/[a-z\d][a-z\d.-]*)+\*?$/.test(owner))
    return rejected("Expected the ID of a project, or a pattern such as /shop/pr-*");
  const sent = Object(body) as { readonly set?: unknown; readonly unset?: unknown };
  const counts = [sent.set, sent.unset].map((list) => (typeof list === "object" ? Object.keys(list ?? {}).length : 0));
  if (counts[0]! + counts[1]! > limits.count) return rejected(`A request can change ${limits.count} variables`);
  const read = readJson(variableChangeSchema, body);
  // The schema's message could reveal a value.
  if (!read.ok) return rejected('The body must be {"set": {"NAME": "VALUE"}, "unset": ["NAME"]}');
  const { set = {}, unset = [] } = read.value;
  if (!seal) return err(refusalResponse({ kind: "conflict", code: "featureDisabled", message: noKey }));
  const sealed: SealedChange["set"][number][] = [];
  for (const [variable, value] of Object.entries(set)) {
    if (!/^[\p{L}\p{N}_][\p{L}\p{N}_.:[\]-]{0,199}$/u.test(variable))
      return rejected(
        "A name has up to 200 letters, digits and the characters _ . : - [ ], and starts with a letter, a digit or _",
      );
    if (/^COMPOSE_(?!PROFILES$)/.test(variable))
      return rejected(`${variable} selects the project or its files, so it cannot be stored in one`);
    const [name, bytes] = [storedNameOf(owner, variable), encodeUtf8(value)];
    if (bytes.length > maxBytes) return rejected(`The value of ${variable} exceeds ${maxBytes} bytes`);
    sealed.push({ name, ...sealBytes(state, name, bytes, seal) });
  }
  return ok({ set: sealed, unset } satisfies SealedChange);
};

export const changeVariables: Write = (turn, [path = ""], request) => {
  const { state } = turn;
  const [id, { set, unset }] = [absoluteId(path), request.body as SealedChange];
  const denial = forbiddenVariableChange(state, request, id);
  if (denial) return refusalResponse(denial);
  const known = variablesOf(state.secrets.values(), id);
  const missing = unset.find((name) => known.get(name)?.owner !== id);
  if (missing !== undefined) {
    const owner = known.get(missing)?.owner;
    return refusalResponse({
      kind: "notFound",
      message: owner ? `${missing} belongs to ${owner}` : `${id} has no variable ${missing.slice(0, 200)}`,
    });
  }
  const refusal = variableLimitRefusal(state, id, set, unset);
  if (refusal) return refusalResponse(refusal);
  for (const name of unset) forgetSecret(turn, storedNameOf(id, name));
  for (const one of set) storeSecret(turn, withValue(turn, one.name, one));
  return { status: 204 };
};

/** A token for previews must not change what the other previews get. */
export function forbiddenVariableChange(state: MarathonState, caller: Caller, owner: string): Forbidden | undefined {
  return forbidden(state, caller, "update_apps", owner.endsWith("*") ? parentId(owner) : owner);
}

export function variableLimitRefusal(
  { secrets }: MarathonState,
  id: string,
  set: readonly Pick<StoredSecret, "name" | "sealed">[],
  unset: readonly string[],
): Refusal | undefined {
  const kept = [...variablesOf(secrets.values(), id)].flatMap(([name, { owner, record }]) =>
    owner === id && !unset.includes(name) ? record : [],
  );
  const lengths = [...new Map([...kept, ...set].map(({ name, sealed }) => [name, sealed.length])).values()];
  if (lengths.length <= limits.count && lengths.reduce((sum, length) => sum + length, 0) <= limits.sealedLength) return undefined;
  return { kind: "conflict", message: `A project can have ${limits.count} variables with about 700 KiB in total` };
}
