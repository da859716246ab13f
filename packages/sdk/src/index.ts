export type {
  ApiEvent,
  App,
  AppInput,
  Deployment,
  Explanation,
  Group,
  GroupInput,
  Job,
  JobInput,
  Plan,
  PodDefinition,
  PodInput,
  PodStatus,
  Task as MarathonTask,
} from "@mesolite/api";
export { ClientError, type ClientErrorCode, type ClientOptions, type StreamItem, type WriteResult } from "@mesolite/client";
export type { CallOutcome, ContentKind, MasterLocator } from "@mesolite/net";
export type {
  AgentID,
  ExecutorID,
  ExecutorInfo,
  FrameworkInfo,
  Offer,
  Offer_Operation,
  OfferID,
  OperationStatus,
  Request,
  Resource,
  scheduler,
  TaskID,
  TaskInfo,
  TaskState,
  TaskStatus,
} from "@mesolite/wire";
export { isTerminal } from "@mesolite/wire";
export { type ContextClientOptions, MarathonClient, MasterClient } from "./clients.ts";
export { Executor, type ExecutorEnd, type ExecutorHandlers, runExecutor } from "./executor.ts";
export type { ExecutorTask, TaskReport } from "./executor-task.ts";
export * from "./framework-info.ts";
export * from "./handlers.ts";
export * from "./place-tasks.ts";
export * from "./scheduler.ts";
export * from "./take-resources.ts";
export type { SubmitOptions } from "./task-queue.ts";
export * from "./task-request.ts";
export * from "./task.ts";
