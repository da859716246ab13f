/** Finds the completions of a partly typed command line, from the same definitions that parse it. */
import type { Command, Option } from "commander";
import { aliases, commands, programWith } from "../commands.ts";
import { cleanText } from "../terminal/print.ts";
import { type NameKind, namesOf } from "./names.ts";

interface Candidate {
  readonly value: string;
  readonly description?: string;
}

/** With "files", the shell completes paths itself. */
type Completions = readonly Candidate[] | "files";

/** The values of an argument or option, by the name of its placeholder. */
const kindsByPlaceholder: Readonly<Record<string, readonly NameKind[] | "files">> = {
  app: ["app"],
  job: ["job"],
  agent: ["agent"],
  machine: ["agent"],
  file: "files",
  dir: "files",
  path: "files",
};

const kindsByOption: Readonly<Record<string, readonly NameKind[]>> = { "--context": ["context"], "--machine": ["agent"] };

/** The values of the first argument of a command, if the name of that argument does not determine them. */
export const kindsByCommand: Readonly<Record<string, readonly NameKind[]>> = {
  apps: ["app", "group"],
  get: ["app", "group", "job"],
  remove: ["app", "group", "job"],
  ps: ["app", "group", "job"],
  services: ["app", "group"],
  rebalance: ["app", "group"],
  logs: ["app", "job"],
  explain: ["app", "job"],
  exec: ["app"],
  "port-forward": ["app"],
  top: ["view", "app", "group"],
  "secret set": ["secret"],
  "secret remove": ["secret"],
  "secret history": ["secret"],
  "secret restore": ["secret"],
  "secret destroy": ["secret"],
  "cluster remove": ["agent"],
  logout: ["context"],
  "context use": ["context"],
  "context show": ["context"],
  "context remove": ["context"],
};

/** The words before the cursor, as the command's parser would understand them. */
interface Parsed {
  readonly command: Command;
  /** The names of the command and its subcommands. */
  readonly path: string;
  /** Whether `command` is a default subcommand, so that the next word may still name another one. */
  readonly isImplied: boolean;
  readonly operands: number;
  readonly values: ReadonlyMap<string, string>;
  /** The option whose value is the next word. */
  readonly pending: Option | undefined;
  readonly acceptsOptions: boolean;
}

/** @param words the words after `mesolite`; the last one is the incomplete word, which may be empty */
export async function complete(words: readonly string[]): Promise<Completions> {
  const [first = "", ...rest] = words.map((word) => word.replace(/["']/g, ""));
  const word = rest.pop();
  if (word === undefined) return commandsStartingWith(first);
  if (first === "help") return rest.length === 0 ? commandsStartingWith(word) : [];
  const name = Object.hasOwn(aliases, first) ? aliases[first]! : first;
  const found = await (Object.hasOwn(commands, name)
    ? completeIn(parse(await commandNamed(name), rest), word)
    : daemonFlags(name, word));
  return found === "files" ? found : found.filter(({ value }) => value.startsWith(word));
}

/** Formats completions for the scripts. A candidate that a shell would need to quote is skipped, because it may come from any user. */
export function completionText(completions: Completions): string {
  if (completions === "files") return ":files\n";
  return completions
    .filter(({ value }) => /^[\w/-][\w./:@=+-]*$/.test(value))
    .map(({ value, description = "" }) => `${value}\t${cleanText(description)}\n`)
    .join("");
}

export async function commandNamed(name: string): Promise<Command> {
  return (await programWith(name)).commands.find((command) => command.name() === name)!;
}

async function commandsStartingWith(word: string): Promise<Candidate[]> {
  const { services } = await import("@mesolite/cluster/services");
  const own = await Promise.all(
    Object.keys(commands)
      .filter((name) => name.startsWith(word))
      .map(commandNamed),
  );
  const others = [
    ...services.map(({ name }) => ({ value: name, description: `Run the ${name} daemon` })),
    { value: "help", description: "List the commands, or show the options of one" },
    ...(word.startsWith("-") ? [{ value: "--help" }, { value: "--version" }] : []),
  ];
  return [...own.map(candidateOf), ...others.filter(({ value }) => value.startsWith(word))];
}

async function daemonFlags(name: string, word: string): Promise<Completions> {
  const service = (await import("@mesolite/cluster/services")).services.find((one) => one.name === name);
  if (service === undefined) return [];
  if (word.includes("=") || /^[^-]/.test(word)) return "files";
  return service.flags
    .filter(({ hidden, effect }) => !hidden && effect === "yes")
    .map((flag) => ({ value: `--${flag.name}`, description: flag.help }));
}

function candidateOf(command: Command): Candidate {
  return { value: command.name(), description: command.description() };
}

function defaultSubcommandOf(command: Command): Command | undefined {
  // Commander has no public accessor for this.
  const name: unknown = Reflect.get(command, "_defaultCommandName");
  return command.commands.find((one) => one.name() === name);
}

function optionNamed(command: Command, flag: string): Option | undefined {
  return command.options.find(({ long, short }) => long === flag || short === flag);
}

function parse(root: Command, words: readonly string[]): Parsed {
  const named = root.commands.find((one) => [one.name(), ...one.aliases()].includes(words[0] ?? ""));
  const command = named ?? defaultSubcommandOf(root) ?? root;
  const values = new Map<string, string>();
  let pending: Option | undefined;
  let [operands, acceptsOptions] = [0, true];
  for (const word of words.slice(named ? 1 : 0)) {
    if (pending) {
      values.set(pending.long ?? "", word);
      pending = undefined;
    } else if (acceptsOptions && word === "--") {
      acceptsOptions = false;
    } else if (acceptsOptions && /^-./.test(word)) {
      const [flag, value] = splitOption(word);
      if (value !== undefined) values.set(flag, value);
      else if (optionNamed(command, flag)?.required) pending = optionNamed(command, flag);
    } else {
      operands++;
    }
  }
  const path = command === root ? root.name() : `${root.name()} ${command.name()}`;
  return { command, path, isImplied: command !== root && words.length === 0, operands, values, pending, acceptsOptions };
}

/** Splits `--name=value`. */
function splitOption(word: string): readonly [flag: string, value: string | undefined] {
  const at = word.indexOf("=");
  return at < 0 ? [word, undefined] : [word.slice(0, at), word.slice(at + 1)];
}

async function completeIn(parsed: Parsed, word: string): Promise<Completions> {
  const { command, path, isImplied, operands, pending, acceptsOptions } = parsed;
  if (pending) return optionValues(pending, parsed, word);
  if (acceptsOptions && word.startsWith("-")) {
    const [flag, value] = splitOption(word);
    if (value === undefined) {
      const options = command.createHelp().visibleOptions(command);
      return options.flatMap(({ long, description }) => (long === undefined ? [] : [{ value: long, description }]));
    }
    const option = optionNamed(command, flag);
    const found = option ? await optionValues(option, parsed, value) : [];
    return found === "files" ? found : found.map((one) => ({ ...one, value: `${flag}=${one.value}` }));
  }
  const subcommands = ((isImplied ? command.parent : command)?.commands ?? []).map(candidateOf);
  const last = command.registeredArguments.at(-1);
  const argument = command.registeredArguments[operands] ?? (last?.variadic ? last : undefined);
  if (!argument) return operands === 0 ? subcommands : [];
  const kinds = (operands === 0 ? kindsByCommand[path] : undefined) ?? kindsByPlaceholder[argument.name()];
  const found = await valuesOf(argument.argChoices, kinds, parsed, word);
  return found === "files" ? found : [...subcommands, ...found];
}

function optionValues({ long, flags, argChoices }: Option, parsed: Parsed, word: string): Promise<Completions> {
  const placeholder = /<(\w+)/.exec(flags)?.[1] ?? "";
  return valuesOf(argChoices, kindsByOption[long ?? ""] ?? kindsByPlaceholder[placeholder], parsed, word);
}

async function valuesOf(
  choices: readonly string[] | undefined,
  kinds: readonly NameKind[] | "files" | undefined,
  { values }: Parsed,
  word: string,
): Promise<Completions> {
  if (choices === undefined && kinds === "files") return kinds;
  const names = choices ?? (typeof kinds === "object" ? await namesOf(kinds, values) : []);
  // The commands also accept an app ID without its leading slash.
  const isRelative = word !== "" && !word.startsWith("/");
  return [...new Set(names.map((name) => (isRelative ? name.replace(/^\//, "") : name)))].map((value) => ({ value }));
}
