/** The variables of projects. The CLI fills them into the Compose files, so a caller who may change a project can read them. */
import { type Variable, variableChangeSchema, type VariableList } from "@mesolite/api";
import { err, ok } from "@mesolite/base";
import { decodeUtf8, encodeBase64, encodeUtf8 } from "@mesolite/wire";
import { forgetSecret, storeSecret } from "../deployments/settle-secrets.ts";
import type { StoredSecret } from "../model/stored-secret.ts";
import { forbidden } from "../permissions/permissions.ts";
import { absoluteId, parentId } from "../runspec/path-id.ts";
import { readJson } from "../runspec/read-json.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Read, Write } from "./request.ts";
import { flag, json, refusalResponse } from "./responses.ts";
import { maxBytes, noKey, type SealBody, variableInfix } from "./secrets.ts";

/** The values of a project are encrypted and decrypted without a pause. */
const limits = { count: 500, sealedLength: 2 ** 20 };

interface SealedChange {
  readonly set: readonly Pick<StoredSecret, "name" | "sealed" | "keyId">[];
  readonly unset: readonly string[];
}

const storedName = (owner: string, name: string): string => owner.slice(1) + variableInfix + name;

/** A project's own variable comes before that of a pattern, and a longer pattern before a shorter one. */
function variablesOf(
  { secrets }: MarathonState,
  id: string,
): ReadonlyMap<string, { readonly owner: string; readonly secret: StoredSecret }> {
  const rankOf = (owner: string | undefined): number =>
    owner === id
      ? Infinity
      : owner?.endsWith("*") && parentId(owner) === parentId(id) && id.startsWith(owner.slice(0, -1))
        ? owner.length
        : 0;
  const found = new Map<string, { owner: string; secret: StoredSecret }>();
  for (const secret of secrets.values()) {
    const [path, name] = secret.name.split(variableInfix);
    if (name !== undefined && rankOf(`/${path}`) > rankOf(found.get(name)?.owner)) found.set(name, { owner: `/${path}`, secret });
  }
  return found;
}

export const listVariables: Read = (state, [path = ""], request) => {
  const id = absoluteId(path);
  const refusal = forbidden(state, request, "view_apps", id);
  if (refusal) return refusalResponse(refusal);
  const mayChange = !forbidden(state, request, "update_apps", id);
  const hasValues = mayChange && flag(request.query, "values");
  const variables: Variable[] = [];
  for (const [name, { owner, secret }] of [...variablesOf(state, id)].sort(([a], [b]) => (a < b ? -1 : 1))) {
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

export const sealVariables: SealBody = ([path = ""], body, seal) => {
  const rejected = (message: string): ReturnType<SealBody> => err(refusalResponse({ kind: "unprocessable", message }));
  const [owner, read] = [absoluteId(path), readJson(variableChangeSchema, body)];
  if (owner.length > 200 || !/^(\/[a-z\d][a-z\d.-]*)+\*?$/.test(owner))
    return rejected("Expected the ID of a project, or a pattern such as /shop/pr-*");
  // The schema's message could reveal a value.
  if (!read.ok) return rejected('The body must be {"set": {"NAME": "VALUE"}, "unset": ["NAME"]}');
  const { set = {}, unset = [] } = read.value;
  if (!seal) return err(refusalResponse({ kind: "conflict", code: "featureDisabled", message: noKey }));
  if (Object.keys(set).length + unset.length > limits.count) return rejected(`A request can change ${limits.count} variables`);
  const sealed: SealedChange["set"][number][] = [];
  for (const [variable, value] of Object.entries(set)) {
    if (!/^[A-Za-z_][\w.-]{0,199}$/.test(variable))
      return rejected("A name has up to 200 letters, digits and underscores, and does not start with a digit");
    if (/^COMPOSE_(?!PROFILES$)/.test(variable))
      return rejected(`${variable} selects the project or its files, so it cannot be stored in one`);
    const [name, bytes] = [storedName(owner, variable), encodeUtf8(value)];
    if (bytes.length > maxBytes) return rejected(`The value of ${variable} exceeds ${maxBytes} bytes`);
    sealed.push({ name, sealed: encodeBase64(seal.encrypt(bytes, name)), keyId: seal.keyId });
  }
  return ok({ set: sealed, unset } satisfies SealedChange);
};

export const changeVariables: Write = (turn, [path = ""], request) => {
  const { state, timestamp: changedAt, principal: changedBy } = turn;
  const [id, { set, unset }] = [absoluteId(path), request.body as SealedChange];
  // A token for previews must not change what the other previews get.
  const refusal = forbidden(state, request, "update_apps", id.endsWith("*") ? parentId(id) : id);
  if (refusal) return refusalResponse(refusal);
  const known = variablesOf(state, id);
  const missing = unset.find((name) => known.get(name)?.owner !== id);
  if (missing !== undefined) {
    const owner = known.get(missing)?.owner;
    return refusalResponse({
      kind: "notFound",
      message: owner ? `${missing} belongs to ${owner}` : `${id} has no variable ${missing.slice(0, 200)}`,
    });
  }
  const kept = [...known].flatMap(([name, { owner, secret }]) => (owner === id && !unset.includes(name) ? secret : []));
  const lengths = [...new Map([...kept, ...set].map(({ name, sealed }) => [name, sealed.length])).values()];
  if (lengths.length > limits.count || lengths.reduce((sum, length) => sum + length, 0) > limits.sealedLength)
    return refusalResponse({
      kind: "conflict",
      message: `A project can have ${limits.count} variables with about 700 KiB in total`,
    });
  for (const name of unset) forgetSecret(turn, storedName(id, name));
  for (const one of set) storeSecret(turn, { ...one, changedAt, changedBy });
  return { status: 204 };
};
