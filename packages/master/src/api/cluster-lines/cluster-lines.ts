import type { AclAction } from "@mesolite/http-api";
import type { master, Task } from "@mesolite/wire";
import type { ClusterSnapshot } from "../../snapshots/cluster-snapshot.ts";
import type { RemovalPause } from "../../state/agent.ts";
import { type MasterState, type TaskRecord, toTask } from "../../state/index.ts";
import { missingAgents } from "../../state/missing-agents.ts";
import type { ApiContext } from "../../views/context.ts";
import {
  type AgentRow,
  agentRow,
  type FrameworkRow,
  frameworkRow,
  type MachineRow,
  machineRow,
  type OfferRow,
  offerRow,
  type TaskRow,
  taskRow,
  type TaskStateRow,
  taskStateRow,
} from "./rows.ts";

// One line of the cluster state that is streamed to the web UI as newline-delimited JSON. Each key names a kind of data. For
// 100,000 tasks this format needs 11 MB, and it streams every change. The operator API's SUBSCRIBE call is unsuitable for two
// reasons. First, its initial record for the same cluster is 78 MB, which takes seconds. Second, it omits offers, used resources,
// drains and quota, so the UI would have to poll for them.

/** One line of the stream. A row replaces any earlier row with the same ID. */
export interface ClusterLine {
  readonly about?: About;
  readonly agents?: readonly AgentRow[];
  /** IDs of agents that have left the cluster. */
  readonly agentsGone?: readonly string[];
  /** The full list of unreachable agents, as `[id, sinceMs, host]`. The host is "" if it is no longer known. */
  readonly unreachable?: readonly (readonly [string, number, string])[];
  /** The full list of missing agents, as `[id, sinceMs, host]`. It includes agents that have not reregistered and have no row. */
  readonly missing?: readonly (readonly [string, number, string])[];
  /** Sent with `missing` while the master marks no agent unreachable. */
  readonly removalPause?: RemovalPause | undefined;
  readonly frameworks?: readonly FrameworkRow[];
  readonly tasks?: readonly TaskRow[];
  readonly taskStates?: readonly TaskStateRow[];
  readonly offers?: readonly OfferRow[];
  readonly offersGone?: readonly string[];
  /** All roles that have a quota or a weight, as `[role, weight, guarantees, limits]`. */
  readonly roles?: readonly RoleRow[];
  readonly machines?: readonly MachineRow[];
  /** Marks the end of the initial snapshot. Later lines are changes. */
  readonly complete?: true;
}

type Scalars = Readonly<Record<string, number>>;
export type RoleRow = readonly [string, number, Scalars, Scalars];

export interface About {
  readonly id: string;
  /** `host:port` of the leading master. */
  readonly leader: string;
  readonly version: string;
  readonly cluster: string;
  readonly electedMs: number;
  /** The actions that the caller is not permitted to perform on any object. */
  readonly lacks: readonly AclAction[];
}

export function lineText(line: ClusterLine): string {
  return `${JSON.stringify(line)}\n`;
}

/** The maximum number of rows per line. A browser parses such a line in one or two milliseconds. */
const rowsPerLine = 500;

/** Yields the part of the cluster state that the viewer may see, line by line. Active tasks come before completed ones. */
export function* clusterLines(cluster: ClusterSnapshot, state: MasterState): Generator<string, void, undefined> {
  const frameworks = [
    ...cluster.frameworks.map(({ framework }) => frameworkRow(framework, 0, cluster.viewer)),
    ...cluster.completedFrameworks.map(({ framework, unregisteredAtMs = 0 }) =>
      frameworkRow(framework, unregisteredAtMs, cluster.viewer),
    ),
  ];
  const seen = { state, viewer: cluster.viewer };
  yield lineText({
    about: aboutMaster(seen),
    frameworks,
    roles: roleRows(seen),
    machines: machineRows(seen),
    ...missingLine(state),
  });
  const all = [...cluster.frameworks, ...cluster.completedFrameworks];
  yield* lines(cluster.agents, (rows) => ({ agents: rows.map(agentRow) }));
  for (const { offers } of all) yield* lines(offers, (rows) => ({ offers: rows.map(offerRow) }));
  const tasks = (rows: readonly TaskRecord[]): ClusterLine => ({ tasks: rows.map((task) => taskRow(toTask(task))) });
  for (const { active } of all) yield* lines(active, tasks);
  for (const { unreachable } of all) yield* lines(unreachable, tasks);
  for (const { completed } of all) yield* lines(completed, tasks);
  yield lineText({ complete: true });
}

/** The limit keeps the line short after a failover of a large cluster, when all agents are missing for a moment. */
const maxMissing = 2_000;

export function missingLine(state: MasterState): ClusterLine {
  const listed = missingAgents(state).slice(0, maxMissing);
  return { missing: listed.map(({ id, sinceMs, hostname }) => [id, sinceMs, hostname]), removalPause: state.removalPause };
}

function* lines<T>(records: readonly T[], lineOf: (rows: readonly T[]) => ClusterLine): Generator<string, void, undefined> {
  for (let at = 0; at < records.length; at += rowsPerLine) yield lineText(lineOf(records.slice(at, at + rowsPerLine)));
}

function aboutMaster({ state: { masterInfo, flags, electedAtMs }, viewer }: Seen): About {
  const { id, hostname = "", port, version = "" } = masterInfo;
  return {
    id,
    leader: `${hostname}:${port}`,
    version,
    cluster: flags.cluster ?? "",
    electedMs: electedAtMs,
    lacks: viewer.lacks(),
  };
}

type Seen = Pick<ApiContext, "state" | "viewer">;

export function roleRows({ state: { quotas, weights }, viewer }: Seen): readonly RoleRow[] {
  const roles = [...new Set([...quotas.keys(), ...weights.keys()])].filter((role) => viewer.may("view_roles", role));
  return roles.map((role) => {
    const { guarantees, limits } = (viewer.may("get_quotas", role) ? quotas.get(role) : undefined) ?? {};
    return [role, weights.get(role) ?? 1, scalars(guarantees), scalars(limits)];
  });
}

function scalars(amounts: Readonly<Record<string, { readonly value: number }>> = {}): Scalars {
  return Object.fromEntries(Object.entries(amounts).map(([name, { value }]) => [name, value]));
}

export function machineRows({ state: { machines }, viewer }: Seen): readonly MachineRow[] {
  return viewer.may("get_maintenance_schedules") ? [...machines.values()].map(machineRow) : [];
}

/** Returns the line for a task event, or undefined for other events. {@link ClusterWatch} reports all other changes. */
export function eventLine({ task_added: added, task_updated: updated }: master.Event): string | undefined {
  if (added) return lineText({ tasks: [taskRow(added.task satisfies Task)] });
  if (!updated) return undefined;
  const { framework_id, status, state } = updated;
  return lineText({ taskStates: [taskStateRow(framework_id.value, status, state)] });
}
