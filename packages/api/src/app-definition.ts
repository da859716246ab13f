/** Every field of an app, in the order in which Marathon returns them. No default is applied at parse time, because updates may be partial. */
import { maxBeforeKillSeconds } from "@mesolite/base";
import {
  acceptedRolesDescription,
  anyCase,
  artifact,
  checkDescriptions,
  command,
  constraintFieldDescription,
  constraintOperators,
  dnsLabel,
  dockerParameters,
  envValue,
  executorResources,
  forcePullDescription,
  killSelection,
  labels,
  linuxInfo,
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
  optionalFields,
  record,
  string,
  withoutDefaults,
} from "./schema.ts";

const protocol = enumOf(["tcp", "udp", "udp,tcp"], "The transport protocol.", { ...anyCase, aliases: { "tcp,udp": "udp,tcp" } });
const portName = string(
  "The name of the port, for readiness checks, service discovery and the variable `PORT_<NAME>`.",
  dnsLabel,
);
const portLabels = labels("Labels for service discovery and load balancers.");

const portDefinition = object(
  {
    port: port("The service port; with `requirePorts`, also the host port. With 0, Marathon assigns a service port.").lateDefault(
      0,
    ),
    protocol: protocol.lateDefault("tcp"),
    name: portName.optional(),
    labels: portLabels.lateDefault({}),
  },
  "A host port that each task gets. The task reads it from `PORT0`, `PORT1` and so on.",
);

const portMapping = object(
  {
    protocol: protocol.lateDefault("tcp"),
    name: portName.optional(),
    labels: portLabels.lateDefault({}),
    containerPort: port("The port inside the container. With 0 it equals the host port.").lateDefault(0),
    hostPort: port("The port on the agent. With 0, any offered port is used.").optional(
      "0 on a bridge network, otherwise not mapped",
    ),
    servicePort: port("A cluster-wide port for load balancers. With 0, Marathon assigns one.").lateDefault(0),
    networkNames: array(string(), "The container networks that the mapping applies to.").optional("all networks"),
  },
  "A container port and the host port that is forwarded to it.",
).named("PortMapping");

const volume = object(
  {
    containerPath: text("The path in the container. For a persistent volume, a directory name in the sandbox, without slashes."),
    hostPath: text("The path on the agent to mount, or the `containerPath` of a persistent volume of this app.").optional(),
    mode: enumOf(["RO", "RW"], "Read-only or read-write. A persistent volume must be `RW`.", anyCase).optional("`RW`"),
    persistent: persistentVolume.optional(),
    external: object(
      {
        name: string("The name of the volume in its driver. Validation requires it.").optional(),
        provider: string("Must be `dvdi`.").optional(),
        options: labels(
          "Driver options. `dvdi/driver` must name the driver; `DOCKER` containers allow no other option.",
        ).optional(),
        size: natural("The size that is passed to the driver. Not for `DOCKER` containers.").optional(),
        shared: boolean("Whether several apps may use the volume at the same time.").optional("`false`"),
      },
      "A volume of a Docker volume driver, which follows the app to other agents. The app can have only one instance.",
    ).optional(),
    secret: text(`${secretKey} The value of that secret appears as the file \`containerPath\`.`).optional(),
  },
  "A volume. Set exactly one of `hostPath`, `persistent`, `external` and `secret`.",
).named("AppVolume");

const docker = object(
  {
    image: text("The image name, such as `nginx:1.27`."),
    network: enumOf(["BRIDGE", "HOST", "NONE", "USER"], "Use `networks` instead.", anyCase).deprecated(),
    forcePullImage: boolean(forcePullDescription).lateDefault(false),
    privileged: boolean("Whether to run a privileged container. Only for the type `DOCKER`.").optional("`false`"),
    parameters: dockerParameters.optional(),
    portMappings: array(portMapping, "Use `container.portMappings` instead.").deprecated(),
    credential: object(
      { principal: string("The user name."), secret: string("The password.").optional() },
      "Not supported: validation rejects it. Use `pullConfig` instead.",
    ).optional(),
    pullConfig: pullConfig.optional(),
  },
  "The Docker image. The type `DOCKER` requires it.",
).named("DockerImage");

const container = object(
  {
    type: enumOf(["MESOS", "DOCKER"], "The containerizer that runs the task.", anyCase).lateDefault("DOCKER"),
    docker: docker.optional(),
    linuxInfo: linuxInfo.optional(),
    volumes: array(volume, "The volumes. Each has exactly one of `hostPath`, `persistent`, `external` and `secret`.").lateDefault(
      [],
    ),
    portMappings: array(portMapping, "The ports of a container that does not use the host network.").optional(
      "one port named `default`, except on the host network",
    ),
  },
  "The container that the task runs in.",
).named("Container");

const checkedPort = port("A fixed port to check, instead of `portIndex`.").optional();
const checkedPortIndex = port("The index of the port to check in `portDefinitions` or `container.portMappings`.");

export const healthCheck = object(
  {
    protocol: enumOf(
      ["HTTP", "HTTPS", "TCP", "COMMAND", "MESOS_TCP", "MESOS_HTTP", "MESOS_HTTPS"],
      "Marathon runs `HTTP`, `HTTPS` and `TCP` checks, and the agent runs the others. An HTTP check passes with a status from 200 to 399.",
      anyCase,
    ).lateDefault("HTTP"),
    command: object(
      { value: string("A shell command. The check passes if it exits with status 0.") },
      "The command of a `COMMAND` check.",
    ).optional(),
    path: string("The path of an HTTP request.").optional("`/`"),
    port: checkedPort,
    portIndex: checkedPortIndex.optional("0, unless `port` is set"),
    ipProtocol: enumOf(["IPv4", "IPv6"], "The IP version of a check that the agent runs.", anyCase).lateDefault("IPv4"),
    gracePeriodSeconds: natural(checkDescriptions.gracePeriodSeconds).lateDefault(300),
    intervalSeconds: natural(checkDescriptions.intervalSeconds).lateDefault(60),
    timeoutSeconds: natural(checkDescriptions.timeoutSeconds).lateDefault(20),
    delaySeconds: natural(checkDescriptions.delaySeconds).lateDefault(15),
    maxConsecutiveFailures: natural(checkDescriptions.maxConsecutiveFailures).lateDefault(3),
    ignoreHttp1xx: boolean("Whether `HTTP` and `HTTPS` checks ignore responses with a 1xx status.").optional("`false`"),
  },
  "A periodic check. Marathon replaces tasks that keep failing it.",
).named("HealthCheck");

const check = object(
  {
    http: object(
      {
        portIndex: checkedPortIndex.optional(),
        port: checkedPort,
        path: path("The path of the request.").optional(),
        scheme: scheme.lateDefault("HTTP"),
      },
      "Reports the status of an HTTP request.",
    ).optional(),
    tcp: object(
      { portIndex: checkedPortIndex.optional(), port: checkedPort },
      "Reports whether a TCP connection succeeds.",
    ).optional(),
    exec: object({ command }, "Reports the exit status of a command.").optional(),
    intervalSeconds: natural(checkDescriptions.intervalSeconds).lateDefault(60),
    timeoutSeconds: natural(checkDescriptions.timeoutSeconds).lateDefault(20),
    delaySeconds: natural(checkDescriptions.delaySeconds).lateDefault(15),
  },
  "A check whose result appears in the task's `checkResult` and never kills the task. Set exactly one of `http`, `tcp` and `exec`.",
).named("Check");

const readinessCheck = object(
  {
    name: text("The name under which results are reported.").lateDefault("readinessCheck"),
    protocol: scheme.lateDefault("HTTP"),
    path: path("The path of the request.").lateDefault("/"),
    portName: string("The name of the port to check.", dnsLabel).lateDefault("http-api"),
    intervalSeconds: natural(checkDescriptions.intervalSeconds).lateDefault(30),
    timeoutSeconds: integer(`${checkDescriptions.timeoutSeconds} It must be less than \`intervalSeconds\`.`)
      .min(1)
      .lateDefault(10),
    httpStatusCodesForReady: array(integer().min(100).max(999), "The HTTP statuses that mean ready.").min(1).lateDefault([200]),
    preserveLastResponse: boolean("Whether to show the last response in `readinessCheckResults`.").lateDefault(false),
  },
  "A check that a new task must pass before its deployment continues.",
).named("ReadinessCheck");

const ipAddress = object(
  {
    discovery: object(
      {
        ports: array(
          object({
            number: port("The container port.").optional("0"),
            name: portName,
            protocol: protocol.optional("`tcp`"),
            labels: portLabels.optional(),
          }),
          "Converted to `container.portMappings`.",
        ).optional(),
      },
      "The ports that the task listens on.",
    ).optional(),
    groups: array(string(), "Ignored.").optional(),
    labels: labels("Converted to the labels of the network.").optional(),
    networkName: text("Converted to the name of the network.").optional(),
  },
  "Use `networks` and `container.portMappings` instead.",
);

const residency = object(
  {
    relaunchEscalationTimeoutSeconds: natural("How long `RELAUNCH_AFTER_TIMEOUT` waits for an unreachable agent.").lateDefault(
      3600,
    ),
    taskLostBehavior: enumOf(
      ["WAIT_FOREVER", "RELAUNCH_AFTER_TIMEOUT"],
      "Whether to wait for an unreachable agent, or to launch a replacement with new, empty volumes on another agent.",
      anyCase,
    ).lateDefault("WAIT_FOREVER"),
  },
  "What to do when the agent with an instance's persistent volumes is unreachable. Ignored for apps without persistent volumes.",
).named("Residency");

const versionInfo = object(
  {
    lastScalingAt: timestamp("The time of the last change, including scaling."),
    lastConfigChangeAt: timestamp("The time of the last change that restarted the tasks."),
  },
  "When the app was last changed. Ignored in requests.",
);

/** An app as Marathon stores it. */
export const appFields = object(
  {
    id: text(
      "The unique ID, such as `/shop/web`. Slashes separate groups. Segments consist of lowercase letters, digits, hyphens and dots.",
    ).computedDefault("the ID in the URL; required if the URL has none"),
    instances: natural("The number of instances to run. Omit it with `onEveryAgent`.").lateDefault(1),
    onEveryAgent: boolean(
      "Runs one instance on every agent that matches `constraints`, including agents that join later. Mesolite only.",
    ).optional("`false`"),
    cpus: number("CPUs per instance. Fractions are allowed.").min(0.001).lateDefault(1),
    mem: number("Memory per instance, in MiB.").min(0).lateDefault(128),
    disk: number("Sandbox disk space per instance, in MiB.").min(0).lateDefault(0),
    gpus: natural("GPUs per instance. Requires `--enable_features gpu_resources` and the Mesos containerizer.").lateDefault(0),
    networkBandwidth: number("Mbit/s per instance, taken from the agent resource `network_bandwidth`. Mesolite only.")
      .min(0.001)
      .optional("a share of the remaining bandwidth in proportion to `cpus`"),
    backoffSeconds: natural("The launch delay after the first task failure.").lateDefault(1),
    backoffFactor: number("The factor by which each further failure multiplies the launch delay.").min(1).lateDefault(1.15),
    maxLaunchDelaySeconds: natural("The maximum launch delay.").lateDefault(300),
    executorResources: executorResources.optional(),
    resourceLimits: resourceLimits.optional(),
    cmd: text(
      "The shell command to run. An app needs `cmd`, `args` or an image, and cannot have both `cmd` and `args`.",
    ).optional(),
    args: array(
      string(),
      "The program and its arguments, run without a shell. With an image, the arguments of its entrypoint.",
    ).optional(),
    user: string("The user that runs the task.").optional("`--mesos_user`"),
    env: record(envValue, "Environment variables.").lateDefault({}),
    executor: string("The path of a custom executor on the agent. An empty string or `//cmd` selects the command executor.", {
      pattern: /^(\/\/cmd|\/?[^/]+(\/[^/]+)*|)$/,
    }).lateDefault(""),
    constraints: array(
      array(string()).min(2).max(3),
      `Placement constraints, each \`[field, operator]\` or \`[field, operator, value]\`. The field is ${constraintFieldDescription}. The operators are ${constraintOperators.map((name) => `\`${name}\``).join(", ")}.`,
    ).lateDefault([]),
    fetch: array(artifact, "Files to download into the sandbox before the task starts.").lateDefault([]),
    spread: array(
      text(),
      "Constraint fields to spread instances over. A new instance goes where the fewest run, and never waits for a better agent. Mesolite only.",
    )
      .min(1)
      .max(10)
      .optional(),
    portDefinitions: array(portDefinition, "The host ports of an app on the host network. Use `[]` for none.").optional(
      "one port named `default` on the host network",
    ),
    requirePorts: boolean(
      "Whether tasks must get exactly the host ports in `portDefinitions`, instead of any offered ones.",
    ).lateDefault(false),
    container: container.optional(),
    healthChecks: array(
      healthCheck,
      "Periodic checks. Deployments wait for them, and Marathon replaces tasks that keep failing them. At most one may have a `MESOS_` protocol.",
    ).lateDefault([]),
    check: check.optional(),
    readinessChecks: array(
      readinessCheck,
      "At most one check that a new task must pass before its deployment continues.",
    ).lateDefault([]),
    dependencies: array(
      text(),
      "The IDs of apps and groups that are deployed before this app when they change together.",
    ).lateDefault([]),
    upgradeStrategy: upgradeStrategy.computedDefault("the defaults of its fields"),
    labels: labels("Metadata for tools such as load balancers. `GET /v2/apps?label=` filters by it.").lateDefault({}),
    acceptedResourceRoles: array(string(), acceptedRolesDescription).optional(
      "set by `--accepted_resource_roles_default_behavior`",
    ),
    networks: array(network, "The networks that the tasks join.").lateDefault([{ mode: "host" }]),
    secrets: secrets.lateDefault({}),
    taskKillGracePeriodSeconds: natural("The time between SIGTERM and SIGKILL when a task is killed.").optional(
      "set by the agent",
    ),
    beforeKill: object(
      {
        cmd: text("The shell command."),
        timeoutSeconds: integer("The maximum run time of the command.").min(1).max(maxBeforeKillSeconds).optional("30"),
      },
      "A command that runs in the task's container before SIGTERM, for example to drain connections. Apache Mesos agents ignore it.",
    ).optional(),
    unreachableStrategy: unreachableStrategy.computedDefault(
      'both times 0; "disabled" with a persistent volume; `expungeAfterSeconds` 3600 with `onEveryAgent`',
    ),
    killSelection: killSelection.lateDefault("YOUNGEST_FIRST"),
    instanceNumbers: boolean(
      "Gives each instance a stable number, starting at 0, in `MARATHON_APP_INSTANCE_NUMBER`. Mesolite only.",
    ).optional("`false`"),
    residency: residency.optional("the defaults of its fields, with a persistent volume"),
    tty: boolean("Whether to give the container a pseudo-terminal.").optional("`false`"),
    role: text(
      "The Mesos role that the app's resources are allocated to: `--mesos_role` or the top-level group's name.",
    ).computedDefault(roleDefault),
    version: timestamp(
      "The time at which this version was stored. An update that has only this field rolls back to that version.",
    ).computedDefault("set by Marathon"),
    versionInfo: versionInfo.computedDefault("set by Marathon"),
    uris: array(string().min(1).max(1024), "URLs to download. Use `fetch` instead.").deprecated(),
    ports: array(port(), "Service ports. Use `portDefinitions` instead.").deprecated(),
    ipAddress: ipAddress.deprecated(),
  },
  "The definition of an app: a long-running service with a number of identical instances.",
).named("App");

/**
 * The fields of an app without their top-level defaults. A generated client would send those defaults, and so overwrite the app's
 * current values.
 */
export const appUpdateSchema = object(
  withoutDefaults(appFields.fields),
  "A change of an app. Omitted fields keep their values, or get the defaults of `AppInput` if the app is new.",
).named("AppUpdate");

/** The lists and maps that responses omit when they are empty. Other empty ones, such as `labels`, are returned. */
export const omittedWhenEmpty = [
  "constraints",
  "dependencies",
  "env",
  "fetch",
  "healthChecks",
  "readinessChecks",
  "secrets",
] as const;

/** An app as responses show it. */
export const appDefinitionSchema = appFields
  .extend({
    ...optionalFields(appFields.fields, omittedWhenEmpty),
    portDefinitions: array(
      portDefinition.extend({ labels: portLabels.optional() }).named("PortDefinition"),
      "The host ports of an app on the host network.",
    ).optional(),
  })
  .named("AppDefinition");

export type AppInput = Input<typeof appFields>;
export type AppDefinition = Infer<typeof appDefinitionSchema>;
export type PortDefinition = Infer<typeof portDefinition>;
export type PortMapping = Infer<typeof portMapping>;
export type AppVolume = Infer<typeof volume>;
export type Protocol = Infer<typeof protocol>;
export type DockerImage = Infer<typeof docker>;
export type Container = Infer<typeof container>;
export type HealthCheck = Infer<typeof healthCheck>;
export type AppCheck = Infer<typeof check>;
export type ReadinessCheck = Infer<typeof readinessCheck>;
export type VersionInfo = Infer<typeof versionInfo>;
