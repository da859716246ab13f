import type { EventFields } from "@mesolite/api";
import type { TaskStatus } from "@mesolite/wire";
import type { MarathonEventType } from "../events/event-types.ts";
import { taskStateOf, type Condition } from "../model/condition.ts";
import type { Instance } from "../model/instance.ts";
import { isRunSpecId } from "../runspec/path-id.ts";
import type { Turn } from "../turn.ts";
import { publishRunUpdated } from "./job-events.ts";

/**
 * Publishes an instance event, unless the instance belongs to a job run. Clients look up the app ID in such an event, and the
 * lookup would fail for a job run. Job runs have their own events.
 */
function publish<T extends MarathonEventType>(turn: Turn, appId: string, eventType: T, fields: EventFields<T>): void {
  if (!isRunSpecId(appId)) turn.publishSmall(eventType, fields, appId);
}

export function publishInstanceChanged(turn: Turn, instance: Instance): void {
  if (isRunSpecId(instance.appId)) return publishRunUpdated(turn, instance);
  publish(turn, instance.appId, "instance_changed_event", {
    instanceId: instance.id,
    condition: instance.condition,
    runSpecId: instance.appId,
    agentId: instance.agent?.agentId,
    host: instance.agent?.host,
    runSpecVersion: instance.runSpecVersion,
  });
}

export function publishHealthChanged(turn: Turn, instance: Instance): void {
  publish(turn, instance.appId, "instance_health_changed_event", {
    instanceId: instance.id,
    runSpecId: instance.appId,
    healthy: instance.healthy,
    runSpecVersion: instance.runSpecVersion,
  });
}

export function publishStatusUpdate(turn: Turn, instance: Instance, status: TaskStatus): void {
  if (isRunSpecId(instance.appId)) return;
  const fields = {
    slaveId: status.agent_id?.value ?? instance.agent?.agentId ?? "",
    taskId: instance.task?.id,
    taskStatus: taskStateOf[instance.condition],
    message: status.message ?? "",
    appId: instance.appId,
    host: instance.agent?.host ?? "",
    ipAddresses: instance.task?.ipAddresses ?? [],
    ports: instance.task?.hostPorts ?? [],
    version: instance.runSpecVersion,
  };
  // An executor's message can be large, so `publishSmall` is used only if there is no message.
  if (fields.message === "") turn.publishSmall("status_update_event", fields, instance.appId);
  else turn.publish("status_update_event", fields);
}

export function publishUnknownTerminated(turn: Turn, instanceId: string, appId: string, condition: Condition): void {
  publish(turn, appId, "unknown_instance_terminated_event", { instanceId, runSpecId: appId, condition });
}
