/** The ways in which a user's computer reaches a daemon. TLS and authentication remain between that computer and the daemon. */
import { once } from "node:events";
import type { Socket } from "node:net";
import { hostAndPortOf } from "../host-and-port.ts";
import { connectTo, plainSocket } from "../tls/connect-to.ts";
import type { Tls } from "../tls/tls.ts";
import type { Dial } from "../tls/tls-settings.ts";
import { DestinationError, firstRoute } from "./first-route.ts";
import { environmentProxy } from "./proxy-settings.ts";
import { requestTunnel } from "./request-tunnel.ts";

/** The Marathons of a cluster from `mesolite init`, which open tunnels to its other daemons. */
export interface Gateways {
  readonly urls: readonly string[];
  readonly authorization: () => string;
  /** Whether this computer is outside the machines' network, where their addresses may belong to other hosts. */
  readonly isOutside: boolean;
}

/** A direct connection takes one round trip, and a tunnel three. */
const headStartMs = { direct: 300, gateway: 600, proxy: 2_000 } as const;
const handshakeTimeoutMs = 10_000;

const direct: Dial = async (to, signal) => {
  const socket = plainSocket(to).on("error", () => {});
  await once(socket, "connect", { signal }).catch((error: unknown) => {
    socket.destroy();
    throw error;
  });
  return socket;
};

const proxied: Dial = async (to, signal) => {
  const url = new URL(`https://${addressOf(to)}`);
  const proxy = environmentProxy(url);
  return proxy ? (await import("./proxies.ts")).proxyTunnel(proxy, url, signal) : direct(to, signal);
};

/** `no_proxy` often lacks a cluster that only a direct connection reaches. */
const proxiedOrDirect = firstRoute([proxied, direct], headStartMs.proxy);

/** Honours `https_proxy` and `no_proxy`. */
export const dialOutward: Dial = (to, signal) =>
  (environmentProxy(new URL(`https://${addressOf(to)}`)) ? proxiedOrDirect : direct)(to, signal);

/** @param tls verifies the gateways */
export function dialWithGateways({ urls, authorization, isOutside }: Gateways, tls: Tls): Dial {
  const gateways = urls.map((url) => hostAndPortOf(new URL(url)));
  const tunnels = gateways.map((gateway): Dial => async (to, signal) => {
    const socket = await new Promise<Socket>((resolve, reject) => {
      const destination = { ...gateway, isSecure: true, timeoutMs: handshakeTimeoutMs, rejectsAgentMachines: true };
      const cancel = connectTo(
        destination,
        (error, opened) => {
          signal.removeEventListener("abort", cancel);
          if (opened) resolve(opened);
          else reject(error);
        },
        tls,
      );
      signal.addEventListener("abort", cancel);
    });
    const status = await requestTunnel(socket, addressOf(to), { authorization: authorization() }, signal);
    if (status === 200) return socket;
    throw tunnelError(status, addressOf(gateway), addressOf(to));
  });
  const tunnel = firstRoute(tunnels, headStartMs.gateway);
  // No tunnel leads to a server outside the cluster.
  const fromOutside: Dial = (to, signal) =>
    tunnel(to, signal).catch((error: Error) =>
      error instanceof DestinationError || signal.aborted
        ? Promise.reject(error)
        : dialOutward(to, signal).catch(() => Promise.reject(error)),
    );
  const either = isOutside ? fromOutside : firstRoute([dialOutward, tunnel], headStartMs.direct);
  return (to, signal) => (gateways.some((one) => addressOf(one) === addressOf(to)) ? dialOutward : either)(to, signal);
}

function tunnelError(status: number, gateway: string, address: string): Error {
  if (status === 401) return new DestinationError(`${gateway} rejected the credentials. Run "mesolite login"`, "EACCES");
  if (status !== 502 && status !== 504) return new Error(`${gateway} refused a tunnel to ${address} with status ${status}`);
  const code = status === 502 ? "ECONNREFUSED" : "ETIMEDOUT";
  return new DestinationError(`connect ${code} ${address} through ${gateway}`, code);
}

function addressOf({ host, port }: Parameters<Dial>[0]): string {
  return `${host.includes(":") && !host.startsWith("[") ? `[${host}]` : host}:${port}`;
}
