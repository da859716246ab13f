/** Finds out on which host a machine is. A copy of its disk has the same keys, so only the address distinguishes the two. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { isIPv6 } from "node:net";
import { connect } from "node:tls";
import type { MachineRecord } from "@mesolite/membership";
import { StartError } from "@mesolite/runtime";
import { keySha256 } from "./certificates.ts";

const handshakeTimeoutMs = 4_000;

/** Whether this host has the address, even on an interface without a carrier. No packet is sent. */
export async function hasAddress(ip: string): Promise<boolean> {
  const socket = createSocket(isIPv6(ip) ? "udp6" : "udp4");
  try {
    await once(socket.bind(0, ip), "listening");
    // With ip_nonlocal_bind, any address can be bound, but there is no route from it.
    socket.connect(9, ip);
    await once(socket, "connect");
    return true;
  } catch (error) {
    if (["EADDRNOTAVAIL", "ENETUNREACH", "EINVAL", "EACCES"].includes((error as NodeJS.ErrnoException).code ?? "")) return false;
    throw error;
  } finally {
    socket.close();
  }
}

export function missingAddressError({ name, ip }: Pick<MachineRecord, "name" | "ip">): StartError {
  const change =
    "If the address has changed, run `mesolite join --ip NEW_ADDRESS`, which keeps the machine's identity and volumes";
  const copy = `If this is a copy of ${name}, \`mesolite leave\` resets it without affecting ${name}`;
  return new StartError(`This machine does not have ${ip}, the address of ${name}. ${change}. ${copy}`, 1, "listenFailed");
}

/** Whether a daemon at the machine's address has its key. The agent counts too, because it can run without the member daemon. */
export async function isRunning({ ip, ports, ...machine }: Pick<MachineRecord, "ip" | "ports" | "keySha256">): Promise<boolean> {
  const hasKey = async (port: number): Promise<boolean> => {
    // The handshake proves that the server has the key, also if its certificate has expired. Nothing else is sent.
    const socket = connect({ host: ip, port, rejectUnauthorized: false }).on("error", () => {});
    try {
      await once(socket, "secureConnect", { signal: AbortSignal.timeout(handshakeTimeoutMs) });
      const certificate = socket.getPeerX509Certificate();
      return certificate !== undefined && keySha256(certificate.publicKey) === machine.keySha256;
    } catch (error) {
      // A server that accepts the connection and then stalls may be the machine under a heavy load.
      return (error as Error).name === "AbortError" && !socket.connecting;
    } finally {
      socket.destroy();
    }
  };
  return (await Promise.all([ports.cluster, ports.agent].map(hasKey))).includes(true);
}
