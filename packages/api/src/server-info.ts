/** Information about the Marathon server itself, and its error responses. */
import { deploymentRefs } from "./apps.ts";
import { type ErrorCode, errorCodes } from "./errors.ts";
import { array, boolean, enumOf, type Infer, number, object, record, string, union, unknown } from "./schema.ts";
import { objectionSchema } from "./objections.ts";

const violation = object(
  {
    path: string(
      "The path of the field. `/` is the whole request body, and `/a(0)/b` is the field `b` of the first element of `a`.",
    ),
    errors: array(string(), "The errors. Each is a message or a Marathon error code such as `error.path.missing`."),
  },
  "The problems of one field.",
).named("Violation");

export const errorSchema = object(
  {
    message: string("A human-readable error message. Its wording may change."),
    details: union([string(), array(violation)], "The position of a JSON syntax error, or the invalid fields.").optional(),
    deployments: deploymentRefs.describe("The deployments that lock the apps.").optional(),
    objections: array(objectionSchema, "The objections that the request has not accepted.").optional(),
    code: enumOf(
      Object.keys(errorCodes) as ErrorCode[],
      `A stable code for programs. Later releases may add codes.\n\n${Object.entries(errorCodes)
        .map(([code, meaning]) => `- \`${code}\`: ${meaning}`)
        .join("\n")}`,
    ),
  },
  "An error response.",
).named("Problem");

export const messageSchema = object({ message: string("A confirmation.") }, "A confirmation.").named("Message");

const leader = string("The `host:port` of the leading Marathon.");

const backupResult = object(
  {
    location: string("The location from the request."),
    succeeded: boolean("If false, the state is unchanged."),
    error: string("The reason for the failure.").optional(),
  },
  "The result of a backup or a restore.",
).named("BackupResult");
export type BackupResult = Infer<typeof backupResult>;

const backupOutcome = object(
  {
    performedBy: string("The `host:port` of the Marathon that performed the request. A backup file is on its machine."),
    finishedAt: string("The time, in ISO 8601 format."),
    backup: backupResult.optional(),
    restore: backupResult.optional(),
  },
  "With `embed=outcome`, the outcome of the last `DELETE /v2/leader` that requested a backup or a restore. Mesolite only.",
);
export type BackupOutcome = Infer<typeof backupOutcome>;

export const leaderSchema = object({ leader, outcome: backupOutcome.optional() }, "The current leader.").named("Leader");

export const infoSchema = object(
  {
    name: string("The framework name."),
    version: string("The version of Marathon whose API this server implements."),
    buildref: string("The build of the server."),
    elected: boolean("Always true, because this request is always served by the leader."),
    leader,
    frameworkId: string("The Mesos framework ID. Absent until Marathon has registered.").optional(),
    marathon_config: record(
      unknown(),
      "The values of Marathon's main command-line flags. A caller who may not view the configuration gets at most two of them.",
    ),
    zookeeper_config: record(
      unknown(),
      "The values of Marathon's ZooKeeper flags. Empty if the caller may not view the configuration.",
    ),
    http_config: record(unknown(), "The values of Marathon's HTTP flags. Empty if the caller may not view the configuration."),
    storesProjects: boolean("With `embed=hasObjections`: true if apps have the field `compose`.").optional(),
    hasObjections: boolean("With `embed=hasObjections`: true if plans have objections.").optional(),
    groupsWithoutPolicy: array(
      string(),
      "The groups that the ACLs allow users to change, but that no app policy covers. Mesolite only.",
    ).optional(),
    network: object(
      {
        isReady: boolean("Whether all machines have the network. Compose projects use host ports until then."),
        isolation: boolean("Whether a container is reachable only from its own networks."),
        range: string("The addresses of all containers, in CIDR notation."),
      },
      "The cluster network. Absent if the cluster has none. Mesolite only.",
    ).optional(),
  },
  "The version and configuration of Marathon.",
).named("Info");

export const metronomeInfoSchema = object(
  {
    version: string("The version of Metronome whose API this server implements."),
    libVersion: string("The version of Marathon whose API this server implements."),
    config: record(
      unknown(),
      "The settings that Metronome and Marathon share. Empty if the caller may not view the configuration.",
    ),
  },
  "The version and configuration in Metronome's format.",
).named("MetronomeInfo");

export const pluginListSchema = object({ plugins: array(unknown(), "Always empty.") }, "The loaded plugins.").named("PluginList");

export const metricsSchema = object(
  {
    version: string("The version of the Dropwizard metrics format."),
    gauges: record(object({ value: number("The current value.") }), "Gauges by name."),
    counters: record(object({ count: number("The cumulative value of the counter.") }), "Counters by name."),
    histograms: record(unknown(), "Always empty."),
    meters: record(unknown(), "Always empty."),
    timers: record(unknown(), "Always empty."),
  },
  "Metrics in the format of Marathon 1.7 and later.",
).named("Metrics");

export const logLevelsSchema = object({ ROOT: string("The current log level.") }, "The log level.").named("LogLevels");

export const logLevelChangeSchema = object(
  {
    level: enumOf(["trace", "debug", "info", "warn", "error"], "The new log level. `trace` is the same as `debug`."),
    durationSeconds: number("The time after which the previous level is restored.").optional(
      "the new level applies until Marathon exits",
    ),
  },
  "A change of the log level.",
).named("LogLevelChange");

export type Violation = Infer<typeof violation>;
export type ApiError = Infer<typeof errorSchema>;
export type Message = Infer<typeof messageSchema>;
export type Leader = Infer<typeof leaderSchema>;
export type Info = Infer<typeof infoSchema>;
export type MetronomeInfo = Infer<typeof metronomeInfoSchema>;
export type PluginList = Infer<typeof pluginListSchema>;
export type Metrics = Infer<typeof metricsSchema>;
export type LogLevels = Infer<typeof logLevelsSchema>;
