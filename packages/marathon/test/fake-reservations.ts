import {
  addResources,
  type Conversion,
  containsResources,
  createConversion,
  destroyConversion,
  isPersistentVolume,
  operationConversion,
  reservationRole,
  type Resources,
  subtractResources,
  sumResources,
  unallocate,
} from "@mesolite/resources";
import type { Offer_Operation, Resource } from "@mesolite/wire";

/** The reservations and persistent volumes on the agents of a fake cluster. */
export class FakeReservations {
  readonly #reserved = new Map<string, Resources>();

  of(agentId: string): Resources {
    return this.#reserved.get(agentId) ?? [];
  }

  volumes(): readonly Resource[] {
    return [...this.#reserved.values()].flat().filter(isPersistentVolume);
  }

  /** Simulates an agent that reregisters with a new id. */
  renamed(from: string, to: string): void {
    this.#reserved.set(to, this.of(from));
    this.#reserved.delete(from);
  }

  /** Simulates an agent that returns with an earlier state, having missed the operations applied since. */
  missed(agentId: string, kept: Resources): void {
    this.#reserved.set(agentId, kept);
  }

  /** Applies an offer operation. Throws if a real master would reject it. */
  apply(agentId: string, operation: Offer_Operation): void {
    const kept = this.of(agentId);
    const { reserve, unreserve, create, destroy, grow_volume, shrink_volume } = operation;
    if (reserve) this.#reserved.set(agentId, addResources(kept, unallocate(reserve.resources)));
    if (unreserve) this.#take(agentId, unallocate(unreserve.resources));
    if (create) this.#convert(agentId, must(createConversion(unallocate(create.volumes))));
    if (destroy) this.#convert(agentId, must(destroyConversion(unallocate(destroy.volumes))));
    if (!grow_volume && !shrink_volume) return;
    const { consumed, converted } = must(operationConversion(operation));
    this.#convert(agentId, { consumed: unallocate(consumed), converted: unallocate(converted) });
  }

  /** Returns the unused reserved resources, as they appear in an offer to the role. */
  free(agentId: string, role: string, used: Resources): Resource[] {
    const left = subtractResources(this.of(agentId), unallocate(used.filter(({ shared }) => !shared)));
    return left.filter((one) => reservationRole(one) === role).map((one) => ({ ...one, allocation_info: { role } }));
  }

  #convert(agentId: string, { consumed, converted }: Conversion): void {
    this.#take(agentId, consumed);
    this.#reserved.set(agentId, addResources(this.of(agentId), converted));
  }

  #take(agentId: string, resources: Resources): void {
    const wanted = sumResources([resources]);
    if (!containsResources(this.of(agentId), wanted)) throw new Error(`${agentId} does not have ${JSON.stringify(wanted)}`);
    this.#reserved.set(agentId, subtractResources(this.of(agentId), wanted));
  }
}

function must(conversion: ReturnType<typeof createConversion>): Conversion {
  if (!conversion.ok) throw new Error(conversion.error);
  return conversion.value;
}
