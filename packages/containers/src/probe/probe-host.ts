export interface ProbedNetwork {
  /** "own" means that the container's network namespace is separate from the host's. */
  readonly network: "unknown" | "host" | "own";
  readonly addresses: readonly string[];
}

/**
 * Returns the address at which the agent can reach a check's host. If the container has its own network, a loopback host is
 * translated to the container's address.
 * @returns undefined if that container has no address. Connecting to the agent's own loopback address instead would reach a
 * different service.
 */
export function hostSeenFromOutside({ network, addresses }: ProbedNetwork, host: string): string | undefined {
  const isV6 = host === "::1";
  if (network === "host" || (!isV6 && host !== "localhost" && !host.startsWith("127."))) return host;
  return addresses.find((address) => address.includes(":") === isV6) ?? addresses[0];
}
