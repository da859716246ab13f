import { randomBytes } from "node:crypto";
import { posix } from "node:path";
import type { JobDefinition, JobInput } from "@mesolite/api";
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
  readonly ranksPerMachine?: string;
  readonly array?: string;
  readonly maxConcurrent?: string;
  readonly retries?: string;
  readonly gpuModel?: string;
  readonly framework?: true;
  readonly upload?: string;
  readonly workdir?: string;
  readonly output?: readonly string[];
  readonly volume?: readonly string[];
  readonly storedSecrets?: readonly string[];
  readonly constraint?: readonly string[];
  readonly grace?: string;
  readonly timeLimit?: string;
  readonly priority?: string;
  readonly network?: readonly string[] | undefined;
  readonly env?: readonly string[];
  readonly fetch?: readonly string[];
}

/** Builds the job for a command. Its ID is unique, so that repeating the request cannot start a second run. @throws CommandError */
export function oneOffJob(args: readonly string[], group: string, options: JobOptions): JobInput {
  const { app, image, user, ranks, array, upload, output, gpuModel, grace, timeLimit, network, env = [], fetch = [] } = options;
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
  const maxRetries = numberOf("--retries", options.retries, /^\d+$/, "a whole number");
  const perMachine = countOf("--ranks-per-machine", options.ranksPerMachine);
  const constraints = [...(options.constraint ?? []), ...(perMachine ? [`hostname:MAX_PER:${perMachine}`] : [])].map(
    constraintOf,
  );
  const secrets = (options.storedSecrets ?? []).map(secretOf);
  const volumes = [
    ...(options.volume ?? []).map(volumeOf),
    ...secrets.filter(({ isFile }) => isFile).map(({ key, target }) => ({ containerPath: target, secret: key })),
  ];
  const secretVariables = secrets.filter(({ isFile }) => !isFile).map(({ key, target }) => [target, { secret: key }] as const);
  return {
    id: [...parents, [...name, randomBytes(4).toString("hex")].join("-")].join("."),
    priority: numberOf("--priority", options.priority, /^-?\d+$/, "a whole number"),
    parallelism: countOf("--ranks", ranks) ?? countOf("--array", array),
    array: array === undefined ? undefined : { maxConcurrent: countOf("--max-concurrent", options.maxConcurrent) },
    gang: ranks === undefined ? undefined : true,
    timeLimitSeconds: timeLimit === undefined ? undefined : secondsOf("--time-limit", timeLimit, 1),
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
      gpus: numberOf("--gpus", options.gpus, /^\d+$/, "a whole number") ?? (gpuModel === undefined ? undefined : 1),
      gpuModel,
      env: { ...Object.fromEntries(env.map(variableOf)), ...Object.fromEntries(secretVariables) },
      artifacts: fetch.map((uri) => ({ uri })),
      workdir: options.workdir ?? (upload !== undefined || (output && app === undefined) ? "." : undefined),
      outputs: output?.map((path) => posix.normalize(path).replace(/\/$/, "")),
      framework: options.framework,
      taskKillGracePeriodSeconds: grace === undefined ? undefined : secondsOf("--grace", grace, 0),
      ...(volumes.length > 0 && { volumes }),
      ...(secrets.length > 0 && { secrets: Object.fromEntries(secrets.map(({ key, source }) => [key, { source }])) }),
      ...(maxRetries && { restart: { policy: "ON_FAILURE", maxRetries } }),
      ...(constraints.length > 0 && { placement: { constraints } }),
    },
  };
}

function numberOf(option: string, text: string | undefined, pattern: RegExp, expected: string): number | undefined {
  if (text === undefined) return undefined;
  if (!pattern.test(text)) throw new CommandError(`${option} must be ${expected}, but is "${text}"`);
  return Number(text);
}

function countOf(option: string, text: string | undefined): number | undefined {
  return numberOf(option, text, /^[1-9]\d*$/, "a whole number above 0");
}

type Constraint = JobDefinition["run"]["placement"]["constraints"][number];

function constraintOf(text: string): Constraint {
  const [, attribute, operator, value] = /^([^:]+):(UNIQUE$|(?:IS|LIKE|UNLIKE|MAX_PER)(?=:))(?::(.+))?$/.exec(text) ?? [];
  if (attribute === undefined)
    throw new CommandError(`--constraint must be FIELD:OPERATOR:VALUE, such as rack:IS:b, but is "${text}"`);
  return { attribute, operator: operator as Constraint["operator"], value };
}

function volumeOf(text: string): NonNullable<JobInput["run"]["volumes"]>[number] {
  const [, source = "", containerPath, mode] = /^([^:]+):([^:]+)(?::(ro|rw))?$/.exec(text) ?? [];
  if (containerPath === undefined)
    throw new CommandError(`--volume must be NAME:PATH or HOST_PATH:PATH, with an optional :ro, but is "${text}"`);
  if (/^[.~]/.test(source)) throw new CommandError(`--volume cannot mount ${source} from this computer. Use --upload`);
  return {
    containerPath,
    mode: mode === "ro" ? "RO" : "RW",
    ...(source.startsWith("/") ? { hostPath: source } : { named: { name: source } }),
  };
}

function secretOf(text: string, index: number): { key: string; source: string; target: string; isFile: boolean } {
  const [, target, source = ""] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (target === undefined)
    throw new CommandError("--secret must be VARIABLE=SECRET or ./FILE=SECRET. As a password, it needs --principal");
  return { key: `run${index}`, source, target: target.replace(/^\.\//, ""), isFile: target.includes("/") };
}

function mebibytesOf(text: string): number {
  const [, amount, unit = "m"] = /^(\d*\.?\d+)\s*(?:([mgt])i?b?)?$/.exec(text.toLowerCase()) ?? [];
  if (amount === undefined) throw new CommandError(`--mem must be a size such as 512M or 4G, but is "${text}"`);
  return Math.ceil(Number(amount) * 1024 ** "mgt".indexOf(unit));
}

function secondsOf(option: string, text: string, minMs: number): number {
  const ms = typedDurationMs(text);
  if (!ms.ok || ms.value < minMs) throw new CommandError(`${option} must be a duration such as 90s, 30m or 2h, but is "${text}"`);
  return Math.ceil(ms.value / 1000);
}

function variableOf(text: string): [string, string] {
  const [, name = "", value = process.env[name]] = /^([^=]+)(?:=(.*))?$/s.exec(text) ?? [];
  if (value === undefined) throw new CommandError(`--env must be NAME=VALUE or the name of a local variable, but is "${text}"`);
  return [name, value];
}
