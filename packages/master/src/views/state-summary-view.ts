import { arrayParts, quote, quoteAll } from "@mesolite/http-api";
import type { TaskState } from "@mesolite/wire";
import { type FrameworkSnapshot, snapshotCluster } from "../snapshots/cluster-snapshot.ts";
import type { TaskRecord } from "../state/index.ts";
import type { ApiContext } from "./context.ts";
import { agentMembers } from "./json/agent-json.ts";
import { frameworkSummaryMembers, usedTotals } from "./json/framework-json.ts";

/** The task states that the summary counts, in output order. States that are newer than this endpoint in Mesos are not counted. */
const countedStates = [
  "TASK_STAGING",
  "TASK_STARTING",
  "TASK_RUNNING",
  "TASK_KILLING",
  "TASK_FINISHED",
  "TASK_KILLED",
  "TASK_FAILED",
  "TASK_LOST",
  "TASK_ERROR",
  "TASK_UNREACHABLE",
] as const satisfies readonly TaskState[];

interface Summary {
  readonly counts: Map<TaskState, number>;
  /** In an agent's summary, the IDs of its frameworks. In a framework's summary, the IDs of its agents. */
  readonly others: Set<string>;
}

interface Summaries {
  readonly byAgent: Map<string, Summary>;
  readonly byFramework: Map<string, Summary>;
}

/** GET /state-summary: like `/state`, but with task counts instead of tasks. Completed frameworks are excluded. */
export function stateSummaryParts(context: ApiContext): Generator<string, void, undefined> {
  const { agents, frameworks } = snapshotCluster(context.state, context.viewer);
  const cluster = context.flags.get("cluster");
  const hostname = quote(context.state.masterInfo.hostname ?? "");
  return (function* () {
    const summaries: Summaries = { byAgent: new Map(), byFramework: new Map() };
    for (const framework of frameworks) {
      yield* countFramework(framework, summaries);
    }
    yield `{"hostname":${hostname}${cluster === undefined ? "" : `,"cluster":${quote(cluster)}`},"slaves":`;
    yield* arrayParts(
      agents,
      (agent) => `{${agentMembers(agent, context.viewer)},${summaryMembers(summaries.byAgent.get(agent.id), "framework_ids")}}`,
    );
    yield ',"frameworks":';
    let separator = "[";
    for (const framework of frameworks) {
      const used = yield* usedTotals(framework);
      const summary = summaries.byFramework.get(framework.framework.id);
      yield `${separator}{${frameworkSummaryMembers(framework, used)},${summaryMembers(summary, "slave_ids")}}`;
      separator = ",";
    }
    yield separator === "[" ? "[]}" : "]}";
  })();
}

/** The number of tasks to count between two yields, which takes well under a millisecond. */
const tasksPerPause = 1_000;

/** Yields only empty chunks, to let other work run. */
function* countFramework(snapshot: FrameworkSnapshot, summaries: Summaries): Generator<string, void, undefined> {
  const ofFramework = summaryOf(summaries.byFramework, snapshot.framework.id);
  yield "";
  let counted = 0;
  for (const tasks of [snapshot.active, snapshot.unreachable, snapshot.completed]) {
    for (const task of tasks) {
      count(ofFramework, task, task.agentId);
      count(summaryOf(summaries.byAgent, task.agentId), task, task.frameworkId);
      if (++counted % tasksPerPause === 0) yield "";
    }
  }
}

function summaryOf(summaries: Map<string, Summary>, id: string): Summary {
  const known = summaries.get(id);
  if (known !== undefined) return known;
  const fresh: Summary = { counts: new Map(), others: new Set() };
  summaries.set(id, fresh);
  return fresh;
}

function count(summary: Summary, task: TaskRecord, other: string): void {
  summary.counts.set(task.state, (summary.counts.get(task.state) ?? 0) + 1);
  summary.others.add(other);
}

function summaryMembers(summary: Summary | undefined, othersName: string): string {
  const counts = countedStates.map((state) => `"${state}":${summary?.counts.get(state) ?? 0}`);
  return `${counts.join(",")},"${othersName}":${quoteAll(summary?.others ?? [])}`;
}
