import { err, ok, type Result } from "@mesolite/base";
import type { FlagSpec, FlagTable } from "@mesolite/base/flags";
import { environmentVariables, finishFlags, type FlagsInput, type FlagsOutcome, type RawFlag, refuse } from "./flags.ts";
import { didYouMean, usageText } from "./usage.ts";

/**
 * Parses flags as Mesos programs do: `--name=value`, `--name`, `--no-name` and `MESOS_NAME`. The command line overrides the
 * environment. As in Apache Mesos, arguments that do not start with `--` are ignored, and `--` ends the flags. The exit code for
 * invalid flags is 1.
 */
export function parseStoutFlags<Table extends FlagTable>(input: FlagsInput<Table>): FlagsOutcome<Table> {
  const spellings = spellingsOf(input.specs);
  const fromEnv = readEnvironment(input, spellings);
  if (!fromEnv.ok) return refuse(1, fromEnv.error);
  const fromArgv = readArguments(input, spellings);
  if (!fromArgv.ok) return refuse(1, fromArgv.error);
  const isOn = (name: string): boolean =>
    ["true", "1"].includes((fromArgv.value.get(name) ?? fromEnv.value.get(name))?.text ?? "");
  if (isOn("help")) return { kind: "print", text: usageText(input.program, input.specs, spellFlag) };
  if (isOn("version")) return { kind: "print", text: `${input.version}\n` };
  for (const [name, typed] of fromArgv.value) {
    const inherited = fromEnv.value.get(name);
    if (inherited && inherited.spelling !== typed.spelling) return refuse(1, twice(input, inherited, typed));
  }
  return finishFlags(input, new Map([...fromEnv.value, ...fromArgv.value]).values(), 1);
}

function spellFlag(spec: FlagSpec): string {
  return spec.type === "bool" ? `--[no-]${spec.name}` : `--${spec.name}=VALUE`;
}

function spellingsOf(specs: readonly FlagSpec[]): ReadonlyMap<string, FlagSpec> {
  return new Map(specs.flatMap((spec) => [spec.name, ...(spec.alias ?? [])].map((spelling) => [spelling, spec] as const)));
}

type Raws = ReadonlyMap<string, RawFlag>;

function readEnvironment(input: FlagsInput, spellings: ReadonlyMap<string, FlagSpec>): Result<Raws> {
  const raws = new Map<string, RawFlag>();
  const variables = environmentVariables(input.env, "MESOS_");
  for (const [spelling, spec] of spellings) {
    for (const [name, isNegated] of [
      [`MESOS_${spelling.toUpperCase()}`, false],
      [`MESOS_NO_${spelling.toUpperCase()}`, true],
    ] as const) {
      const variable = variables.get(name);
      if (variable === undefined || (isNegated && spec.type !== "bool")) continue;
      const { key, value } = variable;
      const text = isNegated ? "false" : spec.type === "bool" && value === "" ? "true" : value;
      const raw: RawFlag = { spec, spelling, text, typedAs: key };
      const first = raws.get(spec.name);
      if (first) return err(twice(input, first, raw));
      raws.set(spec.name, raw);
    }
  }
  for (const spec of input.specs) {
    const text = spec.extraEnv === undefined ? undefined : input.env[spec.extraEnv]?.trim();
    if (text && !raws.has(spec.name)) raws.set(spec.name, { spec, spelling: spec.name, text, typedAs: spec.extraEnv ?? "" });
  }
  return ok(raws);
}

function readArguments(input: FlagsInput, spellings: ReadonlyMap<string, FlagSpec>): Result<Raws> {
  const raws = new Map<string, RawFlag>();
  for (const argument of input.argv) {
    if (argument.trim() === "--") break;
    if (!argument.startsWith("--")) continue;
    const raw = readArgument(input, spellings, argument);
    if (!raw.ok) return raw;
    const first = raws.get(raw.value.spec.name);
    if (first) return err(twice(input, first, raw.value));
    raws.set(raw.value.spec.name, raw.value);
  }
  return ok(raws);
}

function readArgument(input: FlagsInput, spellings: ReadonlyMap<string, FlagSpec>, argument: string): Result<RawFlag> {
  const at = argument.indexOf("=");
  const typedAs = (at === -1 ? argument : argument.slice(0, at)).trim(); // Trims the \r that a script with Windows line endings leaves.
  const value = at === -1 ? undefined : argument.slice(at + 1);
  const spelling = typedAs.slice(2).toLowerCase();
  const spec = spellings.get(spelling);
  if (spec) {
    if (value === undefined && spec.type !== "bool") {
      return err(`${typedAs} needs a value: write ${typedAs}=VALUE, with "=" and without spaces. See ${input.program} --help`);
    }
    return ok({ spec, spelling, text: value ?? "true", typedAs });
  }
  const positive = spelling.startsWith("no-") ? spelling.slice(3) : undefined;
  const negated = positive === undefined ? undefined : spellings.get(positive);
  if (!negated || positive === undefined) {
    return err(
      `There is no flag ${typedAs}.${didYouMean(positive ?? spelling, [...spellings.keys()])} See ${input.program} --help`,
    );
  }
  if (negated.type !== "bool") return err(`${typedAs}: --${positive} is not a boolean flag, so it cannot be negated`);
  if (value !== undefined)
    return err(`${typedAs} is a negated flag and does not accept a value: write either ${typedAs} or --${positive}=${value}`);
  return ok({ spec: negated, spelling: positive, text: "false", typedAs });
}

function twice(input: FlagsInput, first: RawFlag, second: RawFlag): string {
  const both = first.typedAs === second.typedAs ? first.typedAs : `${second.typedAs} (first given as ${first.typedAs})`;
  return `${both} is given twice: remove one. See ${input.program} --help`;
}
