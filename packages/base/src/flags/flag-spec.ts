/** The rows of a flag table. One row defines a flag's command-line option, environment variable, help, reference entry and type. */

/** The flag types, and the value that each one parses to. */
interface ParsedValues {
  string: string;
  /** `--x`, `--no-x` or `--x=true` in Mesos, and a bare `--x` in Marathon. */
  bool: boolean;
  /** Marathon's `--x` and `--disable_x`. */
  toggle: boolean;
  int: number;
  double: number;
  /** In milliseconds. */
  duration: number;
  bytes: number;
  /** A `file://` prefix is removed, and the file is not read. */
  path: string;
  /** A URL that is kept as it is, even if it starts with `file://`. */
  address: string;
  /** Text that is given inline, or as the path (`/path`, `file:///path`) of a file that contains it. */
  content: string;
  list: readonly string[];
}

export type FlagType = keyof ParsedValues;

/** Validates a parsed value and converts it to the value that the program uses. */
export interface FlagMeaning<Parsed, Value> {
  /**
   * A description of the valid values. It follows the word "expected" in the error message, and also appears in the flag
   * reference.
   */
  readonly expected: string;
  /** Returns undefined if the value is invalid. */
  readonly convert: (parsed: Parsed) => Value | undefined;
}

interface RowOptions {
  /** Deprecated names, which are accepted with a warning. */
  readonly alias?: readonly string[];
  readonly required?: boolean;
  /**
   * For an ignored flag, a clause that describes what the program does regardless of the flag's value. It appears in the warning
   * and in `--help`.
   */
  readonly instead?: string;
  /**
   * Whether the flag reference lists this flag as rejected. This affects only the documentation: the program itself must refuse
   * to start if the flag is used.
   */
  readonly rejected?: boolean;
  /** Apache Mesos has the flag only in special builds, so `/flags` shows it only when it is set. */
  readonly optionalBuild?: boolean;
  /** An environment variable that is used if the flag's own variable is not set. */
  readonly extraEnv?: string;
  /** Omits the flag from `--help`. */
  readonly hidden?: boolean;
}

/** A flag definition of any type, for code that treats all flags alike. */
export interface FlagSpec extends RowOptions {
  readonly name: string;
  readonly type: FlagType;
  /** The default value as text, in the form that `/flags` prints. */
  readonly default?: string;
  readonly help: string;
  /**
   * Whether the flag has an effect. If this is "none yet", the flag is parsed and then ignored, and setting it logs a warning.
   */
  readonly effect: "yes" | "none yet";
  readonly meaning?: FlagMeaning<never, unknown>;
}

export type FlagTable = readonly FlagSpec[];

/** The definition of a flag that the program can read as `flags[Name]`. */
export interface Flag<Name extends string, Value> extends FlagSpec {
  readonly name: Name;
  readonly effect: "yes";
  /** Carries the type of the value for the compiler. It is never set. */
  readonly valueType?: { readonly value: Value };
}

export interface IgnoredFlag<Name extends string> extends FlagSpec {
  readonly name: Name;
  readonly effect: "none yet";
}

/**
 * Adds `undefined` to the value type of a flag that can be unset. Switches and lists are never undefined: an unset switch is
 * false, and an unset list is empty.
 */
type OrUnset<Value, Type, Default, Required> = Type extends "bool" | "toggle" | "list"
  ? Value
  : [Default, Required] extends [string, unknown] | [unknown, true]
    ? Value
    : Value | undefined;

/** Defines a flag that the program reads. */
export function flag<
  Name extends string,
  Type extends FlagType,
  Default extends string | undefined,
  Required extends boolean = false,
  Value = ParsedValues[Type],
>(
  name: Name,
  type: Type,
  defaultText: Default,
  help: string,
  options: RowOptions & { readonly required?: Required; readonly meaning?: FlagMeaning<ParsedValues[Type], Value> } = {},
): Flag<Name, NoInfer<OrUnset<Value, Type, Default, Required>>> {
  return { name, type, default: defaultText, help, effect: "yes", ...options };
}

/** Defines a flag that is accepted for compatibility and has no effect. Reading it is a compile error. */
export function ignoredFlag<Name extends string>(
  name: Name,
  type: FlagType,
  defaultText: string | undefined,
  help: string,
  options: RowOptions = {},
): IgnoredFlag<Name> {
  return { name, type, default: defaultText, help, effect: "none yet", ...options };
}

/** Accepts only the given words, and narrows the flag's type to them. */
export function oneOf<const Choice extends string>(...choices: readonly Choice[]): FlagMeaning<string, Choice> {
  return { expected: choices.join(" or "), convert: (text) => choices.find((choice) => choice === text) };
}

/** Accepts a list of the given words, and narrows the type of its items to them. */
export function someOf<const Choice extends string>(
  ...choices: readonly Choice[]
): FlagMeaning<readonly string[], readonly Choice[]> {
  const isChoice = (word: string): word is Choice => choices.some((choice) => choice === word);
  return { expected: `any of ${choices.join(", ")}`, convert: (words) => (words.every(isChoice) ? words : undefined) };
}

/** Accepts numbers from `min` to `max` inclusive. Durations are compared in milliseconds, and sizes in bytes. */
export function inRange(min: number, max: number, expected: string): FlagMeaning<number, number> {
  return { expected, convert: (value) => (value >= min && value <= max ? value : undefined) };
}

export const portNumbers: FlagMeaning<readonly string[], readonly number[]> = {
  expected: "ports from 1 to 65535, separated by commas",
  convert: (words) => (words.every((word) => /^[1-9]\d*$/.test(word) && Number(word) <= 65_535) ? words.map(Number) : undefined),
};

export const notNegative = inRange(0, Infinity, "0 or more");

export const positiveDuration = inRange(Number.MIN_VALUE, Infinity, "more than 0secs");
