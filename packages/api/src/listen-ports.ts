/** The ports that a service opens on the proxies, and their notation `[ADDRESS:]PORT[-PORT][/udp]`. */

export interface ListenPorts {
  /** Absent for all addresses of a proxy. */
  readonly address?: string | undefined;
  readonly port: number;
  readonly lastPort?: number | undefined;
  readonly mode: "http" | "tcp" | "udp";
}

/** Each port takes a socket on every proxy. This is the size of the default range of a TURN server. */
export const maxRangePorts = 16_384;

/** Returns undefined if the text is invalid. */
export function parseListen(text: string): ListenPorts | undefined {
  const [, ipv4, ipv6, from, to = from, protocol] =
    /^(?:(?:([\d.]+)|\[([\da-f:]+)\]):)?(\d{1,5})(?:-(\d{1,5}))?(?:\/(tcp|udp))?$/.exec(text.toLowerCase()) ?? [];
  const [port, lastPort] = [Number(from), Number(to)];
  if (!(port >= 1 && port <= lastPort && lastPort <= 65_535)) return undefined;
  if (ipv4 !== undefined && !/^((25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)\.){4}$/.test(`${ipv4}.`)) return undefined;
  const address = ipv6 === undefined ? (ipv4 ?? "0.0.0.0") : canonicalIpv6(ipv6);
  if (address === undefined) return undefined;
  return {
    ...(address !== "0.0.0.0" && { address }),
    port,
    ...(lastPort > port && { lastPort }),
    mode: protocol === "udp" ? "udp" : "tcp",
  };
}

/** Returns the form of RFC 5952, in which the operating system lists its addresses. */
export function canonicalIpv6(text: string): string | undefined {
  const [head = [], tail, ...more] = text.split("::").map((half) => (half === "" ? [] : half.split(":")));
  const zeros = tail ? Array.from({ length: Math.max(1, 8 - head.length - tail.length) }, () => "0") : [];
  const groups = [...head, ...zeros, ...(tail ?? [])];
  if (more.length > 0 || groups.length !== 8 || groups.some(({ length }) => length < 1 || length > 4)) return undefined;
  const full = `:${groups.map((group) => parseInt(group, 16).toString(16)).join(":")}:`;
  const [longest] = (full.match(/:(0:){2,}/g) ?? []).toSorted((a, b) => b.length - a.length);
  return (longest ? full.replace(longest, "::") : full).replace(/^:(?!:)|(?<!:):$/g, "");
}

export function listenText({ address, port, lastPort, mode }: ListenPorts): string {
  const host = address === undefined ? "" : /^[^[]*:/.test(address) ? `[${address}]:` : `${address}:`;
  return `${host}${port}${lastPort === undefined ? "" : `-${lastPort}`}${mode === "udp" ? "/udp" : ""}`;
}

export function portCountOf({ port, lastPort = port }: ListenPorts): number {
  return lastPort - port + 1;
}

export function includesPort({ port, lastPort = port }: ListenPorts, number: number): boolean {
  return port <= number && number <= lastPort;
}

/** Whether this is one TCP port on all addresses. */
export function isPlainPort({ address, lastPort, mode }: ListenPorts): boolean {
  return address === undefined && lastPort === undefined && mode !== "udp";
}

export function isLoopbackAddress(address: string | undefined): boolean {
  return address === "::1" || address?.startsWith("127.") === true;
}

/** Whether two entries need the same socket. */
export function listensOverlap(a: ListenPorts, b: ListenPorts): boolean {
  const wildcardOf = ({ address }: ListenPorts): string | undefined => (address?.includes(":") ? "::" : undefined);
  return (
    (includesPort(a, b.port) || includesPort(b, a.port)) &&
    (a.mode === "udp") === (b.mode === "udp") &&
    (a.address === b.address || a.address === wildcardOf(b) || b.address === wildcardOf(a))
  );
}

/** The ports that a proxy keeps free. `ServiceWatcher` describes the fields. */
export interface PortReservations {
  readonly ip?: string | undefined;
  readonly port?: number | undefined;
  readonly httpsPort?: number | undefined;
  readonly reservedPorts?: readonly number[] | undefined;
  readonly daemonAddresses?: readonly string[] | undefined;
}

/** Returns the addresses on which a port is reserved, or none if it is not reserved or reserved on all of them. */
export function daemonAddressesAt({ daemonAddresses = [] }: PortReservations, port: number): readonly string[] {
  return daemonAddresses.filter((text) => text.endsWith(`:${port}`)).map((text) => text.slice(0, text.lastIndexOf(":")));
}

/** Returns a reserved port that keeps a proxy from serving an entry. A daemon on loopback leaves the other addresses free. */
export function reservedPortIn(
  proxy: PortReservations,
  listen: ListenPorts & { readonly passesTls?: boolean | undefined },
): number | undefined {
  const wanted = listen.address ?? proxy.ip ?? "0.0.0.0";
  return proxy.reservedPorts?.find((port) => {
    if (!includesPort(listen, port)) return false;
    if (port === proxy.port || port === proxy.httpsPort)
      return listen.mode !== "udp" && !(listen.passesTls && port === proxy.httpsPort);
    const held = daemonAddressesAt(proxy, port);
    if (held.length === 0) return true;
    return wanted === "0.0.0.0" || wanted === "::" ? !held.every(isLoopbackAddress) : held.includes(wanted);
  });
}
