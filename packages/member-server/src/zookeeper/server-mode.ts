import { connect, type SecureContext } from "node:tls";
import type { ServerAddress } from "@mesolite/zookeeper";

/** A server is "stopped" if its port is closed, and "down" if it does not respond or is not part of a quorum. */
export type ServerMode = "leader" | "follower" | "observer" | "down" | "stopped";

const timeoutMs = 3000;
const maxResponseChars = 4096;

export function isServing(mode: ServerMode): boolean {
  return mode !== "down" && mode !== "stopped";
}

export interface ServerState {
  readonly mode: ServerMode;
  /** The last transaction that a serving server has applied. */
  readonly zxid?: bigint | undefined;
}

/** Sends the `srvr` command to a TLS port. */
export function readServerState(server: ServerAddress, secureContext: SecureContext): Promise<ServerState> {
  return new Promise((resolve) => {
    const socket = connect({ ...server, secureContext }, () => socket.write("srvr"));
    const timer = setTimeout(() => socket.destroy(), timeoutMs);
    let response = "";
    socket.setEncoding("latin1");
    socket.on("data", (chunk: string) => {
      response += chunk;
      if (response.length > maxResponseChars) socket.destroy();
    });
    socket.on("error", ({ code }: NodeJS.ErrnoException) => code === "ECONNREFUSED" && resolve({ mode: "stopped" }));
    socket.on("close", () => {
      clearTimeout(timer);
      resolve(parseServerState(response));
    });
  });
}

export function parseServerState(response: string): ServerState {
  const mode = /^Mode: (\w+)$/m.exec(response)?.[1];
  if (mode !== "leader" && mode !== "follower" && mode !== "observer") return { mode: "down" };
  const zxid = /^Zxid: (0x[0-9a-f]+)$/m.exec(response)?.[1];
  return { mode, zxid: zxid === undefined ? undefined : BigInt(zxid) };
}
