/**
 * Keeps the quota and weight of each team equal to those of its role in the master. The latest change wins: a pending field goes to
 * the master, and any other field follows the master, so that the operator API and its existing clients keep working.
 */
import { isDeepStrictEqual } from "node:util";
import { ok } from "@mesolite/base";
import { ClientError, type MasterClient } from "@mesolite/client";
import { type ClusterState, type ShareField, shareFields, type TeamRecord, teamsOf } from "@mesolite/membership";
import type { MemberContext } from "../member-context.ts";

export type Share = Pick<TeamRecord, ShareField>;
export const defaultShare: Share = { guarantee: {}, limit: {}, weight: 1 };
export const masterTimeoutMs = 4_000;

type Scalars = Readonly<Record<string, { readonly value: number }>>;
type Context = Pick<MemberContext, "store" | "master">;

interface QuotaList {
  readonly configs?: readonly { readonly role: string; readonly guarantees?: Scalars; readonly limits?: Scalars }[];
}

/** The step of the background loop, which every master runs. */
export async function keepTeamsInSync(context: Context, signal?: AbortSignal): Promise<void> {
  try {
    const [rejection] = await syncTeams(context, signal);
    if (rejection) throw new Error(`the master rejects the team ${rejection[0]}: ${rejection[1]}`);
  } catch (error) {
    // The status already reports a missing leader.
    if (!(error instanceof ClientError && error.isTransient)) throw error;
  }
}

/** @returns the master's error messages, by the names of the teams whose settings it has rejected */
export async function syncTeams(context: Context, signal?: AbortSignal): Promise<ReadonlyMap<string, string>> {
  const { store } = context;
  const rejections = new Map<string, string>();
  const before = byName(store.current);
  if (before.size === 0) return rejections;
  const master = context.master(masterTimeoutMs);
  const shareOf = await readShares(master, signal);
  const synced = new Map<string, TeamRecord>();
  const written = new Map<string, readonly ShareField[] | undefined>();
  for (const [name, team] of byName(await store.read())) {
    // The master's response may be older than a team that has changed in the meantime.
    if (!isDeepStrictEqual(team, before.get(name))) continue;
    const { pending, ...wanted } = withShare(team, shareOf(name));
    try {
      if (await writeShare(master, name, shareOf(name), wanted, signal)) written.set(name, pending);
      synced.set(name, wanted);
    } catch (error) {
      if (!(error instanceof ClientError && error.status === 400)) throw error;
      rejections.set(name, error.message);
    }
  }
  const settle = (team: TeamRecord): TeamRecord => {
    const wanted = synced.get(team.name) ?? team;
    if (isDeepStrictEqual(team, before.get(team.name))) return wanted;
    // This write may have arrived after that of a newer change, which is therefore sent again.
    const stale = written.get(team.name)?.filter((field) => !isDeepStrictEqual(team[field], wanted[field])) ?? [];
    return stale.length === 0 ? team : { ...team, pending: [...new Set([...(team.pending ?? []), ...stale])] };
  };
  await store.change((state) => {
    const teams = teamsOf(state).map(settle);
    return ok(isDeepStrictEqual(teams, state.teams) ? state : { ...state, teams });
  });
  return rejections;
}

/** Replaces the fields of a team that are not pending with the master's values. */
export function withShare(team: TeamRecord, share: Share): TeamRecord {
  const following = shareFields.filter((field) => !team.pending?.includes(field));
  return { ...team, ...Object.fromEntries(following.map((field) => [field, share[field]])) };
}

/** Sends only what differs, because the master rescinds offers after each change. @returns whether it sent anything */
export async function writeShare(
  master: MasterClient,
  role: string,
  current: Share,
  wanted: Share,
  signal?: AbortSignal,
): Promise<boolean> {
  const scalars = (amounts: Share["limit"]): Scalars =>
    Object.fromEntries(Object.entries(amounts).map(([name, value]) => [name, { value }]));
  const changesQuota = !isDeepStrictEqual([current.guarantee, current.limit], [wanted.guarantee, wanted.limit]);
  const quota_configs = [{ role, guarantees: scalars(wanted.guarantee), limits: scalars(wanted.limit) }];
  // Without `force`, the result would depend on the agents and tasks of this moment. The team's warnings report both conflicts.
  if (changesQuota) await master.call({ type: "UPDATE_QUOTA", update_quota: { force: true, quota_configs } }, { signal });
  if (current.weight === wanted.weight) return changesQuota;
  await master.call({ type: "UPDATE_WEIGHTS", update_weights: { weight_infos: [{ role, weight: wanted.weight }] } }, { signal });
  return true;
}

/** Avoids `/roles`, which visits every agent. */
async function readShares({ connection }: MasterClient, signal?: AbortSignal): Promise<(role: string) => Share> {
  const [{ configs = [] }, weightList] = await Promise.all([
    connection.get<QuotaList>("/quota", { signal }),
    connection.get<readonly { readonly role: string; readonly weight: number }[]>("/weights", { signal }),
  ]);
  const quotas = new Map(configs.map((config) => [config.role, config]));
  const weights = new Map(weightList.map(({ role, weight }) => [role, weight]));
  const amounts = (scalars: Scalars = {}): Share["limit"] =>
    Object.fromEntries(Object.entries(scalars).map(([name, { value }]) => [name, value]));
  return (role) => ({
    guarantee: amounts(quotas.get(role)?.guarantees),
    limit: amounts(quotas.get(role)?.limits),
    weight: weights.get(role) ?? defaultShare.weight,
  });
}

function byName(state: ClusterState): ReadonlyMap<string, TeamRecord> {
  return new Map(teamsOf(state).map((team) => [team.name, team]));
}
