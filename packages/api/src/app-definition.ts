/** Every field of an app, in the order in which Marathon returns them. No default is applied at parse time, because updates may be partial. */
import { bindOptions, maxBeforeKillSeconds } from "@mesolite/base";
import { appSchedule } from "./app-schedule.ts";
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
  dockerParameters,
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
  spread,
  text,
  timestamp,
  unreachableStrategy,
  upgradeStrategy,
  volumeBackup,
} from "./definition-parts.ts";
import { clusterPort, drainSeconds, expose } from "./expose.ts";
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
import { sidecar } from "./sidecar.ts";
import { uploadedFiles } from "./uploaded-files.ts";

const protocol = enumOf(["tcp", "udp", "udp,tcp"], "The transport protocol.", { ...anyCase, aliases: { "tcp,udp": "udp,tcp" } });
const portName = string(
  "The name of the port. Readiness checks, service discovery and the environment variable `PORT_<NAME>` use this name.",
  dnsLabel,
);
const portLabels = labels("Labels for service discovery and load balancers.");

const portDefinition = object(
  {
    port: port(
      "The service port. With `requirePorts`, it is also the host port. If it is 0, Marathon assigns a service port.",
    ).lateDefault(0),
    protocol: protocol.lateDefault("tcp"),
    name: portName.optional(),
    labels: portLabels.lateDefault({}),
    clusterPort,
  },
  "A host port that is allocated to each task. The task reads its port numbers from the environment variables `PORT0`, `PORT1` and so on.",
);

const portMapping = object(
  {
    protocol: protocol.lateDefault("tcp"),
    name: portName.optional(),
    labels: portLabels.lateDefault({}),
    containerPort: port("The port inside the container. If it is 0, the container port equals the host port.").lateDefault(0),
    hostPort: port("The port on the agent. If it is 0, Marathon uses any offered port.").optional(
      "0 on a bridge network, otherwise not mapped",
    ),
    servicePort: port("A cluster-wide port for load balancers. If it is 0, Marathon assigns a port.").lateDefault(0),
    networkNames: array(string(), "The container networks that the mapping applies to.").optional("all networks"),
    clusterPort,
    hostProtocol: enumOf(
      ["tcp", "udp"],
      "The only protocol that a Compose service publishes on `hostPort`. Mesolite only.",
    ).optional("`protocol`"),
    isKept: boolean(
      "Whether a Compose service has the mapping only because it had it before its move to the cluster network. Mesolite only.",
    ).optional("`false`"),
  },
  "A container port and the host port that is forwarded to it.",
).named("PortMapping");

const volume = object(
  {
    containerPath: text("The path in the container. For a persistent volume, a directory name in the sandbox, without slashes."),
    hostPath: text(
      "The path on the agent to mount. To mount a persistent volume of this app instead, specify that volume's `containerPath`.",
    ).optional(),
    mode: enumOf(["RO", "RW"], "Read-only or read-write. A persistent volume must be `RW`.", anyCase).optional("`RW`"),
    createHostPath: boolean(
      "With `false`, a task starts only where its absolute `hostPath` exists. Otherwise, Docker creates a missing one. Mesolite only.",
    ).optional("`true`"),
    bindOptions: array(
      enumOf(bindOptions, "An option of Docker's bind mounts."),
      "The SELinux label (`z`, `Z`) and the mount propagation in a `DOCKER` container. Only `z` works without an absolute `hostPath`. Mesolite only.",
    )
      .max(2)
      .optional(),
    persistent: persistentVolume.optional(),
    named: namedVolume.optional(),
    files: uploadedFiles.optional(),
    backup: volumeBackup
      .describe(
        "Includes a writable `hostPath` in the backups, and keeps the instances of the app on one machine. Mesolite only.",
      )
      .optional(),
    external: object(
      {
        name: string(
          "The name by which the volume driver identifies the volume. A definition without it fails validation.",
        ).optional(),
        provider: string("Must be `dvdi`.").optional(),
        options: labels(
          "Options for the volume driver. The option `dvdi/driver` must name the driver. For `DOCKER` containers, it is the only allowed option.",
        ).optional(),
        size: natural("The volume size that is passed to the driver. Not allowed for `DOCKER` containers.").optional(),
        shared: boolean("Whether several apps may use the volume at the same time.").optional("`false`"),
      },
      "A volume that is provided by a Docker volume driver. It follows the app when the app moves to another agent. An app with such a volume can have only one instance.",
    ).optional(),
    secret: text(`${secretKey} The value of that secret is mounted as a file at \`containerPath\`.`).optional(),
    secretFile: object(
      {
        mode: natural("The permission bits, such as 256 for 0400."),
        uid: natural("The owner."),
        gid: natural("The group."),
        followsUser: boolean(
          "Give a file that is not world-readable to the container's user instead, unless that is root.",
        ).optional("`false`"),
      },
      "The mode and owner of the file of `secret`, in a container with an image. By default, every user of the container can read it.",
    ).optional(),
  },
  "A volume. Set exactly one of `hostPath`, `persistent`, `named`, `external`, `secret` and `files`, or `named` with `files`.",
).named("AppVolume");

const docker = object(
  {
    image: text("The image name, such as `nginx:1.27`."),
    network: enumOf(["BRIDGE", "HOST", "NONE", "USER"], "Use `networks` instead.", anyCase).deprecated(),
    forcePullImage: boolean(forcePullDescription).lateDefault(false),
    privileged: boolean("Whether to run a privileged container. Applies only to the container type `DOCKER`.").optional(
      "`false`",
    ),
    parameters: dockerParameters.optional(),
    portMappings: array(portMapping, "Use `container.portMappings` instead.").deprecated(),
    credential: object(
      { principal: string("The user name."), secret: string("The password.").optional() },
      "Not supported. A definition that sets this field fails validation. Use `pullConfig` instead.",
    ).optional(),
    pullConfig: pullConfig.optional(),
  },
  "The Docker image. Required if the container type is `DOCKER`.",
).named("DockerImage");

const container = object(
  {
    type: enumOf(["MESOS", "DOCKER"], "The containerizer that runs the task.", anyCase).lateDefault("DOCKER"),
    docker: docker.optional(),
    linuxInfo: linuxInfo.optional(),
    volumes: array(
      volume,
      "The volumes. Each has exactly one of `hostPath`, `persistent`, `named`, `external`, `secret` and `files`, or `named` with `files`.",
    ).lateDefault([]),
    portMappings: array(portMapping, "The ports of a container that does not use the host network.").optional(
      "one port named `default`, unless the app uses the host network",
    ),
  },
  "The container that the task runs in.",
).named("Container");

const checkedPort = port("A fixed port number to check. An alternative to `portIndex`.").optional();
const checkedPortIndex = port("The port to check, as an index into `portDefinitions` or `container.portMappings`.");

export const healthCheck = object(
  {
    protocol: enumOf(
      ["HTTP", "HTTPS", "TCP", "COMMAND", "MESOS_TCP", "MESOS_HTTP", "MESOS_HTTPS"],
      "The type of the check. Marathon runs `HTTP`, `HTTPS` and `TCP` checks, and the agent runs the other types. An HTTP check passes if the response status is between 200 and 399.",
      anyCase,
    ).lateDefault("HTTP"),
    command: object(
      { value: string("A shell command. The check passes if it exits with status 0.") },
      "The command of a `COMMAND` check.",
    ).optional(),
    path: string("The path of an HTTP request.").optional("`/`"),
    port: checkedPort,
    portIndex: checkedPortIndex.optional("0, unless `port` is set"),
    ipProtocol: enumOf(
      ["IPv4", "IPv6"],
      "The IP version to use. Applies only to checks that are run by the agent.",
      anyCase,
    ).lateDefault("IPv4"),
    gracePeriodSeconds: natural(checkDescriptions.gracePeriodSeconds).lateDefault(300),
    intervalSeconds: natural(checkDescriptions.intervalSeconds).lateDefault(60),
    timeoutSeconds: natural(checkDescriptions.timeoutSeconds).lateDefault(20),
    delaySeconds: natural(checkDescriptions.delaySeconds).lateDefault(15),
    maxConsecutiveFailures: natural(checkDescriptions.maxConsecutiveFailures).lateDefault(3),
    keepUntilHealthy: boolean(
      "Never kills a task that has not passed this check yet. After the grace period, such a task is only reported as unhealthy. Mesolite only.",
    ).optional("`false`"),
    startIntervalSeconds: number(
      "The time between checks until the first success. It grows to a tenth of the task's age, up to `intervalSeconds`. Mesolite only.",
    )
      .min(0.1)
      .optional("`intervalSeconds`, but at most 5 for the checks that Marathon runs, `MESOS_HTTP` and `MESOS_HTTPS`"),
    ignoreHttp1xx: boolean("Whether `HTTP` and `HTTPS` checks ignore responses with a 1xx status.").optional("`false`"),
  },
  "A periodic health check. Marathon replaces tasks that fail this check repeatedly.",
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
  "An informational check. Its result appears in the task's `checkResult`, and a failure never kills the task. Set exactly one of `http`, `tcp` and `exec`.",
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
    httpStatusCodesForReady: array(integer().min(100).max(999), "The HTTP status codes that indicate that the task is ready.")
      .min(1)
      .lateDefault([200]),
    preserveLastResponse: boolean(
      "Whether to include the task's last HTTP response to this check in `readinessCheckResults`.",
    ).lateDefault(false),
  },
  "A check that a new task must pass before it receives traffic and its deployment continues.",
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
          "Marathon converts these ports to `container.portMappings`.",
        ).optional(),
      },
      "The ports that the task listens on.",
    ).optional(),
    groups: array(string(), "Ignored.").optional(),
    labels: labels("The network labels. Marathon converts them to the `labels` of an entry in `networks`.").optional(),
    networkName: text("The network name. Marathon converts it to the `name` of an entry in `networks`.").optional(),
  },
  "Use `networks` and `container.portMappings` instead.",
);

const residency = object(
  {
    relaunchEscalationTimeoutSeconds: natural(
      "How long Marathon waits for an unreachable agent if `taskLostBehavior` is `RELAUNCH_AFTER_TIMEOUT`.",
    ).lateDefault(3600),
    taskLostBehavior: enumOf(
      ["WAIT_FOREVER", "RELAUNCH_AFTER_TIMEOUT"],
      "Whether to wait for an unreachable agent, or to launch a replacement with new, empty volumes on another agent.",
      anyCase,
    ).lateDefault("WAIT_FOREVER"),
  },
  "What Marathon does when the agent that holds an instance's persistent volumes is unreachable. Ignored for apps without persistent volumes.",
).named("Residency");

const dependencyOptions = object(
  {
    condition: enumOf(
      ["deployed", "started"],
      "Whether a deployment waits until the dependency is healthy or complete, or only until its first new task has started.",
    ).optional("`deployed`"),
    required: boolean("If false, the app also starts when the dependency is unhealthy or has failed.").optional("`true`"),
    restart: boolean("Whether an update or restart of the dependency also restarts the app. Both must be in one group.").optional(
      "`false`",
    ),
  },
  "How an app depends on another app.",
).named("DependencyOptions");

const versionInfo = object(
  {
    lastScalingAt: timestamp("The time of the last change, including scaling."),
    lastConfigChangeAt: timestamp("The time of the last change that restarted the tasks."),
  },
  "When the app was last changed. Ignored in requests.",
);

const compose = object(
  {
    service: string("The name of the service in the Compose file."),
    entrypointArgs: natural(
      "The number of `args` that belong to the entrypoint. The command of a job with `run.app` comes after them.",
    ).optional("0"),
    configDigest: string("A hash of the configs that are stored as secrets, so that a change restarts the app.").optional(),
    imageId: string(
      "Pins an image that exists only in the agents' engines, as `sha256:A` or `host1=sha256:A,host2=sha256:B`.",
    ).optional(),
    imageHosts: string("The pattern of the constraint that keeps the app on the agents that have its image.").optional(),
    translatesTraefik: boolean("Whether the proxies serve Traefik's labels of the service.").optional("`false`"),
    isImageUnknown: boolean(
      "Whether the client has not inspected the image. A deployed service then keeps its pin, its `imageHosts` and the health check of its image. It is not stored.",
    ).optional("`false`"),
  },
  "Makes the app a service of the Compose project that is its group. `mesolite apply` sets it, and an update that omits it keeps it. In a group, such an app needs no `cpus` and `mem`: it keeps or gets a small request. Labels that start with `MESOLITE_` show it to tasks and older clients. Mesolite only.",
).named("ComposeService");

/** An app as Marathon stores it. */
export const appFields = object(
  {
    id: text(
      "The unique ID, such as `/shop/web`. Slashes separate groups. Segments consist of lowercase letters, digits, hyphens and dots.",
    ).computedDefault("the ID in the URL. If the URL contains no ID, this field is required"),
    instances: natural(
      "The number of instances to run. Omit this field if `onEveryAgent` is set. With `autoscale`, a definition sets only the initial number, and responses have the current one.",
    ).lateDefault(1),
    onEveryAgent: boolean(
      "Runs one instance on every agent that matches `constraints`, including agents that join later. Mesolite only.",
    ).optional("`false`"),
    lifecycle: enumOf(
      ["service", "untilDone", "once"],
      "A `service` is restarted whenever it exits. With `untilDone`, an instance that exits with status 0 is complete. With `once`, the app is a migration: it runs when it or an app that depends on it changes, and the deployment fails unless it succeeds. Mesolite only.",
    ).optional("`service`"),
    maxRetries: natural(
      "How often a failed task is started again, if `lifecycle` is `untilDone` or `once`. Mesolite only.",
    ).optional("0 for `once`, and no limit for `untilDone`"),
    autoscale: autoscaleSchema.optional(),
    schedule: appSchedule.optional(),
    sidecar: sidecar.optional(),
    compose: compose.optional(),
    cpus: number("CPUs per instance. Fractions are allowed.").min(0.001).lateDefault(1),
    mem: number("Memory per instance, in MiB.").min(0).lateDefault(128),
    disk: number("Sandbox disk space per instance, in MiB.").min(0).lateDefault(0),
    gpus: natural("GPUs per instance. Requires `--enable_features gpu_resources`.").lateDefault(0),
    networkBandwidth: number(
      "Network bandwidth per instance, in Mbit/s. It is allocated from the agent's `network_bandwidth` resource. Mesolite only.",
    )
      .min(0.001)
      .optional("a share of the remaining bandwidth in proportion to `cpus`"),
    backoffSeconds: natural("How long Marathon waits before it launches a new task after the first task failure.").lateDefault(1),
    backoffFactor: number("The factor by which the launch delay is multiplied after each further failure.")
      .min(1)
      .lateDefault(1.15),
    maxLaunchDelaySeconds: natural("The maximum launch delay.").lateDefault(300),
    executorResources: executorResources.optional(),
    resourceLimits: resourceLimits.optional(),
    cmd: text(
      "The shell command to run. An app needs `cmd`, `args` or an image, and cannot have both `cmd` and `args`.",
    ).optional(),
    args: array(
      string(),
      "The program and its arguments, which are run without a shell. If the app has an image, these are the arguments of the image's entrypoint.",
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
    spread,
    portDefinitions: array(portDefinition, "The host ports of an app on the host network. Use `[]` for none.").optional(
      "one port named `default`, if the app uses the host network",
    ),
    requirePorts: boolean(
      "Whether tasks must use exactly the host ports in `portDefinitions`. Otherwise they use any offered ports.",
    ).lateDefault(false),
    expose,
    drainSeconds,
    container: container.optional(),
    healthChecks: array(
      healthCheck,
      "Periodic health checks. A deployment waits until its tasks pass them, and Marathon replaces tasks that fail them repeatedly. At most one check may have a protocol that starts with `MESOS_`.",
    ).lateDefault([]),
    check: check.optional(),
    readinessChecks: array(
      readinessCheck,
      "The check that a new task must pass before it receives traffic and its deployment continues. The list may contain at most one check.",
    ).lateDefault([]),
    dependencies: array(
      text(),
      "The IDs of the apps and groups that this app depends on. If a deployment changes both this app and a dependency, the dependency is deployed first.",
    ).lateDefault([]),
    dependencyOptions: record(dependencyOptions, "Options for the apps in `dependencies`, by app ID. Mesolite only.").optional(),
    upgradeStrategy: upgradeStrategy.computedDefault("each field has its own default"),
    labels: labels("Metadata for tools such as load balancers. To filter apps by label, use `GET /v2/apps?label=`.").lateDefault(
      {},
    ),
    acceptedResourceRoles: array(string(), acceptedRolesDescription).optional(
      "set by `--accepted_resource_roles_default_behavior`",
    ),
    networks: array(network, "The networks that the tasks join.").lateDefault([{ mode: "host" }]),
    secrets: secrets.lateDefault({}),
    taskKillGracePeriodSeconds: natural("The time between SIGTERM and SIGKILL when a task is killed.").optional(
      "set by the agent",
    ),
    afterStart: array(
      object({
        args: array(string(), "The program and its arguments, which are run without a shell.").min(1),
        env: record(string(), "Variables in addition to those of the container.").optional(),
        workdir: text("The working directory.").optional("that of the container"),
        user: text("The user in the container.").optional("that of the container"),
        privileged: boolean("Whether the command has all capabilities.").optional("`false`"),
      }),
      "Commands that run in order in each new `DOCKER` container, for up to an hour each. The task is running once all have succeeded, and fails if one fails. Mesolite only.",
    )
      .max(20)
      .optional(),
    beforeKill: object(
      {
        cmd: text("The shell command."),
        timeoutSeconds: integer("The maximum run time of the command.").min(1).max(maxBeforeKillSeconds).optional("30"),
      },
      "A command that runs in the task's container before SIGTERM, for example to drain connections. Apache Mesos agents ignore it.",
    ).optional(),
    unreachableStrategy: unreachableStrategy.computedDefault(
      '`inactiveAfterSeconds` and `expungeAfterSeconds` are both 0. With a persistent volume, the default is "disabled". With `onEveryAgent`, `expungeAfterSeconds` is 3600',
    ),
    killSelection: killSelection.lateDefault("YOUNGEST_FIRST"),
    instanceNumbers: boolean(
      "Whether each instance gets a stable number, starting at 0, in the environment variable `MARATHON_APP_INSTANCE_NUMBER`. Mesolite only.",
    ).optional("`false`"),
    residency: residency.optional("if the app has a persistent volume, each field has its own default"),
    tty: boolean("Whether to give the container a pseudo-terminal.").optional("`false`"),
    role: text(
      "The Mesos role that the app's resources are allocated to. It must be the value of `--mesos_role` or the name of the app's top-level group.",
    ).computedDefault(roleDefault),
    version: timestamp(
      "The time at which this version was stored. To roll back to an earlier version, send an update that contains only this field.",
    ).computedDefault("set by Marathon"),
    versionInfo: versionInfo.computedDefault("set by Marathon"),
    uris: array(string().min(1).max(1024), "URLs to download. Use `fetch` instead.").deprecated(),
    ports: array(port(), "Service ports. Use `portDefinitions` instead.").deprecated(),
    ipAddress: ipAddress.deprecated(),
  },
  "The definition of an app: a long-running service with a number of identical instances.",
).named("App");

/**
 * The fields of an app without their top-level defaults. If the schema had defaults, a generated client would send them with
 * every update and overwrite the app's current values.
 */
export const appUpdateSchema = object(
  withoutDefaults(appFields.fields),
  "An update of an app. Omitted fields keep their values. If the app is new, omitted fields get the defaults of `AppInput`.",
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
export type NamedVolume = Infer<typeof namedVolume>;
export type VolumeBackupSettings = NonNullable<NamedVolume["backup"]>;
export type Protocol = Infer<typeof protocol>;
export type DockerImage = Infer<typeof docker>;
export type Container = Infer<typeof container>;
export type HealthCheck = Infer<typeof healthCheck>;
export type AppCheck = Infer<typeof check>;
export type ReadinessCheck = Infer<typeof readinessCheck>;
export type VersionInfo = Infer<typeof versionInfo>;
