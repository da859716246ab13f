import type { ServiceEndpoint } from "@mesolite/api";

interface NamedEndpoint {
  readonly serviceId: string;
  readonly endpoint: ServiceEndpoint;
}

/** Finds the replicas of Compose services by network and name. */
export class ReplicaIndex {
  readonly #byId = new Map<string, NamedEndpoint>();
  readonly #byName = new Map<string, readonly NamedEndpoint[]>();

  named(networkId: string, name: string): readonly NamedEndpoint[] {
    return this.#byName.get(`${networkId} ${name}`) ?? [];
  }

  set(serviceId: string, endpointId: string, endpoint: ServiceEndpoint | undefined): void {
    const before = this.#byId.get(endpointId);
    this.#byId.delete(endpointId);
    for (const key of before ? keysOf(before.endpoint) : []) {
      const others = this.#byName.get(key)?.filter((one) => one !== before) ?? [];
      if (others.length > 0) this.#byName.set(key, others);
      else this.#byName.delete(key);
    }
    if (!endpoint?.names) return;
    const named = { serviceId, endpoint };
    this.#byId.set(endpointId, named);
    for (const key of keysOf(endpoint)) this.#byName.set(key, [...(this.#byName.get(key) ?? []), named]);
  }
}

function keysOf({ networks = [], names = [] }: ServiceEndpoint): readonly string[] {
  return networks.flatMap((id) => names.map((name) => `${id} ${name}`));
}
