import { mkdirSync } from "node:fs";
import type { AgentInbound, AgentOutbound } from "@mesolite/agent";
import { type Containerizer, withDecryptedSecrets, ownerTag } from "@mesolite/containers";
import { loadOrCreateSecretKey } from "@mesolite/service";
import { type executor, type SecretChange, withExecutorSecrets, withTaskSecrets, withTasksSecrets } from "@mesolite/wire";
import type { AgentOptions } from "../agent-options.ts";

/**
 * Encrypts a task's secrets before the agent core sees the task, so that they stay encrypted in everything that the agent stores,
 * exposes or sends to the master. The secrets are decrypted only for the containers and executors that use them.
 */
export interface AgentSecrets {
  readonly encryptInbound: (message: AgentInbound) => AgentInbound;
  readonly decryptOutbound: (message: AgentOutbound) => AgentOutbound;
  readonly decryptForExecutor: (event: executor.Event) => executor.Event;
  readonly containers: (backend: Containerizer) => Containerizer;
}

/**
 * The encryption key is stored in the runtime directory and is therefore lost at the next reboot. That is safe, because no task
 * survives a reboot.
 */
export function agentSecrets({ runtimeDir, core, log }: Pick<AgentOptions, "runtimeDir" | "core" | "log">): AgentSecrets {
  const basePath = `${runtimeDir}/secrets-${ownerTag(core.workDir)}`;
  mkdirSync(runtimeDir, { recursive: true });
  const box = loadOrCreateSecretKey(`${basePath}.key`, log);
  const encrypt: SecretChange = (secret) => mapSecretValue(secret, (data) => box.encrypt(data));
  const decrypt: SecretChange = (secret) => mapSecretValue(secret, (data) => box.decrypt(data));
  return {
    encryptInbound(message) {
      if (message.name === "mesos.internal.RunTaskMessage")
        return { ...message, body: { ...message.body, task: withTaskSecrets(message.body.task, encrypt) } };
      if (message.name !== "mesos.internal.RunTaskGroupMessage") return message;
      const { executor, task_group } = message.body;
      const tasks = withTasksSecrets(task_group.tasks, encrypt);
      const body = { ...message.body, executor: withExecutorSecrets(executor, encrypt), task_group: { ...task_group, tasks } };
      return { ...message, body };
    },
    decryptOutbound(message) {
      if (message.name !== "mesos.internal.RunTaskMessage") return message;
      return { ...message, body: { ...message.body, task: withTaskSecrets(message.body.task, decrypt) } };
    },
    decryptForExecutor(event) {
      const { launch, launch_group } = event;
      if (launch) return { ...event, launch: { ...launch, task: withTaskSecrets(launch.task, decrypt) } };
      if (!launch_group) return event;
      const tasks = withTasksSecrets(launch_group.task_group.tasks, decrypt);
      return { ...event, launch_group: { ...launch_group, task_group: { ...launch_group.task_group, tasks } } };
    },
    containers: (backend) =>
      withDecryptedSecrets(backend, {
        directory: basePath,
        decrypt: (encrypted) => box.decrypt(encrypted),
        switchUser: core.switchUser,
      }),
  };
}

/**
 * Transforms a secret's value. If decryption fails, the value is omitted, because a missing secret is better than a garbled one.
 */
function mapSecretValue(
  secret: Parameters<SecretChange>[0],
  change: (data: Uint8Array) => Uint8Array | undefined,
): ReturnType<SecretChange> {
  if (!secret.value) return secret;
  const data = change(secret.value.data);
  return { ...secret, value: data && { data } };
}
