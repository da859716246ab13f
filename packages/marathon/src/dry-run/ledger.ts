import type { Amounts } from "@mesolite/api";

/** The allocations of a simulated deployment so far. Negative amounts were freed. */
export interface Ledger {
  readonly usedByAgent: Map<string, Record<string, number>>;
  readonly usedByRole: Map<string, Record<string, number>>;
  readonly stoppedTaskIds: string[];
}

export function newLedger(): Ledger {
  return { usedByAgent: new Map(), usedByRole: new Map(), stoppedTaskIds: [] };
}

/** @param tasks the number of added tasks; negative for tasks that were stopped */
export function record(
  { usedByAgent, usedByRole }: Ledger,
  agentId: string,
  role: string,
  amounts: Amounts,
  tasks: number,
): void {
  for (const [sums, key] of [[usedByAgent, agentId] as const, [usedByRole, role] as const]) {
    const sum = sums.get(key) ?? {};
    for (const [name, amount] of Object.entries(amounts)) sum[name] = (sum[name] ?? 0) + tasks * amount;
    sums.set(key, sum);
  }
}
