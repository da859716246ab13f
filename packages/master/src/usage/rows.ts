import type { LedgerRow, LedgerRows, UsageAmounts } from "../state/usage.ts";

export interface RowLimits {
  readonly maxFrameworks: number;
  readonly maxRoles: number;
}

export function noAmounts(): UsageAmounts {
  return [0, 0, 0, 0, 0];
}

export function addAmounts(sum: UsageAmounts, amounts: Readonly<UsageAmounts>, factor = 1): void {
  sum[0] += amounts[0] * factor;
  sum[1] += amounts[1] * factor;
  sum[2] += amounts[2] * factor;
  sum[3] += amounts[3] * factor;
  sum[4] += amounts[4] * factor;
}

/** Keys are unique because a role name is not empty and contains no space. */
export function rowKey(role = "", frameworkId = ""): string {
  return `${role} ${frameworkId}`;
}

/** Adds a row's amounts to the row with the same role and framework. `rows` keeps no reference to the amounts. */
export function addRow(rows: LedgerRows, { role, framework, amounts }: LedgerRow): void {
  const key = rowKey(role, framework?.id);
  const known = rows.get(key);
  if (known) addAmounts(known.amounts, amounts);
  else rows.set(key, { role, framework, amounts: [...amounts] });
}

/**
 * Limits the number of rows without changing the totals. The smallest frameworks are summed into one row per role. If there are
 * still too many roles, the smallest ones are summed into a single row.
 */
export function foldRows(rows: LedgerRows, { maxFrameworks, maxRoles }: RowLimits): LedgerRows {
  if (rows.size <= Math.min(maxFrameworks, maxRoles)) return rows;
  const frameworks = largestFirst([...rows.values()].filter(({ framework }) => framework));
  const rest: LedgerRows = new Map();
  for (const row of rows.values()) if (!row.framework) addRow(rest, row);
  for (const { role, amounts } of frameworks.slice(maxFrameworks)) addRow(rest, { role, amounts });
  const folded: LedgerRows = new Map();
  for (const row of frameworks.slice(0, maxFrameworks)) addRow(folded, row);
  for (const [rank, row] of largestFirst([...rest.values()]).entries())
    addRow(folded, rank < maxRoles ? row : { amounts: row.amounts });
  return folded;
}

/** Sorts rows by their dominant share of the total, so that a framework that uses mostly GPUs or memory also ranks high. */
function largestFirst(rows: readonly LedgerRow[]): LedgerRow[] {
  const total = noAmounts();
  for (const { amounts } of rows) addAmounts(total, amounts);
  const shareOf = ({ amounts }: LedgerRow): number =>
    amounts.reduce((max, amount, i) => Math.max(max, amount / (total[i] || 1)), 0);
  return rows
    .map((row) => ({ row, share: shareOf(row) }))
    .sort((left, right) => right.share - left.share)
    .map(({ row }) => row);
}
