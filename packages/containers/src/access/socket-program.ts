/** Runs in a container's network namespace, opens sockets there, and passes them to the agent. It never reads from them. */
import { createSocket } from "node:dgram";
import { Socket } from "node:net";
import type { SocketReply, SocketRequest } from "./container-sockets.ts";

process.on("disconnect", () => process.exit());
process.on("message", ({ id, to }: SocketRequest) => {
  const fail = ({ code = "EIO" }: { readonly code?: string | undefined }): void =>
    void process.send?.({ id, code } satisfies SocketReply);
  if (to === undefined) {
    const udp = createSocket("udp4").on("error", fail);
    udp.bind(0, () => process.send?.({ id }, udp, {}, () => udp.close()));
    return;
  }
  // Without the pause, this process would consume the greeting of a server that speaks first.
  const socket = new Socket().pause().on("error", fail);
  const timer = setTimeout(() => socket.destroy(Object.assign(new Error("timed out"), { code: "ETIMEDOUT" })), to.timeoutMs);
  socket.connect(to.port, to.host, () => {
    clearTimeout(timer);
    process.send?.({ id }, socket);
  });
});
