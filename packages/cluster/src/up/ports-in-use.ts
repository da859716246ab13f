import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";
import { listenFault } from "@mesolite/net";
import { portHolderText, StartError } from "@mesolite/service";
import { fixedAddresses, portOptionOf, type UpOptions } from "./up-options.ts";

/** Returns an error message for each of the cluster's ports that another process uses. */
export async function portsInUse(options: UpOptions): Promise<readonly string[]> {
  const messages = await Promise.all(
    fixedAddresses(options).map(async ({ service, ip, port }) => {
      const error = await tryListening(ip, port);
      if (error?.code !== "EADDRINUSE") return []; // The daemon reports other errors itself.
      return [listenFault(error, ip, port, { address: "", port: portOptionOf(service) }, portHolderText(port))];
    }),
  );
  return messages.flat();
}

/** Whether another socket uses the port, for TCP or for UDP. */
export async function isPortInUse(ip: string, port: number): Promise<boolean> {
  if ((await tryListening(ip, port))?.code === "EADDRINUSE") return true;
  const socket = createSocket("udp4");
  try {
    await once(socket.bind(port, ip), "listening");
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EADDRINUSE";
  } finally {
    await new Promise<void>((resolve) => socket.close(resolve));
  }
}

async function tryListening(ip: string, port: number): Promise<NodeJS.ErrnoException | undefined> {
  const server = createServer();
  try {
    await once(server.listen(port, ip), "listening");
  } catch (error) {
    return error as NodeJS.ErrnoException;
  }
  await new Promise((resolve) => server.close(resolve));
  return undefined;
}

/**
 * Extends an "address in use" error to list all ports that are in use, so that the user can fix them in one attempt. A daemon's
 * own error names only its own port.
 */
export function withAllPorts(inUse: readonly string[], error: unknown): unknown {
  const isAboutPort = error instanceof StartError && error.code === "addressInUse" && inUse.length > 0;
  return isAboutPort ? new StartError(inUse.join("\n"), error.exitStatus, error.code) : error;
}
