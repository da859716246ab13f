/** Reads the entries of `ports` and `expose`. */
import { type ListenPorts, maxRangePorts, parseListen } from "@mesolite/api";
import { field, itemsOf, optionalField, requiredField, textOf, refuseOtherKeys } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue, type Problems } from "./problems.ts";

export interface Port {
  readonly target: number;
  readonly protocol: string;
}

/** One port, or a large range on the cluster network, which needs a mapping only for its first port. */
export interface DeclaredPort extends Port {
  readonly node: Node;
  /** With `anyPort`, the numbers are those of the container. */
  readonly listen: ListenPorts;
  readonly anyPort: boolean;
  /** The end of a range of host ports, of which the entry needs one. */
  readonly lastChoice: number | undefined;
  /** Whether the entry has `mode: host`. */
  readonly isOnHost: boolean;
}

/** Each port takes a host port, of which an agent has 1,001 by default, and firewall rules on every machine. */
export const maxPorts = 100;

/** The ports of a range up to this size have their own mappings, so that routes and checks can refer to them. */
const maxSeparatePorts = 10;

export function portName(port: number): string {
  return `port-${port}`;
}

/** The inverse of `portName`. */
export function portOfName(name: unknown): number | undefined {
  const port = Number(typeof name === "string" ? /^port-([1-9]\d*)$/.exec(name)?.[1] : undefined);
  return port <= 65_535 ? port : undefined;
}

export function declaredPortsOf(
  service: Node,
  key: "ports" | "expose",
  isOnNetwork: boolean,
  problems: Problems,
): DeclaredPort[] {
  return itemsOf(field(service, key)).flatMap(
    (item) => problems.attempt(() => portsOfEntry(item, key, isOnNetwork, problems)) ?? [],
  );
}

function portsOfEntry(node: Node, key: "ports" | "expose", isOnNetwork: boolean, problems: Problems): DeclaredPort[] {
  const text = node.kind === "map" ? longSyntax(node, problems) : shortSyntax(node);
  const { published = "", protocol = "tcp" } = text;
  const mode = protocol.toLowerCase();
  if (mode !== "tcp" && mode !== "udp") throw new InvalidValue(node, `the protocol must be tcp or udp, not "${protocol}"`);
  const { first, count } = rangeOf(node, text.target);
  const anyPort = published === "" || published === "0";
  const host = anyPort ? { first, count } : rangeOf(node, published);
  const address = addressOf(node, text.hostIp ?? "");
  const { isOnHost } = text;
  const isRange =
    isOnNetwork && key === "ports" && !(isOnHost && !anyPort && (address ?? "::") === "::") && count > maxSeparatePorts;
  if (isOnNetwork && key === "expose" && count > maxPorts) return [];
  if (count > (isRange ? maxRangePorts : maxPorts)) {
    const limit = isRange ? maxRangePorts : `${maxPorts} ${isOnHost ? 'with "mode: host"' : "without the cluster network"}`;
    throw new InvalidValue(node, `the range has ${count} ports, but the limit is ${limit}`);
  }
  if (count > 1 && host.count !== count) throw new InvalidValue(node, "the two port ranges must have the same length");
  const last = host.first + host.count - 1;
  return Array.from({ length: isRange ? 1 : count }, (_, i) => ({
    node,
    target: first + i,
    protocol: mode,
    listen: { address, port: host.first + i, lastPort: isRange ? last : undefined, mode },
    anyPort,
    lastChoice: host.count > count ? last : undefined,
    isOnHost,
  }));
}

function addressOf(node: Node, text: string): string | undefined {
  const bare = text === "localhost" ? "127.0.0.1" : text.replace(/^\[|\]$/g, "").replace(/^::ffff:(?=\d+\.)/i, "");
  if (bare === "") return undefined;
  const parsed = parseListen(bare.includes(":") ? `[${bare}]:1` : `${bare}:1`);
  if (!parsed) throw new InvalidValue(node, `expected an IP address, got "${text}"`);
  return parsed.address;
}

interface PortText {
  readonly target: string;
  readonly published: string | undefined;
  readonly protocol: string | undefined;
  readonly hostIp: string | undefined;
  readonly isOnHost: boolean;
}

/** `[[IP:]PUBLISHED:]TARGET[/PROTOCOL]` */
function shortSyntax(node: Node): PortText {
  const [ports = "", protocol] = textOf(node).split("/");
  const [target = "", published, ...address] = ports.split(":").toReversed();
  return {
    target,
    published,
    protocol,
    hostIp: address.toReversed().join(":"),
    isOnHost: false,
  };
}

function longSyntax(node: Node, problems: Problems): PortText {
  refuseOtherKeys(node, ["target", "published", "protocol", "host_ip", "mode", "name", "app_protocol"], problems);
  const [published, protocol, hostIp, mode] = ["published", "protocol", "host_ip", "mode"].map((key) =>
    optionalField(node, key, textOf),
  );
  return { target: textOf(requiredField(node, "target")), published, protocol, hostIp, isOnHost: mode === "host" };
}

function rangeOf(node: Node, text: string): { readonly first: number; readonly count: number } {
  const [, from, to = from] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  const [first, last] = [Number(from), Number(to)];
  if (!(first >= 1 && first <= last && last <= 65_535))
    throw new InvalidValue(node, `expected a port from 1 to 65535 or a range of ports, got "${text}"`);
  return { first, count: last - first + 1 };
}
