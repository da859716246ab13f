import { markNextUnreachable } from "./agents/recovered-agents.ts";
import { takeDownNext } from "./agents/take-down.ts";
import { continueRemoval } from "./frameworks/remove.ts";
import { continueAllocation } from "./offers/allocate.ts";
import { continueOfferRecovery } from "./offers/recover-offers.ts";
import { continueInverseOffers } from "./offers/inverse-offers.ts";
import { continueOperationReconciliation } from "./operations/reconcile.ts";
import { scheduleFirstJob } from "./outbox/job-queue.ts";
import { continueAccepting } from "./schedulers/call-queue.ts";
import { type Job, type JobId, jobKey, type JobOf } from "./state/job.ts";
import { continueExplicitReconciliation, continueImplicitReconciliation } from "./tasks/reconcile.ts";
import type { Turn } from "./turn.ts";

/** For each kind of job, the function that runs its next slice. That function requeues any remaining work with `enqueueJob`. */
const slices: { readonly [Kind in Job["kind"]]: (turn: Turn, job: JobOf<Kind>) => void } = {
  allocate: continueAllocation,
  markUnreachable: markNextUnreachable,
  giveBack: continueOfferRecovery,
  accept: continueAccepting,
  reconcile: continueExplicitReconciliation,
  reconcileAll: continueImplicitReconciliation,
  askAboutMaintenance: continueInverseOffers,
  takeDown: takeDownNext,
  reconcileOperations: continueOperationReconciliation,
  removeFramework: continueRemoval,
};

/** Dequeues a job, runs one slice of it and schedules the next job. */
export function continueJob(turn: Turn, id: JobId): void {
  const { jobs } = turn.state;
  const job = jobs.get(jobKey(id));
  jobs.delete(jobKey(id));
  const othersWait = jobs.size > 0;
  if (job) (slices[job.kind] as (turn: Turn, job: Job) => void)(turn, job);
  // If no other job was waiting, the timer is set by `enqueueJob` when this job requeues its remaining work.
  if (othersWait) scheduleFirstJob(turn);
}
