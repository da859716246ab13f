import type { Socket } from "node:net";
import { listenFault, type ListeningSocket, type ListeningSockets } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { portHolderText, StartError } from "@mesolite/service";
import type { ProxyFlags } from "../flags.ts";
import { listenTcp } from "./listen.ts";

const ipv6Counterparts = new Map([
  ["0.0.0.0", "::"],
  ["127.0.0.1", "::1"],
]);

/**
 * Opens the HTTP or the HTTPS port. IPv6 has its own socket, so that neither its failure nor a change of `--ipv6` affects IPv4.
 * @throws StartError
 */
export async function listenAtFlag(
  sockets: ListeningSockets,
  flags: ProxyFlags,
  flag: "port" | "https_port",
  accept: (socket: Socket) => void,
  log: Log,
): Promise<ListeningSocket> {
  const main = await listenTcp(sockets, { host: flags.ip, port: flags[flag] }, accept, log).catch(
    (error: NodeJS.ErrnoException) => {
      const isInUse = error.code === "EADDRINUSE";
      const holder = isInUse ? portHolderText(flags[flag]) : "";
      const problem = listenFault(error, flags.ip, flags[flag], { address: "--ip", port: `--${flag}` }, holder);
      throw new StartError(`proxy: ${problem}`, 1, isInUse ? "addressInUse" : "listenFailed");
    },
  );
  const [host, { port }] = [ipv6Counterparts.get(flags.ip), main];
  if (!flags.ipv6 || host === undefined) return main;
  try {
    const ipv6 = await listenTcp(sockets, { host, port, ipv6Only: true }, accept, log);
    return { port, close: () => [main, ipv6].forEach((one) => one.close()) };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "EAFNOSUPPORT" || code === "EADDRNOTAVAIL")
      log.info(`Port ${port} serves only IPv4, because this machine has no IPv6`);
    else log.warn(`Port ${port} serves only IPv4: ${message}. Free the port and restart the proxy, or set --no-ipv6`);
    return main;
  }
}
