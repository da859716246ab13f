import { hexText } from "@mesolite/base";
import type { AgentID, OperationStatus, UUID } from "@mesolite/wire";
import { Violation } from "../violation.ts";

/** For operations that have an ID, tracks the statuses that agents sent and which of them the frameworks received. */
export class OperationHistory {
  /** The operation, framework and agent of each status, by status UUID. */
  readonly #sent = new Map<
    string,
    { readonly id: string; readonly frameworkId: string; readonly agent_id: AgentID | undefined }
  >();
  readonly #received = new Set<string>();
  /** Statuses that a master acknowledged on behalf of a framework that did not resubscribe in time. */
  readonly #abandoned = new Set<string>();

  /** Records that an agent sent or resent an operation's terminal status. */
  sent({ operation_id, uuid, agent_id }: OperationStatus, frameworkId: string | undefined): void {
    if (operation_id && uuid && frameworkId !== undefined)
      this.#sent.set(hexText(uuid.value), { id: operation_id.value, frameworkId, agent_id });
  }

  received({ uuid }: OperationStatus): void {
    if (uuid) this.#received.add(hexText(uuid.value));
  }

  /**
   * Records that a master acknowledged an operation status. Usually the master forwards the framework's acknowledgement. If the
   * master does not know the framework and the framework does not resubscribe in time, the master acknowledges the status itself.
   */
  acknowledged({ value }: UUID, isKnown: (frameworkId: string) => boolean): void {
    const sent = this.#sent.get(hexText(value));
    if (sent && !isKnown(sent.frameworkId)) this.#abandoned.add(hexText(value));
  }

  /**
   * Checks at quiescence that no operation status was lost.
   * @param isSilent whether a master shut down the agent, which then discards its pending statuses
   */
  checkAllDelivered(
    isRemoved: (frameworkId: string) => boolean,
    isSilent: (status: Pick<OperationStatus, "agent_id">) => boolean,
  ): void {
    for (const [uuid, { id, frameworkId, agent_id }] of this.#sent) {
      const isSettled = this.#received.has(uuid) || this.#abandoned.has(uuid);
      if (!isSettled && !isRemoved(frameworkId) && !isSilent({ agent_id }))
        throw new Violation("operations", `the terminal status of operation ${id} never reached its framework`);
    }
  }
}
