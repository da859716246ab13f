import type { Move, MoveReason } from "@mesolite/api";

/** The stored request to replace one instance with an instance on another agent. */
export interface MoveRecord extends Pick<Move, "appId" | "instanceId" | "from" | "to" | "status" | "reason" | "message"> {
  /** The position in the queue of moves. */
  readonly sequence: number;
  readonly requestedAtMs: number;
  /** When the move entered its current status. */
  readonly sinceMs: number;
  readonly timeoutMs: number;
  /** Set in the status `starting`, as soon as the app has room for an additional instance. */
  readonly replacementId?: string | undefined;
}

export const moveReasonTexts: Readonly<Record<MoveReason, string>> = {
  volumes: "it has a persistent, external or writable host volume",
  onEveryAgent: "it runs on every agent",
  sidecar: "it is a sidecar or has one",
  instanceNumbers: "with instanceNumbers, an instance would have to stop before its replacement starts",
  upgradeStrategy: "its upgradeStrategy allows no additional instance; raise maximumOverCapacity",
  deployment: "a deployment is changing it",
  evacuation: "an agent is being drained",
  notSteady: "not all of its instances are healthy and run the current version",
  quota: "the quota of its role allows no additional instance",
  forbidden: "you do not have permission to update it",
  moving: "its instances are already being moved",
  requested: "a client requested it",
  autoscaled: "the autoscaler changed the instance count",
  instanceChanged: "the instance has stopped or was removed",
  earlierFailure: "an earlier move of the app to that agent failed",
  taskFailed: "the replacement exited or was lost",
  noCapacity: "the agent did not offer suitable resources within the timeout",
  notReady: "the replacement did not start and pass its checks within the timeout",
};

const statusTexts: Readonly<Record<Move["status"], string>> = {
  planned: "planned",
  waiting: "waiting for earlier moves",
  starting: "starting the replacement",
  stopping: "the replacement is serving; stopping the old instance",
  moved: "moved",
  failed: "failed, and the old instance was kept",
  cancelled: "cancelled",
};

export function moveText({ status, reason, message }: Pick<Move, "status" | "reason" | "message">): string {
  return `${statusTexts[status]}${reason ? `: ${moveReasonTexts[reason]}` : ""}${message ? ` (${message})` : ""}`;
}
