/** Turns the texts that a parser has collected into typed flags. This part is the same for Mesos and Marathon syntax. */
import {
  defaultValue,
  type Flag,
  type FlagSpec,
  type FlagTable,
  type FlagValue,
  parseFlagValue,
  resolveFileValue,
} from "@mesolite/base/flags";
import { StartError } from "../start-error.ts";

export interface FlagsInput<Table extends FlagTable = FlagTable> {
  /** The name that the program was started with, such as `mesos-master`. */
  readonly program: string;
  readonly specs: Table;
  /** The arguments after the script name. */
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly readFile: (path: string) => string;
  /** The text that `--version` prints. */
  readonly version: string;
}

/** The result of parsing: flags to run with, a text to print (help or version), or an error. */
export type FlagsOutcome<Table extends FlagTable = FlagTable> =
  | { readonly kind: "flags"; readonly flags: Flags<Table> }
  | { readonly kind: "print"; readonly text: string }
  | { readonly kind: "refused"; readonly message: string; readonly exitCode: number };

/**
 * The flag values: one property for each flag in the table, except for ignored flags.
 *  A value is validated and converted (see `meaning`) only when its property is read, and an invalid value throws a StartError at
 * that point. This has two benefits. The daemon's log is already open, so the error is logged there. And the flags of a disabled
 * feature are never read, so they cannot prevent a start.
 */
export type FlagValues<Table extends FlagTable> = {
  readonly [Row in Extract<Table[number], { effect: "yes" }> as Row["name"]]: Row extends Flag<string, infer Value>
    ? Value
    : never;
};

interface FlagSources<Name extends string> {
  /** Whether the flag was given on the command line or in the environment. */
  isSet(name: Name): boolean;
  /** Returns the path of the file from which the flag's value was read, if any. */
  fileOf(name: Name): string | undefined;
  /**
   * Returns what `/flags` shows: the text of every flag that has a value, sorted, under the name that the operator used. A value that
   * was read from a file is shown as the file's path, so that secrets are not exposed.
   */
  effective(): Readonly<Record<string, string>>;
  /** Warnings to log at startup, about deprecated names and ignored flags. */
  readonly warnings: readonly string[];
}

/** The flags of one run of a program. */
export type Flags<Table extends FlagTable = FlagTable> = FlagValues<Table> & FlagSources<Table[number]["name"]>;

/** A value as it appeared on the command line or in the environment. */
export interface RawFlag {
  readonly spec: FlagSpec;
  /** The flag's name or one of its aliases. */
  readonly spelling: string;
  readonly text: string;
  /** `--name` or `MESOS_NAME`, for messages. */
  readonly typedAs: string;
}

interface GivenFlag {
  readonly spelling: string;
  readonly text: string;
  readonly value: FlagValue;
  readonly file: string | undefined;
}

export function refuse(exitCode: number, message: string): Extract<FlagsOutcome, { kind: "refused" }> {
  return { kind: "refused", message, exitCode };
}

/**
 * Parses the values and checks that all required flags are present. Whitespace and byte-order marks around a value are removed, because
 * they come from the file or template that the value was copied from.
 * @param exitCode the exit status for an invalid flag
 */
export function finishFlags<Table extends FlagTable>(
  input: FlagsInput<Table>,
  raws: Iterable<RawFlag>,
  exitCode: number,
): FlagsOutcome<Table> {
  const { program, specs } = input;
  const given = new Map<string, GivenFlag>();
  const warnings: string[] = [];
  for (const { spec, spelling, typedAs, text } of raws) {
    const resolved = resolveFileValue(spec, text.trim(), input.readFile);
    if (!resolved.ok) return refuse(exitCode, `${typedAs}: ${resolved.error}`);
    const parsed = parseFlagValue(spec.type, resolved.value.text);
    if (!parsed.ok) return refuse(exitCode, `${typedAs}: ${parsed.error}`);
    const file = resolved.value.fromFile ? text.trim().replace(/^file:\/\//, "") : undefined;
    given.set(spec.name, { spelling, text: file === undefined ? resolved.value.text : text.trim(), value: parsed.value, file });
    if (spelling !== spec.name) warnings.push(`${typedAs} is a deprecated name: use --${spec.name}`);
    if (spec.effect === "none yet") warnings.push(`${typedAs} ${ignoredClause(spec)}`);
  }
  const missing = specs.find((spec) => spec.required && !given.has(spec.name));
  if (missing) return refuse(exitCode, `--${missing.name} is missing. ${missing.help}. See ${program} --help`);

  const flags: FlagSources<string> = {
    isSet: (name) => given.has(name),
    fileOf: (name) => given.get(name)?.file,
    effective: () => effectiveTexts(specs, given),
    warnings,
  };
  for (const spec of specs) {
    const { text, value } = given.get(spec.name) ?? { text: spec.default, value: defaultValue(spec) };
    const get = (): unknown => {
      if (value === undefined || spec.meaning === undefined) return value;
      const converted = spec.meaning.convert(value as never);
      if (converted !== undefined) return converted;
      throw new StartError(`${program}: --${spec.name}=${text}: expected ${spec.meaning.expected}`, exitCode);
    };
    if (spec.effect === "yes") Object.defineProperty(flags, spec.name, { get });
  }
  return { kind: "flags", flags: flags as Flags<Table> };
}

function ignoredClause({ instead }: FlagSpec): string {
  return instead === undefined ? "is accepted, but has no effect yet" : `has no effect: ${instead}`;
}

function effectiveTexts(specs: FlagTable, given: ReadonlyMap<string, GivenFlag>): Readonly<Record<string, string>> {
  const shown: [string, string][] = [];
  for (const spec of specs) {
    const flag = given.get(spec.name);
    // A switch that was given as 0 or 1 is shown as false or true.
    if (flag) shown.push([flag.spelling, typeof flag.value === "boolean" ? String(flag.value) : flag.text]);
    else if (spec.default !== undefined && !spec.optionalBuild) shown.push([spec.name, spec.default]);
  }
  return Object.fromEntries(shown.sort(([a], [b]) => (a < b ? -1 : 1)));
}

interface Variable {
  /** The name as it appears in the environment, for messages. */
  readonly key: string;
  readonly value: string;
}

/**
 * Returns the environment variables that start with a prefix, keyed by their uppercase names. Mesos reads `MESOS_work_dir` like
 * `MESOS_WORK_DIR`, and its own templates use the lowercase form. If both are set, the uppercase one wins.
 */
export function environmentVariables(env: FlagsInput["env"], prefix: string): ReadonlyMap<string, Variable> {
  const variables = new Map<string, Variable>();
  for (const [key, value] of Object.entries(env)) {
    const name = key.toUpperCase();
    if (value === undefined || !name.startsWith(prefix) || (name !== key && env[name] !== undefined)) continue;
    variables.set(name, { key, value: value.trim() });
  }
  return variables;
}
