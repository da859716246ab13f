import type { MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

/** The part of Marathon's state that the checks read. */
export type MoveView = Pick<MarathonState, "instances" | "moves">;

/**
 * Checks that a move launches its replacement only on the target agent, that it stops the old instance only while the replacement
 * is running, and that a failed move does not stop the old instance.
 */
export class SafeMoves {
  /** The old instances of the moves that were starting a replacement after the previous event. */
  #starting: ReadonlySet<string> = new Set();

  stepped({ instances, moves }: MoveView): void {
    for (const { instanceId, replacementId = "", to, status } of moves.all.values()) {
      const replacement = instances.get(replacementId);
      const agentId = replacement?.agent?.agentId ?? to.agentId;
      if (status === "starting" && agentId !== to.agentId)
        throw new Violation("move", `the replacement of ${instanceId} was launched on ${agentId} instead of ${to.agentId}`);
      if (!this.#starting.has(instanceId)) continue;
      const isUp = replacement?.goal === "Running" && replacement.condition === "Running" && replacement.healthy !== false;
      if ((status === "stopping" || status === "moved") && !isUp)
        throw new Violation("move", `${instanceId} was stopped while its replacement was not running`);
      if (status === "failed" && instances.get(instanceId)?.goal === "Decommissioned")
        throw new Violation("move", `${instanceId} was stopped although its move failed`);
    }
    this.#starting = new Set(
      [...moves.all.values()].flatMap(({ instanceId, status }) => (status === "starting" ? instanceId : [])),
    );
  }

  /** A new leader may recover an earlier or a later state than the one that was last checked. */
  reset(): void {
    this.#starting = new Set();
  }
}

/** Checks that no move is left unfinished once the cluster has settled. */
export function checkMovesFinished({ moves }: MoveView): void {
  for (const { instanceId, status } of moves.all.values())
    if (status === "waiting" || status === "starting" || status === "stopping")
      throw new Violation("move", `the move of ${instanceId} is still ${status}`);
}
