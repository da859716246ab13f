import { createSocket } from "node:dgram";
import { once } from "node:events";
import { networkInterfaces } from "node:os";
import { StartError } from "@mesolite/runtime";

/** An address that is reserved for documentation, so only the default route leads to it. */
const unroutedAddress = "203.0.113.1";

/**
 * Returns the address that other machines most likely use to reach this one.
 * @param peer the address of a master, when joining
 * @throws StartError if there is no obvious choice
 */
export async function defaultAddress(peer = unroutedAddress): Promise<string> {
  const routed = await sourceAddressFor(peer);
  if (routed !== undefined) return routed;
  const addresses = Object.entries(networkInterfaces())
    .flatMap(([name, entries = []]) => (/^(docker|br-|virbr)/.test(name) ? [] : entries))
    .filter(({ internal, family }) => !internal && family === "IPv4")
    .map(({ address }) => address);
  if (addresses.length === 1 && addresses[0] !== undefined) return addresses[0];
  throw new StartError(
    addresses.length === 0
      ? "This machine has no IPv4 network address. For a cluster on this host only, add --ip 127.0.0.1"
      : `This machine has several addresses: ${addresses.join(", ")}. Choose the one that other machines reach with --ip`,
  );
}

/** Connecting a UDP socket only looks up the route, and sends nothing. */
async function sourceAddressFor(peer: string): Promise<string | undefined> {
  const socket = createSocket("udp4");
  try {
    socket.connect(9, peer);
    await once(socket, "connect");
    return socket.address().address;
  } catch {
    return undefined;
  } finally {
    socket.close();
  }
}
