import type { JobDefinition as Job } from "@mesolite/api";
import type { App } from "../runspec/app/app.ts";
import type { Condition } from "./condition.ts";

/** An active run of a job. */
export interface JobRun {
  readonly id: string;
  /** The job's definition at the time the run started. */
  readonly job: Job;
  readonly createdAtMs: number;
  /** The role that the job's group enforced when the run began. If absent, the run has Marathon's default role. */
  readonly role?: string;
  /** Set only if a schedule started the run. */
  readonly due?: { readonly scheduleId: string; readonly atMs: number; readonly startByMs: number };
  /** Why the run is being terminated before its task exits. */
  readonly ends?: "stopped" | "startedTooLate";
  /** The last {@link maxStoredTasks} terminated tasks, oldest first. */
  readonly tasks: readonly EndedTask[];
  readonly taskCount: number;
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
}

/** Returns the time after which a run no longer retries failed tasks. The first task is not a retry and has no such deadline. */
export function retryDeadlineMs({ job, createdAtMs, taskCount }: JobRun): number {
  const { policy, activeDeadlineSeconds = Infinity } = job.run.restart;
  if (taskCount === 0) return Infinity;
  return policy === "ON_FAILURE" ? createdAtMs + activeDeadlineSeconds * 1000 : -Infinity;
}

/**
 * The maximum number of terminated tasks to store per run. A run that keeps failing for days has thousands of tasks, and the last
 * few are enough to show why.
 */
export const maxStoredTasks = 10;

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

/** Sorts runs into the order in which they are launched. */
export function inQueueOrder({ run: a }: ActiveRun, { run: b }: ActiveRun): number {
  return a.createdAtMs - b.createdAtMs;
}

/** Active runs, indexed by spec ID and by job ID. */
export class RunIndex {
  readonly #bySpec = new Map<string, ActiveRun>();
  readonly #byJob = new Map<string, Set<string>>();
  readonly #countByRole = new Map<string, number>();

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
    if (!this.#bySpec.has(spec.id)) this.#count(spec.role, 1);
    this.#bySpec.set(spec.id, active);
    const siblings = this.#byJob.get(run.job.id);
    if (siblings) siblings.add(spec.id);
    else this.#byJob.set(run.job.id, new Set([spec.id]));
  }

  delete({ run, spec }: ActiveRun): void {
    if (this.#bySpec.delete(spec.id)) this.#count(spec.role, -1);
    const siblings = this.#byJob.get(run.job.id);
    siblings?.delete(spec.id);
    if (siblings?.size === 0) this.#byJob.delete(run.job.id);
  }

  #count(role: string, change: number): void {
    const count = (this.#countByRole.get(role) ?? 0) + change;
    if (count > 0) this.#countByRole.set(role, count);
    else this.#countByRole.delete(role);
  }
}
