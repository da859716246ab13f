import { instanceAddress } from "../model/instance-address.ts";
import type { Instance } from "../model/instance.ts";
import { portsOf } from "../runspec/app/app-ports.ts";
import type { App } from "../runspec/app/app.ts";
import { underscoredId } from "../runspec/path-id.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** The tab-separated list that load-balancer scripts read: app, service port, then host:port of every running task. */
export function textTasks(state: MarathonState, apps: readonly App[]): string {
  return apps.flatMap((app) => linesOf(state, app)).join("");
}

function linesOf(state: MarathonState, app: App): string[] {
  const running = state.instances.ofApp(app.id).filter((instance) => instance.condition === "Running");
  const name = underscoredId(app.id);
  const ports = portsOf(app);
  if (ports.length === 0)
    return [
      line(
        name,
        " ",
        running.map(({ agent }) => agent?.host ?? ""),
      ),
    ];
  return ports.map((port, i) => {
    const endpoints = running.flatMap((instance) => endpointsOf(app, instance, port.hostPort !== undefined, i));
    return line(name, String(port.servicePort), endpoints);
  });
}

/**
 * Returns the `host:port` of one port of an instance. If the task was launched from an older definition without this port, the
 * port is reported as 0. For a port that is not mapped to the host, the result is empty until the container's address is known.
 */
function endpointsOf(app: App, instance: Instance, isMapped: boolean, portIndex: number): readonly string[] {
  const address = instanceAddress(app, instance, undefined, portIndex);
  if (address) return [`${address.host}:${address.port}`];
  return isMapped ? [`${instance.agent?.host ?? ""}:0`] : [];
}

function line(name: string, port: string, endpoints: readonly string[]): string {
  return `${name}\t${port}\t${endpoints.map((endpoint) => `${endpoint}\t`).join("")}\n`;
}
