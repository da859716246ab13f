/** Makes the subnet of an `up` a subnet of the new cluster, so that its containers keep their addresses. */
import { type MachineNetwork, parseRange } from "@mesolite/base";
import { firstOverlap, type NetworkState, newNetwork, parseNetworkRange, rangeAround, subnetAt } from "@mesolite/membership";
import { installAdvice, missingNetworkPackages, networkHost, usedRanges } from "@mesolite/member-server/parts";
import { jsonOf } from "./local-processes.ts";
import type { FoundAgent, MachineSurvey, SurveyRequest } from "./machine-survey.ts";

type Kept = Pick<MachineSurvey, "network" | "bridge"> & { readonly problem?: string };

export async function upNetwork(
  { ip = "", flags = {} }: SurveyRequest,
  dir: string,
  agent: FoundAgent | undefined,
): Promise<Kept> {
  const options = jsonOf(`${dir}/network-options.json`) as { readonly networkIsolation?: string } | undefined;
  const network = { ...newNetwork, isolatesByDefault: options?.networkIsolation === "on" };
  const { subnet = "", bridge = "" } = (jsonOf(`${dir}/network.json`) ?? {}) as Partial<MachineNetwork>;
  const host = { ...networkHost(ip), adoptedBridge: bridge };
  if (!/^mesolite-up\d+$/.test(bridge) || !host.hasDevice(bridge) || !agent?.tasks.length) return { network };
  const around = host.unsupported === undefined ? rangeWithSubnet(subnet, await usedRanges(host, flags)) : undefined;
  const missing = around && agent.usesNetwork ? await missingNetworkPackages(host) : [];
  if (missing.length > 0) return { problem: `Running containers would lose their network. ${installAdvice(host, missing)}` };
  if (around) return { network: { ...network, ...around }, bridge };
  if (!agent.usesNetwork) return { network };
  const fix = host.unsupported
    ? "A cluster network needs root, and an --ip that is not a loopback address"
    : `No free range around it is large enough for a cluster. Stop \`up\`, and run \`mesolite down --dir ${dir}\` first: the apps then start again with new addresses`;
  return { problem: `Running containers use the network ${subnet}. ${fix}` };
}

/** Returns the largest free range that is divided into subnets of this size, and the position of the subnet in it. */
export function rangeWithSubnet(text: string, used: readonly string[]): Pick<NetworkState, "range" | "nextSlot"> | undefined {
  const subnet = parseRange(text);
  if (!subnet) return undefined;
  for (let size = 2 ** 21; size > subnet.size; size /= 2) {
    const { text: range, first } = rangeAround(subnet.first, size);
    const nextSlot = (subnet.first - first) / subnet.size;
    if (parseNetworkRange(range) && subnetAt(range, nextSlot) === text && !firstOverlap(range, used)) return { range, nextSlot };
  }
  return undefined;
}
