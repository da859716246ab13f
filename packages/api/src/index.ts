export * from "./errors.ts";
export type { AnySchema, Fields, Infer, Input, ObjectSchema, Parsed, Schema } from "./schema.ts";
export { toJsonSchema } from "./json-schema.ts";
export { clusterOpenApiDocument, openApiDocument } from "./openapi.ts";
export { errorsOf, maxBodyBytesOf, type Operation, pathParameters, pathPatternOf, permissionsOf } from "./operation.ts";
export * from "./operations.ts";

export type {
  Artifact,
  EnvValue,
  Labels,
  LinuxInfo,
  Network,
  PersistentVolume,
  ResourceAmounts,
  UnreachableStrategy,
  UpgradeStrategy,
} from "./definition-parts.ts";
export { constraintOperatorDescriptions, constraintOperators } from "./definition-parts.ts";
export * from "./app-definition.ts";
export { defaultDrainSeconds, defaultProxyGroup, type Exposure } from "./expose.ts";
export * from "./pod-definition.ts";
export * from "./job-definition.ts";

export * from "./app-state.ts";
export * from "./app-summary.ts";
export * from "./apps.ts";
export * from "./autoscale.ts";
export * from "./certificates.ts";
export * from "./cluster.ts";
export * from "./cluster-adoption.ts";
export * from "./cluster-backup.ts";
export * from "./cluster-errors.ts";
export * from "./cluster-operations.ts";
export * from "./cluster-protocol.ts";
export * from "./deployments.ts";
export * from "./evacuations.ts";
export * from "./events.ts";
export * from "./explain.ts";
export type { AgentStatus, RemovalPause } from "./cause-fields.ts";
export * from "./causes.ts";
export { type FitChange, type Mismatch, mismatchReasons, type Patch, type UnmatchedAgent } from "./mismatches.ts";
export type { Amounts, HiddenRole } from "./explain-fields.ts";
export * from "./file-format.ts";
export * from "./groups.ts";
export * from "./history.ts";
export * from "./hosts-and-paths.ts";
export * from "./jobs.ts";
export * from "./networks.ts";
export * from "./objections.ts";
export * from "./offer-explanation.ts";
export * from "./plan.ts";
export * from "./pods.ts";
export * from "./queue.ts";
export * from "./rebalance.ts";
export * from "./releases.ts";
export * from "./resource-usage.ts";
export * from "./secrets.ts";
export * from "./server-info.ts";
export * from "./service-status.ts";
export * from "./services.ts";
export * from "./sharing.ts";
export * from "./tasks.ts";
export * from "./usage.ts";
export * from "./cluster-settings.ts";
export * from "./artifacts.ts";
export * from "./framework-config.ts";
export * from "./volumes.ts";
export * from "./volume-operations.ts";
export * from "./volume-backups.ts";
export type { ImageInspection, KeptImage } from "./images.ts";
export * from "./notifications.ts";
export * from "./logins.ts";
export * from "./logs.ts";
export * from "./projects.ts";
export * from "./run-outputs.ts";
