import { unreachable } from "@mesolite/base";
import { type AclAction, forbidden, type HttpReply, userOf } from "@mesolite/http-api";
import type { agent, CommandInfo, ContainerID } from "@mesolite/wire";
import type { ApiContext } from "../context.ts";
import { filesRefusal } from "./files-refusal.ts";
import { userOfContainer } from "./users.ts";

/** What a call carries in the member that its type names, as far as rights are concerned. */
export interface Carried {
  readonly container_id?: ContainerID;
  readonly command?: CommandInfo | undefined;
  readonly path?: string;
}

/** Which right whoever calls the operator API lacks; undefined when he may do it. Lists are for everybody: what he may not see is left out of them. */
export function callRefusal(type: agent.Call_Type, carried: Carried, context: Asking): HttpReply | undefined {
  const missing = context.viewer.seesAll ? undefined : missingRight(type, carried, context);
  return missing === undefined ? undefined : forbidden(missing);
}

function missingRight(type: agent.Call_Type, carried: Carried, context: Asking): string | undefined {
  const { viewer } = context;
  switch (type) {
    case "GET_FLAGS":
      return viewer.refusal("view_flags");
    case "SET_LOGGING_LEVEL":
      return viewer.refusal("set_log_level");
    case "LIST_FILES":
    case "READ_FILE":
      return filesRefusal(context, carried.path ?? "");
    case "LAUNCH_CONTAINER":
    case "LAUNCH_NESTED_CONTAINER":
      return launchRefusal(context, carried, {
        asUser: "launch_nested_containers_as_user",
        underParent: "launch_nested_containers_under_parent_with_user",
      });
    case "LAUNCH_NESTED_CONTAINER_SESSION":
      return launchRefusal(context, carried, {
        asUser: "launch_nested_container_sessions_as_user",
        underParent: "launch_nested_container_sessions_under_parent_with_user",
      });
    case "WAIT_CONTAINER":
    case "WAIT_NESTED_CONTAINER":
      return containerRefusal(context, carried, "wait");
    case "KILL_CONTAINER":
    case "KILL_NESTED_CONTAINER":
      return containerRefusal(context, carried, "kill");
    case "REMOVE_CONTAINER":
    case "REMOVE_NESTED_CONTAINER":
      return containerRefusal(context, carried, "remove");
    case "ATTACH_CONTAINER_OUTPUT":
      return userRefusal(context, "attach_containers_output", carried.container_id?.value ?? "");
    case "ADD_RESOURCE_PROVIDER_CONFIG":
    case "UPDATE_RESOURCE_PROVIDER_CONFIG":
    case "REMOVE_RESOURCE_PROVIDER_CONFIG":
      return viewer.refusal("modify_resource_provider_configs");
    case "MARK_RESOURCE_PROVIDER_GONE":
      return viewer.refusal("mark_resource_providers_gone");
    case "PRUNE_IMAGES":
      return viewer.refusal("prune_images");
    case "UNKNOWN":
    case "GET_HEALTH":
    case "GET_VERSION":
    case "GET_METRICS":
    case "GET_LOGGING_LEVEL":
    case "GET_STATE":
    case "GET_CONTAINERS":
    case "GET_FRAMEWORKS":
    case "GET_EXECUTORS":
    case "GET_OPERATIONS":
    case "GET_TASKS":
    case "GET_AGENT":
    case "GET_RESOURCE_PROVIDERS": // There are none.
    case "ATTACH_CONTAINER_INPUT": // Its body names the container: see attachRefusal.
      return undefined;
    default:
      return unreachable(type);
  }
}

/** Of ATTACH_CONTAINER_INPUT. */
export function attachRefusal(context: Asking, containerId: string): HttpReply | undefined {
  const missing = userRefusal(context, "attach_containers_input", containerId);
  return missing === undefined ? undefined : forbidden(missing);
}

type Asking = Pick<ApiContext, "state" | "called" | "viewer">;

/** Who launches something in a container needs a right over the container's user, and one over that whom he names. */
function launchRefusal(
  context: Asking,
  { container_id, command }: Carried,
  { asUser, underParent }: { readonly asUser: AclAction; readonly underParent: AclAction },
): string | undefined {
  const { viewer } = context;
  const parent = container_id?.parent;
  if (!parent) return viewer.refusal("launch_standalone_containers");
  const around = userOfContainer(context, parent.value);
  if (around === undefined) return undefined; // The call says that there is no such container.
  return viewer.refusal(underParent, around) ?? viewer.refusal(asUser, userOf(command?.user, around));
}

/** Who waits for, kills or removes a container: what the agent knows of it counts, not where the call says that it lives. */
function containerRefusal(context: Asking, { container_id }: Carried, verb: "wait" | "kill" | "remove"): string | undefined {
  const { state, called, viewer } = context;
  const { value = "", parent } = container_id ?? {};
  const place = called?.placeOf(value) ?? { parent };
  if (!state.containers.has(value) && place.parent === undefined) return viewer.refusal(`${verb}_standalone_containers`);
  return userRefusal(context, `${verb}_nested_containers`, value);
}

function userRefusal(context: Asking, action: AclAction, containerId: string): string | undefined {
  const user = userOfContainer(context, containerId);
  return user === undefined ? context.viewer.refusalOfAll(action) : context.viewer.refusal(action, user);
}
