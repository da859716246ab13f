import { err, ok, parseIpv4, type Result } from "@mesolite/base";

export interface Destination {
  /** A lowercase name, an IPv4 address, or the ID of an app. */
  readonly host: string;
  readonly port: number;
  readonly protocol: "tcp" | "udp";
}

const maxNameLength = 253;
const hostPattern = /^(?:[\w-]{1,63}(?:\.[\w-]{1,63})*\.?|\/[\w-]{1,63}(?:[./][\w-]{1,63})*)$/;

export function parseDestination(text: string): Result<Destination> {
  const [, host, digits, protocol] = /^([^:]+):(\d+)(?:\/(tcp|udp))?$/.exec(text.trim().toLowerCase()) ?? [];
  if (host === undefined) return err("The target must be HOST:PORT or HOST:PORT/udp, such as db:5432");
  const port = Number(digits);
  if (port < 1 || port > 65_535) return err("The target's port must be from 1 to 65535");
  const isValid = /^[\d.]+$/.test(host) ? parseIpv4(host) !== undefined : host.length <= maxNameLength && hostPattern.test(host);
  if (!isValid) return err("The target's host must be a name, an IPv4 address, or an ID such as /shop/db");
  return ok({ host, port, protocol: protocol === "udp" ? "udp" : "tcp" });
}

export function portText({ port, protocol }: Pick<Destination, "port" | "protocol">): string {
  return protocol === "tcp" ? `${port}` : `${port}/udp`;
}
