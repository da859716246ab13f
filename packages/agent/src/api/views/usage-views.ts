import { type ApiRequest, type HttpReply, jsonOrJsonp, quote, quoteAll } from "@mesolite/http-api";
import type { ExecutorView } from "../executor-view.ts";
import type { UsageResult } from "../api-result.ts";
import type { ApiContext } from "../context.ts";
import { measurable, resourceStatistics, statisticsJson, statusJson } from "../usage.ts";

type Write = (executor: ExecutorView, statistics: string) => string;

function usageView(write: Write) {
  return ({ query }: ApiRequest, context: ApiContext): UsageResult => {
    const wanted = query.get("container_id");
    const executors = measurable(context).filter(({ containerId }) => wanted === undefined || wanted === containerId);
    const finish: UsageResult["finish"] = (usages): HttpReply => {
      const one = (executor: ExecutorView): string =>
        write(executor, statisticsJson(resourceStatistics(executor, usages.get(executor.containerId), context.nowMs)));
      return jsonOrJsonp(`[${executors.map(one).join(",")}]`, query.get("jsonp"));
    };
    return { kind: "usage", containerIds: executors.map(({ containerId }) => containerId), finish };
  };
}

function executorMembers({ executorId, name, frameworkId, source }: ExecutorView): string {
  return `"executor_id":${quote(executorId)},"executor_name":${quote(name)},"framework_id":${quote(frameworkId)},"source":${quote(source)}`;
}

function gpusMember({ gpus }: ExecutorView): string {
  return gpus.length === 0 ? "" : `,"gpus":${quoteAll(gpus)}`;
}

/** Handles GET /monitor/statistics. */
export const statisticsView = usageView((executor, statistics) => `{${executorMembers(executor)},"statistics":${statistics}}`);

/** Handles GET /containers, optionally filtered by `?container_id=`. */
export const containersView = usageView(
  (executor, statistics) =>
    `{"container_id":${quote(executor.containerId)},${executorMembers(executor)}${gpusMember(executor)},"statistics":${statistics},"status":${statusJson(executor)}}`,
);
