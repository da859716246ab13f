export interface ProbedNetwork {
  /** "own": the container has a network namespace that is separate from the host's. */
  readonly network: "unknown" | "host" | "own";
  readonly addresses: readonly string[];
}

/**
 * Returns the address at which the agent reaches the host of a check. In a container with its own network, loopback means that container.
 * @returns undefined if such a container has no address: the agent's loopback would lead to another service
 */
export function hostSeenFromOutside({ network, addresses }: ProbedNetwork, host: string): string | undefined {
  const isV6 = host === "::1";
  if (network === "host" || (!isV6 && host !== "localhost" && !host.startsWith("127."))) return host;
  return addresses.find((address) => address.includes(":") === isV6) ?? addresses[0];
}
