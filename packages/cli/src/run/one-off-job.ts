import { randomBytes } from "node:crypto";
import type { JobInput } from "@mesolite/api";
import { CommandError } from "../report.ts";
import { typedDurationMs } from "../terminal/parse-duration.ts";

/** The options of `mesolite run` that describe the job, as the user typed them. */
export interface JobOptions {
  readonly name?: string;
  readonly app?: string | undefined;
  readonly image?: string;
  readonly entrypoint?: string;
  readonly interactive?: true;
  readonly tty?: true;
  readonly user?: string;
  readonly cpus?: string;
  readonly mem?: string;
  readonly gpus?: string;
  readonly ranks?: string;
  readonly timeLimit?: string;
  readonly priority?: string;
  readonly network?: readonly string[];
  readonly env?: readonly string[];
  readonly fetch?: readonly string[];
}

/** Builds the job for a command. Its ID is unique, so that repeating the request cannot start a second run. @throws CommandError */
export function oneOffJob(args: readonly string[], group: string, options: JobOptions): JobInput {
  const { app, image, user, ranks, timeLimit, network, env = [], fetch = [] } = options;
  if (args.length === 0 && (image ?? app) === undefined)
    throw new CommandError("Specify a command, as in: mesolite run -- hostname");
  if (image === undefined && network?.some((name) => /^(container\/)?bridge$/.test(name)))
    throw new CommandError("--network must be a name such as @team, because only an image can use the bridge");
  const program = (options.name ?? app ?? args[0] ?? image ?? "").split("/").at(-1) ?? "";
  const name = program
    .toLowerCase()
    .slice(0, 40)
    .match(/[a-z0-9]+/g) ?? ["run"];
  const parents = group.split("/").filter((part) => part !== "");
  if (parents.some((part) => part.includes(".")))
    throw new CommandError(`The group ${group} cannot have jobs, because dots separate the groups in a job's ID`);
  return {
    id: [...parents, [...name, randomBytes(4).toString("hex")].join("-")].join("."),
    priority: numberOf("--priority", options.priority, /^-?\d+$/, "a whole number"),
    parallelism: numberOf("--ranks", ranks, /^[1-9]\d*$/, "a whole number above 0"),
    gang: ranks === undefined ? undefined : true,
    timeLimitSeconds: timeLimit === undefined ? undefined : secondsOf(timeLimit),
    run: {
      app,
      entrypoint: options.entrypoint,
      stdin: options.interactive,
      tty: options.tty,
      args: args.length > 0 ? args : undefined,
      docker: image === undefined ? undefined : { image },
      user,
      networks: network?.map((name) =>
        name === "host"
          ? { mode: "host" }
          : /^(container\/)?bridge$/.test(name)
            ? { mode: "container/bridge" }
            : { mode: "container", name },
      ),
      cpus: numberOf("--cpus", options.cpus, /^\d*\.?\d+$/, "a number such as 2 or 0.5"),
      mem: options.mem === undefined ? undefined : mebibytesOf(options.mem),
      gpus: numberOf("--gpus", options.gpus, /^\d+$/, "a whole number"),
      env: Object.fromEntries(env.map(variableOf)),
      artifacts: fetch.map((uri) => ({ uri })),
    },
  };
}

function numberOf(option: string, text: string | undefined, pattern: RegExp, expected: string): number | undefined {
  if (text === undefined) return undefined;
  if (!pattern.test(text)) throw new CommandError(`${option} must be ${expected}, but is "${text}"`);
  return Number(text);
}

function mebibytesOf(text: string): number {
  const [, amount, unit = "m"] = /^(\d*\.?\d+)\s*(?:([mgt])i?b?)?$/.exec(text.toLowerCase()) ?? [];
  if (amount === undefined) throw new CommandError(`--mem must be a size such as 512M or 4G, but is "${text}"`);
  return Math.ceil(Number(amount) * 1024 ** "mgt".indexOf(unit));
}

function secondsOf(text: string): number {
  const ms = typedDurationMs(text);
  if (!ms.ok || ms.value <= 0) throw new CommandError(`--time-limit must be a duration such as 90s, 30m or 2h, but is "${text}"`);
  return Math.ceil(ms.value / 1000);
}

function variableOf(text: string): [string, string] {
  const [, name = "", value = process.env[name]] = /^([^=]+)(?:=(.*))?$/s.exec(text) ?? [];
  if (value === undefined) throw new CommandError(`--env must be NAME=VALUE or the name of a local variable, but is "${text}"`);
  return [name, value];
}
