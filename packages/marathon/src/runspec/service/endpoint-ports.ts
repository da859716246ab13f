import type { ServiceEndpoint } from "@mesolite/api";
import { type AppPort, networkPortsOf, portsOf } from "../app/app-ports.ts";
import type { App } from "../app/app.ts";

/**
 * Returns an instance's port numbers for each port of the current definition. During a rolling update, the instance may run a
 * definition with other ports. A port is then matched by name, then by container port, and then by index if no other port has
 * taken that one. A port that the instance does not have gives an empty entry.
 * @param launchedFrom the definition that the instance's task runs
 * @param hostPorts the task's host ports, one for each port of `launchedFrom` that is mapped to the host
 */
export function endpointPortsOf(
  current: App,
  launchedFrom: App,
  hostPorts: readonly number[],
  isOnNetwork = false,
): ServiceEndpoint["ports"] {
  const launched = portsOf(launchedFrom);
  const fixed = isOnNetwork ? networkPortsOf(launchedFrom) : [];
  let mapped = 0;
  const numbers = launched.map((port) =>
    numbersOf(port, port.hostPort === undefined ? undefined : hostPorts[mapped++], fixed[port.index]),
  );
  if (current === launchedFrom) return numbers;
  const wanted = portsOf(current);
  const indexByName = new Map(launched.flatMap(({ name, index }) => (name === undefined ? [] : [[name, index]])));
  const indexByNumber = new Map(launched.flatMap((port) => keysOf(port).map((key) => [key, port.index] as const)));
  const matched = wanted.map((port) => {
    // Several mappings can have the same container port.
    const same = launched[port.index];
    const isInPlace = same?.name === port.name && same?.containerPort === port.containerPort && same?.protocol === port.protocol;
    return isInPlace
      ? port.index
      : (indexByName.get(port.name ?? "") ?? keysOf(port).flatMap((key) => indexByNumber.get(key) ?? [])[0]);
  });
  const taken = new Set(matched);
  return wanted.map(({ index }) => numbers[matched[index] ?? (taken.has(index) ? -1 : index)] ?? {});
}

function keysOf({ containerPort, protocol }: AppPort): readonly string[] {
  return containerPort
    ? protocol
        .split(",")
        .sort()
        .map((name) => `${containerPort}/${name}`)
    : [];
}

function numbersOf(port: AppPort, hostPort: number | undefined, fixed: number | undefined): ServiceEndpoint["ports"][number] {
  const containerPort = port.containerPort === 0 ? (hostPort ?? fixed) : port.containerPort;
  return { ...(hostPort === undefined ? {} : { hostPort }), ...(containerPort === undefined ? {} : { containerPort }) };
}
