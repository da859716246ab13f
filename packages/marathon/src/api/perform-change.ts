/** Changes are made one after the other. A long one takes several steps, between which everything else goes on; those after it wait. */
import { endOverdue } from "../deployments/roll-back.ts";
import type { Answer, ApiRequestEvent } from "../messages.ts";
import { runSlice, type Sliced } from "../slices.ts";
import { type Moment, setTimer, type Turn } from "../turn.ts";
import { errorAnswer } from "./answers.ts";
import type { ChangeState, Finish, OverdueDeployment } from "./change-state.ts";
import { findRoute, plainPath, withCommonHeaders } from "./find-route.ts";

/** Requests that wait behind a long one at most; more are refused. The longest takes seconds: nobody sends so many meanwhile in earnest. */
const maxWaiting = 1_000;

/** A write inside a step. It is answered when its turn has come and it is done. */
export function performWrite(changes: ChangeState, turn: Turn, event: ApiRequestEvent): void {
  if (!changes.underWay && changes.waiting.length === 0) return begin(changes, turn, event);
  if (changes.waiting.length < maxWaiting) changes.waiting.push(event);
  else
    reply(
      turn,
      event.requestId,
      errorAnswer(503, "tooManyRequests", "Too many changes are queued behind a change in progress; retry later"),
    );
}

/** A change of Marathon's own, which is never turned away. */
export function takeBackOverdue(changes: ChangeState, turn: Turn, deploymentId: string): void {
  changes.waiting.push({ kind: "deploymentOverdue", deploymentId });
  goOn(changes, turn);
}

/** The next slice of the change under way, or the beginning of the next change. */
export function continueChange(changes: ChangeState, turn: Turn): void {
  if (changes.underWay) return advance(changes, turn);
  const next = changes.waiting.shift();
  if (next) begin(changes, turn, next);
}

function begin(changes: ChangeState, turn: Turn, event: ApiRequestEvent | OverdueDeployment): void {
  if (event.kind === "deploymentOverdue") {
    changes.underWay = { work: overdueWork(turn, event) };
    return advance(changes, turn);
  }
  const found = findRoute(event.method, plainPath(event.path));
  const route = found.kind === "found" ? found.route : undefined;
  if (found.kind !== "found" || !route || "read" in route) {
    reply(turn, event.requestId, errorAnswer(404, "routeNotFound", `URI not found: ${event.path}`));
    return goOn(changes, turn);
  }
  if ("write" in route) {
    reply(turn, event.requestId, route.write(turn, found.params, event));
    return goOn(changes, turn);
  }
  changes.underWay = { requestId: event.requestId, work: route.change(turn, found.params, event) };
  advance(changes, turn);
}

function* overdueWork(now: Moment, { deploymentId }: OverdueDeployment): Sliced<Finish> {
  const end = yield* endOverdue(now, deploymentId);
  return {
    make(turn) {
      end(turn);
      return { status: 200 };
    },
  };
}

function advance(changes: ChangeState, turn: Turn): void {
  if (!changes.underWay) return;
  const { requestId, work } = changes.underWay;
  const done = runSlice(work);
  if (done) {
    changes.underWay = undefined;
    const answer = done.value.make(turn);
    if (requestId !== undefined) reply(turn, requestId, answer);
  }
  goOn(changes, turn);
}

function goOn({ underWay, waiting }: ChangeState, turn: Turn): void {
  if (underWay || waiting.length > 0) setTimer(turn, "change", turn.nowMs, { kind: "changeContinued" });
}

function reply(turn: Turn, requestId: string, answer: Answer): void {
  turn.effects.push({ kind: "reply", requestId, ...withCommonHeaders(turn.state, answer) });
}
