/** Parses `docker run --publish` and `--expose`. A port range expands to one entry per port. */
import { err, ok, type Result } from "@mesolite/base";

export interface PublishedPort {
  /** For example, `80/tcp`. */
  readonly port: string;
  readonly binding: { readonly HostIp?: string; readonly HostPort: string };
}

/**
 * Parses a port mapping of the form [[ip:]host:]container[/protocol]. If a range of host ports is mapped to a single container
 * port, the engine picks one port from the range.
 */
export function parsePublished(value: string): Result<readonly PublishedPort[]> {
  const match = /^(?:(?:(\d[\d.]*|\[[^\]]+\]):)?([\d-]*):)?([\d-]+)(?:\/(tcp|udp|sctp))?$/.exec(value);
  const inside = portsOf(match?.[3]);
  if (!match || !inside) return err("expected [[IP:]HOST_PORT:]CONTAINER_PORT[/PROTOCOL], with ports up to 65535");
  const [, ip, host = "", , protocol = "tcp"] = match;
  const isOneOfRange = inside.length === 1 && host.includes("-");
  const outside = host === "" || isOneOfRange ? inside.map(() => host) : portsOf(host);
  if (outside?.length !== inside.length) return err("expected the same number of host ports and container ports");
  const address = ip === undefined ? {} : { HostIp: ip.replace(/^\[|\]$/g, "") };
  return ok(
    inside.map((port, i) => ({ port: `${port}/${protocol}`, binding: { ...address, HostPort: String(outside[i] ?? "") } })),
  );
}

/** Parses container[/protocol]. */
export function parseExposed(value: string): Result<readonly string[]> {
  const [, range, protocol = "tcp"] = /^([\d-]+)(?:\/(tcp|udp|sctp))?$/.exec(value) ?? [];
  const ports = portsOf(range);
  return ports ? ok(ports.map((port) => `${port}/${protocol}`)) : err("expected PORT[/PROTOCOL], with ports up to 65535");
}

/** Parses `80` or `80-82`. Returns undefined for anything else. */
function portsOf(text: string | undefined): readonly number[] | undefined {
  const [, first = "", last = first] = /^(\d+)(?:-(\d+))?$/.exec(text ?? "") ?? [];
  const length = Number(last) - Number(first) + 1;
  if (first === "" || length < 1 || Number(last) > 65_535) return undefined;
  return Array.from({ length }, (_, i) => Number(first) + i);
}
