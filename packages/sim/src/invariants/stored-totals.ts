import type { MasterState } from "@mesolite/master";
import { Violation } from "../violation.ts";

/** Checks that what a role stores is the sum of the last reports of the agents that the master still has. */
export function checkStoredTotals({ observers, storedMiB }: Pick<MasterState, "observers" | "storedMiB">): void {
  const sums = new Map([...storedMiB.keys()].map((role) => [role, 0]));
  for (const { stored = [] } of observers.values())
    for (const { role, mib } of stored) sums.set(role, (sums.get(role) ?? 0) + mib);
  for (const [role, sum] of sums)
    if (sum !== (storedMiB.get(role) ?? 0))
      throw new Violation("storage", `role ${role} stores ${storedMiB.get(role)} MiB, but its agents report ${sum}`);
}
