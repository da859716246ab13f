/** The datagrams that test the link of the cluster network. Each member daemon answers them on its gateway address. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { linkEchoAddress, type NetworkMachine } from "@mesolite/base";

export const linkEcho = { request: "mesolite?", response: "mesolite!" } as const;

const resendIntervalMs = 500;

type End = Pick<NetworkMachine, "subnet" | "port">;

/** Whether the member daemon of another machine responds over the link. Never rejects. */
export async function reachesOverLink(own: End, other: End, timeoutMs: number): Promise<boolean> {
  const [source, target] = [linkEchoAddress(own), linkEchoAddress(other)];
  if (!source || !target) return false;
  const socket = createSocket("udp4");
  const send = (): void => socket.send(linkEcho.request, target.port, target.address, () => {});
  const timer = setInterval(send, resendIntervalMs);
  try {
    return await once(socket.bind(0, source.address, send), "message", { signal: AbortSignal.timeout(timeoutMs) }).then(
      Boolean,
      () => false,
    );
  } finally {
    clearInterval(timer);
    socket.close();
  }
}
