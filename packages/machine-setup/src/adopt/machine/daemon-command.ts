/** Recognizes a daemon by its command line, and derives its flags. */
import { basename, resolve } from "node:path";
import { type FlagSpec, parseMarathonFlags, parseStoutFlags } from "@mesolite/runtime";
import type { ServiceComponent, SettingsSection } from "@mesolite/member-server/parts";
import type { Values } from "./machine-survey.ts";

export interface DaemonCommand {
  readonly name: ServiceComponent | "up";
  /** The program as the command line has it, with or without a directory. */
  readonly program: string;
  readonly args: readonly string[];
  /** The first argument of `mesos-init-wrapper`. */
  readonly wrapped?: "master" | "slave" | "agent" | undefined;
}

const programs = new Map<string, ServiceComponent>([
  ["mesos-master", "master"],
  ["mesos-agent", "agent"],
  ["mesos-slave", "agent"],
  ["marathon", "marathon"],
  ["mesolite-dns", "dns"],
  ["mesolite-proxy", "proxy"],
]);

export function daemonCommand(argv: readonly string[]): DaemonCommand | undefined {
  const isNode = /^node(js)?$/.test(basename(argv[0] ?? ""));
  const [program = "", ...args] = argv.slice(isNode ? argv.findIndex((word, i) => i > 0 && !word.startsWith("-")) : 0);
  const file = basename(program).replace(/^lt-|\.(js|sh)$/g, "");
  if (file === "mesos-init-wrapper") {
    const wrapped = (["master", "slave", "agent"] as const).find((one) => one === args[0]);
    return wrapped && { name: wrapped === "master" ? "master" : "agent", program, args: args.slice(1), wrapped };
  }
  if (file === "mesolite") {
    const name = [...programs.values(), "up" as const].find((one) => one === args[0]);
    return name && { name, program, args: args.slice(1) };
  }
  const name = file === "start" && args.some((word) => /^--master\b/.test(word)) ? "marathon" : programs.get(file);
  return name && { name, program, args };
}

/**
 * Restores the arguments that a process title or systemd has joined with spaces. A value can contain spaces too, so it extends to
 * the next flag outside double quotes.
 */
export function splitCommandLine(line: string): string[] {
  const chunks: string[] = [];
  let isQuoted = false;
  for (const chunk of line.trimEnd().split(/ (?=--[a-z]|-- |--$|-D[\w.]+=)/i)) {
    chunks.push(isQuoted ? `${chunks.pop()} ${chunk}` : chunk);
    const isJson = /^[^= ]*[= ]\s*[[{]/.test(chunks.at(-1) ?? "");
    if (isJson && chunk.replaceAll(/\\.|[^"]/gs, "").length % 2 === 1) isQuoted = !isQuoted;
  }
  const [start = "", ...flags] = chunks;
  // The directory of the program may contain spaces.
  const [, node, directory = "", words = ""] = /^(?:(\S*\bnode) )?(.*\/)?(.*)$/s.exec(start) ?? [];
  const [file, ...rest] = words.split(" ");
  const head = [...(node === undefined ? [] : [node]), `${directory}${file}`, ...rest];
  return [...head, ...flags.map((flag) => flag.replace(/^(--[^= ]+) /, "$1="))];
}

/** These paths are not relative to the daemon's working directory. */
const unresolvedPaths = ["docker", "sandbox_directory"];

/** Returns the flags that were set. It reads no file that a flag names. @throws if the daemon would reject the arguments */
export function givenFlags(
  { name, flags, flagSyntax }: SettingsSection,
  argv: readonly string[],
  env: Values,
  cwd: string,
): Values {
  const specs = flags.map(({ default: _default, required: _required, ...spec }): FlagSpec => {
    return { ...spec, type: spec.type === "bool" || spec.type === "toggle" ? spec.type : "address" };
  });
  const parse = flagSyntax === "marathon" ? parseMarathonFlags : parseStoutFlags;
  const outcome = parse({ program: name, specs, argv, env, readFile: () => "", version: "" });
  // The parser's message may quote a part of a password.
  if (outcome.kind !== "flags") throw new Error("its command line has a flag that this version does not accept");
  const texts = outcome.flags.effective();
  const entries = flags.flatMap((spec) => {
    const [text] = [spec.name, ...(spec.alias ?? [])].flatMap((spelling) => texts[spelling] ?? []);
    return text === undefined ? [] : [[spec.name, absolute(spec, text, cwd)] as const];
  });
  return Object.fromEntries(entries);
}

function absolute({ name, type }: FlagSpec, text: string, cwd: string): string {
  if (text.startsWith("file://")) return `${type === "path" ? "" : "file://"}${resolve(cwd, text.slice("file://".length))}`;
  const isPath = (type === "path" || type === "address") && !unresolvedPaths.includes(name);
  return isPath && !/^(\*?$|\w+:\/)/.test(text) ? resolve(cwd, text) : text;
}
