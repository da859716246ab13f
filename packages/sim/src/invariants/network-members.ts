import type { ContainerNetwork, ContainerSpec } from "@mesolite/base";
import type { MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

/** The variable in which the operator lists the IDs of the networks that it means, separated by commas. */
export const networksVariable = "SIM_NETWORKS";

/** The network of another team, which the policy allows at first. */
export const grantedNetwork = "/other/bus";

interface Endpoint {
  readonly id: string;
  readonly state: string;
  readonly ipAddress?: string | undefined;
  readonly networks?: readonly string[] | undefined;
}

/** A task is on the networks that its definition and policy give it, and its endpoint has its own address and networks. */
export class NetworkMembers {
  /** The endpoints that have served on the cluster network. */
  readonly served = new Set<string>();
  /** The tasks that started without `grantedNetwork`, although their definition has it. */
  readonly restricted = new Set<string>();
  /** The address and networks of each endpoint's container, as text. */
  readonly #attachments = new Map<string, string>();
  /** The endpoints that Marathon knew while the policy allowed `grantedNetwork`. */
  readonly #granted = new Set<string>();
  #isWithdrawn = false;

  /**
   * @param endpointId the task ID, or in a pod the executor ID
   * @throws Violation
   */
  launched(endpointId: string, environment: ContainerSpec["environment"], network: ContainerNetwork | undefined): void {
    const joined = network?.joined?.map(({ id }) => id) ?? [];
    if (network) this.#attachments.set(endpointId, textOf(network.ipAddresses[0], joined));
    const defined = environment[networksVariable]?.split(",");
    if (!defined) return;
    const isAllowed = !this.#isWithdrawn || (this.#granted.has(endpointId) && joined.includes(grantedNetwork));
    const expected = defined.filter((id) => isAllowed || id !== grantedNetwork);
    if (joined.join() !== expected.join())
      throw new Violation("networks", `${endpointId} joins [${joined.join()}] instead of [${expected.join()}]`);
    if (expected.length < defined.length) this.restricted.add(endpointId);
  }

  /** @throws Violation */
  stepped({ config, instances, root, services }: MarathonState): void {
    if (config.acls?.appPolicies?.some(({ networks }) => networks?.includes(grantedNetwork))) {
      for (const appId of root.apps.keys()) for (const { task } of instances.ofApp(appId)) if (task) this.#granted.add(task.id);
    } else this.withdrawn();
    for (const { endpoints } of services.published.values()) for (const one of endpoints.values()) this.checkEndpoint(one);
  }

  withdrawn(): void {
    this.#isWithdrawn = true;
  }

  /** @throws Violation */
  checkEndpoint({ id, state, ipAddress, networks }: Endpoint): void {
    if (!networks && state !== "serving") return;
    const [published, actual] = [networks && textOf(ipAddress, networks), this.#attachments.get(id)];
    if (published !== actual)
      throw new Violation(
        "networks",
        `the endpoint ${id} has ${published ?? "no network"}, but its container has ${actual ?? "none"}`,
      );
    if (networks && state === "serving") this.served.add(id);
  }
}

function textOf(address: string | undefined, networks: readonly string[]): string {
  return `${address} on ${networks.join()}`;
}
