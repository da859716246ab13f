/** Only a client that has supplied a project's current values may replace them, so a colleague's development files do not. */
import type { LocalValue, ProjectOrigin } from "@mesolite/api";
import { tokenPrincipalPrefix } from "@mesolite/base";
import { versionOf } from "../model/earlier-value.ts";
import type { Suppliers } from "../model/project-values.ts";
import { canDecrypt, type StoredSecret } from "../model/stored-secret.ts";
import { storedNameOf } from "../model/variables.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Turn } from "../turn.ts";

/** A client without a token may have a new directory for each release. The first two IDs are of the one that changed the value. */
const maxIds = 20;

/** A project in a release request. */
export interface Supply {
  readonly id: string;
  readonly origin: ProjectOrigin;
  readonly principal: string | undefined;
  /** Whether the request has the consent `otherValues`. */
  readonly isAccepted?: boolean;
}

function isToken(principal: string | undefined): principal is string {
  return principal?.startsWith(tokenPrincipalPrefix) === true;
}

/** Each CI job has a new directory, whereas a person can have one for production and one for development. */
function idsOf(
  { origin: { checkout }, principal }: Supply,
  secret?: string,
  committed: readonly string[] = [],
): readonly string[] {
  const own = isToken(principal) ? [principal] : checkout.length > 0 ? checkout : ["api"];
  return secret !== undefined && committed.includes(secret) ? [...own, "repository"] : own;
}

function joined(known: readonly string[], ids: readonly string[]): readonly string[] {
  const all = [...new Set([...known, ...ids])];
  return all.toSpliced(2, all.length - maxIds);
}

/** Without a record, the suppliers are all that have released the project, or else this client. */
export function suppliersOf(state: MarathonState, supply: Supply): Suppliers {
  const { id } = supply;
  const project = state.projects.get(id);
  if (!project) return { secrets: {}, variables: idsOf(supply) };
  if (project.suppliers) return project.suppliers;
  const releases = state.releases.of(id);
  const checkouts = state.origins.ofGroup(id).flatMap(({ source }) => source?.checkouts ?? []);
  const tokens = releases.map(({ principal }) => principal).filter(isToken);
  const ids = checkouts.length > 0 ? [...new Set([...tokens, ...checkouts])] : idsOf(supply);
  const record = { ids, addedAt: releases.at(-1)?.version ?? "" };
  const names = [...state.secrets.keys()].filter(
    (name) => name.startsWith(`${id.slice(1)}/`) && !name.startsWith(storedNameOf(id, "")),
  );
  return { secrets: Object.fromEntries(names.map((name) => [name, record])), variables: ids };
}

/** Whether `secret set` or `secret restore` has changed the value since. */
function wasSetSince(secret: StoredSecret | undefined, time: string): boolean {
  return secret !== undefined && secret.release === undefined && versionOf(secret) > time;
}

export function maySupplySecret(state: MarathonState, supply: Supply, { secrets }: Suppliers, name: string): boolean {
  const { origin, principal, isAccepted } = supply;
  const stored = state.secrets.get(name);
  if (!stored || isAccepted || origin.secretsFromVariables?.includes(name) || !canDecrypt(state, stored)) return true;
  if (isToken(principal) && stored.changedBy === principal) return true;
  const record = Object.hasOwn(secrets, name) ? secrets[name] : undefined;
  if (!record) return false;
  const isSupplier = (ids: readonly string[]): boolean => ids.some((id) => record.ids.includes(id));
  if (wasSetSince(stored, record.addedAt)) return stored.changedBy === principal && isSupplier(idsOf(supply));
  return isSupplier(idsOf(supply, name, origin.committedSecrets));
}

export function suppliesVariables(supply: Supply, { variables }: Suppliers): boolean {
  return idsOf(supply).some((id) => variables.includes(id));
}

function keyOf({ name, digest }: LocalValue): string {
  return `${name}=${digest}`;
}

/** Returns the values that the project does not have. One from the repository counts only if it would replace a local one. */
export function unknownValues(sent: readonly LocalValue[], recorded: readonly LocalValue[]): readonly LocalValue[] {
  const [keys, names] = [new Set(recorded.map(keyOf)), new Set(recorded.map(({ name }) => name))];
  return sent.filter((value) => !keys.has(keyOf(value)) && (!value.isCommitted || names.has(value.name)));
}

/**
 * Returns the record after a release. A client that changes a value becomes its only supplier, and one that has the current value
 * becomes a further one.
 * @param secrets whether the release writes the value, for each secret whose value it writes or already has
 */
export function suppliersAfter(
  { state, timestamp: now }: Turn,
  supply: Supply,
  before: Suppliers,
  secrets: ReadonlyMap<string, boolean>,
): Suppliers {
  const records = new Map(Object.entries(before.secrets).filter(([name]) => state.secrets.has(name)));
  for (const [name, isWritten] of secrets) {
    const [record, ids] = [records.get(name), idsOf(supply, name, supply.origin.committedSecrets)];
    const known = !record || isWritten || wasSetSince(state.secrets.get(name), record.addedAt) ? [] : record.ids;
    if (ids.some((id) => !known.includes(id))) records.set(name, { ids: joined(known, ids), addedAt: now });
  }
  return { ...before, secrets: Object.fromEntries(records), ...variablesAfter(supply, before) };
}

function variablesAfter(supply: Supply, before: Suppliers): Partial<Suppliers> {
  const [sent, ids] = [supply.origin.localValues, idsOf(supply)];
  if (!sent) return {};
  const values = sent.filter(({ isCommitted }) => !isCommitted);
  const isSupplier = suppliesVariables(supply, before);
  // Without a record, a release that needed no consent has the deployed values.
  if (!before.values && !supply.isAccepted)
    return isSupplier || values.length > 0 ? { values, variables: joined(before.variables, ids) } : {};
  if (!before.values || unknownValues(sent, before.values).length > 0) return { values, variables: ids };
  // Another client may lack a value only because its shell sets the variable.
  if (unknownValues(before.values, values).length > 0) return isSupplier || supply.isAccepted ? { values, variables: ids } : {};
  return values.length > 0 ? { values, variables: joined(before.variables, ids) } : {};
}
