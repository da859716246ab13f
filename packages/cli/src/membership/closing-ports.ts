/**
 * Names the apps whose mapped ports an upgrade closes. The servers cannot do that, because they still run the version that left
 * those ports open.
 */
import type { App, PodDefinition, Setting } from "@mesolite/api";
import { labelOf } from "@mesolite/base";
import type { ClusterClient } from "@mesolite/client";
import { fromMarathon, marathonAt } from "../cluster/request.ts";
import { cleanText } from "../terminal/print.ts";
import { clusterRequest } from "./cluster-request.ts";

/** Returns "" if no app is affected. @throws CommandError */
export async function closingPortsNotice(client: ClusterClient, marathon: string, machines: readonly string[]): Promise<string> {
  const { settings } = await clusterRequest(client.call("GET /settings", { query: { key: "agent.private_ports" } }));
  if (!settings.some((setting) => closesMappedPorts(setting, machines))) return "";
  const { apps, pods } = marathonAt(marathon);
  return closingPortsText(...(await fromMarathon(marathon, Promise.all([apps.list(), pods.list()]))));
}

/** A value that an administrator has set survives the upgrade. */
export function closesMappedPorts({ value, overrides, default: current }: Setting, machines: readonly string[]): boolean {
  return (
    current === "compose" && value === undefined && machines.some((name) => !overrides.some(({ machine }) => machine === name))
  );
}

export function closingPortsText(apps: readonly App[], pods: readonly PodDefinition[]): string {
  const isMapped = ({ hostPort }: { readonly hostPort?: number | undefined }): boolean => hostPort !== undefined;
  const affected = [
    ...apps.filter(({ labels, container }) => !(labelOf("composeService") in labels) && container?.portMappings?.some(isMapped)),
    ...pods.filter(
      ({ networks, containers }) =>
        networks.some(({ mode }) => mode !== "host") && containers.some(({ endpoints }) => endpoints?.some(isMapped)),
    ),
  ];
  if (affected.length === 0) return "";
  return `
The upgrade closes the mapped ports of these apps and pods to computers outside the cluster. The proxy still serves their routes.
${affected
  .map(({ id }) => `  ${cleanText(id)}\n`)
  .sort()
  .join(
    "",
  )}If an outside load balancer connects to these ports, admit it first: mesolite config set agent.private_ports_clients ADDRESS
To leave them open to everyone: mesolite config set agent.private_ports compose
`;
}
