import { isSame, mergeEdit } from "../shared/merge-edit.ts";
import type { OperatorCall } from "./operator-call.ts";

export type Scalars = Readonly<Record<string, number>>;

/** What the form of a role edits. */
export interface RoleShare {
  readonly weight: number;
  readonly guarantee: Scalars;
  readonly limit: Scalars;
}

/** Returns the calls for the differences between `base` and `edited`. The master replaces a quota as a whole. */
export function roleCalls(role: string, base: RoleShare, edited: RoleShare, latest: RoleShare, force: boolean): OperatorCall[] {
  const { weight, guarantee, limit } = mergeEdit(base, edited, latest);
  const calls: OperatorCall[] = [];
  if (weight !== latest.weight) calls.push({ type: "UPDATE_WEIGHTS", update_weights: { weight_infos: [{ role, weight }] } });
  const config = { role, guarantees: wireScalars(guarantee), limits: wireScalars(limit) };
  if (!isSame([guarantee, limit], [latest.guarantee, latest.limit]))
    calls.push({ type: "UPDATE_QUOTA", update_quota: { force, quota_configs: [config] } });
  return calls;
}

function wireScalars(scalars: Scalars): Readonly<Record<string, { readonly value: number }>> {
  return Object.fromEntries(Object.entries(scalars).map(([kind, value]) => [kind, { value }]));
}
