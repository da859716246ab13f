import { createServer, request } from "node:http";
import { once } from "node:events";
import type { AddressInfo } from "node:net";

export interface PrefixProxy {
  readonly url: string;
  /** Simulates a network outage by closing existing and new connections. */
  cut(isCut: boolean): void;
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * A reverse proxy that serves a target under a path prefix. It sets the Host header to the target's, as nginx does by default.
 */
export async function startPrefixProxy(prefix: string, target: string): Promise<PrefixProxy> {
  const { host, hostname, port } = new URL(target);
  let isCut = false;
  const server = createServer((incoming, response) => {
    if (isCut) return void incoming.socket.destroy();
    if (!incoming.url?.startsWith(`${prefix}/`)) return void response.writeHead(404).end();
    const path = incoming.url.slice(prefix.length);
    const headers = { ...incoming.headers, host };
    const passed = request({ hostname, port, path, method: incoming.method, headers }, (upstream) => {
      response.writeHead(upstream.statusCode ?? 502, upstream.headers);
      upstream.pipe(response);
    });
    passed.on("error", () => response.destroy());
    response.on("close", () => passed.destroy());
    incoming.pipe(passed);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    cut(now) {
      isCut = now;
      if (now) server.closeAllConnections();
    },
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
