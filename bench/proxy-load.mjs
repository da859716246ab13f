// The backend and the client of bench/proxy.mjs. Both use plain sockets, so that they leave most of the CPU to the proxy.
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { connect as connectTls } from "node:tls";

const body = `${"x".repeat(1020)}END\n`;
const response = Buffer.from(`HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: ${body.length}\r\n\r\n${body}`);

export const hostOf = (route) => `app${route}.bench.test`;

/** Responds to each request with 1 KB. */
export async function startBackend() {
  const server = createServer({ noDelay: true }, (socket) => {
    socket.on("error", () => {}).on("data", (chunk) => chunk.includes("\r\n\r\n") && socket.write(response));
  });
  await once(server.listen({ host: "127.0.0.1", port: 0, backlog: 4096 }), "listening");
  return { port: server.address().port, close: () => server.close() };
}

/**
 * Sends `count` requests over keep-alive connections, to each of `routes` hosts in turn.
 * @param ca enables TLS
 * @returns the latencies in milliseconds
 * @throws if a response is not the backend's
 */
export async function sendRequests({ port, ca, count, routes, firstRoute = 0, connections = 50 }) {
  const latenciesMs = [];
  let sent = 0;
  const client = (resolve, reject) => {
    const address = { host: "127.0.0.1", port };
    const socket = ca ? connectTls({ ...address, ca, servername: hostOf(0) }) : connect(address);
    let startMs = 0;
    let received = "";
    const next = () => {
      if (sent === count) return resolve(void socket.destroy());
      [startMs, received] = [performance.now(), ""];
      socket.write(
        `GET /item HTTP/1.1\r\nHost: ${hostOf(firstRoute + (sent++ % routes))}\r\nUser-Agent: bench\r\nAccept: */*\r\n\r\n`,
      );
    };
    socket.setNoDelay(true).once(ca ? "secureConnect" : "connect", next);
    socket.on("error", reject).on("close", () => reject(new Error(`The connection was closed after: ${received}`)));
    socket.on("data", (chunk) => {
      received += chunk.toString("latin1");
      if (!received.startsWith("HTTP/1.1 200")) return socket.destroy();
      if (!received.endsWith("END\n")) return;
      latenciesMs.push(performance.now() - startMs);
      next();
    });
  };
  await Promise.all(Array.from({ length: connections }, () => new Promise(client)));
  return latenciesMs;
}
