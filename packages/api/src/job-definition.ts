/** Every field of a job, as in Metronome's REST API. All defaults are applied at parse time. */
import {
  artifactDescriptions,
  constraintFieldDescription,
  dockerParameters,
  envValue,
  forcePullDescription,
  labels,
  namedVolume,
  natural,
  networkDescriptions,
  networkModes,
  path,
  pullConfig,
  secretKey,
  secrets,
  text,
} from "./definition-parts.ts";
import {
  array,
  boolean,
  enumOf,
  type Infer,
  type Input,
  integer,
  number,
  object,
  record,
  type Schema,
  string,
} from "./schema.ts";
import { uploadedFiles } from "./uploaded-files.ts";

/** The schema of an ID. Its characters and length are restricted because task IDs and directory names are built from it. */
function id(description: string): Schema<string> {
  return string(description, { pattern: /^[a-z0-9]+(?:-+[a-z0-9]+)*(?:\.[a-z0-9]+(?:-+[a-z0-9]+)*)*$/ })
    .min(1)
    .max(160);
}

export const scheduleFields = object(
  {
    id: id("The ID of the schedule. It must be unique within the job."),
    cron: string("A cron expression: minute, hour, day of month, month and day of week."),
    timezone: string("The IANA time zone of `cron`, such as `Europe/Berlin`.").default("UTC"),
    startingDeadlineSeconds: integer(
      "How long after its scheduled time a run may still start. A run that has not started by then is canceled.",
    )
      .min(1)
      .max(31_536_000)
      .default(900),
    concurrencyPolicy: enumOf(
      ["ALLOW", "FORBID"],
      "Whether runs may overlap. With `FORBID`, a scheduled run is skipped while another run of the job is active.",
    ).default("ALLOW"),
    enabled: boolean("Whether the schedule is enabled. A disabled schedule starts no runs.").default(true),
  },
  "A cron schedule that starts runs of a job.",
).named("Schedule");

const constraint = object({
  attribute: string(`The field: ${constraintFieldDescription}.`),
  operator: enumOf(
    ["IS", "LIKE", "UNLIKE", "UNIQUE", "MAX_PER"],
    "The constraint operator. `EQ` is an older name of `IS`. `UNIQUE` and `MAX_PER` limit the tasks of one run, and are Mesolite extensions.",
    {
      aliases: { EQ: "IS" },
    },
  ),
  value: string(
    "The value to compare the field with. An `IS`, `LIKE` or `UNLIKE` constraint without a value is ignored.",
  ).optional(),
});

const artifact = object({
  uri: path(artifactDescriptions.uri),
  extract: boolean(artifactDescriptions.extract).default(true),
  executable: boolean(artifactDescriptions.executable).default(false),
  cache: boolean(artifactDescriptions.cache).default(false),
});

const docker = object(
  {
    image: text("The image name, such as `postgres:17`."),
    pullConfig: pullConfig.optional(),
    forcePullImage: boolean(forcePullDescription).default(false),
    privileged: boolean("Whether to run a privileged container.").default(false),
    parameters: dockerParameters.default([]),
  },
  "Runs an image with the Docker containerizer. It cannot be combined with `ucr`.",
);

const ucr = object(
  {
    image: object(
      {
        id: text("The image name, such as `postgres:17`."),
        kind: enumOf(["docker", "appc"], "The image format. `appc` is not supported and fails validation.").default("docker"),
        forcePull: boolean(forcePullDescription).default(false),
        pullConfig: pullConfig.optional(),
      },
      "The image.",
    ),
    privileged: boolean("Ignored.").default(false),
  },
  "Runs an image with the Mesos containerizer. It cannot be combined with `docker`.",
);

const volume = object({
  containerPath: text("The path in the container."),
  hostPath: text("The path on the agent to mount.").optional(),
  named: namedVolume.optional(),
  files: uploadedFiles.optional(),
  mode: enumOf(["RO", "RW"], "Read-only or read-write.").optional("`RW`"),
  secret: text(`${secretKey} The value of that secret is mounted as a file at \`containerPath\`.`).optional(),
});

const network = object({
  mode: enumOf(networkModes, networkDescriptions.mode),
  name: string(networkDescriptions.name).optional("`--default_network_name`, or else `default`"),
  labels: labels(networkDescriptions.labels).optional(),
});

const run = object(
  {
    app: text(
      "The ID of an app in the job's group. Each run has the app's image, user, environment, secrets, networks, files and named volumes. The app also provides the defaults of the command and the resources. Mesolite only.",
    ).optional(),
    cmd: text("The shell command to run. A job needs `cmd`, `args`, `app` or an image.").optional(),
    entrypoint: string("Replaces the entrypoint of the Docker image. Mesolite only.").optional(),
    stdin: boolean("Whether the Docker container reads standard input from a client of its agent. Mesolite only.").optional(
      "`false`",
    ),
    tty: boolean("Whether the task gets a pseudo-terminal. Mesolite only.").optional("`false`"),
    args: array(
      string(),
      "The program and its arguments. If the job has an image, these are the arguments of the image's entrypoint.",
    ).optional(),
    cpus: number("CPUs per task. Fractions are allowed.").min(0.01).default(1),
    mem: number("Memory per task, in MiB.").min(32).default(128),
    disk: number("Sandbox disk space per task, in MiB.").min(0).default(0),
    gpus: natural("GPUs per task. Requires `--enable_features gpu_resources`.").default(0),
    gpuModel: text("A part of the product name of the GPUs, such as `A100`. Mesolite only.").optional("any"),
    user: string("The user that runs the task.").optional("`--mesos_user`"),
    env: record(envValue, "Environment variables.").default({}),
    secrets: secrets.default({}),
    placement: object(
      { constraints: array(constraint, "Placement constraints.").default([]) },
      "Which agents may run the job.",
    ).default({}),
    artifacts: array(artifact, "Files to download into the sandbox before the task starts.").default([]),
    workdir: path("The working directory. A relative path is in the sandbox. Mesolite only.").optional(
      "that of the image, or else the sandbox",
    ),
    startInSandbox: boolean(
      "Whether an image without a working directory starts in the sandbox, instead of in `/`. Mesolite only.",
    ).optional("`true` for a one-off job with files"),
    outputs: array(
      path("A file or directory, relative to the sandbox."),
      "The results that the artifact store keeps when a task ends, also after a failure. The next attempt starts with them. Mesolite only.",
    )
      .max(20)
      .optional(),
    framework: boolean(
      "Whether the task gets a credential with which it can register frameworks in its role. They end with the task. Mesolite only.",
    ).optional("`false`"),
    docker: docker.optional(),
    ucr: ucr.optional(),
    networks: array(
      network,
      "The networks that the task joins. If none are listed, an image in the group of a Compose project joins the project's networks, and any other task uses the host network.",
    ).default([]),
    volumes: array(volume, "The volumes. Each has exactly one of `hostPath`, `named`, `files` and `secret`.").default([]),
    maxLaunchDelay: integer("The maximum delay in seconds between two attempts.").min(1).default(3600),
    taskKillGracePeriodSeconds: number("The time between SIGTERM and SIGKILL when a run is stopped.")
      .min(0)
      .optional("set by the agent; 30 for a one-off job"),
    restart: object(
      {
        policy: enumOf(["NEVER", "ON_FAILURE"], "`ON_FAILURE` retries a failed task with exponential backoff.").default("NEVER"),
        activeDeadlineSeconds: natural(
          "The time limit for retries, measured from the creation of the run. No retry starts after this limit.",
        ).optional("no deadline"),
        maxRetries: natural("How often a failed rank or gang is retried with `ON_FAILURE`. Mesolite only.").optional("no limit"),
      },
      "What to do when the task fails.",
    ).default({}),
  },
  "What each run of the job executes.",
).named("JobTask");

/** The maximum number of schedules per job. A crontab usually has fewer than ten entries for one program. */
const maxSchedules = 10;

export const priorityRange = { min: -1_000, max: 1_000 } as const;

/** The number of tasks of a run. Marathon examines all of them whenever one changes, which takes a millisecond at the maximum. */
export const parallelismRange = { min: 1, max: 1_000 } as const;

export const jobFields = object(
  {
    id: id("The unique ID, such as `shop.export`: lowercase letters, digits and hyphens. Dots separate groups."),
    description: string("A human-readable description of the job.").optional(),
    labels: labels("Metadata labels. They are also set on the job's tasks.").default({}),
    dependencies: array(
      object({ id: id("The ID of another job.") }),
      "The jobs that this job depends on. This job runs each time all of them have succeeded. This field cannot be combined with `schedules`.",
    ).default([]),
    schedules: array(
      scheduleFields,
      "Cron schedules. `PUT /v1/jobs/{jobId}` ignores this field and keeps the existing schedules.",
    )
      .max(maxSchedules)
      .default([]),
    priority: integer("Waiting runs start in order of priority, highest first, and then in order of age. Mesolite only.")
      .min(priorityRange.min)
      .max(priorityRange.max)
      .optional("0"),
    parallelism: integer(
      "The number of tasks of each run. Each task has a rank, and the run succeeds when all ranks have. Mesolite only.",
    )
      .min(parallelismRange.min)
      .max(parallelismRange.max)
      .optional("1"),
    gang: boolean(
      "Whether all tasks of a run start together or not at all. If one of them fails, the others are killed. Mesolite only.",
    ).optional("`false`"),
    array: object(
      { maxConcurrent: integer("The number of ranks that may run at the same time.").min(1).optional("no limit") },
      "Makes the ranks independent: one that fails or reaches the time limit does not stop the others. Mesolite only.",
    ).optional(),
    revocable: boolean(
      "Whether the tasks may use revocable CPUs, which an agent can take back at any time. Mesolite only.",
    ).optional("`false`"),
    timeLimitSeconds: integer(
      "How long a task may run. After that, the run is stopped and fails. Time in the queue does not count. Mesolite only.",
    )
      .min(1)
      .max(31_536_000)
      .optional("no limit"),
    run,
  },
  "The definition of a job. A job is a task that runs to completion. It starts on demand, on a schedule, or after other jobs have succeeded.",
).named("Job");

export type JobInput = Input<typeof jobFields>;
export type JobDefinition = Infer<typeof jobFields>;
export type ScheduleInput = Input<typeof scheduleFields>;
export type ScheduleDefinition = Infer<typeof scheduleFields>;
