import type { Socket } from "node:dgram";
import { err, ok, type Result, type SocketAddress } from "@mesolite/base";

const resendMs = 600;

/** Sends a datagram until there is a response, and closes the socket. The error is a code such as `ECONNREFUSED` or `ETIMEDOUT`. */
export async function exchangeDatagram(
  socket: Socket,
  to: SocketAddress,
  message: string | Buffer,
  timeoutMs: number,
): Promise<Result<Buffer>> {
  const timers: NodeJS.Timeout[] = [];
  try {
    return await new Promise<Result<Buffer>>((resolve) => {
      const fail = (error: NodeJS.ErrnoException | null): void => void (error && resolve(err(error.code ?? "EIO")));
      const send = (): void => socket.send(message, fail);
      timers.push(setTimeout(() => resolve(err("ETIMEDOUT")), timeoutMs));
      socket.on("error", fail).on("message", (response) => resolve(ok(response)));
      socket.once("connect", () => {
        timers.push(setInterval(send, resendMs));
        send();
      });
      socket.connect(to.port, to.address);
    });
  } finally {
    for (const timer of timers) clearTimeout(timer);
    socket.close();
  }
}
