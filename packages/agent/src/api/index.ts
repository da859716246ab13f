export { handleRoute } from "@mesolite/http-api";
export type * from "./api-result.ts";
export type * from "./context.ts";
export {
  type ContainerCallResult,
  type ContainerEnd,
  isContainerCallResult,
} from "./operator/containers/container-call-result.ts";
export { type AccessedContainer, containerAccess } from "./operator/containers/container-access.ts";
export { ContainerInput, type InputStep } from "./operator/containers/container-input.ts";
export { inputRefusal } from "./operator/containers/executor-permissions.ts";
export { isStreamed, type StreamFormat, streamedMessages } from "./operator/containers/stream-format.ts";
export { type MeasuredTask, measuredTasks } from "./monitoring/measured-tasks.ts";
export { taskMetrics } from "./monitoring/task-metrics.ts";
export { takeSample, type UsageSample } from "./monitoring/usage-sample.ts";
export { isStoredStep, UsageStore } from "./monitoring/usage-store.ts";
export { attachRefusal } from "./permissions/call-refusal.ts";
export { filesRefusal } from "./permissions/files-refusal.ts";
export { findRoute, routes } from "./routes.ts";
export * from "./executor-api.ts";
export type { LogSearchResult, TaskSandbox } from "./api-result.ts";
