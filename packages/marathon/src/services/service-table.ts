import type { ServiceDefinition, ServiceEndpoint } from "@mesolite/api";
import type { ServiceUpdate } from "../messages.ts";

/** The approximate number of services, routes and endpoints in one update of a snapshot. */
const partSize = 200;

interface Row {
  definition: ServiceDefinition;
  readonly endpoints: Map<string, ServiceEndpoint>;
}

/**
 * The result of applying the core's `updateServices` effects. A driver takes the snapshots for new streams from this table and
 * not from the core's state, which may be ahead of the updates and of the store.
 */
export class ServiceTable {
  readonly rows = new Map<string, Row>();
  revision = 0;

  apply({ revision, services, removedServices }: ServiceUpdate): void {
    this.revision = revision;
    for (const { id, definition, endpoints, removedEndpoints } of services) {
      const row = this.rows.get(id) ?? (definition && { definition, endpoints: new Map<string, ServiceEndpoint>() });
      if (!row) continue;
      this.rows.set(id, row);
      if (definition) row.definition = definition;
      for (const endpointId of removedEndpoints) row.endpoints.delete(endpointId);
      for (const endpoint of endpoints) row.endpoints.set(endpoint.id, endpoint);
    }
    for (const id of removedServices) this.rows.delete(id);
  }

  /** Yields updates of limited size that together contain all services. There is at least one. */
  *snapshot(): Generator<ServiceUpdate, void> {
    const { revision } = this;
    let services: ServiceUpdate["services"][number][] = [];
    let size = 0;
    for (const [id, { definition, endpoints: byId }] of [...this.rows]) {
      const all = [...byId.values()];
      for (let start = 0; start === 0 || start < all.length; start += partSize) {
        const endpoints = all.slice(start, start + partSize);
        services.push({ id, ...(start === 0 && { definition }), endpoints, removedEndpoints: [] });
        size += 1 + endpoints.length + (start === 0 ? definition.routes.length : 0);
        if (size < partSize) continue;
        yield { type: "update", revision, services, removedServices: [] };
        [services, size] = [[], 0];
      }
    }
    yield { type: "update", revision, services, removedServices: [] };
  }
}
