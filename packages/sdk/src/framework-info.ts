import { ownUser } from "@mesolite/net";
import type { FrameworkInfo, FrameworkInfo_Capability_Type } from "@mesolite/wire";

/** Describes a framework with plain values. See {@link frameworkInfo}. */
export interface FrameworkOptions {
  readonly name: string;
  /** The user that tasks run as, unless they set their own. Default: the user of this process. */
  readonly user?: string;
  /**
   * The roles to receive offers for. Default `["*"]`, which the master replaces with the role of the user's team.
   * Without the MULTI_ROLE capability, there must be exactly one.
   */
  readonly roles?: readonly string[];
  /** The framework ID from an earlier run, to take over that framework and its tasks. */
  readonly id?: string;
  /** How long tasks keep running without a scheduler. Default 0: they are killed when the scheduler disconnects. */
  readonly failoverTimeoutMs?: number;
  /** Whether tasks survive a restart of their agent. Default false. */
  readonly checkpoint?: boolean;
  readonly principal?: string;
  readonly webuiUrl?: string;
  /** Default: {@link defaultCapabilities}. */
  readonly capabilities?: readonly FrameworkInfo_Capability_Type[];
}

/** The capabilities of a modern framework: multiple roles, reservation refinement, partition awareness and TASK_KILLING. */
export const defaultCapabilities: readonly FrameworkInfo_Capability_Type[] = [
  "MULTI_ROLE",
  "RESERVATION_REFINEMENT",
  "PARTITION_AWARE",
  "TASK_KILLING_STATE",
];

/**
 * Builds a FrameworkInfo.
 * @throws TypeError if MULTI_ROLE is not set and the number of roles is not one
 */
export function frameworkInfo(options: FrameworkOptions): FrameworkInfo {
  const capabilities = options.capabilities ?? defaultCapabilities;
  return {
    name: options.name,
    user: options.user ?? ownUser(),
    id: options.id === undefined ? undefined : { value: options.id },
    ...rolesOf(options.roles ?? ["*"], capabilities.includes("MULTI_ROLE")),
    failover_timeout: options.failoverTimeoutMs === undefined ? undefined : options.failoverTimeoutMs / 1_000,
    checkpoint: options.checkpoint,
    principal: options.principal,
    webui_url: options.webuiUrl,
    capabilities: capabilities.map((type) => ({ type })),
  };
}

function rolesOf(roles: readonly string[], isMultiRole: boolean): Pick<FrameworkInfo, "role" | "roles"> {
  if (isMultiRole) return { roles };
  if (roles.length !== 1)
    throw new TypeError(`a framework without the MULTI_ROLE capability must have exactly one role, got ${roles.length}`);
  return { role: roles[0] };
}
