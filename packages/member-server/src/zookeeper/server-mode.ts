import { connect } from "node:tls";
import type { ServerAddress } from "@mesolite/zookeeper";

/** A server is "stopped" if its port is closed, and "down" if it does not respond or is not part of a quorum. */
export type ServerMode = "leader" | "follower" | "observer" | "down" | "stopped";

const timeoutMs = 3000;
const maxResponseChars = 4096;

export function isServing(mode: ServerMode): boolean {
  return mode !== "down" && mode !== "stopped";
}

/** Sends the `srvr` command to a TLS port. */
export function readServerMode(server: ServerAddress, ca: string): Promise<ServerMode> {
  return new Promise((resolve) => {
    const socket = connect({ ...server, ca }, () => socket.write("srvr"));
    const timer = setTimeout(() => socket.destroy(), timeoutMs);
    let response = "";
    socket.setEncoding("latin1");
    socket.on("data", (chunk: string) => {
      response += chunk;
      if (response.length > maxResponseChars) socket.destroy();
    });
    socket.on("error", ({ code }: NodeJS.ErrnoException) => code === "ECONNREFUSED" && resolve("stopped"));
    socket.on("close", () => {
      clearTimeout(timer);
      const mode = /^Mode: (\w+)$/m.exec(response)?.[1];
      resolve(mode === "leader" || mode === "follower" || mode === "observer" ? mode : "down");
    });
  });
}
