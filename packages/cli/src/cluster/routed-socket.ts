import type { Socket } from "node:net";
import { clusterTls, connectTo, hostAndPortOf, type Tls } from "@mesolite/net";

/**
 * Opens a TCP connection without TLS, on the route of the cluster's TLS connections, which may be a proxy or a tunnel.
 * @returns undefined if that fails
 */
export function routedSocket(
  url: string,
  timeoutMs: number,
  signal?: AbortSignal,
  tls: Tls = clusterTls(),
): Promise<Socket | undefined> {
  return new Promise((resolve) => {
    const to = { ...hostAndPortOf(new URL(url)), isSecure: false, timeoutMs };
    const finish = (socket: Socket | null): void => {
      signal?.removeEventListener("abort", abort);
      resolve(socket ?? undefined);
    };
    const cancel = connectTo(to, (_, socket) => finish(socket), tls);
    const abort = (): void => {
      cancel();
      finish(null);
    };
    signal?.addEventListener("abort", abort);
  });
}
