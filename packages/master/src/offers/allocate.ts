import { enqueueJob } from "../outbox/job-queue.ts";
import { sliceOf } from "../state/flags.ts";
import { setTimer, type Turn } from "../turn.ts";
import { makeOffers } from "./create-offers.ts";
import { sendInverseOffers } from "./inverse-offers.ts";

/**
 * How long an urgent allocation run is delayed to collect further changes. Freed resources must be offered again within 20 ms,
 * and a delay of a few milliseconds lets a burst of updates share one run.
 */
const coalesceMs = 5;

/** Called after every event. Schedules an allocation run if there is work that should not wait for the next periodic run. */
export function scheduleAllocation(turn: Turn): void {
  if (turn.state.allocationScheduled || !turn.allocator.hasUrgentWork) return;
  turn.state.allocationScheduled = true;
  setTimer(turn, coalesceMs, { kind: "allocationDue", batch: false });
}

/**
 * The amount of work in one slice of an allocation run; see the allocator's `maxEvaluations`. This value allows at most 200
 * agents per slice. A slice takes about 6 ms, including the creation of offers.
 */
const evaluationsPerSlice = 4_000;

/**
 * Starts an allocation run: either the periodic (batch) run every --allocation_interval, or an urgent run. A long run is split
 * into slices so that other events can be processed. A run that becomes due in the meantime starts after the current run
 * finishes.
 */
export function runAllocation(turn: Turn, batch: boolean): void {
  const { state, allocator } = turn;
  if (batch) {
    setTimer(turn, state.flags.allocationIntervalMs, { kind: "allocationDue", batch: true });
    sendInverseOffers(turn);
  } else state.allocationScheduled = false; // While a run is in progress, urgent work keeps rescheduling this timer.
  if (!allocator.isRoundInProgress) return beginRun(turn, batch);
  state.batchWaits ||= batch;
}

function beginRun(turn: Turn, batch: boolean): void {
  turn.state.counters.allocationRuns++;
  runSlice(turn, batch);
}

/**
 * Runs the next slice of the current allocation run. If that run has finished, starts the periodic run that was waiting for it.
 */
export function continueAllocation(turn: Turn): void {
  if (turn.allocator.isRoundInProgress) return runSlice(turn, true);
  if (turn.state.batchWaits) beginRun(turn, true);
}

function runSlice(turn: Turn, batch: boolean): void {
  const { state, allocator, nowMs, random } = turn;
  if (batch && !allocator.isRoundInProgress) state.batchWaits = false;
  const maxEvaluations = sliceOf(state.flags, evaluationsPerSlice);
  makeOffers(turn, allocator.allocate({ nowMs, random, scope: batch ? "all" : "urgent", maxEvaluations }));
  if (allocator.isRoundInProgress || state.batchWaits) enqueueJob(turn, { kind: "allocate" });
}
