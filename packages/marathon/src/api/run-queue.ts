import { type QueuedRun, runQueueLimits } from "@mesolite/api";
import { isUnblocked } from "../launch-queue/launchable-apps.ts";
import { driversAhead, inQueueOrder } from "../launch-queue/run-order.ts";
import { clusterCapacity, instanceAmounts } from "../matching/agent-capacity.ts";
import { type ActiveRun, settledRanksOf } from "../model/job-run.ts";
import { unavailableSecrets } from "../model/stored-secret.ts";
import { needsContent } from "../runspec/stored-images.ts";
import { viewOf } from "../permissions/permissions.ts";
import { jobPath } from "../runspec/job/run-spec.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { delayLeftMs } from "../scaling/launch-backoff.ts";
import type { ReadContext } from "../turn.ts";
import type { Read } from "./request.ts";
import { errorResponse } from "./responses.ts";

/** The number of runs or agents to examine before other work may run. */
const checksPerSlice = 1_000;

interface Entry {
  readonly active: ActiveRun;
  readonly position?: number;
}

/** Lists the active runs. The head of every role's queue comes first, so that a limit does not hide a role behind a backlog. */
export const getRunQueue: Read = (state, _params, request, nowMs) => {
  const limit = Number(request.query["limit"]?.[0] ?? runQueueLimits.default);
  if (!Number.isInteger(limit) || limit < 1 || limit > runQueueLimits.max)
    return errorResponse(400, "invalidParameter", `limit must be a whole number from 1 to ${runQueueLimits.max}`);
  const lengths = new Map<string, number>();
  const waiting: Required<Entry>[] = [];
  const others: Entry[] = [];
  for (const active of inQueueOrder(state, [...state.jobs.runs.all()])) {
    const { id, role } = active.spec;
    if (active.run.ends || !state.queue.get(id)?.scheduled) others.push({ active });
    else {
      const position = (lengths.get(role) ?? 0) + 1;
      lengths.set(role, position);
      waiting.push({ active, position });
    }
  }
  const entries = [...waiting.sort((a, b) => a.position - b.position), ...others];
  return { status: 200, body: queuePieces({ state, nowMs }, entries, viewOf(state, request), limit) };
};

/** An empty piece lets the server do other work. */
function* queuePieces(
  now: ReadContext,
  entries: readonly Entry[],
  canView: (id: string) => boolean,
  limit: number,
): Generator<string> {
  const capacities = new Map<string, number>();
  let [visible, restricted, checks] = [0, 0, 0];
  const fitsCluster = ({ run, spec }: ActiveRun): boolean => {
    const shape = JSON.stringify([instanceAmounts(spec), spec.constraints, spec.container?.type]);
    if (!capacities.has(shape)) checks += now.state.agents.byId.size;
    const capacity = capacities.get(shape) ?? clusterCapacity(now.state.agents, spec, now.state.homeRegion) ?? Infinity;
    capacities.set(shape, capacity);
    return capacity >= (run.job.gang ? spec.instances : 1);
  };
  yield '{"runs":[';
  for (const entry of entries) {
    const isWaiting = entry.position !== undefined;
    if (!canView(jobPath(entry.active.run.job.id))) restricted += Number(isWaiting);
    else if (++visible <= limit) {
      const reason = isWaiting ? reasonOf(now, entry, fitsCluster(entry.active)) : undefined;
      yield `${visible > 1 ? "," : ""}${JSON.stringify(entryJson(entry, reason))}`;
    }
    if (++checks < checksPerSlice) continue;
    checks = 0;
    yield "";
  }
  yield `],"omitted":${Math.max(0, visible - limit)},"restricted":${restricted}}`;
}

function reasonOf(now: ReadContext, { active: { run, spec }, position }: Entry, fitsCluster: boolean): QueuedRun["reason"] {
  const { state, nowMs } = now;
  if (!state.isSubscribed) return "notConnected";
  if (unavailableSecrets(state, spec)) return "secrets";
  if (needsContent(spec, state.config.restoringContent)) return "content";
  if (delayLeftMs(state.queue.get(spec.id), spec, nowMs) > 0) return "backoff";
  if (fitsCluster && driversAhead(state, { run, spec }) > 0) return "drivers";
  if (!fitsCluster && run.job.run.framework) return "noAgent";
  if (!isUnblocked(now, spec)) return "ranksStopping";
  if (!fitsCluster) return "noAgent";
  return position === 1 ? "resources" : "behind";
}

function entryJson({ active: { run, spec }, position }: Entry, reason: QueuedRun["reason"]): QueuedRun {
  return {
    id: run.id,
    jobId: run.job.id,
    role: spec.role,
    owner: run.owner,
    state: run.ends ? "stopping" : position === undefined ? "running" : "waiting",
    position,
    priority: run.job.priority ?? 0,
    createdAt: timestampOf(run.createdAtMs),
    tasks: (run.job.parallelism ?? 1) - settledRanksOf(run).length,
    needs: instanceAmounts(spec),
    reason,
  };
}
