import { createHash } from "node:crypto";
import { type AddressLease, err, gatewayAddress, type MachineNetwork, must, parseRange, type Result } from "@mesolite/base";
import { runTool } from "../run-tool.ts";

/**
 * Connects a network namespace to the machine's bridge. The interface disappears with the namespace.
 * @param namespace the path of a file that refers to it
 */
export async function addInterface(
  { bridge, mtu, subnet }: MachineNetwork,
  { containerId, address, macAddress }: AddressLease,
  namespace: string,
): Promise<Result<unknown>> {
  const name = `veth${createHash("sha256").update(containerId).digest("hex").slice(0, 11)}`;
  const peer = ["peer", "name", "eth0", "address", macAddress, "mtu", `${mtu}`, "netns", namespace];
  const added = await runTool("ip", ["link", "add", name, "mtu", `${mtu}`, "master", bridge, "up", "type", "veth", ...peer]);
  const inside = [
    "link set lo up\n",
    `address add ${address}/${subnet.split("/")[1]} dev eth0\n`,
    "link set eth0 up\n",
    `route add default via ${gatewayAddress(must(parseRange(subnet), "the machine's subnet"))}\n`,
  ];
  const configured = added.ok ? await runTool("nsenter", [`--net=${namespace}`, "ip", "-batch", "-"], inside) : added;
  return configured.ok ? configured : err(`cannot connect the container to the bridge ${bridge}: ${configured.error}`);
}
