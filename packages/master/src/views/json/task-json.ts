import { labelsJson, limitsJson, quote, quoteAll, resourcesJson, statusesJson } from "@mesolite/http-api";
import { type CommandInfo, ContainerInfo, DiscoveryInfo, Environment, HealthCheck } from "@mesolite/wire";
import type { ExecutorRecord, TaskRecord } from "../../state/index.ts";

/** A task as `/state` and `/tasks` show it. */
export function taskJson(task: TaskRecord): string {
  const { definition } = task;
  let json = `{"id":${quote(task.id)},"name":${quote(definition.name)},"framework_id":${quote(task.frameworkId)}`;
  json += `,"executor_id":${quote(task.executorId)},"slave_id":${quote(task.agentId)},"state":"${task.state}"`;
  json += `,"resources":${resourcesJson(task.resources)}`;
  if (definition.limits !== undefined) json += limitsJson(definition.limits);
  json += `,"role":${quote(task.role)},"statuses":${statusesJson(task.statuses)}`;
  if (definition.user !== undefined) json += `,"user":${quote(definition.user)}`;
  if (definition.labels !== undefined) json += `,"labels":${labelsJson(definition.labels)}`;
  if (definition.discovery !== undefined) json += `,"discovery":${DiscoveryInfo.toJsonText(definition.discovery)}`;
  if (definition.container !== undefined) json += `,"container":${ContainerInfo.toJsonText(definition.container)}`;
  if (definition.health_check !== undefined) json += `,"health_check":${HealthCheck.toJsonText(definition.health_check)}`;
  return `${json}}`;
}

/** An executor as `/state` shows it inside its framework. */
export function executorJson(executor: ExecutorRecord): string {
  const { info } = executor;
  let json = `{"executor_id":${quote(executor.id)},"name":${quote(info.name ?? "")},"framework_id":${quote(executor.frameworkId)}`;
  json += `,"command":${commandJson(info.command ?? {})},"resources":${resourcesJson(executor.resources)}`;
  if (executor.resources.length > 0) json += `,"role":${quote(executor.role)}`;
  if (info.labels !== undefined) json += `,"labels":${labelsJson(info.labels)}`;
  if (info.type !== undefined) json += `,"type":"${info.type}"`;
  return `${json},"slave_id":${quote(executor.agentId)}}`;
}

function commandJson(command: CommandInfo): string {
  let json = "";
  if (command.shell !== undefined) json += `"shell":${command.shell},`;
  if (command.value !== undefined) json += `"value":${quote(command.value)},`;
  json += `"argv":${quoteAll(command.arguments ?? [])},`;
  if (command.environment !== undefined) json += `"environment":${Environment.toJsonText(command.environment)},`;
  const uris = (command.uris ?? []).map((uri) => `{"value":${quote(uri.value)},"executable":${uri.executable ?? false}}`);
  return `{${json}"uris":[${uris.join(",")}]}`;
}
