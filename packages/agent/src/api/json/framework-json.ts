import { labelsJson, quote, quoteAll, resourcesJson } from "@mesolite/http-api";
import { jsonDouble } from "@mesolite/wire";
import type { TaskRecord } from "../../state/task-run.ts";
import { type ViewOptions, type ShownExecutor, viewExecutor } from "../executor-view.ts";
import type { FrameworkSnapshot } from "../snapshot.ts";
import { taskJson } from "./task-json.ts";

/** Serializes one framework of `/state` in chunks, one per executor, because there may be thousands of executors. */
export function* frameworkParts(framework: FrameworkSnapshot, viewOptions: ViewOptions): Generator<string, void, undefined> {
  yield `${frameworkMembers(framework)},"executors":[`;
  yield* executorParts(framework.executors, viewOptions);
  yield '],"completed_executors":[';
  yield* executorParts(framework.completedExecutors, viewOptions);
  yield "]}";
}

function* executorParts(executors: readonly ShownExecutor[], viewOptions: ViewOptions): Generator<string, void, undefined> {
  for (const [index, executor] of executors.entries()) yield (index === 0 ? "" : ",") + executorJson(executor, viewOptions);
}

function frameworkMembers({ id, info }: FrameworkSnapshot): string {
  let json = `{"id":${quote(id)},"name":${quote(info.name)},"user":${quote(info.user)}`;
  json += `,"failover_timeout":${jsonDouble(info.failover_timeout ?? 0)},"checkpoint":${info.checkpoint ?? false}`;
  json += `,"hostname":${quote(info.hostname ?? "")}`;
  if (info.principal !== undefined) json += `,"principal":${quote(info.principal)}`;
  const multiRole = (info.capabilities ?? []).some((capability) => capability.type === "MULTI_ROLE");
  return json + (multiRole ? `,"roles":${quoteAll(info.roles ?? [])}` : `,"role":${quote(info.role ?? "*")}`);
}

function executorJson(shown: ShownExecutor, viewOptions: ViewOptions): string {
  const view = viewExecutor(shown, viewOptions);
  const { resources, held } = view;
  const role = [...resources, ...held].find((resource) => resource.allocation_info)?.allocation_info?.role;
  let json = `{"id":${quote(view.executorId)},"name":${quote(view.name)},"source":${quote(view.source)}`;
  json += `,"container":${quote(view.containerId)},"directory":${quote(view.directory)}`;
  json += `,"resources":${resourcesJson(resources, held)},"role":${quote(role ?? "*")}`;
  if (view.labels !== undefined) json += `,"labels":${labelsJson(view.labels)}`;
  // Terminal tasks are listed as completed, whether or not they are acknowledged.
  return `${json},"tasks":${list(view.launched)},"queued_tasks":${list(view.queued)},"completed_tasks":${list([...view.terminated, ...view.completed])}}`;
}

function list(tasks: readonly TaskRecord[]): string {
  return `[${tasks.map(taskJson).join(",")}]`;
}
