/** Adapters that make HTTP clients use `connectTo`. */
import type { RequestOptions } from "node:http";
import type { buildConnector } from "undici";
import { hostAndPortOf } from "../host-and-port.ts";
import { connectTo, type Destination } from "./connect-to.ts";
import type { Tls } from "./tls.ts";

/** Returns request options that make `node:http` work for `https://` URLs too. */
export function nodeConnection(
  url: URL,
  timeoutMs: number,
  signal?: AbortSignal,
  tls?: Tls,
  rejectsAgentMachines = false,
  onAccepted?: () => void,
): RequestOptions {
  // No keep-alive: the server could close a pooled connection just as the next request is sent.
  if (url.protocol !== "https:") return { agent: false };
  return {
    defaultPort: 443,
    createConnection: (_options, done) => {
      const cancel = connectTo(
        { ...hostAndPortOf(url), isSecure: true, timeoutMs, rejectsAgentMachines, onAccepted },
        (error, socket) => {
          signal?.removeEventListener("abort", stop);
          done(error, socket as NonNullable<typeof socket>);
        },
        tls,
      );
      const stop = (): void => {
        cancel();
        done(signal?.reason as Error, undefined as never);
      };
      signal?.addEventListener("abort", stop, { once: true });
      return undefined;
    },
  };
}

/** A connector for undici's clients and pools. */
export function undiciConnection(
  timeoutMs: number,
  { tls, ...options }: Pick<Destination, "socketPath" | "rejectsAgentMachines"> & { readonly tls?: Tls | undefined } = {},
): buildConnector.connector {
  return ({ hostname, port, protocol }, done) => {
    const isSecure = protocol === "https:";
    const to = { host: hostname, port: Number(port || (isSecure ? 443 : 80)), isSecure, timeoutMs, ...options };
    connectTo(to, (error, socket) => (socket ? done(null, socket) : done(error as Error, null)), tls);
  };
}
