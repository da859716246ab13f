/** A job as Metronome's REST API writes it. The schemas say what clients may send, and the defaults: a job is what they make of that. */
import { z } from "zod";

/** Names of lower-case letters, digits and inner hyphens, with dots between them. Task ids and directories are made of it. */
const jobId = z
  .string()
  .min(1)
  .max(160)
  .regex(/^[a-z0-9]+(?:-+[a-z0-9]+)*(?:\.[a-z0-9]+(?:-+[a-z0-9]+)*)*$/);
const labels = z.record(z.string(), z.string()).default({});

export const scheduleSchema = z.object({
  id: jobId,
  cron: z.string(),
  timezone: z.string().default("UTC"),
  /** A run that could not start by then is given up. */
  startingDeadlineSeconds: z.int().min(1).max(31_536_000).default(900),
  concurrencyPolicy: z.enum(["ALLOW", "FORBID"]).default("ALLOW"),
  enabled: z.boolean().default(true),
});

const constraint = z.object({
  attribute: z.string(),
  /** `EQ` is what `IS` was called once. */
  operator: z.enum(["IS", "EQ", "LIKE", "UNLIKE"]).transform((operator) => (operator === "EQ" ? "IS" : operator)),
  value: z.string().optional(),
});

const artifact = z.object({
  uri: z.string().min(1).max(1024),
  extract: z.boolean().default(true),
  executable: z.boolean().default(false),
  cache: z.boolean().default(false),
});

const pullConfig = z.object({ secret: z.string().min(1) }).optional();

const docker = z.object({
  image: z.string().min(1),
  pullConfig,
  forcePullImage: z.boolean().default(false),
  privileged: z.boolean().default(false),
  parameters: z.array(z.object({ key: z.string().min(1), value: z.string() })).default([]),
});

const ucr = z.object({
  image: z.object({
    id: z.string().min(1),
    kind: z.enum(["docker", "appc"]).default("docker"),
    forcePull: z.boolean().default(false),
    pullConfig,
  }),
  privileged: z.boolean().default(false),
});

const volume = z.object({
  containerPath: z.string().min(1),
  hostPath: z.string().min(1).optional(),
  mode: z.enum(["RO", "RW"]).optional(),
  secret: z.string().min(1).optional(),
});

const network = z.object({
  mode: z.enum(["container", "container/bridge", "host"]),
  name: z.string().optional(),
  labels: z.record(z.string(), z.string()).optional(),
});

const run = z.object({
  cmd: z.string().min(1).optional(),
  args: z.array(z.string()).optional(),
  cpus: z.number().min(0.01).default(1),
  mem: z.number().min(32).default(128),
  disk: z.number().min(0).default(0),
  gpus: z.int().min(0).default(0),
  user: z.string().optional(),
  env: z.record(z.string(), z.union([z.string(), z.object({ secret: z.string() })])).default({}),
  secrets: z.record(z.string(), z.object({ source: z.string().min(1) })).default({}),
  placement: z.object({ constraints: z.array(constraint).default([]) }).default({ constraints: [] }),
  artifacts: z.array(artifact).default([]),
  docker: docker.optional(),
  ucr: ucr.optional(),
  networks: z.array(network).default([]),
  volumes: z.array(volume).default([]),
  /** The longest wait between two tries, in seconds. */
  maxLaunchDelay: z.int().min(1).default(3600),
  taskKillGracePeriodSeconds: z.number().min(0).optional(),
  restart: z
    .object({ policy: z.enum(["NEVER", "ON_FAILURE"]).default("NEVER"), activeDeadlineSeconds: z.int().min(0).optional() })
    .default({ policy: "NEVER" }),
});

/** Ten are more than a crontab has for one program. */
const mostSchedules = 10;

export const jobSchema = z.object({
  id: jobId,
  description: z.string().optional(),
  labels,
  dependencies: z.array(z.object({ id: jobId })).default([]),
  schedules: z.array(scheduleSchema).max(mostSchedules).default([]),
  run,
});

export type Schedule = Readonly<z.output<typeof scheduleSchema>>;
export type Job = Readonly<z.output<typeof jobSchema>>;
