import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { connect as connectTls } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import { openLab, tlsOf } from "../../test/lab.ts";
import type { Tls } from "../tls/tls.ts";
import { listenHttp } from "./listen-http.ts";
import { fetchText } from "./open-url.ts";

async function serve(tls?: Tls): Promise<{ port: number; served: string[] }> {
  const served: string[] = [];
  const server = await listenHttp({
    host: "127.0.0.1",
    port: 0,
    tls,
    listener({ method, url }, response) {
      served.push(`${method} ${url}`);
      response.end("ok");
    },
  });
  onTestFinished(() => server.close(0));
  return { port: server.port, served };
}

/** Runs clients that time out, while the server in this process is blocked. */
function abandon(...requests: readonly string[]): void {
  execFileSync("sh", ["-c", `${requests.map((words) => `curl -sk --noproxy '*' -m 0.5 ${words} &`).join(" ")} wait`]);
}

test("a server drops the reads in its backlog whose clients have gone, and applies the writes", async () => {
  const { port, served } = await serve();
  const url = `http://127.0.0.1:${port}`;
  abandon(`${url}/gone`, `-I ${url}/gone`, `-X DELETE ${url}/app`);
  await fetchText(`${url}/waiting`);
  expect(served).toEqual(["DELETE /app", "GET /waiting"]);
});

test("a server starts no TLS handshake for a client that has gone", async () => {
  const tls = tlsOf(openLab().env(["localhost"]));
  let handshakes = 0;
  tls.contextFor = () => void handshakes++;
  const url = `https://localhost:${(await serve(tls)).port}`;
  abandon(url, url, url);
  expect((await fetchText(url, { tls })).text).toBe("ok");
  expect(handshakes).toBe(1);
});

test("netcat gets its response after a half-close, and pipelined requests keep their order", async () => {
  const { port, served } = await serve();
  expect(await text(connect(port, "127.0.0.1").end("GET /health HTTP/1.0\r\n\r\n"))).toMatch(/ok$/);
  const socket = connect(port, "127.0.0.1");
  socket.write("GET /a HTTP/1.1\r\nHost: h\r\nAccept: */*\r\n\r\nDELETE /a HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n");
  await text(socket);
  expect(served).toEqual(["GET /health", "GET /a", "DELETE /a"]);
});

test("a burst of TLS handshakes does not block the event loop", async () => {
  const tls = tlsOf(openLab().env(["localhost"]));
  tls.contextFor = () => undefined; // A server calls this hook only if it is set at its start.
  const [url, sockets] = [`https://localhost:${(await serve(tls)).port}`, [] as Socket[]];
  for (let i = 0; i < 40; i++) sockets.push(connect(Number(new URL(url).port), "127.0.0.1"));
  await fetchText(url, { tls }); // The server has now accepted the earlier connections.
  let [handshakes, beforeNextTurn] = [0, Infinity];
  tls.contextFor = () => void (handshakes++ === 0 && setImmediate(() => (beforeNextTurn = handshakes)));
  const clients = sockets.map((socket) => connectTls({ socket, servername: "localhost", rejectUnauthorized: false }));
  await Promise.all(clients.map((client) => once(client, "secureConnect")));
  for (const client of clients) client.destroy();
  expect(handshakes).toBe(40);
  expect(beforeNextTurn).toBeLessThan(20);
});
