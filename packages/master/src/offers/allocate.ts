import { enqueueJob } from "../outbox/job-queue.ts";
import { sliceOf } from "../state/flags.ts";
import { setTimer, type Turn } from "../turn.ts";
import { makeOffers } from "./create-offers.ts";
import { sendInverseOffers } from "./inverse-offers.ts";

/**
 * How long an urgent run waits for further changes. Freed resources must be offered again within 20 ms, and a few milliseconds
 * let a burst of updates share one run.
 */
const coalesceMs = 5;

/** Called after every step. Schedules an allocation run if there is work that should not wait for the batch. */
export function scheduleAllocation(turn: Turn): void {
  if (turn.state.allocationScheduled || !turn.allocator.hasUrgentWork) return;
  turn.state.allocationScheduled = true;
  setTimer(turn, coalesceMs, { kind: "allocationDue", batch: false });
}

/** Allows at most 200 agents per slice, which take about 6 ms including their offers. See the allocator's `maxEvaluations`. */
const evaluationsPerSlice = 4_000;

/**
 * Starts an allocation run: either the batch that runs every --allocation_interval, or an urgent run. A long run is split into
 * slices so that other events can be processed. A run that becomes due meanwhile starts after the current one finishes.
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

/** Runs the next slice of the current run, or starts the batch that was waiting for it. */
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
