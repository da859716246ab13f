import { continueAccept } from "../accept/apply-accept.ts";
import { enqueueJob } from "../outbox/job-queue.ts";
import type { DriverCalled, SchedulerCalled } from "../protocol/inbound.ts";
import { schedulerCallProblem } from "../protocol/validate-call.ts";
import type { AcceptQueue } from "../state/accept.ts";
import type { JobOf } from "../state/job.ts";
import type { Turn } from "../turn.ts";
import { answerCall, performCall } from "./perform-call.ts";

// The way of an ACCEPT: this queue, which holds back the calls behind one that takes several steps; `acceptOffers`, which uses its offers up;
// `applyAccept`, a slice of its operations at a time; then the operations themselves, in offer-operations/.

/** Any scheduler call but SUBSCRIBE. One that comes while an ACCEPT of its framework takes several steps waits for it: a KILL finds its task. */
export function handleSchedulerCall(turn: Turn, event: SchedulerCalled | DriverCalled): void {
  const { call } = event;
  const invalid = schedulerCallProblem(call);
  if (invalid !== undefined) return answerCall(turn, event, 400, `Failed to validate scheduler::Call: ${invalid}`);
  const frameworkId = call.framework_id?.value ?? "";
  const accepting = turn.state.accepting.get(frameworkId);
  // A stranger's calls are refused at once: those that wait would hold back the framework's own.
  if (!accepting || (event.kind === "driverCall" && turn.state.frameworksByPid.get(event.pid) !== frameworkId)) {
    performCall(turn, event);
    return goOn(turn, frameworkId);
  }
  if (accepting.waiting.length < maxWaiting) accepting.waiting.push(event);
  else answerCall(turn, event, 503, "Too many calls from this framework are queued behind a large ACCEPT call; retry later");
}

/** As many as a driver lets wait for their answers; it does not count those whose clients have gone. */
const maxWaiting = 10_000;

/** The next slice of a framework's ACCEPT, or the next call that waits behind it. */
export function continueAccepting(turn: Turn, { frameworkId }: JobOf<"accept">): void {
  const { accepting, frameworks } = turn.state;
  const found = accepting.get(frameworkId);
  if (!found) return;
  if (found.underWay) found.underWay = continueAccept(turn, frameworks.get(frameworkId), found.underWay);
  else performNext(turn, found);
  goOn(turn, frameworkId);
}

function performNext(turn: Turn, { waiting }: AcceptQueue): void {
  const next = waiting.shift();
  if (next) performCall(turn, next);
}

function goOn(turn: Turn, frameworkId: string): void {
  const { accepting } = turn.state;
  const found = accepting.get(frameworkId);
  if (!found) return;
  if (found.underWay || found.waiting.length > 0) enqueueJob(turn, { kind: "accept", frameworkId });
  else accepting.delete(frameworkId);
}
