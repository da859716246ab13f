/** The endpoints that report sampled usage. Each one lists only the tasks and apps whose containers the caller may view. */
import { type AgentUsage, type TaskUsage, type UsageHistory } from "@mesolite/api";
import { type ApiRequest, arrayParts, jsonReply, prometheusReply, prometheusText, textBody } from "@mesolite/http-api";
import { agentIdOf } from "../../state/agent-state.ts";
import type { SampleResult } from "../api-result.ts";
import type { ApiContext } from "../context.ts";
import { agentMetrics } from "../metrics.ts";
import { allocatedAmounts, amountsOf, oomKilledTasks, type TaskIdentity } from "./measured-tasks.ts";
import { taskMetricLines } from "./task-metrics.ts";
import { cpuSecondsOf, type SampledTask, totalUsed, type UsageSample } from "./usage-sample.ts";
import type { SeriesOwner } from "./usage-store.ts";

function visibleTo({ viewer }: ApiContext): (owner: Pick<TaskIdentity, "user" | "appId" | "scope">) => boolean {
  return ({ user, appId, scope = { appId } }) => viewer.may("view_containers", user, scope);
}

/** Handles GET /metrics/prometheus. */
export function prometheusView(_request: ApiRequest, context: ApiContext): SampleResult {
  const isVisible = visibleTo(context);
  function* lines({ tasks }: UsageSample): Generator<string> {
    yield prometheusText([...agentMetrics(context)].map(([name, value]) => [`mesos_${name}`, value] as const));
    yield* taskMetricLines(tasks.filter(isVisible), oomKilledTasks(context.state, context.nowMs).filter(isVisible));
  }
  return { kind: "sample", finish: (sample) => prometheusReply(textBody(lines(sample))) };
}

/** Handles GET /monitor/usage. */
export function currentUsageView({ query }: ApiRequest, context: ApiContext): SampleResult {
  const { state } = context;
  const agent = { agentId: agentIdOf(state) ?? "", hostname: state.info.hostname };
  const taskJson = ({ taskId, frameworkId, executorId, appId, allocated, used, usage }: SampledTask): string => {
    const task: TaskUsage = {
      taskId,
      frameworkId,
      executorId,
      appId,
      ...agent,
      allocated,
      used,
      cpuSeconds: cpuSecondsOf(usage),
    };
    return JSON.stringify(task);
  };
  function* parts(sample: UsageSample): Generator<string> {
    const summary: AgentUsage = {
      ...agent,
      sampledAtMs: sample.atMs,
      total: amountsOf(state.info.resources),
      allocated: allocatedAmounts(state),
      used: totalUsed(sample),
      taskCount: sample.tasks.length,
    };
    if (query.get("tasks") === "false") return yield JSON.stringify(summary);
    yield `${JSON.stringify(summary).slice(0, -1)},"tasks":`;
    yield* arrayParts(sample.tasks.filter(visibleTo(context)), taskJson);
    yield "}";
  }
  return { kind: "sample", finish: (sample) => jsonReply(textBody(parts(sample))) };
}

/** Handles GET /monitor/history. */
export function usageHistoryView({ query }: ApiRequest, context: ApiContext): SampleResult {
  const [appId, frameworkId] = [query.get("app_id"), query.get("framework_id")];
  const selects = (owner: SeriesOwner): boolean =>
    owner.appId === appId && owner.frameworkId === (frameworkId ?? owner.frameworkId) && visibleTo(context)(owner);
  const finish: SampleResult["finish"] = (sample, stores) => {
    const store = stores[query.get("period") === "month" ? "month" : "day"];
    const untilMs = Math.max(context.nowMs, sample.atMs);
    const points = store.points(untilMs, appId === undefined ? undefined : selects);
    const traffic = store.traffic(untilMs, (owner) => owner.appId === appId && visibleTo(context)(owner));
    return jsonReply(
      JSON.stringify({ stepMs: store.stepMs, untilMs, points, ...(traffic.length > 0 && { traffic }) } satisfies UsageHistory),
    );
  };
  return { kind: "sample", finish };
}
