import { isIPv4 } from "node:net";
import type { Project } from "./load-project.ts";
import { field, itemsOf, refusalText, textOf } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue } from "./problems.ts";
import type { Parameter } from "./service-keys.ts";
import type { NetworkMode } from "./service-networks.ts";

/** Converts the key `dns`. Outside the cluster network, these servers would replace the one that resolves the services. */
export function nameServersOf(service: Node, mode: NetworkMode, { problems }: Project): Parameter[] {
  const convert = (item: Node): Parameter => {
    const address = textOf(item);
    if (mode !== "cluster")
      throw new InvalidValue(item, refusalText("outside the cluster network, a service uses the cluster's DNS server"));
    if (!isIPv4(address)) throw new InvalidValue(item, refusalText(`${JSON.stringify(address)} is not an IPv4 address`));
    return ["dns", address, item];
  };
  // A service without a network sends no queries.
  return mode === "none" ? [] : (problems.attempt(() => itemsOf(field(service, "dns")).map(convert)) ?? []);
}
