/** The rules that are the same for all containers on the cluster network, with or without an image. */
import {
  err,
  type JoinedNetwork,
  type LeaseRequest,
  networkLabels,
  ok,
  type RequestedNetwork,
  type Result,
} from "@mesolite/base";

/** The kernel's limit is 64, and Docker containers need one more. */
const maxHostnameBytes = 63;

export function joinedNetwork({ name, id, labels, hasFixedAddress }: RequestedNetwork): Result<JoinedNetwork> {
  if (id === undefined) return err(`"${name}" is not a valid network name: expected a name such as backend or /shop/backend`);
  if (hasFixedAddress) return err(`the network "${name}" assigns the container's address: remove ip_address from network_infos`);
  return ok({ name, id, labels });
}

export function membershipOf(networks: readonly JoinedNetwork[]): Pick<LeaseRequest, "networks" | "isInternal"> {
  return {
    networks: [...new Set(networks.map(({ id }) => id))],
    isInternal: networks.every(({ labels }) =>
      labels.some(({ key, value }) => key === networkLabels.internal && value === "true"),
    ),
  };
}

export function searchDomainOf(networks: readonly JoinedNetwork[]): string | undefined {
  return networks.flatMap(({ labels }) => labels).find(({ key }) => key === networkLabels.searchDomain)?.value;
}

export function hostnameProblem(hostname = ""): string | undefined {
  return Buffer.byteLength(hostname) > maxHostnameBytes
    ? `the hostname "${hostname}" is longer than ${maxHostnameBytes} characters`
    : undefined;
}
