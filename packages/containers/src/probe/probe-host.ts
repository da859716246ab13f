export interface ProbedNetwork {
  /** "own" means that the container's network namespace is separate from the host's. */
  readonly network: "unknown" | "host" | "own";
  readonly addresses: readonly string[];
}

/**
 * Returns the address at which the agent can reach a check's host. For a container with its own network, loopback refers to that
 * container.
 * @returns undefined if such a container has no address. The agent's own loopback would reach a different service.
 */
export function hostSeenFromOutside({ network, addresses }: ProbedNetwork, host: string): string | undefined {
  const isV6 = host === "::1";
  if (network === "host" || (!isV6 && host !== "localhost" && !host.startsWith("127."))) return host;
  return addresses.find((address) => address.includes(":") === isV6) ?? addresses[0];
}
