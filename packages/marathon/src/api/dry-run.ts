import type { MasterProblem, PreemptionPrediction } from "@mesolite/api";
import type { AvailableCapacity } from "../dry-run/available-capacity.ts";
import type { PreemptionLookup } from "../dry-run/preemptions.ts";
import type { WithoutProblem } from "../explain/messages.ts";
import type { ApiResponse } from "../messages.ts";
import type { Sliced } from "../slices.ts";
import type { UploadChecks } from "../model/volume-report.ts";
import type { UploadLookup } from "../volumes/upload-changes.ts";

/** A change that was prepared but will not be applied. */
export interface DryRun {
  /**
   * The roles of the apps to launch. Placement is simulated on the capacity that the master reports for these roles. If the list
   * is empty, the master is not queried.
   */
  readonly roles: readonly string[];
  /** Set if the result depends on every agent. Otherwise, a part of a large cluster may be enough. */
  readonly needsAllAgents?: boolean | undefined;
  /** The requests to agents whose results are the `uploadChecks`. */
  readonly uploads?: readonly UploadLookup[];
  /**
   * @param capacities the available capacity of each role, or the reason why it is unknown
   * @param preemptions the master's response to the `lookup` of an earlier response for the same capacities
   */
  respond(
    capacities: readonly AvailableCapacity[] | WithoutProblem<MasterProblem>,
    preemptions?: Preemptions,
    uploadChecks?: UploadChecks,
  ): Sliced<DryRunResponse>;
}

export type Preemptions = PreemptionPrediction & Pick<PreemptionLookup, "appIds">;

export interface DryRunResponse extends ApiResponse {
  /** The number of instances that could not be placed. They might fit if more agents were considered. */
  readonly waiting: number;
  /** The response to the enforced change, if it has objections that the request does not accept. */
  readonly rejection?: ApiResponse | undefined;
  /** Set if the master might preempt tasks for the waiting instances. */
  readonly lookup?: PreemptionLookup | undefined;
}

export function withFixedResponse(response: ApiResponse): DryRun {
  // oxlint-disable-next-line require-yield -- It is known.
  const finished = function* (): Sliced<DryRunResponse> {
    return { ...response, waiting: 0 };
  };
  return { roles: [], respond: finished };
}
