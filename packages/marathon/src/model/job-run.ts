import type { App } from "../runspec/app/app.ts";
import type { StoredJob } from "../runspec/job/run-spec.ts";
import type { Condition } from "./condition.ts";
import type { Instance } from "./instance.ts";

/** An active run of a job. */
export interface JobRun {
  readonly id: string;
  /** The job's definition at the time the run started. Only its priority can change afterwards. */
  readonly job: StoredJob;
  readonly createdAtMs: number;
  /** The role that the job's group enforced when the run began. If absent, the run has Marathon's default role. */
  readonly role?: string;
  /** Set if the job's group had a Compose project when the run began: the IDs of the project's networks that the run joins. */
  readonly projectNetworks?: readonly string[] | undefined;
  /** The principal whose request started the run. */
  readonly owner?: string;
  /** Set for the run that was submitted together with its job. */
  readonly isOneOff?: true;
  /** Set only if a schedule started the run. */
  readonly due?: { readonly scheduleId: string; readonly atMs: number; readonly startByMs: number };
  /** Why the run is being terminated before its task exits. */
  readonly ends?: "stopped" | "startedTooLate" | "timeLimit" | "appUnavailable";
  /** The last terminated tasks, oldest first. See {@link recentTasks}. */
  readonly tasks: readonly EndedTask[];
  readonly taskCount: number;
  /** The ranks that have succeeded. For a gang, only the current attempt counts. */
  readonly finishedRanks?: readonly number[];
  /** The ranks whose last terminated task has failed. The only task of a job without ranks has rank 0. */
  readonly failedRanks?: readonly number[];
  /** The number of failures by rank, if the job limits its retries. Those of a gang count for rank 0. */
  readonly failures?: Readonly<Record<number, number>>;
  /** The ranks of an array that have failed for good. */
  readonly abandonedRanks?: readonly number[];
  /** The first of the runs that this one resumes. They keep their outputs together. */
  readonly repeats?: string;
}

export interface EndedTask {
  readonly id: string;
  readonly condition: Condition;
  readonly message?: string;
  readonly agentId?: string;
  readonly host?: string;
  /** Absent if the task's agent was lost. */
  readonly startedAtMs?: number;
  readonly endedAtMs: number;
  /** Set only if the job has ranks. */
  readonly rank?: number;
  readonly isPreempted?: true;
  /** Set if the task terminated while it was being killed because of another rank. */
  readonly isAborted?: true;
}

/** Returns the ranks that get no further task. */
export function settledRanksOf({ finishedRanks = [], abandonedRanks = [] }: JobRun): readonly number[] {
  return finishedRanks.concat(abandonedRanks);
}

/** Returns the number of ranks that should have a task now. */
export function wantedTasksOf(run: JobRun): number {
  const { parallelism = 1, array } = run.job;
  return Math.min(parallelism - settledRanksOf(run).length, array?.maxConcurrent ?? Infinity);
}

/** Returns the time after which a run no longer retries failed tasks. A run without a failed rank has no such deadline. */
export function retryDeadlineMs(run: JobRun): number {
  const { policy, activeDeadlineSeconds = Infinity, maxRetries = Infinity } = run.job.run.restart;
  if (!run.failedRanks?.length) return Infinity;
  if (Object.values(run.failures ?? {}).some((count) => count > maxRetries)) return -Infinity;
  return policy === "ON_FAILURE" ? run.createdAtMs + activeDeadlineSeconds * 1000 : -Infinity;
}

/**
 * Whether a rank needs a retry that the restart policy does not allow. The run fails once its other tasks have terminated.
 * @param live the run's instances that have a live task
 */
export function isFailing(run: JobRun, live: readonly Instance[], nowMs: number): boolean {
  if (nowMs < retryDeadlineMs(run)) return false;
  const ranks = new Set(live.map(({ number = 0 }) => number));
  return (run.failedRanks ?? []).some((rank) => !ranks.has(rank));
}

/**
 * Whether a gang has started and has lost a member. A gang is always launched as a whole, so this follows from the stored
 * instances, and a new leader reaches the same conclusion.
 */
export function isBrokenGang({ job, finishedRanks = [] }: JobRun, liveCount: number): boolean {
  const members = liveCount + finishedRanks.length;
  return job.gang === true && members > 0 && members < (job.parallelism ?? 1);
}

/** Returns the last task that failed or was preempted, ignoring the tasks that were killed as a consequence. */
export function lastInterrupted(tasks: readonly EndedTask[]): EndedTask | undefined {
  return tasks.findLast(({ condition, isAborted }) => condition !== "Finished" && !isAborted);
}

/** Returns the last `count` tasks. If necessary, the oldest of them is replaced by the task that explains the last interruption. */
export function recentTasks(tasks: readonly EndedTask[], count: number): readonly EndedTask[] {
  const recent = tasks.slice(-count);
  const cause = lastInterrupted(tasks);
  return cause && !recent.includes(cause) ? [cause, ...recent.slice(1)] : recent;
}

/**
 * The maximum number of terminated tasks to store per run. A run that keeps failing for days has thousands of tasks, and the last
 * few are enough to show why.
 */
export const maxStoredTasks = 10;
/** The same limit for a run with ranks, in the history too. It keeps the largest history at about 500 KB. */
const maxStoredRankTasks = 16;
/** A one-off run keeps every rank of the largest gang, so that its client finds the output of short tasks too. */
const maxStoredOneOffTasks = 128;

export function rankTasksToStore({ isOneOff, job: { parallelism = 1, array } }: JobRun): number {
  return Math.max(maxStoredRankTasks, isOneOff && !array ? Math.min(parallelism, maxStoredOneOffTasks) : 0);
}

/**
 * The maximum number of concurrent runs of one job. For comparison, a job that starts every minute and takes an hour has 60
 * concurrent runs.
 */
export const maxConcurrentRuns = 100;

export interface ActiveRun {
  readonly run: JobRun;
  /** The app definition that the run's tasks are launched from. */
  readonly spec: App;
}

/** Active runs, indexed by spec ID and by job ID. */
export class RunIndex {
  readonly #bySpec = new Map<string, ActiveRun>();
  readonly #byJob = new Map<string, Set<string>>();
  readonly #countByRole = new Map<string, number>();
  #revocableCount = 0;
  /** When a task was last launched for each owner. */
  readonly servedAtMs = new Map<string | undefined, number>();

  /** Whether any run may use revocable resources. */
  get hasRevocable(): boolean {
    return this.#revocableCount > 0;
  }

  get size(): number {
    return this.#bySpec.size;
  }

  get(specId: string): ActiveRun | undefined {
    return this.#bySpec.get(specId);
  }

  all(): IterableIterator<ActiveRun> {
    return this.#bySpec.values();
  }

  /** Oldest first. */
  ofJob(jobId: string): readonly ActiveRun[] {
    return [...(this.#byJob.get(jobId) ?? [])].flatMap((specId) => this.#bySpec.get(specId) ?? []);
  }

  countOf(jobId: string): number {
    return this.#byJob.get(jobId)?.size ?? 0;
  }

  roles(): IterableIterator<string> {
    return this.#countByRole.keys();
  }

  set(active: ActiveRun): void {
    const { run, spec } = active;
    if (!this.#bySpec.has(spec.id)) this.#count(spec, 1);
    this.#bySpec.set(spec.id, active);
    const siblings = this.#byJob.get(run.job.id);
    if (siblings) siblings.add(spec.id);
    else this.#byJob.set(run.job.id, new Set([spec.id]));
  }

  delete({ run, spec }: ActiveRun): void {
    if (this.#bySpec.delete(spec.id)) this.#count(spec, -1);
    const siblings = this.#byJob.get(run.job.id);
    siblings?.delete(spec.id);
    if (siblings?.size === 0) this.#byJob.delete(run.job.id);
  }

  #count({ role, revocable }: App, change: number): void {
    if (revocable) this.#revocableCount += change;
    const count = (this.#countByRole.get(role) ?? 0) + change;
    if (count > 0) this.#countByRole.set(role, count);
    else this.#countByRole.delete(role);
  }
}

/** Returns the task that explains how a run has ended. */
export function decisiveTask(tasks: readonly EndedTask[], isSuccess: boolean): EndedTask | undefined {
  const last = tasks.at(-1);
  return isSuccess || last?.rank === undefined ? last : (lastInterrupted(tasks) ?? last);
}
