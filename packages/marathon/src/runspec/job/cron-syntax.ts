/**
 * Rewrites the cron syntax that Metronome accepts but the cron library does not. All other text is passed to the library
 * unchanged.
 */

interface Field {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  /** The names of the values, starting at `min`. */
  readonly names?: readonly string[];
}

const minute: Field = { name: "minute", min: 0, max: 59 };
const hour: Field = { name: "hour", min: 0, max: 23 };
const day: Field = { name: "day", min: 1, max: 31 };
const month: Field = { name: "month", min: 1, max: 12, names: "JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC".split(" ") };
const weekday: Field = { name: "dayOfWeek", min: 0, max: 6, names: "SUN MON TUE WED THU FRI SAT".split(" ") };
/**
 * The year field. An expression may name a year after `max`, unlike in the other fields. Here `max` only limits the search for the
 * next due time, so that the search ends even if the expression is never due.
 */
const year: Field = { name: "year", min: 1970, max: 2099 };
const fields = [minute, hour, day, month, weekday, year];

/**
 * Splits an expression into fields in the syntax of the cron library. Adds the year field if it is missing, and rewrites
 * `START/STEP` and wrap-around ranges. `L-n` is left unchanged.
 * @throws RangeError if a value is out of range for its field
 */
export function plainCronFields(cron: string): string[] {
  const given = cron.split(/\s+/);
  return (given.length === 5 ? [...given, "*"] : given).map((text, i) => {
    const field = fields[i];
    return field ? text.replace(/[^,]+/g, (item) => plainItem(item, field)) : text;
  });
}

function plainItem(item: string, field: Field): string {
  if (field === weekday && item.toUpperCase() === "L") return "SUN";
  if (field === year && /^[*/]/.test(item)) return item.replace(/^\*?/, `${field.min}-${field.max}`);
  if (item.startsWith("/")) return `*${item}`;
  const [, first = "", last, step] = /^(\w+)(?:-(\w+))?(?:\/(\d+))?$/.exec(item) ?? [];
  if (last === undefined && step === undefined) return item;
  const from = valueOf(first, field);
  const to = last === undefined ? field.max : valueOf(last, field);
  if (from === undefined || to === undefined) return item;
  const range = (start: number, end: number): string => `${start}-${end}${step === undefined ? "" : `/${step}`}`;
  if (last === undefined) return range(from, to);
  if (field === year || from <= to) return field === weekday && first === "7" ? range(0, to) : item;
  // The step continues when the range wraps around. For example, the hours 21-4/2 are 21, 23, 1 and 3.
  const stride = Number(step ?? 1);
  const restart = field.min + stride - 1 - ((field.max - from) % stride);
  return restart <= to ? `${range(from, field.max)},${range(restart, to)}` : range(from, field.max);
}

/** Returns undefined for text that is neither a number nor a name. */
function valueOf(text: string, field: Field): number | undefined {
  const index = field.names?.indexOf(text.toUpperCase()) ?? -1;
  if (index >= 0) return field.min + index;
  if (!/^\d+$/.test(text)) return undefined;
  const value = Number(text);
  if (field === weekday && value === 7) return 0;
  if (field !== year && (value < field.min || value > field.max))
    throw new RangeError(`Invalid value for ${field.name}: ${value}`);
  return value;
}
