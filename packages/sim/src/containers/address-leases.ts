import { type ContainerNetwork, type ContainerSpec, must } from "@mesolite/base";

export const simulatedRange = "10.64.0.0/16";

/** The addresses of one machine on the cluster network. The lowest free one is leased first, so that they are often reused. */
export class AddressLeases {
  readonly #machineIndex: number;
  readonly #leases = new Map<string, ContainerNetwork>();

  constructor(machineIndex: number) {
    this.#machineIndex = machineIndex;
  }

  /** Returns undefined if the container joins no network. Leases are on disk, so a repeated launch gets the same address. */
  acquire({ containerId, docker, network }: ContainerSpec): ContainerNetwork | undefined {
    const { networks } = network ?? docker ?? {};
    if (networks && !this.#leases.has(containerId)) {
      const taken = new Set([...this.#leases.values()].flatMap(({ ipAddresses }) => ipAddresses));
      const all = Array.from({ length: 250 }, (_, i) => `10.64.${this.#machineIndex}.${i + 3}`);
      const free = all.find((address) => !taken.has(address));
      const joined = networks.map(({ name, id, labels }) => ({ name, id: must(id, "the ID of a network"), labels }));
      this.#leases.set(containerId, { ipAddresses: [must(free, "a free address")], labels: [], joined });
    }
    return this.of(containerId);
  }

  of(containerId: string): ContainerNetwork | undefined {
    return this.#leases.get(containerId);
  }

  release(containerId: string): void {
    this.#leases.delete(containerId);
  }

  keepOnly(specs: readonly ContainerSpec[]): void {
    for (const id of this.#leases.keys()) if (!specs.some(({ containerId }) => containerId === id)) this.release(id);
  }
}
