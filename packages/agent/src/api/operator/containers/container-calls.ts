/**
 * The operator calls that target a single container. The container may belong to a task or an executor, or may have been launched
 * through this API.
 */
import { isRunnable } from "@mesolite/base";
import { badRequest, type ContentFormat, type HttpReply, mediaTypes, textReply } from "@mesolite/http-api";
import { agent, type ContainerID } from "@mesolite/wire";
import { containerCommand } from "../../../containers/container-spec.ts";
import { commandVariables } from "../../../containers/environment.ts";
import { hasSecrets } from "../../../containers/secrets.ts";
import { waitStatus } from "../../../updates/exited-executor.ts";
import { standalonePath } from "../../../state/sandbox-path.ts";
import { isUsableId } from "../../../store/store-keys.ts";
import type { ApiContext } from "../../context.ts";
import type { ContainerCallResult, ContainerEnd } from "./container-call-result.ts";
import { noSecrets, findParent } from "./launch-container.ts";
import { findRunningContainer } from "./parent-container.ts";
import type { StreamFormat } from "./stream-format.ts";

/** Handles LAUNCH_NESTED_CONTAINER_SESSION. */
export function openSession(
  { container_id, command, container }: agent.Call_LaunchNestedContainerSession,
  stream: StreamFormat,
  context: ApiContext,
): ContainerCallResult | HttpReply {
  const place = findParent(container_id, context);
  if (!place.ok) return place.error;
  const { containerId, containerizer, environment, sandboxDir } = place.value;
  if (hasSecrets({ command, container })) return badRequest(noSecrets);
  const run = containerCommand(command, "mesos");
  if (!run.ok) return badRequest(run.error);
  if (!isRunnable(run.value)) return badRequest("A session requires a command");
  const size = container?.tty_info?.window_size;
  return {
    kind: "openSession",
    containerId: container_id.value,
    place: containerId,
    session: {
      command: run.value,
      environment: { ...(containerizer === "mesos" && environment), ...commandVariables(command) },
      sandboxDir,
      user: command?.user,
      terminal: container?.tty_info && { rows: size?.rows ?? 0, columns: size?.columns ?? 0 },
    },
    stream,
  };
}

/** Handles ATTACH_CONTAINER_OUTPUT. */
export function attachOutput(id: ContainerID, stream: StreamFormat, context: ApiContext): ContainerCallResult {
  return { kind: "attachOutput", containerId: id.value, sandboxDir: findRunningContainer(context, id.value)?.sandboxDir, stream };
}

/** Handles WAIT_CONTAINER and WAIT_NESTED_CONTAINER, which differ only in the name of the response field. */
export function waitForContainer(
  type: "WAIT_CONTAINER" | "WAIT_NESTED_CONTAINER",
  id: ContainerID,
  format: ContentFormat,
): ContainerCallResult {
  return {
    kind: "waitForContainer",
    containerId: id.value,
    finish: (end) => {
      if (!end) return unknownContainer(id);
      const payload = endMessage(end);
      const response: agent.Response =
        type === "WAIT_CONTAINER" ? { type, wait_container: payload } : { type, wait_nested_container: payload };
      const body = format === "json" ? agent.Response.toJsonText(response) : agent.Response.encode(response);
      return { kind: "reply", status: 200, headers: { "Content-Type": mediaTypes[format] }, body };
    },
  };
}

function endMessage({ exit, limitation }: ContainerEnd): agent.Response_WaitContainer {
  return {
    ...(exit.kind !== "unknown" && { exit_status: waitStatus(exit) }),
    ...(limitation && { state: "TASK_FAILED", reason: limitation.reason, message: limitation.message }),
  };
}

/** The highest signal number on Linux, including real-time signals. */
const maxSignal = 64;

export function killContainer({ container_id, signal = 9 }: agent.Call_KillContainer): ContainerCallResult | HttpReply {
  if (signal < 1 || signal > maxSignal) return badRequest(`Invalid signal ${signal}: expected a number from 1 to ${maxSignal}`);
  return { kind: "killContainer", containerId: container_id.value, signal };
}

/** Handles REMOVE_CONTAINER and REMOVE_NESTED_CONTAINER. */
export function removeContainer({ value, parent }: ContainerID, { state }: ApiContext): ContainerCallResult | HttpReply {
  if (!isUsableId(value)) return badRequest(`'${value}' is not a valid container ID`);
  return {
    kind: "removeCalled",
    containerId: value,
    standaloneDir: parent ? undefined : standalonePath(state.config.workDir, value),
  };
}

export function unknownContainer({ value }: ContainerID): HttpReply {
  return textReply(404, `Container ${value} cannot be found`);
}
