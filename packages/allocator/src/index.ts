export type { AgentChange, AgentSpec } from "./agent-entries.ts";
export type { AgentTraits } from "./agent-table.ts";
export * from "./allocator.ts";
export type { ClientAhead } from "./queue-position.ts";
export type {
  AgentExplanation,
  AgentReason,
  UnavailableResources,
  ExplainRequest,
  Holder,
  RoleExplanation,
  RoleReason,
} from "./explain.ts";
export type { AmountsByName, FrameworkCapability, OfferChange } from "./smallest-changes.ts";
export type { Selection } from "./candidates.ts";
export type { AgentExclusion, FrameworkSpec, FrameworkTraits } from "./framework.ts";
export * from "./options.ts";
export type { CapacityRequest, AvailableCapacity } from "./available-capacity.ts";
export type { HoldSpec } from "./holds.ts";
export type { RoleAccount } from "./role-account.ts";
export type { Recovery } from "./recovery.ts";
export type { Quota } from "./role-tree.ts";
export { stateClasses as allocatorStateClasses } from "./state-classes.ts";
export type { Allocation, ArrangeAgents, RoundRequest } from "./round.ts";
