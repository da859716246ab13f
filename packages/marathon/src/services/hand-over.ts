/** When a route or port moves from a removed app to another app of its group, as in a rename, the traffic follows when that app is ready. */
import { endpointStateOf } from "../endpoints/endpoint-state.ts";
import type { App } from "../runspec/app/app.ts";
import { parentId } from "../runspec/path-id.ts";
import type { RootChange } from "../runspec/root.ts";
import { type ClaimIndex, claimsOf } from "../runspec/service/claims.ts";
import type { MarathonState } from "../state/marathon-state.ts";

interface HandOver {
  readonly key: string;
  readonly from: App;
  readonly to: App;
}

/** The removed apps of a change, by claim key. */
const removedClaimants = new WeakMap<RootChange, ReadonlyMap<string, App>>();

/** Returns the claims that the app's deployment moves from or to it. */
export function handOversOf({ root, deployments }: MarathonState, app: App): readonly HandOver[] {
  const change = claimsOf(app).size > 0 ? deployments.ofApp(app.id)[0]?.plan.change : undefined;
  if (!change) return [];
  const removed =
    removedClaimants.get(change) ??
    new Map(
      Object.values(change.apps).flatMap(({ before, after }) =>
        before && !after ? [...claimsOf(before).keys()].map((key) => [key, before] as const) : [],
      ),
    );
  removedClaimants.set(change, removed);
  return [...claimsOf(app).keys()].flatMap((key) => {
    const from = removed.get(key);
    const [id = "", rival] = (from && root.tally.claims.get(key)) ?? [];
    const to = change.apps[id]?.after;
    return from && to && rival === undefined && parentId(from.id) === parentId(id) ? { key, from, to } : [];
  });
}

/** Returns an index for the claims of one app, in which a removed app comes first as long as only it can serve. */
export function claimIndexFor(state: MarathonState, app: App): ClaimIndex {
  const { root, instances } = state;
  const serves = (one: App): boolean =>
    instances.ofApp(one.id).some((instance) => endpointStateOf(state, one, instance) === "serving");
  const pending = handOversOf(state, app).filter(({ from, to }) => serves(from) && !serves(to));
  if (pending.length === 0) return root;
  const claims = new Map([...claimsOf(app).keys()].map((key) => [key, root.tally.claims.get(key) ?? []]));
  const apps = new Map([...claims.values()].flat().map((id) => [id, root.apps.get(id)!]));
  for (const { key, from, to } of pending) {
    claims.set(key, [from.id, to.id]);
    apps.set(from.id, from);
  }
  return { apps, tally: { claims } };
}
