/** Every field of a pod. Pods have no partial updates, so most defaults are applied at parse time. */
import { autoscaleSchema } from "./autoscale.ts";
import {
  acceptedRolesDescription,
  anyCase,
  artifact,
  checkDescriptions,
  command,
  constraintFieldDescription,
  constraintOperators,
  dnsLabel,
  envValue,
  executorResources,
  forcePullDescription,
  killSelection,
  labels,
  linuxInfo,
  namedVolume,
  natural,
  network,
  path,
  persistentVolume,
  port,
  pullConfig,
  resourceLimits,
  roleDefault,
  scheme,
  secretKey,
  secrets,
  text,
  timestamp,
  unreachableStrategy,
  upgradeStrategy,
  spread,
} from "./definition-parts.ts";
import { clusterPort, drainSeconds, expose } from "./expose.ts";
import {
  array,
  boolean,
  enumOf,
  type Infer,
  type Input,
  number,
  object,
  optionalFields,
  record,
  type Schema,
  string,
} from "./schema.ts";

function name(description?: string, isLowercased = false): Schema<string> {
  return string(description, { ...dnsLabel, isLowercased })
    .min(1)
    .max(63);
}

const variableName = /^[a-zA-Z_][a-zA-Z0-9_]{0,253}$/;

const endpoint = object(
  {
    name: name(
      "The name of the endpoint. It must be unique within the pod. Tasks read the port number from the environment variable `ENDPOINT_<NAME>`.",
    ),
    containerPort: port("The port inside the container. Required on a container network, and not allowed on the host network.")
      .min(1)
      .optional(),
    hostPort: port("The port on the agent. If it is 0, Marathon uses any offered port. Required on the host network.").optional(
      "not mapped",
    ),
    protocol: array(
      name(undefined, true),
      "Protocol names for service discovery. In port mappings, every protocol except `udp` and `sctp` is treated as TCP.",
    )
      .min(1)
      .default(["tcp"]),
    labels: labels("Labels for service discovery and load balancers.").default({}),
    networkNames: array(name(), "The container networks that the host port is mapped to.").optional("all networks"),
    clusterPort,
  },
  "A port of a container.",
).named("Endpoint");

const checkedEndpoint = name("The name of the endpoint to check.");

const check = object(
  {
    http: object(
      { endpoint: checkedEndpoint, path: path("The path of the request.").optional("`/`"), scheme: scheme.default("HTTP") },
      "Performs the check with an HTTP request.",
    ).optional(),
    tcp: object({ endpoint: checkedEndpoint }, "Performs the check by opening a TCP connection.").optional(),
    exec: object({ command }, "Performs the check by running a command.").optional(),
    intervalSeconds: natural(checkDescriptions.intervalSeconds).default(60),
    timeoutSeconds: natural(checkDescriptions.timeoutSeconds).default(20),
    delaySeconds: natural(checkDescriptions.delaySeconds).default(15),
  },
  "A check that only reports its result and never kills the container. Set exactly one of `http`, `tcp` and `exec`.",
).named("PodCheck");

const healthCheck = check
  .extend(
    {
      gracePeriodSeconds: natural(checkDescriptions.gracePeriodSeconds).default(300),
      maxConsecutiveFailures: natural(checkDescriptions.maxConsecutiveFailures).default(3),
    },
    "A periodic health check. If the container fails it repeatedly, the pod instance is replaced. Set exactly one of `http`, `tcp` and `exec`.",
  )
  .named("PodHealthCheck");

export const containerResources = object(
  {
    cpus: number("CPUs. Fractions are allowed.").min(0.001).default(1),
    mem: number("Memory in MiB.").min(0.001).default(128),
    disk: number("Sandbox disk space in MiB.").min(0).default(0),
    gpus: natural("GPUs. Requires `--enable_features gpu_resources`.").default(0),
  },
  "The resources to allocate.",
).named("Resources");

const container = object(
  {
    name: name("The name of the container. It must be unique within the pod."),
    exec: object(
      {
        command,
        overrideEntrypoint: boolean(
          "Whether `argv` replaces the image's entrypoint. If false, `argv` is passed to the entrypoint as arguments.",
        ).optional("`true`"),
      },
      "What to run. Required unless the container has an image.",
    ).optional(),
    resources: containerResources,
    resourceLimits: resourceLimits.optional(),
    endpoints: array(endpoint, "The ports of the container.").default([]),
    linuxInfo: linuxInfo.optional(),
    image: object(
      {
        kind: enumOf(["DOCKER"], "The image format.", anyCase),
        id: path("The image name, such as `nginx:1.27`."),
        pullConfig: pullConfig.optional(),
        forcePull: boolean(forcePullDescription).optional("`false`"),
        labels: labels("Labels of the image.").optional(),
      },
      "The image that the container runs in.",
    ).optional(),
    environment: record(envValue, "Environment variables. They override those of the pod.", variableName).default({}),
    user: string("The user that runs the container.").optional("the pod's `user`"),
    healthCheck: healthCheck.optional(),
    check: check.optional(),
    volumeMounts: array(
      object({
        name: name("The name of one of the pod's `volumes`."),
        mountPath: path("The path in the container."),
        readOnly: boolean("Whether to mount the volume read-only.").optional("`false`"),
      }),
      "The volumes of the pod that this container mounts.",
    ).default([]),
    artifacts: array(artifact.storedAsParsed(), "Files to download into the sandbox before the container starts.").default([]),
    labels: labels("Labels of the container's task.").default({}),
    lifecycle: object(
      {
        killGracePeriodSeconds: number("The time between SIGTERM and SIGKILL when the container is killed.")
          .min(0)
          .optional("set by the agent"),
      },
      "How the container is stopped.",
    ).optional(),
    tty: boolean("Whether to give the container a pseudo-terminal.").optional("`false`"),
  },
  "A container of a pod.",
).named("PodContainer");

const volume = object(
  {
    name: name("The name that `volumeMounts` refer to."),
    host: text("The path on the agent to mount.").optional(),
    persistent: persistentVolume.storedAsParsed().optional(),
    named: namedVolume.optional(),
    secret: text(`${secretKey} The value of that secret is mounted as a file.`).optional(),
  },
  "A volume that containers can mount.",
).named("PodVolume");

const scheduling = object(
  {
    backoff: object(
      {
        backoff: number("The launch delay in seconds after the first failure.").min(0).default(1),
        backoffFactor: number("The factor by which the launch delay is multiplied after each further failure.")
          .min(0)
          .default(1.15),
        maxLaunchDelay: number("The maximum launch delay in seconds.").min(0).default(300),
      },
      "How long to wait before launching again after a failure.",
    ).default({}),
    upgrade: upgradeStrategy.computedDefault("each field has its own default"),
    placement: object(
      {
        constraints: array(
          object({
            fieldName: text(`The field: ${constraintFieldDescription}.`),
            operator: enumOf(constraintOperators, "The constraint operator.", anyCase),
            value: string("The operand, for operators that take one.").optional(),
          }),
          "Placement constraints.",
        ).default([]),
        acceptedResourceRoles: array(
          string(),
          `${acceptedRolesDescription} If the list is empty, \`--accepted_resource_roles_default_behavior\` applies.`,
        ).default([]),
        spread,
      },
      "Which agents and resources the pod may use.",
    ).default({}),
    killSelection: killSelection.default("YOUNGEST_FIRST"),
    unreachableStrategy: unreachableStrategy.computedDefault(
      '`inactiveAfterSeconds` and `expungeAfterSeconds` are both 0. With a persistent volume, the default is "disabled"',
    ),
  },
  "How instances are placed, restarted and updated.",
).named("PodScheduling");

/** A pod as Marathon stores it. */
export const podFields = object(
  {
    id: text("The unique ID, such as `/shop/web`. Apps and pods share one namespace.").lateRequired(),
    labels: labels("Metadata for tools such as load balancers.").lateDefault({}),
    version: timestamp("The time at which this version was stored. Ignored in requests.").computedDefault("set by Marathon"),
    user: text("The user that runs the containers.").optional("`--mesos_user`"),
    environment: record(envValue, "Environment variables of all containers.", variableName).lateDefault({}),
    containers: array(
      container,
      "The containers of the pod. If one container fails, the other containers are killed and the pod instance is replaced.",
    )
      .min(1)
      .lateRequired(),
    secrets: secrets.lateDefault({}),
    volumes: array(
      volume,
      "Volumes that the containers can mount. If a volume does not set `host`, `persistent`, `named` or `secret`, it is an empty directory that exists for the lifetime of the instance.",
    ).lateDefault([]),
    networks: array(network, "The networks that all containers share.").lateDefault([{ mode: "host" }]),
    expose,
    drainSeconds,
    scaling: object(
      {
        kind: enumOf(["fixed"], "The scaling policy.", anyCase),
        instances: natural("The number of instances to run.").default(1),
      },
      "How many instances run.",
    ).lateDefault({ kind: "fixed", instances: 1 }),
    autoscale: autoscaleSchema.optional(),
    scheduling: scheduling.computedDefault("each field has its own default"),
    executorResources: executorResources.computedDefault("each field has its own default"),
    role: text(
      "The Mesos role that the pod's resources are allocated to. It must be the value of `--mesos_role` or the name of the pod's top-level group.",
    ).computedDefault(roleDefault),
    linuxInfo: linuxInfo.describe("Linux settings of the pod as a whole.").optional(),
    legacySharedCgroups: boolean("Not supported. A definition that sets this field to `true` fails validation.").optional(
      "`false`",
    ),
  },
  "The definition of a pod: containers that run together on one agent and share its network and volumes.",
).named("Pod");

const containerDefinition = container
  .extend(optionalFields(container.fields, ["endpoints", "environment", "volumeMounts", "artifacts", "labels"]))
  .named("PodContainerDefinition");

/** A pod as it appears in responses, which omit empty lists and maps. */
export const podDefinitionSchema = podFields
  .extend({
    ...optionalFields(podFields.fields, ["labels", "environment", "secrets", "volumes"]),
    containers: array(containerDefinition, "The containers."),
  })
  .named("PodDefinition");

export type PodInput = Input<typeof podFields>;
export type PodDefinition = Infer<typeof podDefinitionSchema>;
export type PodContainer = Infer<typeof container>;
export type Endpoint = Infer<typeof endpoint>;
export type PodVolume = Infer<typeof volume>;
export type PodScheduling = Infer<typeof scheduling>;
