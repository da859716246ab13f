import { ancestorsOf, isWithin } from "./path-id.ts";
import type { App } from "./app/app.ts";
import type { Root } from "./root.ts";

/**
 * Computes the deployment order: layer k contains the apps whose longest dependency chain has k links. An app's dependencies
 * include those of every enclosing group. A dependency on a group includes all apps in that group.
 * @returns the layer of each app by ID (an app that is not listed is in layer 0), or undefined if there is a cycle
 */
export function dependencyLayers(root: Root): ReadonlyMap<string, number> | undefined {
  const known = layersOfRoot.get(root);
  if (known) return known.layers;
  const layers = computeLayers(root);
  layersOfRoot.set(root, { layers });
  return layers;
}

/** Cached, because the layers are needed both to validate a root group and to plan its deployment. */
const layersOfRoot = new WeakMap<Root, { readonly layers: ReadonlyMap<string, number> | undefined }>();

/** Most root groups have no dependencies at all, in which case every app is in layer 0. */
function computeLayers(root: Root): ReadonlyMap<string, number> | undefined {
  if (root.tally.dependants === 0) return new Map();
  return layersOf(graphOf(root));
}

function graphOf(root: Root): ReadonlyMap<string, readonly string[]> {
  const wanted = new Map<string, ReadonlySet<string>>();
  const byGroups = [...root.groups.values()].some(({ dependencies }) => dependencies.length > 0);
  for (const app of root.apps.values()) {
    const ids = byGroups ? wantedBy(root, app) : app.dependencies;
    if (ids.length > 0) wanted.set(app.id, new Set(ids));
  }
  return needsOf(root, wanted);
}

/**
 * Divides apps into sets that can be deployed independently. Two apps are in the same set if they have the same key or if one
 * depends on the other. Indirect dependencies count, even through apps that are not in `appIds`.
 */
export function linkedApps(
  root: Root,
  appIds: readonly string[],
  keyOf: (appId: string) => unknown,
): readonly ReadonlySet<string>[] {
  const needs = root.tally.dependants === 0 ? new Map<string, readonly string[]>() : graphOf(root);
  const edges = [...needs].flatMap(([id, ids]) => ids.map((need): Edge => [id, need]));
  const backwards = edges.map(([id, need]): Edge => [need, id]);
  const [below, above] = [reachable(appIds, neighbours(edges)), reachable(appIds, neighbours(backwards))];
  const links = edges.filter(([id, need]) => below.has(id) && above.has(need));
  const firstOfKey = new Map<unknown, string>();
  for (const id of appIds) {
    const first = firstOfKey.get(keyOf(id));
    if (first === undefined) firstOfKey.set(keyOf(id), id);
    else links.push([id, first]);
  }
  const linked = neighbours([...links, ...links.map(([a, b]): Edge => [b, a])]);
  const left = new Set(appIds);
  const sets: ReadonlySet<string>[] = [];
  for (const id of left) sets.push(new Set([...reachable([id], linked)].filter((one) => left.delete(one))));
  return sets;
}

/** Returns a set that includes the apps on which one of `appIds` depends, directly or indirectly. */
export function prerequisitesOf(root: Root, appIds: readonly string[]): ReadonlySet<string> {
  if (root.tally.dependants === 0) return new Set();
  const needs = graphOf(root);
  return reachable(
    appIds.flatMap((id) => needs.get(id) ?? []),
    needs,
  );
}

type Edge = readonly [string, string];

function neighbours(edges: readonly Edge[]): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, string[]>();
  for (const [from, to] of edges) {
    const known = found.get(from);
    if (known) known.push(to);
    else found.set(from, [to]);
  }
  return found;
}

/** The result includes the start nodes. */
function reachable(start: readonly string[], next: ReadonlyMap<string, readonly string[]>): ReadonlySet<string> {
  const seen = new Set(start);
  for (const node of seen) for (const other of next.get(node) ?? []) seen.add(other);
  return seen;
}

/** Returns the IDs of the apps and groups that an app depends on. */
export function wantedBy({ groups }: Pick<Root, "groups">, app: App): readonly string[] {
  const ofGroups = ancestorsOf(app.id).flatMap((id) => groups.get(id)?.dependencies ?? []);
  return [...app.dependencies, ...ofGroups.filter((id) => id !== app.id)];
}

/**
 * Returns the graph node for a group. Apps that depend on a group have one edge to this node, instead of an edge to each member.
 * Otherwise the graph would need millions of edges when thousands of apps depend on a group with thousands of members.
 */
function groupNode(id: string): string {
  return `*${id}`;
}

/** Returns the prerequisites of each node. A node is an app or a group. */
function needsOf(root: Root, wanted: ReadonlyMap<string, ReadonlySet<string>>): ReadonlyMap<string, readonly string[]> {
  const members = membersOf(root, wanted);
  const insiders = new Map<string, string>();
  const needs = new Map<string, readonly string[]>();
  for (const [group, apps] of members) needs.set(groupNode(group), apps);
  for (const [appId, ids] of wanted) {
    needs.set(
      appId,
      [...ids].flatMap((id) => {
        if (root.apps.has(id)) return [id];
        const apps = members.get(id);
        if (!apps) return [];
        if (!isWithin(appId, id)) return [groupNode(id)];
        // An app that depends on its own group depends on all other apps in that group. If a second app in the group does the
        // same, the two apps depend on each other. One edge from the second app to the first is enough to detect that cycle.
        const first = insiders.get(id);
        if (first !== undefined) return [first];
        insiders.set(id, appId);
        return apps.filter((other) => other !== appId);
      }),
    );
  }
  return needs;
}

/** Returns the apps in each group that is the target of a dependency. */
function membersOf(root: Root, wanted: ReadonlyMap<string, ReadonlySet<string>>): ReadonlyMap<string, readonly string[]> {
  const groups = new Set([...wanted.values()].flatMap((ids) => [...ids].filter((id) => !root.apps.has(id))));
  const members = new Map<string, string[]>();
  if (groups.size === 0) return members;
  for (const appId of root.apps.keys()) {
    for (const group of ancestorsOf(appId)) {
      if (!groups.has(group)) continue;
      const apps = members.get(group);
      if (apps) apps.push(appId);
      else members.set(group, [appId]);
    }
  }
  return members;
}

/**
 * Returns the length of the longest dependency chain below each node. The edge from a group to one of its apps does not count.
 */
function layersOf(needs: ReadonlyMap<string, readonly string[]>): ReadonlyMap<string, number> | undefined {
  const depth = new Map<string, number>();
  const dependents = new Map<string, string[]>();
  const open = new Map<string, number>();
  for (const [id, ids] of needs) {
    open.set(id, ids.length);
    for (const need of ids) {
      if (!needs.has(need)) open.set(need, 0);
      const others = dependents.get(need);
      if (others) others.push(id);
      else dependents.set(need, [id]);
    }
  }
  const ready = [...open.keys()].filter((id) => open.get(id) === 0);
  for (let id = ready.pop(); id !== undefined; id = ready.pop()) {
    const mine = depth.get(id) ?? 0;
    depth.set(id, mine);
    for (const next of dependents.get(id) ?? []) {
      depth.set(next, Math.max(depth.get(next) ?? 0, mine + (next.startsWith("*") ? 0 : 1)));
      const left = (open.get(next) ?? 0) - 1;
      open.set(next, left);
      if (left === 0) ready.push(next);
    }
  }
  return [...open.values()].every((left) => left === 0) ? depth : undefined;
}
