import { type AppState, appStates, sumAmounts, type UsageAmounts, wantedInstances } from "@mesolite/api";
import { machineName } from "@mesolite/client";
import type { Run } from "../shared/share-needles.ts";
import type { QueueItem } from "./api.ts";
import type { App, Instance } from "./app.ts";
import { changedMs, instanceRuns, stateOf } from "./app-state.ts";

/** A row of the app list: an app or, in the tree view, a group that summarizes all its descendants. */
export interface AppRow {
  readonly id: string;
  /** The group path shown before the name, such as `/shop/`. Empty in the tree view. */
  readonly prefix: string;
  readonly name: string;
  /** The number of ancestor groups in the tree view. */
  readonly depth: number;
  /** Absent for a group. */
  readonly app?: App;
  /** The number of apps in the group. */
  readonly size: number;
  readonly isOpen?: boolean;
  readonly state: AppState;
  readonly runs: readonly Run[];
  readonly running: number;
  readonly wanted: number;
  /** The resources allocated to running and starting instances, not their actual usage. */
  readonly cpus: number;
  readonly memMiB: number;
  /** The measured usage. Absent until it has loaded. */
  readonly used?: UsageAmounts | undefined;
  readonly changedMs: number;
}

export function appRows(apps: readonly App[], queue: readonly QueueItem[], nowMs: number): AppRow[] {
  const waiting = new Map(queue.map((item) => [item.app?.id, item]));
  return apps.map((app) => {
    const state = stateOf(app, waiting.get(app.id), nowMs);
    const cut = app.id.lastIndexOf("/") + 1;
    const launched = app.tasksRunning + app.tasksStaged;
    return {
      id: app.id,
      prefix: app.id.slice(0, cut),
      name: app.id.slice(cut),
      depth: 0,
      app,
      size: 1,
      state,
      runs: instanceRuns(app, state),
      running: app.tasksRunning,
      wanted: wantedInstances(app),
      cpus: app.cpus * launched,
      memMiB: app.mem * launched,
      changedMs: changedMs(app),
    };
  });
}

/** Adds the measured usage to the rows of apps. */
export function withUsage(rows: readonly AppRow[], apps: readonly { id: string; used: UsageAmounts }[]): readonly AppRow[] {
  if (apps.length === 0) return rows;
  const usage = new Map(apps.map(({ id, used }) => [id, used]));
  return rows.map((row) => ({ ...row, used: usage.get(row.id) }));
}

/** Returns the apps whose id, image, labels (`team=shop`) or instance hosts contain the text. */
export function searchRows(rows: readonly AppRow[], text: string, hosts: ReadonlyMap<string, string>): AppRow[] {
  const wanted = text.trim().toLowerCase();
  if (wanted === "") return [...rows];
  return rows.filter(({ id, app }) =>
    [
      id,
      app?.container?.docker?.image ?? "",
      hosts.get(id) ?? "",
      ...Object.entries(app?.labels ?? {}).map(([name, value]) => `${name}=${value}`),
    ].some((part) => part.toLowerCase().includes(wanted)),
  );
}

/** Maps each app to the hosts of its instances, joined into one searchable string. */
export function hostsByApp(instances: readonly Instance[]): Map<string, string> {
  const hosts = new Map<string, Set<string>>();
  for (const { appId, host } of instances) {
    if (appId === undefined) continue;
    const known = hosts.get(appId);
    if (known) known.add(host);
    else hosts.set(appId, new Set([host]));
  }
  return new Map(
    [...hosts].map(([appId, names]) => [appId, [...new Set([...names].flatMap((host) => [host, machineName(host)]))].join(" ")]),
  );
}

/** States from most to least severe. A group shows the most severe state of its apps. */
const statesBySeverity: readonly AppState[] = [
  "failed",
  "crashing",
  "unhealthy",
  "unreachable",
  "unconfirmed",
  "delayed",
  "waiting",
  "deploying",
  "running",
  "scheduled",
  "complete",
  "suspended",
];

/** Lists the apps under their groups, sorted by id. Apps in collapsed groups are omitted. */
export function treeRows(rows: readonly AppRow[], closed: ReadonlySet<string>): AppRow[] {
  const found: AppRow[] = [];
  const add = (group: string, depth: number, members: readonly AppRow[]): void => {
    const below = new Map<string, AppRow[]>();
    const own: AppRow[] = [];
    for (const row of members) {
      const cut = row.id.indexOf("/", group.length);
      if (cut < 0) own.push(row);
      else {
        const name = row.id.slice(0, cut + 1);
        const inside = below.get(name);
        if (inside) inside.push(row);
        else below.set(name, [row]);
      }
    }
    for (const [name, inside] of [...below].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const isOpen = !closed.has(name);
      found.push({ ...groupRow(name, inside), name: name.slice(group.length), depth, isOpen });
      if (isOpen) add(name, depth + 1, inside);
    }
    for (const row of own.sort((a, b) => (a.id < b.id ? -1 : 1))) found.push({ ...row, prefix: "", depth });
  };
  add("/", 0, rows);
  return found;
}

export function groupRow(id: string, inside: readonly AppRow[]): AppRow {
  const sum = (part: (row: AppRow) => number): number => inside.reduce((total, row) => total + part(row), 0);
  const tones = ["ok", "bad", "busy", "wait"] as const;
  return {
    id,
    prefix: "",
    name: id,
    depth: 0,
    size: inside.length,
    state: statesBySeverity.find((state) => inside.some((row) => row.state === state)) ?? "running",
    runs: tones.map((tone) => ({
      tone,
      count: sum(({ runs }) => runs.reduce((total, run) => total + (run.tone === tone ? run.count : 0), 0)),
    })),
    running: sum(({ running }) => running),
    wanted: sum(({ wanted }) => wanted),
    cpus: sum(({ cpus }) => cpus),
    memMiB: sum(({ memMiB }) => memMiB),
    used: sumAmounts(inside.flatMap(({ used }) => used ?? [])),
    changedMs: Math.max(...inside.map((row) => row.changedMs)),
  };
}

/** Counts the apps in each state, omitting states that have no apps. */
export function stateCounts(rows: readonly AppRow[]): { readonly state: AppState; readonly count: number }[] {
  return appStates
    .map((state) => ({ state, count: rows.filter((row) => row.state === state).length }))
    .filter(({ count }) => count > 0);
}
