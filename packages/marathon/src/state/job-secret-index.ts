import type { JobDefinition as Job } from "@mesolite/api";
import { secretName } from "../runspec/secret-uses.ts";

interface Entry {
  readonly job: Job;
  /** The position of the job in creation order. An update does not change it. */
  readonly rank: number;
}

/** Finds the jobs that declare a secret without scanning all jobs. */
export class JobSecretIndex {
  readonly #byId = new Map<string, Entry>();
  readonly #bySecret = new Map<string, Set<Entry>>();
  #nextRank = 0;

  set(job: Job): void {
    const entry = { job, rank: this.#byId.get(job.id)?.rank ?? this.#nextRank++ };
    this.delete(job.id);
    this.#byId.set(job.id, entry);
    for (const name of declaredSecrets(job)) this.#bySecret.set(name, (this.#bySecret.get(name) ?? new Set<Entry>()).add(entry));
  }

  delete(id: string): void {
    const entry = this.#byId.get(id);
    if (!entry) return;
    this.#byId.delete(id);
    for (const name of declaredSecrets(entry.job)) {
      const entries = this.#bySecret.get(name);
      if (entries?.delete(entry) && entries.size === 0) this.#bySecret.delete(name);
    }
  }

  /** Returns the jobs that list the secret in `run.secrets`, in creation order. A job may declare a secret without using it. */
  declaring(name: string): readonly Job[] {
    return [...(this.#bySecret.get(name) ?? [])].sort((a, b) => a.rank - b.rank).map(({ job }) => job);
  }
}

function declaredSecrets({ run: { secrets } }: Job): readonly string[] {
  return Object.keys(secrets).flatMap((key) => secretName(secrets, key) ?? []);
}
