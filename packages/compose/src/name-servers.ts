import { isIPv4 } from "node:net";
import type { Project } from "./load-project.ts";
import { entriesOf, field, itemsOf, jsonOf, needsNetworkText, optionalField, textOf } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue } from "./problems.ts";
import type { Parameter } from "./service-keys.ts";
import type { NetworkMode } from "./service-networks.ts";

/** Converts the key `dns`. Outside the cluster network, these servers would replace the one that resolves the services. */
export function nameServersOf(service: Node, mode: NetworkMode, { services, problems }: Project): Parameter[] {
  const node = field(service, "dns");
  if (!node) return [];
  if (mode !== "cluster") {
    problems.warn(node, `${needsNetworkText}; the service uses the cluster's DNS server`);
    return [];
  }
  const fixed = [...services.values()].flatMap(fixedAddressesOf);
  const convert = (item: Node): Parameter[] => {
    const address = textOf(item);
    if (!isIPv4(address)) throw new InvalidValue(item, `${JSON.stringify(address)} is not an IPv4 address`);
    if (fixed.includes(address)) throw new InvalidValue(item, "the service with this ipv4_address does not get this address");
    return [["dns", address, item]];
  };
  return (problems.tolerate(() => itemsOf(node)) ?? []).flatMap((item) => problems.tolerate(() => convert(item)) ?? []);
}

function fixedAddressesOf(service: Node): unknown[] {
  const networks = field(service, "networks");
  return networks?.kind === "map" ? entriesOf(networks).map(([, options]) => optionalField(options, "ipv4_address", jsonOf)) : [];
}
