import type { Tasks } from "./tasks.ts";

/** A state transition of a task, an agent or a framework. */
export interface ClusterEvent {
  readonly atMs: number;
  readonly subject: "task" | "agent" | "framework";
  readonly id: string;
  readonly name: string;
  readonly state: string;
  readonly message?: string;
  /** Set only for a task. */
  readonly frameworkId?: string;
}

interface EventLog {
  readonly events: ClusterEvent[];
  readonly isComplete: boolean;
  readonly revisions: { events: number };
}

interface Agent {
  readonly id: string;
  readonly host: string;
  readonly state: string;
  readonly sinceMs: number;
}

interface Framework {
  readonly id: string;
  readonly name: string;
  readonly state: string;
  readonly sinceMs: number;
  readonly endedMs: number;
}

interface Tables {
  readonly tasks: Tasks;
  readonly agents: ReadonlyMap<string, Agent>;
  readonly frameworks: ReadonlyMap<string, Framework>;
}

/** The maximum number of events to keep. The oldest are dropped. */
const maxEvents = 5_000;
/** The maximum number of events from before the page was opened. */
const maxPastEvents = 500;

/** Records an event. Ignored until the initial snapshot is complete, because the snapshot describes the past. */
export function addEvent(cluster: EventLog, event: Omit<ClusterEvent, "atMs">, atMs = Date.now()): void {
  if (!cluster.isComplete) return;
  cluster.events.push({ ...event, atMs });
  if (cluster.events.length > maxEvents * 1.2) cluster.events.splice(0, cluster.events.length - maxEvents);
  cluster.revisions.events++;
}

/**
 * Derives the most recent events from the snapshot, using the time at which each task, agent and framework entered its state.
 * Sorted oldest first.
 */
export function pastEvents({ tasks, agents, frameworks }: Tables): readonly ClusterEvent[] {
  const events: ClusterEvent[] = [];
  for (const row of newest(tasks.sinceMs, maxPastEvents)) {
    const [id, name, state, message, frameworkId] = [tasks.id, tasks.name, tasks.state, tasks.message, tasks.frameworkId].map(
      (column) => column[row] ?? "",
    ) as [string, string, string, string, string];
    events.push({ atMs: tasks.sinceMs[row] ?? 0, subject: "task", id, name, state, message, frameworkId });
  }
  for (const { id, host, state, sinceMs } of agents.values())
    events.push({ atMs: sinceMs, subject: "agent", id, name: host, state });
  for (const { id, name, state, sinceMs, endedMs } of frameworks.values())
    events.push({ atMs: endedMs || sinceMs, subject: "framework", id, name, state });
  return events
    .filter(({ atMs }) => atMs > 0)
    .sort((a, b) => a.atMs - b.atMs)
    .slice(-maxPastEvents);
}

/** Returns the rows with the highest values, without sorting all of them. */
function newest(values: readonly number[], limit: number): readonly number[] {
  let rows: number[] = [];
  let threshold = 0;
  const cut = (): void => {
    rows = rows.sort((a, b) => (values[b] ?? 0) - (values[a] ?? 0)).slice(0, limit);
    if (rows.length === limit) threshold = values[rows.at(-1) ?? 0] ?? 0;
  };
  for (const [row, value] of values.entries()) {
    if (value <= threshold) continue;
    rows.push(row);
    if (rows.length >= 4 * limit) cut();
  }
  cut();
  return rows;
}
