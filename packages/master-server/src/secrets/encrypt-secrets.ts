import type { Core } from "@mesolite/base";
import type { MasterEffect, MasterEvent, MasterMessage } from "@mesolite/master";
import { SecretBox } from "@mesolite/service";
import {
  type scheduler,
  type SecretChange,
  withExecutorSecrets,
  withOperationSecrets,
  withoutValue,
  withTaskSecrets,
  withTasksSecrets,
} from "@mesolite/wire";

/**
 * A master passes secrets on from frameworks to agents, and its core, with all that is recorded of it, has them only as this process has closed
 * them.
 */
export function encryptSecrets(core: Core<MasterEvent, MasterEffect>): Core<MasterEvent, MasterEffect> {
  const box = SecretBox.ofThisProcess();
  const close: SecretChange = (secret) => (secret.value ? { ...secret, value: { data: box.close(secret.value.data) } } : secret);
  const open: SecretChange = (secret) => {
    const data = secret.value && box.open(secret.value.data);
    return data ? { ...secret, value: { data } } : secret;
  };
  return {
    step: (event, nowMs) => {
      const effects = core.step(closedEvent(event, close), nowMs);
      return effects.some(isLaunch) ? effects.map((effect) => (isLaunch(effect) ? openedLaunch(effect, open) : effect)) : effects;
    },
  };
}

function closedEvent(event: MasterEvent, close: SecretChange): MasterEvent {
  if (event.kind === "schedulerCall") return { ...event, call: closedCall(event.call, close) };
  return event.kind === "messageReceived" ? { ...event, message: closedMessage(event.message, close) } : event;
}

function closedCall<Call extends Pick<scheduler.Call, "accept">>(call: Call, close: SecretChange): Call {
  const { accept } = call;
  if (!accept?.operations) return call;
  return { ...call, accept: { ...accept, operations: withOperationSecrets(accept.operations, close) } };
}

function closedMessage(message: MasterMessage, close: SecretChange): MasterMessage {
  switch (message.name) {
    case "mesos.scheduler.Call":
      return { ...message, body: closedCall(message.body, close) };
    case "mesos.internal.LaunchTasksMessage":
      return { ...message, body: { ...message.body, tasks: withTasksSecrets(message.body.tasks, close) } };
    case "mesos.internal.ReregisterSlaveMessage": {
      // Agents of the original tell the values, too. What runs already is given to nobody again.
      const { tasks, executor_infos, completed_frameworks } = message.body;
      const body = {
        ...message.body,
        tasks: tasks?.map((task) => withTaskSecrets(task, withoutValue)),
        executor_infos: executor_infos?.map((info) => withExecutorSecrets(info, withoutValue)),
        completed_frameworks: completed_frameworks?.map((one) => ({
          ...one,
          tasks: one.tasks?.map((task) => withTaskSecrets(task, withoutValue)),
        })),
      };
      return { ...message, body };
    }
    default:
      return message;
  }
}

type Launch = Extract<MasterEffect, { kind: "send" }> & {
  readonly message: { readonly name: "mesos.internal.RunTaskMessage" | "mesos.internal.RunTaskGroupMessage" };
};

function isLaunch(effect: MasterEffect): effect is Launch {
  if (effect.kind !== "send") return false;
  const { name } = effect.message;
  return name === "mesos.internal.RunTaskMessage" || name === "mesos.internal.RunTaskGroupMessage";
}

function openedLaunch(effect: Launch, open: SecretChange): MasterEffect {
  const { message } = effect;
  if (message.name === "mesos.internal.RunTaskMessage") {
    const task = withTaskSecrets(message.body.task, open);
    return { ...effect, message: { ...message, body: { ...message.body, task } } };
  }
  const { executor, task_group } = message.body;
  const opened = {
    executor: withExecutorSecrets(executor, open),
    task_group: { ...task_group, tasks: withTasksSecrets(task_group.tasks, open) },
  };
  return { ...effect, message: { ...message, body: { ...message.body, ...opened } } };
}
