import { mkdirSync } from "node:fs";
import type { AgentInbound, AgentOutbound } from "@mesolite/agent";
import { type Containerizer, openSecrets, ownerTag } from "@mesolite/containers";
import { ownSecretKey } from "@mesolite/service";
import { type executor, type SecretChange, withExecutorSecrets, withTaskSecrets, withTasksSecrets } from "@mesolite/wire";
import type { AgentOptions } from "../agent-options.ts";

/**
 * Secrets on their way through an agent: closed before its core hears of a task, and so in all that it stores, shows and tells its master;
 * opened for the containers and executors that they are for.
 */
export interface AgentSecrets {
  readonly closeIn: (message: AgentInbound) => AgentInbound;
  readonly openFor: (message: AgentOutbound) => AgentOutbound;
  readonly openForExecutor: (event: executor.Event) => executor.Event;
  readonly containers: (maker: Containerizer) => Containerizer;
}

/** The key lives as long as tasks do: until the machine restarts. */
export function agentSecrets({ runtimeDir, core, log }: Pick<AgentOptions, "runtimeDir" | "core" | "log">): AgentSecrets {
  const own = `${runtimeDir}/secrets-${ownerTag(core.workDir)}`;
  mkdirSync(runtimeDir, { recursive: true });
  const box = ownSecretKey(`${own}.key`, log);
  const close: SecretChange = (secret) => changed(secret, (data) => box.close(data));
  const open: SecretChange = (secret) => changed(secret, (data) => box.open(data));
  return {
    closeIn(message) {
      if (message.name === "mesos.internal.RunTaskMessage")
        return { ...message, body: { ...message.body, task: withTaskSecrets(message.body.task, close) } };
      if (message.name !== "mesos.internal.RunTaskGroupMessage") return message;
      const { executor, task_group } = message.body;
      const tasks = withTasksSecrets(task_group.tasks, close);
      const body = { ...message.body, executor: withExecutorSecrets(executor, close), task_group: { ...task_group, tasks } };
      return { ...message, body };
    },
    openFor(message) {
      if (message.name !== "mesos.internal.RunTaskMessage") return message;
      return { ...message, body: { ...message.body, task: withTaskSecrets(message.body.task, open) } };
    },
    openForExecutor(event) {
      const { launch, launch_group } = event;
      if (launch) return { ...event, launch: { ...launch, task: withTaskSecrets(launch.task, open) } };
      if (!launch_group) return event;
      const tasks = withTasksSecrets(launch_group.task_group.tasks, open);
      return { ...event, launch_group: { ...launch_group, task_group: { ...launch_group.task_group, tasks } } };
    },
    containers: (maker) =>
      openSecrets(maker, { directory: own, open: (closed) => box.open(closed), switchUser: core.switchUser }),
  };
}

/** Without its value where that can't be opened: the executor misses it, which is better than to have nonsense. */
function changed(
  secret: Parameters<SecretChange>[0],
  change: (data: Uint8Array) => Uint8Array | undefined,
): ReturnType<SecretChange> {
  if (!secret.value) return secret;
  const data = change(secret.value.data);
  return { ...secret, value: data && { data } };
}
