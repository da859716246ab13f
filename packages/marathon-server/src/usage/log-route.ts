/** GET /v2/logs, which merges the searches of all agents. */
import type { LogGap } from "@mesolite/api";
import { SlowPatternError } from "@mesolite/api/log-pattern";
import { errorMessage } from "@mesolite/base/error-message";
import { appIdOfTask, forbidden, forbiddenSandboxes, logScopeOf, viewOf } from "@mesolite/marathon";
import type { Handler } from "@mesolite/net";
import { type LineSource, parseLogQuery, searchAgent, sendLogLines } from "@mesolite/service";
import { errorResponse } from "../http/error-response.ts";
import { inSlices } from "../in-slices.ts";
import { masterTargets } from "./agent-addresses.ts";
import type { UsageRouteParts } from "./usage-routes.ts";

/** The agents search at the same time, but only this many connections are opened at once. */
const concurrency = 32;

export function logRoute(parts: UsageRouteParts): Handler {
  return async (request) => {
    const [state, caller, authorization] = [parts.state(), parts.caller(request), parts.authorization(request)];
    const query = parseLogQuery(request.query, Date.now());
    const refusal = forbiddenSandboxes(state, caller) ?? forbidden(state, caller, "view_apps", query.app);
    if (refusal) return errorResponse(403, "forbidden", refusal.message);
    const scope = await inSlices(logScopeOf(state, query.app, query.since ?? 0));
    if (!scope) return errorResponse(404, "appNotFound", `App '${query.app}' does not exist`);
    // The app may have run on agents that no longer have any of its tasks.
    const agents = (await masterTargets(state.masterUrl, authorization, ["agent"])).map(
      ({ labels: { agent_id = "", instance } }) => ({
        address: instance,
        host: scope.hosts.get(agent_id) ?? instance.replace(/:\d+$/, ""),
      }),
    );
    const canView = viewOf(state, caller);
    const isVisible = ({ taskId }: Pick<LogGap, "taskId">): boolean => taskId === undefined || canView(appIdOfTask(taskId));
    const matters = ({ reason, untilMs = 0 }: LogGap): boolean => reason !== "expired" || untilMs > scope.createdAtMs;

    return sendLogLines(request.response, query, { untilMs: query.until, isSingle: scope.isSingle }, ({ signal, onGap }) => {
      const registered = new Set(agents.map(({ host }) => host));
      for (const host of new Set(scope.hosts.values()))
        if (!registered.has(host))
          onGap({ reason: "unavailable", host, message: "the machine is down, or has left the cluster" });
      const lanes: Promise<unknown>[] = [];
      return agents.map(({ address, host }, index): LineSource => {
        const records = searchAgent(address, authorization, { ...query, framework_id: state.frameworkId ?? "", signal });
        const read: LineSource["next"] = async () => {
          try {
            const { value } = await records.next();
            for (const gap of value?.gaps ?? []) if (isVisible(gap) && matters(gap)) onGap(gap);
            return value && (value.lines ?? []).filter(isVisible);
          } catch (error) {
            if ((error as { code?: string }).code === "patternTooSlow") throw new SlowPatternError();
            return void onGap({ reason: "unavailable", host, message: errorMessage(error) });
          }
        };
        // The first record has no lines.
        const started = (lanes[index % concurrency] = Promise.resolve(lanes[index % concurrency]).then(read));
        return { next: () => started.then(read) };
      });
    });
  };
}
