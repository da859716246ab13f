import { scalarTotal } from "./filters.ts";
import type { Resources } from "./types.ts";

/**
 * Validates resource limits: only cpus and mem can have a limit, and it must not be below the request. Returns a sentence
 * fragment to append to the name of the task or container, or undefined if the limits are valid.
 */
export function limitsProblem(
  limits: Readonly<Record<string, { readonly value: number }>>,
  resources: Resources,
): string | undefined {
  for (const [name, { value }] of Object.entries(limits)) {
    if (name !== "cpus" && name !== "mem") return `has a limit for '${name}': only 'cpus' and 'mem' may have one`;
    const given = scalarTotal(resources, name);
    if (given === undefined) return `has a limit for '${name}' but does not request any '${name}'`;
    if (!(value >= given)) return `has a limit of ${value} for '${name}', which is less than its request of ${given}`;
  }
  return undefined;
}
