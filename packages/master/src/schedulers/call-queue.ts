import { continueAccept } from "../accept/apply-accept.ts";
import { enqueueJob } from "../outbox/job-queue.ts";
import type { DriverCalled, SchedulerCalled } from "../protocol/inbound.ts";
import { schedulerCallProblem } from "../protocol/validate-call.ts";
import type { AcceptQueue } from "../state/accept.ts";
import type { JobOf } from "../state/job.ts";
import type { Turn } from "../turn.ts";
import { replyToCall, performCall } from "./perform-call.ts";

// An ACCEPT call passes through four stages. First, this queue defers the call while an earlier ACCEPT is still in progress. Then
// `acceptOffers` consumes the offers, and `applyAccept` splits the operations into slices. Finally, the code in
// accept/operations/ applies each operation.

/**
 * Handles any scheduler call other than SUBSCRIBE. If the framework has a large ACCEPT in progress, the call is queued until the
 * ACCEPT finishes. Otherwise, a KILL could be handled before its task is launched.
 */
export function handleSchedulerCall(turn: Turn, event: SchedulerCalled | DriverCalled): void {
  const { call } = event;
  const invalid = schedulerCallProblem(call);
  if (invalid !== undefined) return replyToCall(turn, event, 400, `Failed to validate scheduler::Call: ${invalid}`);
  const frameworkId = call.framework_id?.value ?? "";
  const accepting = turn.state.accepting.get(frameworkId);
  // Do not queue a call from a scheduler driver that does not own the framework. It is rejected immediately, so that it cannot
  // delay the framework's own calls.
  if (!accepting || (event.kind === "driverCall" && turn.state.frameworksByPid.get(event.pid) !== frameworkId)) {
    performCall(turn, event);
    return scheduleNext(turn, frameworkId);
  }
  if (accepting.waiting.length < maxWaiting) accepting.waiting.push(event);
  else replyToCall(turn, event, 503, "Too many calls from this framework are queued behind a large ACCEPT call; retry later");
}

/**
 * The maximum number of calls queued per framework. It equals the HTTP server's limit on pending requests. The queue needs its
 * own limit, because the HTTP server stops counting a request when its client disconnects.
 */
const maxWaiting = 10_000;

/** Runs the next slice of a framework's ACCEPT, or the next call queued behind it. */
export function continueAccepting(turn: Turn, { frameworkId }: JobOf<"accept">): void {
  const { accepting, frameworks } = turn.state;
  const found = accepting.get(frameworkId);
  if (!found) return;
  if (found.underWay) found.underWay = continueAccept(turn, frameworks.get(frameworkId), found.underWay);
  else performNext(turn, found);
  scheduleNext(turn, frameworkId);
}

function performNext(turn: Turn, { waiting }: AcceptQueue): void {
  const next = waiting.shift();
  if (next) performCall(turn, next);
}

function scheduleNext(turn: Turn, frameworkId: string): void {
  const { accepting } = turn.state;
  const found = accepting.get(frameworkId);
  if (!found) return;
  if (found.underWay || found.waiting.length > 0) enqueueJob(turn, { kind: "accept", frameworkId });
  else accepting.delete(frameworkId);
}
