/** What an executor may do at the operator API with the token that its agent gave it: deal with containers within its own. */
import type { ContainerSpec } from "@mesolite/base";
import { type ExecutorIdentity, type HttpReply, textReply } from "@mesolite/http-api";
import type { agent, CommandInfo, ContainerID } from "@mesolite/wire";
import type { ApiContext } from "../../context.ts";

/** The member of a call that is about one container. */
interface AboutContainer {
  readonly container_id?: ContainerID;
  readonly command?: CommandInfo | undefined;
}

/** @param about the member that the call's type names */
export function executorRefusal(
  type: agent.Call_Type,
  about: AboutContainer | undefined,
  executor: ExecutorIdentity,
  context: ApiContext,
): HttpReply | undefined {
  const id = about?.container_id;
  if (!id) return refusal(`${type} is available only to operators`);
  const isLaunch = type.startsWith("LAUNCH_");
  // Of the containers around one a caller is believed only what nobody knows better.
  const nearest = isLaunch || !isKnown(context, id.value) ? id.parent?.value : id.value;
  if (!isWithin(context, nearest, executor.containerId))
    return refusal(`container ${id.value} is not nested in the executor's container`);
  return isLaunch
    ? launchRefusal(about.command?.user ?? "", context.state.containers.get(executor.containerId)?.spec)
    : undefined;
}

/** A launch is no way to become somebody else. */
function launchRefusal(user: string, own: ContainerSpec | undefined): HttpReply | undefined {
  if (!own) return refusal("the executor has terminated");
  const { user: ownUser = "root" } = own; // The agent's own, which can be anybody.
  return user === "" || ownUser === "root" || user === ownUser
    ? undefined
    : refusal(`the executor runs as ${ownUser} and cannot launch a container as ${user}`);
}

/** Of ATTACH_CONTAINER_INPUT, whose body names its container first. */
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

/** Whether a container is `outer`, or lives in it, however deep. */
function isWithin({ called }: Pick<ApiContext, "called">, containerId: string | undefined, outer: string): boolean {
  for (let id = containerId; id !== undefined; id = called?.placeOf(id)?.parent) if (id === outer) return true;
  return false;
}
