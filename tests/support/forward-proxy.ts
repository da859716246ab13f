import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { connect } from "node:net";
import { type Duplex, pipeline } from "node:stream";
import { onTestFinished } from "vitest";

export const proxyPassword = "proxy-s3cret";

/**
 * An HTTP proxy that needs a password. It connects names below `.test`, which nothing else resolves, to 127.0.0.1, and refuses all others.
 * @param httpsPort where a tunnel to port 443 leads
 */
export async function startForwardProxy({
  listen = (server: Server): Promise<unknown> => once(server.listen(0, "127.0.0.1"), "listening"),
  httpsPort = 0,
} = {}) {
  const [targets, clients] = [new Set<string>(), new Set<Duplex>()];
  const server = createServer(({ url = "" }, response) => {
    targets.add(url);
    response.writeHead(403).end();
  }).on("connect", ({ url = "", headers }, client) => {
    targets.add(url);
    clients.add(client.on("error", () => {}));
    const refuse = (status: number): void => void client.end(`HTTP/1.1 ${status} Refused\r\n\r\n`);
    if (headers["proxy-authorization"] !== `Basic ${btoa(`a@b:${proxyPassword}`)}`) return refuse(407);
    const port = Number(/\.test:(\d+)$/.exec(url)?.[1]);
    if (!port) return refuse(403);
    const upstream = connect(port === 443 ? httpsPort : port, "127.0.0.1", () => {
      client.write("HTTP/1.1 200 OK\r\n\r\n");
      pipeline(client, upstream.removeAllListeners("error"), client, () => {});
    }).on("error", () => refuse(503));
  });
  await listen(server);
  onTestFinished(() => {
    server.close().closeAllConnections();
    for (const client of clients) client.destroy();
  });
  return { url: `http://a%40b:${proxyPassword}@127.0.0.1:${server.address().port}`, targets };
}
