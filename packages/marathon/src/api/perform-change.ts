/**
 * Applies changes one at a time. A long change is split into slices, so that other events can be handled in between. Later
 * changes wait in a queue.
 */
import { isWithinShare } from "@mesolite/base";
import { extendDeadline } from "../deployments/deployment-timers.ts";
import { failedAppOf, prepareFailure } from "../deployments/fail-deployment.ts";
import type { ApiResponse, ApiRequestEvent } from "../messages.ts";
import { viewOf } from "../permissions/permissions.ts";
import { prepareExpiry } from "../releases/expire-project.ts";
import { prepareIsolation } from "../releases/isolate-release.ts";
import { runSlice, type Sliced } from "../slices.ts";
import { clearTimer, type ReadContext, setTimer, type Turn } from "../turn.ts";
import { pollReservations } from "../volumes/poll-reservations.ts";
import { errorResponse, flag } from "./responses.ts";
import type { ChangeState, PreparedChange, OwnChange } from "./change-state.ts";
import { findRoute, normalizePath, withCommonHeaders } from "./find-route.ts";
import { labelWarnings, warningHeader } from "./warning-header.ts";
import { findObjections, refusalOf } from "../objections/find-objections.ts";
import { refused } from "./change-responses.ts";

/**
 * The maximum number of requests of one principal that may wait behind a long change. Further requests are rejected. The longest change takes only
 * seconds, and legitimate clients do not send this many requests in that time.
 */
const maxWaiting = 1_000;

/** Starts or queues a write request. The response is sent once the write has been performed. */
export function performWrite(changes: ChangeState, turn: Turn, event: ApiRequestEvent): void {
  if (!changes.inProgress && changes.waiting.length === 0) return begin(changes, turn, event);
  const { waiting } = changes;
  const isOwn = (one: ChangeState["waiting"][number]): boolean => one.kind === "apiRequest" && one.principal === event.principal;
  const [own, last] = [waiting.filter(isOwn).length, waiting.findLastIndex(isOwn)];
  if (isWithinShare(own, waiting.length, maxWaiting)) waiting.splice(Math.max(last + 1, placeInTurn(waiting, own)), 0, event);
  else
    reply(
      turn,
      event.requestId,
      errorResponse(503, "tooManyRequests", "Too many changes are queued behind a change in progress; retry later"),
    );
}

/** The principals take turns, so a request goes before the first one whose principal has more than `ahead` before it. */
function placeInTurn(waiting: ChangeState["waiting"], ahead: number): number {
  const counts = new Map<string | undefined, number>();
  const index = waiting.findIndex((one) => {
    if (one.kind !== "apiRequest") return false;
    const round = counts.get(one.principal) ?? 0;
    counts.set(one.principal, round + 1);
    return round > ahead;
  });
  return index === -1 ? waiting.length : index;
}

/** Queues the rollback of a failed or overdue deployment. */
export function rollBackOverdue(changes: ChangeState, turn: Turn, deploymentId: string): void {
  if (!failedAppOf(turn.state, deploymentId) && extendDeadline(turn, deploymentId)) return;
  queueChange(changes, turn, { kind: "deploymentOverdue", deploymentId });
}

/** Marathon initiates this change, so the queue limit does not apply. */
export function queueChange(changes: ChangeState, turn: Turn, change: OwnChange): void {
  changes.waiting.push(change);
  scheduleNextStep(changes, turn);
}

/** Runs the next slice of the change in progress, or starts the next change. */
export function continueChange(changes: ChangeState, turn: Turn): void {
  if (changes.inProgress) return advance(changes, turn);
  const next = changes.waiting.shift();
  if (next) begin(changes, turn, next);
}

function begin(changes: ChangeState, turn: Turn, event: ApiRequestEvent | OwnChange): void {
  if (event.kind !== "apiRequest") {
    changes.inProgress = { work: ownWork(turn, event) };
    return advance(changes, turn);
  }
  const found = findRoute(event.method, normalizePath(event.path));
  const route = found.kind === "found" ? found.route : undefined;
  if (found.kind !== "found" || !route || "read" in route) {
    reply(turn, event.requestId, errorResponse(404, "routeNotFound", `URI not found: ${event.path}`));
    return scheduleNextStep(changes, turn);
  }
  if ("write" in route) {
    if (mayAwaitAgents(changes, turn, event) && route.needsAgentList?.(turn.state, found.params, event))
      awaitAgents(changes, turn, event);
    else if (route.preview && flag(event.query, "dryRun"))
      reply(turn, event.requestId, route.preview(turn.state, found.params, event, turn.nowMs));
    else
      reply(
        turn,
        event.requestId,
        turn.onBehalfOf(event.principal, () => route.write(turn, found.params, event)),
      );
    return scheduleNextStep(changes, turn);
  }
  changes.inProgress = {
    requestId: event.requestId,
    principal: event.principal,
    work: withLabelWarnings(turn, event, enforcing(turn, event, route.change(turn, found.params, event))),
  };
  advance(changes, turn);
}

/** How long a request waits for the master's agent list. After that, it is decided with the agents that Marathon knows. */
const agentListTimeoutMs = 3_000;

function mayAwaitAgents(changes: ChangeState, { state }: Turn, event: ApiRequestEvent): boolean {
  return state.isSubscribed && !changes.resumed.has(event) && changes.awaitingAgents.length < maxWaiting;
}

/** Defers a request until the master has listed its agents. Other requests do not wait for it. */
function awaitAgents(changes: ChangeState, turn: Turn, event: ApiRequestEvent): void {
  if (changes.awaitingAgents.push(event) > 1) return;
  pollReservations(turn);
  setTimer(turn, "agent-list", turn.nowMs + agentListTimeoutMs, { kind: "agentListOverdue" });
}

/** Queues the requests that were waiting for the master's agent list. */
export function resumeAfterAgentList(changes: ChangeState, turn: Turn): void {
  if (changes.awaitingAgents.length === 0) return;
  clearTimer(turn, "agent-list");
  for (const event of changes.awaitingAgents.splice(0)) {
    changes.resumed.add(event);
    changes.waiting.push(event);
  }
  scheduleNextStep(changes, turn);
}

/** Checks the objections again, because another change may have been committed since the dry run. */
function* enforcing({ state }: ReadContext, request: ApiRequestEvent, work: Sliced<PreparedChange>): Sliced<PreparedChange> {
  const prepared = yield* work;
  const { update, projects = new Map() } = prepared;
  if (!update?.ok || !flag(request.query, "enforce")) return prepared;
  const objections = yield* findObjections({
    state,
    update: update.value,
    projects,
    canView: viewOf(state, request),
    uploadChecks: request.uploadChecks,
  });
  const refusal = refusalOf(objections, request.query);
  return refusal ? refused(refusal) : prepared;
}

/** Adds warnings about ignored labels to the response of a successful change. */
function* withLabelWarnings(now: ReadContext, request: ApiRequestEvent, work: Sliced<PreparedChange>): Sliced<PreparedChange> {
  const prepared = yield* work;
  const { update, make } = prepared;
  const warnings = update?.ok ? yield* labelWarnings(update.value.deployment.plan.change, viewOf(now.state, request)) : [];
  if (warnings.length === 0) return prepared;
  const header = warningHeader([...(request.unknownFields ?? []), ...warnings]);
  return {
    update,
    make: (turn) => {
      const response = make(turn);
      return response.status < 300 ? { ...response, headers: { ...response.headers, ...header } } : response;
    },
  };
}

function* ownWork(now: ReadContext, change: OwnChange): Sliced<PreparedChange> {
  const end = yield* change.kind === "expiryDue"
    ? prepareExpiry(now, change.id)
    : (change.kind === "isolationDue" ? prepareIsolation : prepareFailure)(now, change.deploymentId);
  return {
    make(turn) {
      end(turn);
      return { status: 200 };
    },
  };
}

function advance(changes: ChangeState, turn: Turn): void {
  if (!changes.inProgress) return;
  const { requestId, principal, work } = changes.inProgress;
  const done = runSlice(work);
  if (done) {
    changes.inProgress = undefined;
    const response = turn.onBehalfOf(principal, () => done.value.make(turn));
    if (requestId !== undefined) reply(turn, requestId, response);
  }
  scheduleNextStep(changes, turn);
}

function scheduleNextStep({ inProgress, waiting }: ChangeState, turn: Turn): void {
  if (inProgress || waiting.length > 0) setTimer(turn, "change", turn.nowMs, { kind: "changeContinued" });
}

function reply(turn: Turn, requestId: string, response: ApiResponse): void {
  turn.effects.push({ kind: "reply", requestId, ...withCommonHeaders(turn.state, response) });
}
