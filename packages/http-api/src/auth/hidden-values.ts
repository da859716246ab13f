/**
 * The variables of a Compose project can be in the texts of its tasks. A master or agent does not know in which, so it hides all from
 * the callers who may not enter the task, where they could read them anyway.
 */
import { beforeKillLabel, hiddenValue, labelOf } from "@mesolite/base";
import type { CommandInfo, ContainerInfo, HealthCheck, Label, TaskInfo } from "@mesolite/wire";
import type { TaskScope } from "./task-scope.ts";
import type { Viewer } from "./viewer.ts";

type Texts = Pick<TaskInfo, "labels" | "container" | "health_check" | "command">;

const serviceLabel = labelOf("composeService");

export function isComposeTask({ labels }: Pick<TaskInfo, "labels">): boolean {
  return labels?.labels?.some(({ key }) => key === serviceLabel) === true;
}

/** @param user the Unix user of the task */
export function seesValues(viewer: Viewer, user: string, scope: TaskScope | undefined): boolean {
  return viewer.may("launch_nested_container_sessions_under_parent_with_user", user, scope);
}

export function withHiddenValues<T extends Texts>(task: T): T {
  const { labels, container, health_check, command } = task;
  return {
    ...task,
    labels: labels && { labels: labels.labels?.map(hiddenLabel) },
    container: container && hiddenContainer(container),
    health_check: health_check && hiddenCheck(health_check),
    command: command && hiddenCommand(command),
  };
}

/** Clients and the DNS server need Mesolite's own labels, and virtual IPs. */
function hiddenLabel(label: Label): Label {
  return /^(MESOLITE_|vip_port\d+$)/i.test(label.key) && label.key !== beforeKillLabel ? label : hiddenPair(label);
}

function hiddenPair<T>(pair: T): T {
  return { ...pair, value: hiddenValue };
}

function hiddenContainer(container: ContainerInfo): ContainerInfo {
  const { docker, volumes } = container;
  return {
    ...container,
    docker: docker && { ...docker, parameters: docker.parameters?.map(hiddenPair) },
    volumes: volumes?.map((volume) => {
      const { source } = volume;
      const options = source?.docker_volume?.driver_options?.parameter;
      if (!source?.docker_volume || !options) return volume;
      const docker_volume = { ...source.docker_volume, driver_options: { parameter: options.map(hiddenPair) } };
      return { ...volume, source: { ...source, docker_volume } };
    }),
  };
}

function hiddenCheck(check: HealthCheck): HealthCheck {
  const { command, http } = check;
  return { ...check, command: command && hiddenCommand(command), http: http && { ...http, path: hiddenValue } };
}

function hiddenCommand({ shell, value, arguments: words, environment, uris, user }: CommandInfo): CommandInfo {
  return {
    shell,
    user,
    value: value && hiddenValue,
    arguments: words?.map(() => hiddenValue),
    uris: uris?.map(hiddenPair),
    environment: environment && { variables: environment.variables?.map((one) => (one.secret ? one : hiddenPair(one))) },
  };
}
