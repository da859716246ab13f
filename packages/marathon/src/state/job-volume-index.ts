import type { JobDefinition as Job } from "@mesolite/api";
import type { MarathonConfig } from "../config.ts";
import type { App } from "../runspec/app/app.ts";
import { volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { jobPath, runSpecOf, volumeNamesOfJob } from "../runspec/job/run-spec.ts";

/** Finds the jobs that mount a named volume without scanning all jobs. */
export class JobVolumeIndex {
  readonly #specs = new Map<string, App>();
  readonly #byName = new Map<string, Map<string, App>>();

  set(job: Job, config: MarathonConfig): void {
    this.delete(job.id);
    const names = volumeNamesOfJob(job);
    if (names.length === 0) return;
    const spec = runSpecOf(job, jobPath(job.id), config, "");
    this.#specs.set(job.id, spec);
    for (const name of names) this.#byName.set(name, (this.#byName.get(name) ?? new Map<string, App>()).set(job.id, spec));
  }

  delete(id: string): void {
    const spec = this.#specs.get(id);
    if (!spec) return;
    this.#specs.delete(id);
    for (const name of volumeNamesOf(spec)) {
      const jobs = this.#byName.get(name);
      if (jobs?.delete(id) && jobs.size === 0) this.#byName.delete(name);
    }
  }

  specOf(id: string): App | undefined {
    return this.#specs.get(id);
  }

  /** Returns the jobs by ID, each as an app that has the job's path as its ID. The role is chosen only when a run starts. */
  mounting(name: string): ReadonlyMap<string, App> {
    return this.#byName.get(name) ?? new Map<string, App>();
  }
}
