/** Keeps apps off the ports of the cluster's daemons and of SSH, which could not start again if an app took them during a restart. */
import {
  daemonAddressesAt,
  includesPort,
  proxyGroupRank,
  reservedPortIn,
  type ServiceListener,
  type ServiceWatcher,
} from "@mesolite/api";
import { linkEchoPort } from "@mesolite/base";
import type { MarathonConfig } from "../../config.ts";
import { portsOf } from "../app/app-ports.ts";
import type { App } from "../app/app.ts";
import { violation, type Violation } from "../failure.ts";
import { newClaimsOf } from "./claims.ts";

/** Says why a range cannot be opened. On the default ports of the agents, it would keep most tasks from starting. */
export function rangeConflict({ port, lastPort = 0 }: ServiceListener): string | undefined {
  return port <= 32_000 && lastPort >= 31_000
    ? "the ports 31000-32000 are reserved for tasks. Choose a range outside them"
    : undefined;
}

export class ReservedPorts {
  readonly #daemonPorts: readonly number[];
  readonly #linkPorts: readonly number[];
  readonly #watchers: ReadonlyMap<string, { readonly identity: ServiceWatcher }>;
  #proxiesByPort: Map<number, ServiceWatcher[]> | undefined;

  /** `daemonPorts` are reserved on every machine. Each proxy also reports the ports of its own machine. */
  constructor(
    { daemonPorts, network }: Pick<MarathonConfig, "daemonPorts" | "network">,
    watchers: ReadonlyMap<string, { readonly identity: ServiceWatcher }>,
  ) {
    const linkPorts = new Set(network?.machines.flatMap(({ port }) => (port === undefined ? [] : [port, linkEchoPort(port)])));
    this.#linkPorts = [...linkPorts];
    this.#daemonPorts = [...new Set([...daemonPorts, ...linkPorts])];
    this.#watchers = watchers;
  }

  has(port: number): boolean {
    return this.#daemonPorts.includes(port) || this.#reservations().has(port);
  }

  /** Returns a reserved port of a listener. It has a host if only that machine is known to reserve it. */
  conflictOf(listener: ServiceListener): { readonly port: number; readonly host?: string } | undefined {
    const ofDaemon = this.#daemonPorts.find((port) => includesPort(listener, port) && !this.#isShared(port, listener));
    if (ofDaemon !== undefined) return { port: ofDaemon };
    for (const [port, proxies] of this.#reservations()) {
      if (!includesPort(listener, port)) continue;
      const one = { ...listener, port, lastPort: undefined };
      const proxy = proxies.find((other) => proxyGroupRank(other.groups ?? [], listener.groups) && reservedPortIn(other, one));
      if (proxy) return { port, host: proxy.host };
    }
    return undefined;
  }

  /** Whether a listener can coexist with the daemon on a port. */
  #isShared(port: number, listener: ServiceListener): boolean {
    if (listener.passesTls || (listener.mode === "udp" && (port === 80 || port === 443))) return true;
    const one = { ...listener, port, lastPort: undefined };
    const leavesRoom = (proxy: ServiceWatcher): boolean =>
      daemonAddressesAt(proxy, port).length > 0 && !reservedPortIn(proxy, one);
    return this.#reservations().get(port)?.some(leavesRoom) === true;
  }

  /** A port that the app already had is accepted, so that a stored definition blocks no change. */
  validate(previous: App | undefined, app: App): Violation[] {
    const found: Violation[] = [];
    const ofDaemon = `a daemon of the cluster. Choose a port other than ${this.#daemonPorts.join(", ")}`;
    for (const { value, field } of newClaimsOf(previous, app)) {
      // Definitions for marathon-lb often have these service ports next to a virtual host. The proxy opens its own ports first.
      if ("host" in value || (field.startsWith("/labels/") && [80, 443].includes(value.port))) continue;
      const ofRange = rangeConflict(value);
      if (ofRange) found.push(violation(field, ofRange));
      const conflict = this.conflictOf(value);
      const owner = conflict?.host === undefined ? ofDaemon : `SSH or a daemon on ${conflict.host}. Choose another port`;
      if (conflict) found.push(violation(field, `the listen port ${conflict.port} is reserved for ${owner}`));
    }
    const path = app.pod ? "/containers" : app.portDefinitions ? "/portDefinitions" : "/container";
    for (const port of this.#hostPortsOf(app))
      if (!previous || !this.#hostPortsOf(previous).includes(port))
        found.push(violation(path, `the host port ${port} is reserved for ${ofDaemon}`));
    return found;
  }

  /** Returns the daemons' ports that an app's tasks would open on their agents. Only DNS and the cluster network use UDP. */
  #hostPortsOf(app: App): readonly number[] {
    if (this.#daemonPorts.length === 0) return [];
    const ranges = fixedHostPortsOf(app);
    return this.#daemonPorts.filter((port) =>
      ranges.some(
        ({ first, last, isUdp }) => first <= port && port <= last && (!isUdp || port === 53 || this.#linkPorts.includes(port)),
      ),
    );
  }

  #reservations(): ReadonlyMap<number, readonly ServiceWatcher[]> {
    if (!this.#proxiesByPort) {
      this.#proxiesByPort = new Map();
      for (const { identity } of this.#watchers.values()) {
        for (const reserved of identity.reservedPorts ?? []) {
          const proxies = this.#proxiesByPort.get(reserved);
          if (proxies) proxies.push(identity);
          else this.#proxiesByPort.set(reserved, [identity]);
        }
      }
    }
    return this.#proxiesByPort;
  }
}

export function fixedHostPortsOf(
  app: App,
): readonly { readonly first: number; readonly last: number; readonly isUdp: boolean }[] {
  const published = (app.container?.docker?.parameters ?? []).filter(({ key }) => key === "publish");
  return [
    ...portsOf(app).map(({ hostPort = 0, protocol }) => ({ first: hostPort, last: hostPort, isUdp: protocol === "udp" })),
    ...published.map(({ value }) => {
      const [first = 0, last = first] = value.split(":").at(-2)?.split("-").map(Number) ?? [];
      return { first, last, isUdp: value.endsWith("/udp") };
    }),
  ].filter(({ first }) => first > 0);
}
