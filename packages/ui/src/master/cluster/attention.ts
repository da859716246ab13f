import type { FrameworkNotices, Notice } from "@mesolite/master";
import type { Agent, Cluster, LostAgent } from "./cluster.ts";
import { withoutContainer } from "./task-name.ts";

/** A problem that needs an operator's attention. The kinds are listed from most to least severe. */
export type Attention =
  | { readonly kind: "removalsPaused"; readonly pause: NonNullable<Cluster["removalPause"]> }
  | { readonly kind: "missing" | "unreachable"; readonly agent: LostAgent; readonly tasks: number }
  | { readonly kind: "disconnected"; readonly agent: Agent; readonly tasks: number }
  | { readonly kind: "notice"; readonly notice: Notice; readonly webUi: string }
  | ({ readonly kind: "unhealthy" | "failing" } & TasksOfName)
  | { readonly kind: "frameworkAway"; readonly id: string; readonly name: string }
  | { readonly kind: "draining" | "drained"; readonly agent: Agent; readonly tasks: number }
  | {
      readonly kind: "held";
      readonly frameworkId: string;
      readonly name: string;
      readonly cpus: number;
      readonly sinceMs: number;
    };

interface TasksOfName {
  readonly name: string;
  readonly tasks: number;
}

/**
 * How long an unreachable agent is reported as a problem. After this time, the agent has probably been replaced, or the operator
 * already knows about the problem.
 */
const recentMs = 24 * 3_600_000;
/**
 * An offer that a framework holds for longer than this is reported as a problem, because other frameworks have to wait for the
 * resources. Frameworks normally respond within seconds.
 */
const longHeldMs = 60_000;
/**
 * How long a failed task is reported as a problem. After this time, the task has probably been replaced, or the operator already
 * knows about the failure.
 */
const failedMs = 10 * 60_000;
/**
 * Tasks with the same name are reported as a problem if they fail at least this many times within `failedMs`. An occasional
 * failure is normal.
 */
const minFailures = 3;

/** @param reports the problems that Marathon has reported to the master */
export function attention(cluster: Cluster, nowMs: number, reports: readonly FrameworkNotices[] = []): readonly Attention[] {
  const onAgent = new Map<string, number>();
  const unhealthy = new Map<string, TasksOfName>();
  const failing = new Map<string, TasksOfName>();
  const { tasks, agents, frameworks } = cluster;
  for (const [row, state] of tasks.state.entries()) {
    if (state === "TASK_RUNNING" && tasks.health[row] === 0) count(unhealthy, tasks, row);
    if ((state === "TASK_FAILED" || state === "TASK_ERROR") && (tasks.sinceMs[row] ?? 0) > nowMs - failedMs)
      count(failing, tasks, row);
    if (state === "TASK_RUNNING" || state === "TASK_UNREACHABLE" || state === "TASK_KILLING")
      onAgent.set(tasks.agentId[row] ?? "", (onAgent.get(tasks.agentId[row] ?? "") ?? 0) + 1);
  }
  const notices = reports.flatMap(({ frameworkId, notices: own }) =>
    own.map((notice) => ({ kind: "notice" as const, notice, webUi: frameworks.get(frameworkId)?.webUi ?? "" })),
  );
  // Marathon's notice about an app replaces the line about its tasks.
  const noticed = new Set(notices.map(({ notice }) => notice.id));
  for (const sums of [unhealthy, failing])
    for (const name of sums.keys()) if (noticed.has(withoutContainer(name))) sums.delete(name);
  const all = [...agents.values()].filter(({ id }) => !cluster.missing.has(id));
  const ofState = (state: Agent["state"]) =>
    all.filter((agent) => agent.state === state).map((agent) => ({ agent, tasks: onAgent.get(agent.id) ?? 0 }));
  return [
    ...(cluster.removalPause ? [{ kind: "removalsPaused" as const, pause: cluster.removalPause }] : []),
    ...[...cluster.missing.values()].map((agent) => ({ kind: "missing" as const, agent, tasks: onAgent.get(agent.id) ?? 0 })),
    ...cluster.unreachable
      .filter(({ sinceMs }) => sinceMs > nowMs - recentMs)
      .map((agent) => ({ kind: "unreachable" as const, agent, tasks: onAgent.get(agent.id) ?? 0 })),
    ...ofState("disconnected").map((item) => ({ kind: "disconnected" as const, ...item })),
    ...notices,
    ...[...unhealthy.values()].map((item) => ({ kind: "unhealthy" as const, ...item })),
    ...[...failing.values()].filter((item) => item.tasks >= minFailures).map((item) => ({ kind: "failing" as const, ...item })),
    ...[...frameworks.values()]
      .filter(({ state }) => state === "disconnected" || state === "recovered")
      .map(({ id, name }) => ({ kind: "frameworkAway" as const, id, name })),
    ...longHeld(cluster, nowMs),
    ...ofState("draining").map((item) => ({ kind: "draining" as const, ...item })),
    ...ofState("drained").map((item) => ({ kind: "drained" as const, ...item })),
  ];
}

function count(sums: Map<string, TasksOfName>, tasks: Cluster["tasks"], row: number): void {
  const name = tasks.name[row] ?? "";
  sums.set(name, { name, tasks: (sums.get(name)?.tasks ?? 0) + 1 });
}

function longHeld({ offers, frameworks }: Cluster, nowMs: number): readonly Extract<Attention, { kind: "held" }>[] {
  const held = new Map<string, { cpus: number; sinceMs: number }>();
  for (const { frameworkId, sinceMs, amounts } of offers.values()) {
    if (sinceMs > nowMs - longHeldMs) continue;
    const known = held.get(frameworkId) ?? { cpus: 0, sinceMs };
    held.set(frameworkId, { cpus: known.cpus + amounts.cpus, sinceMs: Math.min(known.sinceMs, sinceMs) });
  }
  return [...held].map(([frameworkId, item]) => ({
    kind: "held",
    frameworkId,
    name: frameworks.get(frameworkId)?.name ?? frameworkId,
    ...item,
  }));
}
