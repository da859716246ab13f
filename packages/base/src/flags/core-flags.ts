// Flags that configure a core. The core declares each one in a single row, under the name of its configuration field. The field's
// type, its default and the daemon's command-line flag are all derived from that row. The core receives only plain values.
import type { Flag } from "./flag-spec.ts";
import { defaultValue } from "./flag-value.ts";

/** Flag rows by the name of the configuration field that they set. */
export type CoreFlags = Readonly<Record<string, Flag<string, unknown>>>;

/** The configuration fields of the rows. */
export type CoreFlagValues<Rows extends CoreFlags> = {
  readonly [Field in keyof Rows]: Rows[Field] extends Flag<string, infer Value> ? Value : never;
};

/** Returns the rows as part of a daemon's flag table. */
export function coreFlagTable<Rows extends CoreFlags>(rows: Rows): readonly Rows[keyof Rows][] {
  return Object.values(rows) as Rows[keyof Rows][];
}

/** Returns the fields' values when no flag is set. */
export function coreFlagDefaults<Rows extends CoreFlags>(rows: Rows): CoreFlagValues<Rows> {
  return mapRows(rows, (row) => {
    const value = defaultValue(row);
    return value === undefined || row.meaning === undefined ? value : row.meaning.convert(value as never);
  });
}

/** Returns the fields' values from a daemon's parsed flags. */
export function coreFlagValues<Rows extends CoreFlags>(
  rows: Rows,
  flags: Readonly<Record<Rows[keyof Rows]["name"], unknown>>,
): CoreFlagValues<Rows> {
  return mapRows(rows, ({ name }) => flags[name as Rows[keyof Rows]["name"]]);
}

function mapRows<Rows extends CoreFlags>(rows: Rows, valueOf: (row: CoreFlags[string]) => unknown): CoreFlagValues<Rows> {
  return Object.fromEntries(Object.entries(rows).map(([field, row]) => [field, valueOf(row)])) as CoreFlagValues<Rows>;
}
