import { unreachable } from "@mesolite/base";
import { type AclAction, forbidden, type HttpReply, userOf } from "@mesolite/http-api";
import type { agent, CommandInfo, ContainerID } from "@mesolite/wire";
import type { ApiContext } from "../context.ts";
import { entryRefusal } from "./entry-refusal.ts";
import { filesRefusal } from "./files-refusal.ts";
import { userOfContainer } from "./users.ts";

/** The parts of a call's payload that matter for authorization. */
export interface CallPayload {
  readonly container_id?: ContainerID;
  readonly command?: CommandInfo | undefined;
  readonly path?: string;
}

/**
 * Authorizes an operator API call. Returns a 403 response that names the missing permission, or undefined if the call is allowed.
 * List calls are always allowed, because their results are filtered instead.
 */
export function callRefusal(type: agent.Call_Type, payload: CallPayload, context: AuthorizationContext): HttpReply | undefined {
  const missing = context.viewer.seesAll ? undefined : missingPermission(type, payload, context);
  return missing === undefined ? undefined : forbidden(missing);
}

function missingPermission(type: agent.Call_Type, payload: CallPayload, context: AuthorizationContext): string | undefined {
  const { viewer } = context;
  switch (type) {
    case "GET_FLAGS":
      return viewer.refusal("view_flags");
    case "SET_LOGGING_LEVEL":
      return viewer.refusal("set_log_level");
    case "LIST_FILES":
    case "READ_FILE":
      return filesRefusal(context, payload.path ?? "");
    case "LAUNCH_CONTAINER":
    case "LAUNCH_NESTED_CONTAINER":
      return launchRefusal(context, payload, {
        asUser: "launch_nested_containers_as_user",
        underParent: "launch_nested_containers_under_parent_with_user",
      });
    case "LAUNCH_NESTED_CONTAINER_SESSION":
      return launchRefusal(context, payload, {
        asUser: "launch_nested_container_sessions_as_user",
        underParent: "launch_nested_container_sessions_under_parent_with_user",
      });
    case "WAIT_CONTAINER":
    case "WAIT_NESTED_CONTAINER":
      return containerRefusal(context, payload, "wait");
    case "KILL_CONTAINER":
    case "KILL_NESTED_CONTAINER":
      return containerRefusal(context, payload, "kill");
    case "REMOVE_CONTAINER":
    case "REMOVE_NESTED_CONTAINER":
      return containerRefusal(context, payload, "remove");
    case "ATTACH_CONTAINER_OUTPUT":
      return userRefusal(context, "attach_containers_output", payload.container_id?.value ?? "");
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
    case "GET_RESOURCE_PROVIDERS": // There are no resource providers.
    case "ATTACH_CONTAINER_INPUT": // The container is named in the streamed body. See attachRefusal.
      return undefined;
    default:
      return unreachable(type);
  }
}

/** Authorizes ATTACH_CONTAINER_INPUT. */
export function attachRefusal(context: AuthorizationContext, containerId: string): HttpReply | undefined {
  const missing = userRefusal(context, "attach_containers_input", containerId);
  return missing === undefined ? undefined : forbidden(missing);
}

type AuthorizationContext = Pick<ApiContext, "state" | "called" | "viewer">;

/**
 * Authorizes the launch of a nested container. The caller needs one permission for the parent container's user and another for
 * the requested user.
 */
function launchRefusal(
  context: AuthorizationContext,
  { container_id, command }: CallPayload,
  { asUser, underParent }: { readonly asUser: AclAction; readonly underParent: AclAction },
): string | undefined {
  const { viewer } = context;
  const parent = container_id?.parent;
  if (!parent) return viewer.refusal("launch_standalone_containers");
  const parentUser = userOfContainer(context, parent.value);
  if (parentUser === undefined) return undefined; // There is nothing to authorize: the call handler will report that the parent does not exist.
  return (
    entryRefusal(context, underParent, parent.value, parentUser) ??
    entryRefusal(context, asUser, parent.value, userOf(command?.user, parentUser))
  );
}

/**
 * Authorizes a call that waits for, kills or removes a container. If the agent knows the container, the recorded parent is used,
 * and the parent in the call is ignored.
 */
function containerRefusal(
  context: AuthorizationContext,
  { container_id }: CallPayload,
  verb: "wait" | "kill" | "remove",
): string | undefined {
  const { state, called, viewer } = context;
  const { value = "", parent } = container_id ?? {};
  const place = called?.placeOf(value) ?? { parent };
  if (!state.containers.has(value) && place.parent === undefined) return viewer.refusal(`${verb}_standalone_containers`);
  return userRefusal(context, `${verb}_nested_containers`, value);
}

function userRefusal(context: AuthorizationContext, action: AclAction, containerId: string): string | undefined {
  const user = userOfContainer(context, containerId);
  return user === undefined ? context.viewer.refusalOfAll(action) : entryRefusal(context, action, containerId, user);
}
