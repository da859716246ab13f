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
 * Encrypts the secrets that a master passes from frameworks to agents, with a key that only this process has. The core and its
 * recordings never see the plaintext.
 */
export function encryptSecrets(core: Core<MasterEvent, MasterEffect>): Core<MasterEvent, MasterEffect> {
  const box = SecretBox.ofThisProcess();
  const encrypt: SecretChange = (secret) =>
    secret.value ? { ...secret, value: { data: box.encrypt(secret.value.data) } } : secret;
  const decrypt: SecretChange = (secret) => {
    const data = secret.value && box.decrypt(secret.value.data);
    return data ? { ...secret, value: { data } } : secret;
  };
  return {
    step: (event, nowMs) => {
      const effects = core.step(encryptEvent(event, encrypt), nowMs);
      return effects.some(isLaunch)
        ? effects.map((effect) => (isLaunch(effect) ? decryptLaunch(effect, decrypt) : effect))
        : effects;
    },
  };
}

function encryptEvent(event: MasterEvent, encrypt: SecretChange): MasterEvent {
  if (event.kind === "schedulerCall") return { ...event, call: encryptCall(event.call, encrypt) };
  return event.kind === "messageReceived" ? { ...event, message: encryptMessage(event.message, encrypt) } : event;
}

function encryptCall<Call extends Pick<scheduler.Call, "accept">>(call: Call, encrypt: SecretChange): Call {
  const { accept } = call;
  if (!accept?.operations) return call;
  return { ...call, accept: { ...accept, operations: withOperationSecrets(accept.operations, encrypt) } };
}

function encryptMessage(message: MasterMessage, encrypt: SecretChange): MasterMessage {
  switch (message.name) {
    case "mesos.scheduler.Call":
      return { ...message, body: encryptCall(message.body, encrypt) };
    case "mesos.internal.LaunchTasksMessage":
      return { ...message, body: { ...message.body, tasks: withTasksSecrets(message.body.tasks, encrypt) } };
    case "mesos.internal.ReregisterSlaveMessage": {
      // Apache Mesos agents include secret values when they reregister. The master drops the values. It needs them only for a
      // launch, and these tasks have already been launched.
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

function decryptLaunch(effect: Launch, decrypt: SecretChange): MasterEffect {
  const { message } = effect;
  if (message.name === "mesos.internal.RunTaskMessage") {
    const task = withTaskSecrets(message.body.task, decrypt);
    return { ...effect, message: { ...message, body: { ...message.body, task } } };
  }
  const { executor, task_group } = message.body;
  const decrypted = {
    executor: withExecutorSecrets(executor, decrypt),
    task_group: { ...task_group, tasks: withTasksSecrets(task_group.tasks, decrypt) },
  };
  return { ...effect, message: { ...message, body: { ...message.body, ...decrypted } } };
}
