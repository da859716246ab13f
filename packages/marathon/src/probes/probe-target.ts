import { parseRange, rangeContains } from "@mesolite/base";
import type { ProbeEffect } from "../messages.ts";
import { instanceAddress } from "../model/instance-address.ts";
import type { Instance } from "../model/instance.ts";
import { networkMachineAt } from "../model/network-machine.ts";
import type { App } from "../runspec/app/app.ts";
import { endpointPortsOf } from "../runspec/service/endpoint-ports.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** Like `instanceAddress`, but a task on the cluster network is checked at its own address. */
export function probeTarget(
  state: MarathonState,
  app: App,
  instance: Instance,
  port: number | undefined,
  portIndex = 0,
): Pick<ProbeEffect, "host" | "port" | "isOnNetwork" | "fallback"> | undefined {
  const { task } = instance;
  const host = task?.ipAddresses[0]?.ipAddress;
  if (!task?.networks || host === undefined) return instanceAddress(app, instance, port, portIndex);
  const ports = port === undefined ? endpointPortsOf(app, app, task.hostPorts, true)[portIndex] : { containerPort: port };
  if (ports?.containerPort === undefined) return undefined;
  const fallback = ports.hostPort === undefined ? undefined : instanceAddress(app, instance, undefined, portIndex);
  if (isForeign(state, instance, host)) return fallback;
  return { host, port: ports.containerPort, isOnNetwork: true, ...(fallback && { fallback }) };
}

/** The subnet of a removed machine is assigned again. */
function isForeign({ config: { network }, agents }: MarathonState, { agent }: Instance, address: string): boolean {
  const ip = agents.byId.get(agent?.agentId ?? "")?.ip;
  if (!network || ip === undefined) return false;
  const subnet = parseRange(networkMachineAt(network, ip)?.subnet ?? "");
  return !subnet || !rangeContains(subnet, address);
}
