import { err, ok, type Result } from "@mesolite/base";
import {
  formatResource,
  normalize,
  reservationRole,
  toPostRefinement,
  validateResources,
  withCheckpointed,
} from "@mesolite/resources";
import type { AgentInfo, AgentInfo_Capability, internal, Resource, UUID } from "@mesolite/wire";
import { reservePermission } from "../permissions/operations.ts";
import { type Permission, permissionProblem } from "../permissions/permission.ts";
import type { AgentRecord } from "../state/agent.ts";
import type { MasterState } from "../state/master-state.ts";

/** The agent fields common to RegisterSlaveMessage and ReregisterSlaveMessage. */
export interface AgentClaim {
  readonly agent: AgentInfo;
  readonly checkpointed_resources?: readonly Resource[] | undefined;
  readonly version?: string | undefined;
  readonly agent_capabilities?: readonly AgentInfo_Capability[] | undefined;
  readonly resource_version_uuid?: UUID | undefined;
  readonly confines_executors?: boolean | undefined;
  readonly no_images?: boolean | undefined;
  readonly image_platform?: string | undefined;
  readonly operations?: internal.UpdateSlaveMessage_Operations | undefined;
}

export type AgentDescription = Pick<
  AgentRecord,
  | "info"
  | "version"
  | "capabilities"
  | "total"
  | "checkpointed"
  | "possible"
  | "resourceVersion"
  | "listsOperations"
  | "cannotRunImages"
  | "imagePlatform"
  | "confinesExecutors"
>;

/**
 * Validates an agent's registration and converts its resources to post-refinement format. Returns an error if the agent cannot
 * join.
 */
export function describeAgent(state: MasterState, from: string, claim: AgentClaim): Result<AgentDescription> {
  const mismatch = versionProblem(claim.version) ?? domainProblem(state, claim.agent);
  if (mismatch !== undefined) return err(mismatch);
  const given = claim.agent.resources ?? [];
  const all = [...given, ...(claim.checkpointed_resources ?? [])];
  const problem = excessProblem(all) ?? validateResources(all);
  if (problem !== undefined) return err(problem);
  const resources = normalize(toPostRefinement(given));
  const allocated = resources.find((resource) => resource.allocation_info !== undefined);
  if (allocated) return err(`the agent's resource '${formatResource(allocated)}' is already allocated to a role`);
  const denied = permissionProblem(
    state.flags.acls,
    state.authenticated.get(from),
    registrationPermissions(state, claim.agent, resources),
  );
  if (denied !== undefined) return err(denied);
  const checkpointed = normalize(toPostRefinement(claim.checkpointed_resources ?? []));
  const total = withCheckpointed(resources, checkpointed);
  if (!total.ok) return total;
  const description: AgentDescription = {
    info: { ...claim.agent, resources },
    version: claim.version ?? "",
    capabilities: new Set((claim.agent_capabilities ?? []).flatMap(({ type }) => type ?? [])),
    total: total.value,
    checkpointed,
    imagePlatform: claim.image_platform?.slice(0, 64),
    cannotRunImages: claim.no_images || undefined,
    confinesExecutors: claim.confines_executors || undefined,
    listsOperations: claim.operations && true,
    ...(claim.resource_version_uuid ? { resourceVersion: claim.resource_version_uuid.value } : {}),
  };
  return ok(description);
}

/** An agent with static reservations also needs permission to reserve for those roles, unless it was adopted with them. */
function registrationPermissions(
  { adoption }: MasterState,
  { id }: AgentInfo,
  resources: readonly Resource[],
): readonly Permission[] {
  const roles = new Set(resources.flatMap((resource) => reservationRole(resource) ?? []));
  for (const role of adoption?.reservedRoles.find(({ agentId }) => agentId === id?.value)?.roles ?? []) roles.delete(role);
  return [{ action: "register_agents" }, ...[...roles].map(reservePermission)];
}

/** The master needs a domain of its own to determine whether an agent is local or remote. */
function domainProblem({ masterInfo, flags }: MasterState, { domain }: AgentInfo): string | undefined {
  if (domain !== undefined && masterInfo.domain === undefined) {
    return "the agent has a fault domain, but the master has none: start the master with --domain, or the agent without it";
  }
  return domain === undefined && flags.requireAgentDomain
    ? "the agent has no fault domain, but --require_agent_domain is set"
    : undefined;
}

/** The oldest supported agent version (MINIMUM_AGENT_VERSION in Mesos). */
const minimum: readonly [number, number, number] = [1, 0, 0];

/** Returns an error if the agent's version is malformed or too old. */
export function versionProblem(version: string | undefined): string | undefined {
  const match = /^(\d+)\.(\d+)\.(\d+)(?:[-+].*)?$/.exec(version ?? "");
  if (!match) return `the agent's version '${version ?? ""}' is not of the form 1.2.3`;
  const parts = [Number(match[1]), Number(match[2]), Number(match[3])];
  for (let i = 0; i < 3; i++) {
    const difference = (parts[i] as number) - (minimum[i] as number);
    if (difference > 0) return undefined;
    if (difference < 0) return `the agent's version ${version} is older than the minimum supported version ${minimum.join(".")}`;
  }
  return undefined;
}

// The following limits are specific to Mesolite. They ensure that any computation on an agent's resources takes only
// milliseconds.

/**
 * The maximum number of resource entries per agent. This is ten times the number of reservations and volumes on a realistic
 * agent.
 */
const maxResources = 2_000;

/**
 * The maximum number of ranges and set items in an agent's resources, counted together. The limit is high enough for an agent
 * that offers every second port, each as a separate range.
 */
const maxPieces = 50_000;

/** Returns an error if the agent's resources exceed these limits. The message never includes the resources themselves. */
export function excessProblem(resources: readonly Resource[]): string | undefined {
  if (resources.length > maxResources)
    return `the agent has ${resources.length} resources, more than the limit of ${maxResources}`;
  const pieces = resources.reduce((sum, { ranges, set }) => sum + (ranges?.range?.length ?? 0) + (set?.item?.length ?? 0), 0);
  return pieces > maxPieces
    ? `the agent's resources have ${pieces} ranges and set items, more than the limit of ${maxPieces}`
    : undefined;
}
