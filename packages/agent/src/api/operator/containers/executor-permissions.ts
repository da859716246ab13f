/**
 * Authorizes operator API calls that are made with an executor token. An executor may manage only containers nested in its own.
 */
import type { ContainerSpec } from "@mesolite/base";
import { type ExecutorIdentity, type HttpReply, textReply } from "@mesolite/http-api";
import type { agent, CommandInfo, ContainerID } from "@mesolite/wire";
import type { ApiContext } from "../../context.ts";

/** The payload of a call that targets a single container. */
interface ContainerPayload {
  readonly container_id?: ContainerID;
  readonly command?: CommandInfo | undefined;
}

/** @param payload the field of the call that corresponds to its type */
export function executorRefusal(
  type: agent.Call_Type,
  payload: ContainerPayload | undefined,
  executor: ExecutorIdentity,
  context: ApiContext,
): HttpReply | undefined {
  const id = payload?.container_id;
  if (!id) return refusal(`${type} is available only to operators`);
  const isLaunch = type.startsWith("LAUNCH_");
  // If the container already exists and is not being launched, check its recorded parents. Otherwise use the parent that the caller
  // specifies.
  const nearest = isLaunch || !isKnown(context, id.value) ? id.parent?.value : id.value;
  if (!isWithin(context, nearest, executor.containerId))
    return refusal(`container ${id.value} is not nested in the executor's container`);
  return isLaunch
    ? launchRefusal(payload.command?.user ?? "", context.state.containers.get(executor.containerId)?.spec)
    : undefined;
}

/** Prevents an executor from launching a container as a different user. */
function launchRefusal(user: string, own: ContainerSpec | undefined): HttpReply | undefined {
  if (!own) return refusal("the executor has terminated");
  // An executor without a configured user runs as the agent's user. Treat such an executor like root, because the agent can switch
  // to any user.
  const { user: ownUser = "root" } = own;
  return user === "" || ownUser === "root" || user === ownUser
    ? undefined
    : refusal(`the executor runs as ${ownUser} and cannot launch a container as ${user}`);
}

/** Authorizes ATTACH_CONTAINER_INPUT, whose first record names the container. */
export function inputRefusal(
  containerId: string,
  executor: ExecutorIdentity,
  context: Pick<ApiContext, "called">,
): HttpReply | undefined {
  return isWithin(context, containerId, executor.containerId)
    ? undefined
    : refusal(`container ${containerId} is not nested in the executor's container`);
}

function refusal(why: string): HttpReply {
  return textReply(403, `An executor may only manage containers nested in its own: ${why}`);
}

function isKnown({ state, called }: ApiContext, containerId: string): boolean {
  return state.containers.has(containerId) || called?.placeOf(containerId) !== undefined;
}

/** Whether a container is `outer` or is nested in it at any depth. */
function isWithin({ called }: Pick<ApiContext, "called">, containerId: string | undefined, outer: string): boolean {
  for (let id = containerId; id !== undefined; id = called?.placeOf(id)?.parent) if (id === outer) return true;
  return false;
}
