import type { ServiceDefinition, ServiceEndpoint } from "@mesolite/api";
import type { ServiceUpdate } from "@mesolite/marathon";

interface MergedChange {
  definition: ServiceDefinition | undefined;
  readonly endpoints: Map<string, ServiceEndpoint>;
  readonly removedEndpoints: Set<string>;
}

/** The approximate number of services, routes and endpoints at which an update is full. */
const maxSize = 200;

/** Combines consecutive updates into one that has the same effect. */
export class MergedUpdate {
  readonly #changes = new Map<string, MergedChange>();
  #removedServices: readonly string[] = [];
  #revision = 0;
  #size = 0;

  /** An update removes its services last, so no other change can follow a removal. */
  get isFull(): boolean {
    return this.#size >= maxSize || this.#removedServices.length > 0;
  }

  /** The caller must not add to a full update. */
  add({ revision, services, removedServices }: ServiceUpdate): void {
    this.#revision = revision;
    this.#removedServices = removedServices;
    for (const { id, definition, endpoints, removedEndpoints } of services) {
      let change = this.#changes.get(id);
      if (!change) this.#changes.set(id, (change = { definition, endpoints: new Map(), removedEndpoints: new Set() }));
      if (definition) change.definition = definition;
      for (const endpointId of removedEndpoints) {
        change.endpoints.delete(endpointId);
        change.removedEndpoints.add(endpointId);
      }
      for (const endpoint of endpoints) {
        change.removedEndpoints.delete(endpoint.id);
        change.endpoints.set(endpoint.id, endpoint);
      }
      this.#size += 1 + endpoints.length + removedEndpoints.length + (definition?.routes.length ?? 0);
    }
  }

  toUpdate(): ServiceUpdate {
    const services = Array.from(this.#changes, ([id, { definition, endpoints, removedEndpoints }]) => ({
      id,
      ...(definition && { definition }),
      endpoints: [...endpoints.values()],
      removedEndpoints: [...removedEndpoints],
    }));
    return { type: "update", revision: this.#revision, services, removedServices: [...this.#removedServices] };
  }
}
