/** Launches nested and standalone containers through the operator API. */
import { err, ok, type Result } from "@mesolite/base";
import {
  accessDenialText,
  appOfScope,
  appPolicyOf,
  badRequest,
  deniedAccess,
  forbidden,
  type HttpReply,
  launchAccess,
  policyOfRole,
  teamOf,
  textReply,
} from "@mesolite/http-api";
import { isPersistentVolume, isReserved, limitsProblem, toPostRefinement, validateResources } from "@mesolite/resources";
import type { agent, ContainerID } from "@mesolite/wire";
import { containerizerOf, containerSpec } from "../../../containers/container-spec.ts";
import { commandVariables } from "../../../containers/environment.ts";
import { confinedSpec, isConfined } from "../../../containers/is-confined.ts";
import { hasSecrets } from "../../../containers/secrets.ts";
import { gpuCount } from "../../../state/gpu.ts";
import { standalonePath, nestedSandbox } from "../../../state/sandbox-path.ts";
import { isUsableId } from "../../../store/store-keys.ts";
import type { ApiContext } from "../../context.ts";
import { ownerOfContainer, scopeOf } from "../../permissions/users.ts";
import type { ContainerCallResult } from "./container-call-result.ts";
import { findRunningContainer, noFramework, type ParentContainer } from "./parent-container.ts";

/** LAUNCH_NESTED_CONTAINER has a subset of these fields. */
type Launch = agent.Call_LaunchContainer;

/** Handles LAUNCH_NESTED_CONTAINER, and LAUNCH_CONTAINER with a parent. */
export function launchNested(launch: Launch, context: ApiContext): ContainerCallResult | HttpReply {
  const place = findParent(launch.container_id, context);
  if (!place.ok) return place.error;
  const denial = policyDenial(launch, place.value, context);
  if (denial !== undefined) return forbidden(`The container is not allowed: ${denial}`);
  const sandboxDir = nestedSandbox(place.value.sandboxDir, launch.container_id.value);
  const result = launchIn({ ...place.value, parentId: place.value.containerId, sandboxDir }, launch, context);
  const confined = confinedOwner(context, place.value.containerId);
  return result.kind === "launchCalled" && confined ? { ...result, spec: confinedSpec(result.spec, confined) } : result;
}

/** Returns the task or executor that a container belongs to, if that is confined. */
function confinedOwner(context: ApiContext, containerId: string): Parameters<typeof isConfined>[0] | undefined {
  const owner = ownerOfContainer(context, containerId);
  if (!owner) return undefined;
  const { info } = "task" in owner ? owner.task : owner;
  return (owner.spec?.linux?.isConfined ?? isConfined(info)) ? info : undefined;
}

/** The master never sees a nested container, so the agent applies the team's policy. Without ACLs, it allows no host access. */
function policyDenial(launch: Launch, { containerId, framework }: ParentContainer, context: ApiContext): string | undefined {
  const team = teamOf(framework);
  const owner = ownerOfContainer(context, containerId);
  if (!owner || (team === undefined && !confinedOwner(context, containerId))) return undefined;
  const { acls } = context.viewer;
  const found = (team === undefined
    ? appPolicyOf(acls, appOfScope(scopeOf(context.state, owner)) ?? "")
    : policyOfRole(acls, team)) ?? { policy: { name: "the policy of its parent", apps: [] }, number: 0 };
  // The user has been authorized with the call.
  const denied = deniedAccess(
    found.policy,
    launchAccess(launch).filter(({ rule }) => rule !== "users"),
  );
  return denied && accessDenialText(found, denied);
}

/**
 * Handles LAUNCH_CONTAINER without a parent. The master does not learn of the container, so it may offer the same resources to
 * frameworks. The container may even request more resources than the agent has.
 */
export function launchStandalone(launch: Launch, context: ApiContext): ContainerCallResult | HttpReply {
  const { value } = launch.container_id;
  if (!isUsableId(value)) return badRequest(`'${value}' is not a valid container ID`);
  if (toPostRefinement(launch.resources ?? []).some(isReserved))
    return badRequest("A standalone container cannot use reserved resources");
  const sandboxDir = standalonePath(context.state.config.workDir, value);
  return launchIn({ parentId: undefined, sandboxDir, frameworkId: "", executorId: "", framework: noFramework }, launch, context);
}

interface LaunchTarget extends Pick<ParentContainer, "sandboxDir" | "frameworkId" | "executorId" | "framework"> {
  readonly parentId: string | undefined;
}

/**
 * Builds the result that launches a container. The container's environment has only the command's variables and MESOS_SANDBOX. The
 * API client can add any other variable that it needs.
 */
function launchIn(
  target: LaunchTarget,
  { container_id, ...fields }: Launch,
  { state }: ApiContext,
): ContainerCallResult | HttpReply {
  const problem = launchProblem(fields);
  if (problem !== undefined) return badRequest(problem);
  const containerId = container_id.value;
  const spec = containerSpec(fields, {
    ...target,
    kind: "grouped",
    taskId: containerId,
    config: state.config,
    agentId: state.info.id?.value ?? "",
    agentPid: state.pid,
    containerId,
    kept: none,
  });
  if (!spec.ok) return badRequest(spec.error);
  const environment = { MESOS_SANDBOX: target.sandboxDir, ...commandVariables(fields.command) };
  return { kind: "launchCalled", spec: { ...spec.value, environment } };
}

const none: readonly never[] = [];

/**
 * The error message for a launch with secrets. They are rejected because containers launched through the API are stored without
 * encryption.
 */
export const noSecrets = "Containers launched through the agent API cannot use secrets: only tasks and executors can";

function launchProblem({ command, container, resources = [], limits = {} }: Omit<Launch, "container_id">): string | undefined {
  if (hasSecrets({ command, container })) return noSecrets;
  if (containerizerOf({ container }) === "docker")
    return "The agent API cannot launch Docker containers: use docker directly, or a container of type MESOS without an image";
  if (toPostRefinement(resources).some(isPersistentVolume))
    return "Containers launched through the agent API cannot use persistent volumes: a task's volumes are in the task's own sandbox";
  if (gpuCount(resources) > 0)
    return "Containers launched through the agent API cannot request GPUs: a nested container can use the GPUs of its parent";
  const limited = limitsProblem(limits, resources);
  return validateResources(resources) ?? (limited && `The container ${limited}`);
}

/** Finds the running parent of a container that is about to be launched. */
export function findParent(id: ContainerID, context: ApiContext): Result<ParentContainer, HttpReply> {
  if (!id.parent) return err(badRequest("Failed to validate agent::Call: Expecting 'container_id.parent' to be present"));
  if (!isUsableId(id.value)) return err(badRequest(`'${id.value}' is not a valid container ID`));
  const place = findRunningContainer(context, id.parent.value);
  return place ? ok(place) : err(textReply(404, `Container ${id.parent.value} cannot be found`));
}
