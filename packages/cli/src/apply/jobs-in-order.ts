import { marathonAt, optional } from "../cluster/request.ts";
import type { Definition } from "./read-definitions.ts";

/** The fields of a job definition that this module reads. */
interface Job {
  readonly id?: string;
  /** Not validated yet. */
  readonly dependencies?: unknown;
}

/** Returns undefined if the definition is not a job. */
function jobOf({ route, text }: Definition): Job | undefined {
  return route?.isJob ? (JSON.parse(text) as Job) : undefined;
}

/** Skips dependencies without a usable ID. Marathon reports those as validation errors. */
function dependenciesOf({ dependencies }: Job): readonly string[] {
  const items: readonly ({ readonly id?: unknown } | null)[] = Array.isArray(dependencies) ? dependencies : [];
  return items.flatMap((item) => (typeof item?.id === "string" && /^\w[\w.-]*$/.test(item.id) ? item.id : []));
}

/**
 * Orders each job after its dependencies, because Marathon rejects a job that depends on an unknown job. All other definitions
 * keep their order.
 */
export function jobsInOrder(definitions: readonly Definition[]): readonly Definition[] {
  const byId = new Map(definitions.flatMap((one) => [[jobOf(one)?.id, one] as const]));
  const ordered = new Set<Definition>();
  const visited = new Set<Definition>();
  const add = (definition: Definition): void => {
    // This check also ends the recursion in a dependency cycle. `jobProblems` reports the cycle.
    if (visited.has(definition)) return;
    visited.add(definition);
    for (const id of dependenciesOf(jobOf(definition) ?? {})) {
      const before = byId.get(id);
      if (before) add(before);
    }
    ordered.add(definition);
  };
  for (const definition of definitions) add(definition);
  return [...ordered];
}

/**
 * Returns an error message for each dependency cycle, and for each dependency on a job that is neither in the definitions nor in
 * Marathon.
 */
export async function jobProblems(definitions: readonly Definition[], marathon: string): Promise<readonly string[]> {
  const defined = definitions.flatMap((one) => {
    const job = jobOf(one);
    return job ? [{ file: one.file, job }] : [];
  });
  const jobs = new Map<string | undefined, Job | undefined>(defined.map(({ job }) => [job.id, job]));
  const messages: string[] = [];
  for (const { file, job } of defined) {
    const needed = new Set(dependenciesOf(job));
    for (const id of needed) {
      if (!jobs.has(id)) jobs.set(id, await optional(marathonAt(marathon).jobs.get(id)));
      for (const next of dependenciesOf(jobs.get(id) ?? {})) needed.add(next);
    }
    for (const id of dependenciesOf(job))
      if (!jobs.get(id)) messages.push(`${file}: the job depends on job ${id}, which does not exist`);
    if (needed.has(job.id ?? "")) messages.push(`${file}: the dependencies of job ${job.id} form a cycle`);
  }
  return messages;
}
