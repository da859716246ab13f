/** Rebalancing: Marathon moves stateless instances to new or emptier agents. */
import { timestamp } from "./definition-parts.ts";
import { array, boolean, enumOf, type Infer, type Input, integer, number, object, string } from "./schema.ts";

/** The maximum number of moves in one plan or request. */
export const maxMovesPerPlan = 500;

const obstacles = [
  "volumes",
  "onEveryAgent",
  "instanceNumbers",
  "sidecar",
  "upgradeStrategy",
  "deployment",
  "evacuation",
  "notSteady",
  "quota",
  "forbidden",
  "moving",
] as const;

const obstacle = enumOf(
  obstacles,
  "`volumes`: the app has a persistent, external or writable host volume. `upgradeStrategy` and `quota`: no additional instance is allowed. `notSteady`: an instance is not serving or runs an old version. `forbidden`: the caller may not update the app. `moving`: the app has unfinished moves.",
);

export const moveReason = enumOf(
  [...obstacles, "requested", "autoscaled", "instanceChanged", "earlierFailure", "taskFailed", "noCapacity", "notReady"],
  "Why the move was cancelled or failed. In addition to the reasons for skipping an app, `requested`: a client cancelled the move. `autoscaled`: the autoscaler changed the instance count. `instanceChanged`: the instance stopped or was removed. `earlierFailure`: another move of the app to that agent failed. `taskFailed`: the replacement exited or was lost. `noCapacity` and `notReady`: the replacement was not launched, or did not pass its checks, within the timeout.",
);

export const moveStatus = enumOf(
  ["planned", "waiting", "starting", "stopping", "moved", "failed", "cancelled"],
  "`planned`: part of a plan. `waiting`: earlier moves go first. `starting`: the replacement is starting. `stopping`: the replacement is serving, and the old instance is being drained and killed. After `failed` and `cancelled`, the move has not stopped the old instance.",
);

const agentId = string("The ID of the agent.");
const host = string("The host name of the agent.");
const moveAgent = object({ agentId, host }, "The source or the target of a move.").named("MoveAgent");

const moveSchema = object(
  {
    appId: string("The ID of the app or pod."),
    instanceId: string("The ID of the instance to replace."),
    from: moveAgent,
    to: moveAgent,
    status: moveStatus,
    requestedAt: timestamp("The time of the request, which is the same for all its moves. Absent in a plan.").optional(),
    reason: moveReason.optional(),
    message: string("The last status message of a replacement that failed.").optional(),
    text: string("The status and its reason in English."),
  },
  "The replacement of one instance with an instance on another agent.",
).named("Move");

const skippedApp = object(
  { appId: string("The ID of the app or pod."), reason: obstacle, text: string("The reason in English.") },
  "An app or pod whose instances cannot move.",
).named("SkippedApp");

const agentLoad = object(
  {
    agentId,
    host,
    before: number("The allocated fraction of the agent's CPUs or memory, whichever is higher, from 0 to 1."),
    after: number("The same fraction after the moves."),
  },
  "The effect of a plan on one agent.",
).named("AgentLoad");

export const rebalancePlanSchema = object(
  {
    moves: array(moveSchema, "The moves, in the order in which they start."),
    agents: array(agentLoad, "The agents that lose or gain instances, sorted by host name."),
    skipped: array(skippedApp, "The first 100 apps and pods that cannot move, sorted by ID."),
    skippedCount: integer("The number of apps and pods that cannot move."),
    isComplete: boolean(`False if the plan reached its limit of ${maxMovesPerPlan} moves, or the search reached its limit.`),
  },
  "The moves that would balance the cluster.",
).named("RebalancePlan");

export const rebalanceRequestSchema = object(
  {
    moves: array(
      object({ instanceId: string("The ID of the instance to replace."), to: object({ agentId }, "The target agent.") }),
      "The moves of a plan, in order. Their other fields are ignored.",
    ).max(maxMovesPerPlan),
    timeoutSeconds: number("How long each replacement has to start and pass its checks.").min(1).max(86_400).default(300),
  },
  "The moves to perform. A plan is a valid request.",
).named("RebalanceRequest");

export const moveListSchema = object(
  { moves: array(moveSchema, "The moves, in the order in which they were requested.") },
  "A list of moves.",
).named("MoveList");

export type Move = Infer<typeof moveSchema>;
export type MoveReason = Infer<typeof moveReason>;
export type MoveList = Infer<typeof moveListSchema>;
export type SkippedApp = Infer<typeof skippedApp>;
export type RebalancePlan = Infer<typeof rebalancePlanSchema>;
export type RebalanceRequest = Input<typeof rebalanceRequestSchema>;

/** Whether a requested move has yet to reach its final status. */
export function isUnfinishedMove({ status }: Pick<Move, "status">): boolean {
  return status === "waiting" || status === "starting" || status === "stopping";
}
