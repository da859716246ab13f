import type { ServiceEndpoint } from "@mesolite/api";
import { type AppPort, portsOf } from "../app/app-ports.ts";
import type { App } from "../app/app.ts";

/**
 * Returns an instance's port numbers for each port of the current definition. During a rolling update, the instance may run a
 * definition with other ports. A port is then matched by name, or else by index if no other port has taken that one by name. A
 * port that the instance does not have gives an empty entry.
 * @param launchedFrom the definition that the instance's task runs
 * @param hostPorts the task's host ports, one for each port of `launchedFrom` that is mapped to the host
 */
export function endpointPortsOf(current: App, launchedFrom: App, hostPorts: readonly number[]): ServiceEndpoint["ports"] {
  const launched = portsOf(launchedFrom);
  let mapped = 0;
  const numbers = launched.map((port) => numbersOf(port, port.hostPort === undefined ? undefined : hostPorts[mapped++]));
  if (current === launchedFrom) return numbers;
  const wanted = portsOf(current);
  const indexByName = new Map(launched.flatMap(({ name, index }) => (name === undefined ? [] : [[name, index]])));
  const byName = wanted.map(({ name }) => (name === undefined ? undefined : indexByName.get(name)));
  const taken = new Set(byName);
  return wanted.map(({ index }) => numbers[byName[index] ?? (taken.has(index) ? -1 : index)] ?? {});
}

function numbersOf(port: AppPort, hostPort: number | undefined): ServiceEndpoint["ports"][number] {
  const containerPort = port.containerPort === 0 ? hostPort : port.containerPort;
  return { ...(hostPort === undefined ? {} : { hostPort }), ...(containerPort === undefined ? {} : { containerPort }) };
}
