import { hexText } from "@mesolite/base";
import type { AgentID, OperationStatus, UUID } from "@mesolite/wire";
import { Violation } from "../violation.ts";

/** What agents said of operations that have an id, and what their frameworks were told of it. */
export class OperationHistory {
  /** By the status's uuid: whose it is. */
  readonly #sent = new Map<
    string,
    { readonly id: string; readonly frameworkId: string; readonly agent_id: AgentID | undefined }
  >();
  readonly #told = new Set<string>();
  /** By masters on behalf of frameworks that did not come back to them in time. */
  readonly #givenUp = new Set<string>();

  /** An agent sent how an operation ended (again). */
  sent({ operation_id, uuid, agent_id }: OperationStatus, frameworkId: string | undefined): void {
    if (operation_id && uuid && frameworkId !== undefined)
      this.#sent.set(hexText(uuid.value), { id: operation_id.value, frameworkId, agent_id });
  }

  told({ uuid }: OperationStatus): void {
    if (uuid) this.#told.add(hexText(uuid.value));
  }

  /** A master acknowledges it: for its framework, or because it does not know that one and has waited long enough. */
  acknowledged({ value }: UUID, isKnown: (frameworkId: string) => boolean): void {
    const sent = this.#sent.get(hexText(value));
    if (sent && !isKnown(sent.frameworkId)) this.#givenUp.add(hexText(value));
  }

  /**
   * In calm: nothing that an agent ever said of an operation got lost.
   * @param isSilent whether a master told an agent to end, which forgets all then
   */
  checkAllDelivered(
    isRemoved: (frameworkId: string) => boolean,
    isSilent: (status: Pick<OperationStatus, "agent_id">) => boolean,
  ): void {
    for (const [uuid, { id, frameworkId, agent_id }] of this.#sent) {
      const isSettled = this.#told.has(uuid) || this.#givenUp.has(uuid);
      if (!isSettled && !isRemoved(frameworkId) && !isSilent({ agent_id }))
        throw new Violation("operations", `how operation ${id} ended its framework was never told`);
    }
  }
}
