import { createSocket } from "node:dgram";
import { lookup } from "node:dns/promises";
import { isIPv4 } from "node:net";
import { hostname, networkInterfaces } from "node:os";

/**
 * Returns the IPv4 address to advertise for a daemon that listens on `bindIp`. A specific address is advertised unchanged. For a
 * wildcard address, the candidates are, in order: the source address of the route to `towards` (the master), the address of the
 * hostname, the first interface address, and 127.0.0.1.
 * @param towards a host that this daemon connects to, if any
 */
export async function advertisedIp(bindIp: string | undefined, towards?: string): Promise<string> {
  if (bindIp !== undefined && !isAnyAddress(bindIp)) return isIPv4(bindIp) ? bindIp : resolve(bindIp);
  const route = towards === undefined ? undefined : await routeTo(towards).catch(() => undefined);
  if (route !== undefined && !isAnyAddress(route)) return route;
  const named = await resolve(hostname()).catch(() => undefined);
  // Debian resolves a host's own name to 127.0.1.1, which other machines cannot reach.
  if (named !== undefined && !isAnyAddress(named) && !named.startsWith("127.")) return named;
  return firstInterface() ?? named ?? "127.0.0.1";
}

export function isAnyAddress(ip: string): boolean {
  return ip === "0.0.0.0" || ip === "::" || ip === "";
}

async function resolve(host: string): Promise<string> {
  return (await lookup(host, { family: 4 })).address;
}

/**
 * Returns the local address that is used to reach `host`. Connecting a UDP socket sends nothing, but makes the kernel choose the
 * source address.
 */
async function routeTo(host: string): Promise<string> {
  const target = await resolve(host);
  const socket = createSocket("udp4");
  try {
    await new Promise<void>((done, fail) => {
      socket.once("error", fail);
      socket.connect(9, target, () => done());
    });
    return socket.address().address;
  } finally {
    socket.close();
  }
}

function firstInterface(): string | undefined {
  const addresses = Object.values(networkInterfaces()).flatMap((list) => list ?? []);
  return addresses.find((address) => address.family === "IPv4" && !address.internal)?.address;
}
