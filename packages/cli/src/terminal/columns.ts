/**
 * Columns as wide as what is in them; the last one is cut at the edge of a terminal.
 * @param rows the first one has the heads
 * @param width of the terminal; 0, as a serial console has it, is unknown
 */
export function columns(rows: readonly (readonly string[])[], width = 0): string {
  const widths = (rows[0] ?? []).map((_, column) => rows.reduce((widest, row) => Math.max(widest, row[column]!.length), 0));
  const lines = rows.map((row) => row.map((cell, column) => cell.padEnd(widths[column]!)).join("  "));
  return lines.map((line) => `${cut(line.trimEnd(), width || Number.POSITIVE_INFINITY)}\n`).join("");
}

function cut(line: string, width: number): string {
  return line.length > width ? `${line.slice(0, Math.max(1, width - 1))}…` : line;
}
