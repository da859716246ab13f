import type { scheduler } from "@mesolite/wire";
import type { CallMessage } from "../protocol/driver-messages.ts";

/** Converts a legacy driver message to the equivalent call. */
export function callOf({ name, body }: CallMessage): scheduler.Call {
  const { framework_id } = body;
  switch (name) {
    case "mesos.internal.UnregisterFrameworkMessage":
      return { type: "TEARDOWN", framework_id };
    case "mesos.internal.LaunchTasksMessage": {
      const { offer_ids, filters, tasks = [] } = body;
      // Legacy drivers decline offers by launching no tasks.
      const operations = tasks.length === 0 ? [] : [{ type: "LAUNCH", launch: { task_infos: tasks } } as const];
      return { type: "ACCEPT", framework_id, accept: { offer_ids, operations, filters } };
    }
    case "mesos.internal.ReviveOffersMessage":
      return { type: "REVIVE", framework_id, revive: { roles: body.roles } };
    case "mesos.internal.KillTaskMessage":
      return { type: "KILL", framework_id, kill: { task_id: body.task_id, kill_policy: body.kill_policy } };
    case "mesos.internal.StatusUpdateAcknowledgementMessage": {
      const { agent_id, task_id, uuid } = body;
      return { type: "ACKNOWLEDGE", framework_id, acknowledge: { agent_id, task_id, uuid } };
    }
    case "mesos.internal.FrameworkToExecutorMessage": {
      const { agent_id, executor_id, data } = body;
      return { type: "MESSAGE", framework_id, message: { agent_id, executor_id, data } };
    }
    case "mesos.internal.ReconcileTasksMessage": {
      const tasks = (body.statuses ?? []).map(({ task_id, agent_id }) => ({ task_id, agent_id }));
      return { type: "RECONCILE", framework_id, reconcile: { tasks } };
    }
    case "mesos.internal.ResourceRequestMessage":
      return { type: "REQUEST", framework_id, request: { requests: body.requests } };
  }
}
