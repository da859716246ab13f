import type { Objection, Plan } from "@mesolite/api";
import type { Result } from "@mesolite/base";
import type { PreparedUpdate } from "../deployments/update-root.ts";
import type { ApiResponse, ApiRequestEvent, MarathonTimer } from "../messages.ts";
import type { StoredSecret } from "../model/stored-secret.ts";
import type { Refusal } from "../refusal.ts";
import type { Sliced } from "../slices.ts";
import type { Turn } from "../turn.ts";
import type { Projects } from "../objections/reviewed-change.ts";

export type PlanAdditions = Pick<Plan, "data" | "secrets" | "orphans" | "stuckServices">;

/** A prepared change. The state is not modified until `make` is called. */
export interface PreparedChange {
  /** The update of the definitions. Absent if the change only kills tasks or cancels a deployment. */
  readonly update?: Result<PreparedUpdate, Refusal>;
  /** For a dry run: the secrets that the change would store, and its additions to the plan. */
  readonly preview?: { readonly secrets: readonly StoredSecret[]; readonly plan: PlanAdditions };
  readonly projects?: Projects;
  /** For a dry run: objections that the rules about harm do not find. */
  readonly objections?: readonly Objection[];
  /** Applies the change and returns the response. */
  readonly make: (turn: Turn) => ApiResponse;
}

/** A change that Marathon begins: the rollback of a deployment after a failure or its deadline, its second step, or the end of a preview. */
export type OwnChange = Extract<MarathonTimer, { kind: "deploymentOverdue" | "isolationDue" | "expiryDue" }>;

/**
 * The queue of changes, most of which come from REST requests. One change is in progress at a time, possibly across several
 * events, and the others wait for it.
 */
export interface ChangeState {
  /** The change in progress. It has no `requestId` if no client waits for a response. */
  inProgress:
    | { readonly requestId?: string; readonly principal?: string | undefined; readonly work: Sliced<PreparedChange> }
    | undefined;
  readonly waiting: (ApiRequestEvent | OwnChange)[];
  /** The requests that wait for the master's agent list. */
  readonly awaitingAgents: ApiRequestEvent[];
  /** The requests that have waited for that list. They do not wait a second time. */
  readonly resumed: WeakSet<ApiRequestEvent>;
}

export function newChangeState(): ChangeState {
  return { inProgress: undefined, waiting: [], awaitingAgents: [], resumed: new WeakSet() };
}
