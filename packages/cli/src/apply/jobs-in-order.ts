import { known } from "../ask/ask.ts";
import type { Definition } from "./read-definitions.ts";

/** What is read of a job's definition. */
interface Job {
  readonly id?: string;
  readonly dependencies?: readonly { readonly id?: string }[];
}

/** Undefined for what is no job. */
function jobOf({ route, text }: Definition): Job | undefined {
  return route?.path.startsWith("/v0/scheduled-jobs/") ? (JSON.parse(text) as Job) : undefined;
}

function dependenciesOf({ dependencies }: Job): readonly string[] {
  return Array.isArray(dependencies) ? dependencies.flatMap(({ id }) => id ?? []) : [];
}

/** Each job after those that it waits for: Marathon refuses one that names a job which is not there. All else keeps its order. */
export function jobsInOrder(definitions: readonly Definition[]): readonly Definition[] {
  const byId = new Map(definitions.flatMap((one) => [[jobOf(one)?.id, one] as const]));
  const ordered = new Set<Definition>();
  const begun = new Set<Definition>();
  const add = (definition: Definition): void => {
    if (begun.has(definition)) return; // In a circle, too: Marathon says what is wrong with that.
    begun.add(definition);
    for (const id of dependenciesOf(jobOf(definition) ?? {})) {
      const before = byId.get(id);
      if (before) add(before);
    }
    ordered.add(definition);
  };
  for (const definition of definitions) add(definition);
  return [...ordered];
}

/** Sentences about jobs that others wait for, and that neither these definitions nor Marathon have. */
export async function missingJobs(definitions: readonly Definition[], marathon: string): Promise<readonly string[]> {
  const jobs = definitions.flatMap((one) => {
    const job = jobOf(one);
    return job ? [{ file: one.file, job }] : [];
  });
  const there = new Set(jobs.map(({ job }) => job.id));
  const sentences: string[] = [];
  for (const { file, job } of jobs)
    for (const id of dependenciesOf(job)) {
      if (there.has(id)) continue;
      if (await known(`${marathon}/v1/jobs/${encodeURIComponent(id)}`, "--marathon")) there.add(id);
      else sentences.push(`${file}: there is no job ${id}, for which it waits`);
    }
  return sentences;
}
