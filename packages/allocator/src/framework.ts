import type { Quantities } from "@mesolite/resources";

/** A framework's capabilities, from FrameworkInfo.capabilities. */
export interface FrameworkTraits {
  /** The ID of a team's framework, which is not offered the reservations that Marathon holds in the same role. */
  readonly teamFrameworkId?: string;
  readonly multiRole: boolean;
  readonly gpuResources: boolean;
  readonly regionAware: boolean;
  readonly sharedResources: boolean;
  readonly revocableResources: boolean;
  readonly reservationRefinement: boolean;
}

/** The master's description of a framework, passed on subscription and on update. */
export interface FrameworkSpec {
  readonly roles: readonly string[];
  readonly suppressedRoles: readonly string[];
  readonly traits: FrameworkTraits;
  /** Per-role overrides of the minimum allocatable resources. An empty list means no minimum. */
  readonly minAllocatable?: ReadonlyMap<string, readonly Quantities[]>;
  readonly exclusion?: AgentExclusion;
}

/** Offer constraints. */
export interface AgentExclusion {
  /** Whether the agent's resources must never be offered to the role. Must be cheap, never throw and have no side effects. */
  excludes(role: string, agentId: string): boolean;
}

export interface Framework {
  readonly id: string;
  active: boolean;
  /** When `active` last changed. */
  activeSinceMs: number;
  spec: FrameworkSpec;
  /** Maps each suppressed role to the time it was suppressed. */
  readonly suppressed: Map<string, number>;
  /**
   * The framework's rows in the client table, by role. Covers its subscribed roles and the roles in which it still holds
   * resources.
   */
  readonly clients: Map<string, number>;
}
