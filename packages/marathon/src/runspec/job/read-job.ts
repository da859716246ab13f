import {
  type AnySchema,
  type JobDefinition as Job,
  jobFields,
  parallelismRange,
  type Parsed,
  priorityRange,
  runPrioritySchema,
  type ScheduleDefinition as Schedule,
  scheduleFields,
} from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import type { MarathonConfig } from "../../config.ts";
import type { App } from "../app/app.ts";
import { topGroupOf } from "../app/named-mounts.ts";
import { validateApp } from "../app/validate-app.ts";
import { groupByPath, type Refused, type Violation, violation } from "../failure.ts";
import { isWithin } from "../path-id.ts";
import { readDefinition } from "../read-json.ts";
import { timestampOf } from "../timestamp.ts";
import { runSpecOf, jobPath, volumeNamesOfJob } from "./run-spec.ts";
import { cronScheduleProblem } from "./cron-schedule.ts";

/** Parses a job and checks all rules that do not depend on other jobs. */
export function readJob(value: unknown, config: MarathonConfig, nowMs: number): Result<Job, Refused> {
  const read = checked(jobFields, value, (job) => [
    ...scheduleViolations(job, nowMs),
    ...dependencyViolations(job),
    ...gangViolations(job),
    ...batchViolations(job),
    ...runViolations(job, config, nowMs),
  ]);
  return read.ok ? read : err({ ...read.error, violations: read.error.violations.map(withRange) });
}

/** Metronome does not have these fields, so its clients do not match on their error codes. */
const ranges = new Map<string, { readonly min: number; readonly max: number }>([
  ["/priority", priorityRange],
  ["/parallelism", parallelismRange],
]);

/** Replaces the codes `error.min` and `error.max` with a message that names the allowed range. */
function withRange(found: Violation): Violation {
  const range = ranges.get(found.path);
  if (!range || !found.errors.some((error) => error === "error.min" || error === "error.max")) return found;
  return violation(found.path, `must be from ${range.min} to ${range.max}`);
}

export function readRunPriority(value: unknown): Result<Parsed<typeof runPrioritySchema>, Refused> {
  const read = readDefinition(runPrioritySchema, value);
  return read.ok ? read : err({ ...read.error, violations: read.error.violations.map(withRange) });
}

export function readSchedule(value: unknown, nowMs: number): Result<Schedule, Refused> {
  return checked(scheduleFields, value, (schedule) => cronViolations(schedule, nowMs));
}

function checked<S extends AnySchema>(
  schema: S,
  value: unknown,
  validate: (read: Parsed<S>) => readonly Violation[],
): Result<Parsed<S>, Refused> {
  const read = readDefinition(schema, value);
  if (!read.ok) return read;
  const violations = validate(read.value);
  return violations.length > 0 ? err({ kind: "invalid", violations: groupByPath(violations) }) : ok(read.value);
}

function cronViolations(schedule: Schedule, nowMs: number, prefix = ""): Violation[] {
  return Object.entries(cronScheduleProblem(schedule, nowMs)).map(([field, message]) => violation(`${prefix}/${field}`, message));
}

function scheduleViolations({ schedules, dependencies }: Job, nowMs: number): Violation[] {
  const found = schedules.flatMap((schedule, i) => cronViolations(schedule, nowMs, `/schedules(${i})`));
  if (new Set(schedules.map(({ id }) => id)).size < schedules.length)
    found.push(violation("/schedules", "schedule IDs must be unique"));
  if (schedules.length > 0 && dependencies.length > 0)
    found.push(violation("/", "a job cannot have both schedules and dependencies"));
  return found;
}

function dependencyViolations({ id, dependencies }: Job): Violation[] {
  const ids = dependencies.map((dependency) => dependency.id);
  const found = new Set(ids).size < ids.length ? [violation("/dependencies", "must not list a job more than once")] : [];
  return ids.includes(id) ? [...found, violation("/dependencies", "a job cannot depend on itself")] : found;
}

/** A gang is launched in one step, which must not block other events for long. This size takes about 20 ms. */
const maxGangSize = 128;

function gangViolations({ gang, parallelism = 1 }: Job): Violation[] {
  return gang && parallelism > maxGangSize ? [violation("/parallelism", `must be at most ${maxGangSize} for a gang`)] : [];
}

function batchViolations({ array, gang, parallelism, run }: Job): Violation[] {
  const { outputs = [], workdir = "", restart, framework, gpuModel, gpus, app } = run;
  const isPlain = (path: string): boolean => path.split("/").every((part) => !["", ".", ".."].includes(part));
  const overlaps = (path: string, i: number): boolean => outputs.some((other, j) => i !== j && isWithin(path, other));
  const rules: readonly (readonly [isBroken: unknown, path: string, message: string])[] = [
    [array && (gang || parallelism === undefined), "/array", "needs parallelism, and cannot be combined with gang"],
    [
      array && restart.policy === "ON_FAILURE" && restart.maxRetries === undefined,
      "/run/restart/maxRetries",
      "is required to retry the ranks of an array",
    ],
    [restart.maxRetries && restart.policy !== "ON_FAILURE", "/run/restart/maxRetries", "needs the policy ON_FAILURE"],
    [!outputs.every(isPlain), "/run/outputs", 'must be paths below the sandbox, such as "model" or "out/report.csv"'],
    [outputs.some(overlaps), "/run/outputs", "must not contain each other"],
    [workdir.split("/").includes(".."), "/run/workdir", 'must not contain ".."'],
    [framework && (parallelism ?? 1) > 1, "/run/framework", "cannot be combined with parallelism"],
    [gpuModel !== undefined && gpus === 0 && app === undefined, "/run/gpuModel", "needs gpus"],
  ];
  return rules.flatMap(([isBroken, path, message]) => (isBroken ? violation(path, message) : []));
}

function runViolations(job: Job, config: MarathonConfig, nowMs: number): Violation[] {
  const { cmd, args = [], docker, ucr } = job.run;
  if (job.run.app !== undefined) {
    const given = Object.entries({ docker, ucr, networks: job.run.networks[0], volumes: job.run.volumes[0] });
    return given.flatMap(([key, value]) =>
      value ? violation(`/run/${key}`, "cannot be combined with app, which provides it") : [],
    );
  }
  if (docker && ucr) return [violation("/run", "must not have both docker and ucr")];
  if (ucr && ucr.image.kind !== "docker") return [violation("/run/ucr/image/kind", "only docker images can be run")];
  if (cmd === undefined && args.length === 0 && !docker && !ucr)
    return [violation("/run", "must have cmd, args, or an image in docker or ucr")];
  const unusable = dockerViolations(job, docker !== undefined);
  if (unusable.length > 0) return unusable;
  // Also validate the job as an app, to reject settings that cannot be applied to a task.
  const group = volumeNamesOfJob(job).length > 0 ? topGroupOf(jobPath(job.id)) : undefined;
  const app = runSpecOf(job, group === undefined ? "/job" : `/${group}/job`, config, timestampOf(nowMs));
  const rules = {
    enableFeatures: config.enableFeatures,
    hasClusterNetwork: config.network !== undefined,
    defaultRole: config.mesosRole,
  };
  // Unlike an app, a job may have both cmd and args.
  return validateApp(args.length > 0 ? { ...app, cmd: undefined } : app, rules).map(({ path, errors }) => ({
    path: pathInJob(path, ucr !== undefined),
    errors,
  }));
}

function dockerViolations({ run: { entrypoint, stdin, tty } }: Job, isDocker: boolean): Violation[] {
  const used = [...(entrypoint === undefined ? [] : ["entrypoint"]), ...(stdin && !tty ? ["stdin"] : [])];
  return isDocker ? [] : used.map((key) => violation(`/run/${key}`, "requires a Docker container"));
}

/** Checks the settings that a job adds to its app. */
export function appRunViolations(job: Job, app: App, config: MarathonConfig, nowMs: number): Violation[] {
  const { run } = job;
  const plain = { app: undefined, entrypoint: undefined, stdin: undefined, cmd: run.cmd ?? "true" };
  return [
    ...dockerViolations(job, app.container?.type === "DOCKER"),
    ...runViolations({ ...job, run: { ...run, ...plain, secrets: { ...app.secrets, ...run.secrets } } }, config, nowMs),
  ];
}

/** App fields that have a different path in a job. */
const moved = [
  ["/fetch", "/run/artifacts"],
  ["/constraints", "/run/placement/constraints"],
  ["/container/volumes", "/run/volumes"],
] as const;

/** A job run is represented as an app. This translates the path of a field in that app to the field's path in the job. */
export function pathInJob(path: string, isUcr: boolean): string {
  if (path === "/") return "/run";
  const [from, to] = moved.find(([prefix]) => path.startsWith(prefix)) ?? [
    "/container/docker",
    isUcr ? "/run/ucr/image" : "/run/docker",
  ];
  return path.startsWith(from) ? to + path.slice(from.length) : `/run${path}`;
}
