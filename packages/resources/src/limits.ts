import { scalarTotal } from "./filters.ts";
import type { Resources } from "./types.ts";

/** What is wrong with the limits of something that gets these resources, to follow its name: only cpus and mem may have one, no lower than that. */
export function limitsProblem(
  limits: Readonly<Record<string, { readonly value: number }>>,
  resources: Resources,
): string | undefined {
  for (const [name, { value }] of Object.entries(limits)) {
    if (name !== "cpus" && name !== "mem") return `has a limit for '${name}': only 'cpus' and 'mem' may have one`;
    const given = scalarTotal(resources, name);
    if (given === undefined) return `has a limit for '${name}' but uses no '${name}'`;
    if (!(value >= given)) return `has a limit of ${value} for '${name}', which is less than its request of ${given}`;
  }
  return undefined;
}
