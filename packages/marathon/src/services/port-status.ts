/** Determines from the reports of the proxies where a listener is really open. */
import {
  includesPort,
  isLoopbackAddress,
  isPlainPort,
  listenText,
  type PortFailure,
  reservedPortIn,
  type ServiceListener,
  type ServiceWatcher,
  watchProtocol,
} from "@mesolite/api";
import type { Watcher } from "../state/service-state.ts";

type Reason = PortFailure["reason"] | "reserved" | "pending";

export interface PortStatus {
  /** The hosts or addresses at which the listener is open. */
  readonly serving: readonly string[];
  readonly failures: readonly { readonly reason: Reason; readonly port: number; readonly hosts: readonly string[] }[];
}

/** @param revision the update that contains the listener */
export type PortStatusOf = (listener: ServiceListener, revision: number) => PortStatus;

/** A proxy may run on every machine. A few examples are enough to reach a service. */
export const maxPerRoute = 3;
/** Only this many proxies are checked for a port that no proxy has reserved or reported. */
const sampleSize = 20;

/** Like `reservedPortIn`, and includes the proxy's own ports, which it holds as long as it runs. */
export function unavailablePortIn(proxy: ServiceWatcher, listener: ServiceListener): number | undefined {
  const own = listener.mode === "udp" ? [] : ownPortsOf(proxy);
  const { adminHost, adminPort, ip, daemonAddresses = [], reservedPorts = [] } = proxy;
  const admin = ip !== undefined && isLoopbackAddress(adminHost) ? [`${adminHost}:${adminPort}`] : [];
  return reservedPortIn(
    { ...proxy, reservedPorts: [...reservedPorts, ...own], daemonAddresses: [...daemonAddresses, ...admin] },
    listener,
  );
}

function ownPortsOf({ port, httpsPort, adminPort }: ServiceWatcher): number[] {
  return [port, httpsPort, adminPort].filter((one) => one !== undefined);
}

export function portStatusAt(proxies: readonly Watcher[]): PortStatusOf {
  const reported = new Map(proxies.map((proxy) => [proxy, new Map(proxy.ports?.failures.map((one) => [one.listen, one]))]));
  const failing = new Set([...reported.values()].flatMap((byListen) => [...byListen.keys()]));
  const reserved = [...new Set(proxies.flatMap(({ identity }) => [...(identity.reservedPorts ?? []), ...ownPortsOf(identity)]))];
  const hasReports = proxies.some(({ identity }) => identity.ip !== undefined);

  return (listener, revision) => {
    const [listen, { port, address }] = [listenText(listener), listener];
    const isReserved = reserved.some((one) => includesPort(listener, one));
    const failureAt = (proxy: Watcher): { readonly reason: Reason; readonly port: number } | undefined => {
      const { identity, ports } = proxy;
      const unavailable = isReserved ? unavailablePortIn(identity, listener) : undefined;
      if (unavailable !== undefined) return { reason: "reserved", port: unavailable };
      if (identity.ip === undefined)
        return isPlainPort(listener) && port !== identity.httpsPort ? undefined : { reason: "pending", port };
      if (!ports || proxy.revision < revision) return { reason: "pending", port };
      const isTruncated = ports.failures.length >= watchProtocol.maxPortFailures;
      return reported.get(proxy)?.get(listen) ?? (isTruncated ? { reason: "failed", port } : undefined);
    };
    const serving = new Set<string>();
    const failures = new Map<Reason, { readonly reason: Reason; readonly port: number; readonly hosts: string[] }>();
    for (const proxy of isReserved || failing.has(listen) ? proxies : proxies.slice(0, sampleSize)) {
      const [failure, { host, ip }] = [failureAt(proxy), proxy.identity];
      if (failure) {
        const entry = failures.get(failure.reason) ?? { reason: failure.reason, port: failure.port, hosts: [] };
        if (entry.hosts.length < maxPerRoute) entry.hosts.push(host);
        failures.set(failure.reason, entry);
      } else if (ip !== undefined || !hasReports) serving.add(address === "::" ? ipv6AddressOf(proxy) : (address ?? host));
    }
    // An address belongs to one machine, so the others are expected to lack it.
    if (!isLoopbackAddress(address) && (serving.size > 0 || failures.size > 1)) failures.delete("noSuchAddress");
    return { serving: [...serving].slice(0, maxPerRoute), failures: [...failures.values()] };
  };
}

function ipv6AddressOf({ ports }: Watcher): string {
  return ports?.addresses.find((address) => address.includes(":") && !isLoopbackAddress(address)) ?? "::1";
}
