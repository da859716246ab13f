import type { JobDefinition as Job } from "@mesolite/api";
import type { App } from "../runspec/app/app.ts";
import type { Condition } from "./condition.ts";

/** One run of a job that is under way. */
export interface JobRun {
  readonly id: string;
  /** As it was when the run began. */
  readonly job: Job;
  readonly createdAtMs: number;
  /** The role that its group enforced when the run began. Without one, the run has Marathon's default role. */
  readonly role?: string;
  /** Only of a run that a schedule has started. */
  readonly due?: { readonly scheduleId: string; readonly atMs: number; readonly startByMs: number };
  /** Why it is to end before its task does. */
  readonly ends?: "stopped" | "startedTooLate";
  /** Tasks that have ended, oldest first: the last {@link keptTasks}. */
  readonly tasks: readonly EndedTask[];
  readonly taskCount: number;
}

export interface EndedTask {
  readonly id: string;
  readonly condition: Condition;
  readonly message?: string;
  readonly agentId?: string;
  readonly host?: string;
  /** Unknown of one whose agent was lost. */
  readonly startedAtMs?: number;
  readonly endedAtMs: number;
}

/** The time from which a run launches no further task. The first task is not a retry and has no such limit. */
export function retryDeadlineMs({ job, createdAtMs, taskCount }: JobRun): number {
  const { policy, activeDeadlineSeconds = Infinity } = job.run.restart;
  if (taskCount === 0) return Infinity;
  return policy === "ON_FAILURE" ? createdAtMs + activeDeadlineSeconds * 1000 : -Infinity;
}

/** A run that fails for days has thousands: the last ones tell why. */
export const keptTasks = 10;

/** Of a job at a time. One that starts every minute and takes an hour has 60. */
export const mostRunsAtOnce = 100;

export interface ActiveRun {
  readonly run: JobRun;
  /** What it asks of Mesos. */
  readonly spec: App;
}

/** Runs that are under way, by the id of their spec and by job. */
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
