import dns from "node:dns";
import { once } from "node:events";
import { createServer as createHttpServer } from "node:http";
import { createServer, type Server, type Socket } from "node:net";
import type { AddressInfo } from "node:net";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { fetchText } from "./open-url.ts";

const servers: Server[] = [];
const sockets = new Set<Socket>();

afterEach(() => {
  for (const socket of sockets) socket.destroy();
  for (const server of servers.splice(0)) server.close();
});

/** Starts a server that calls the test's handler for each connection once a request has arrived. */
async function serve(answer: (socket: Socket) => void): Promise<string> {
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => {});
    socket.once("data", () => answer(socket));
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/x`;
}

const head = "HTTP/1.1 200 OK\r\n";

test("returns the whole response, even after a redirect with an endless body", async () => {
  const last = await serve((socket) => socket.end(`${head}Content-Length: 2\r\n\r\n{}`));
  const first = await serve((socket) => socket.write(`HTTP/1.1 307 Moved\r\nLocation: ${last}\r\n\r\nand`));
  expect(await fetchText(first)).toMatchObject({ status: 200, text: "{}" });
});

test.each([
  ["ann:s%3At", `Basic ${btoa("ann:s:t")}`],
  [":a.b.c", "Bearer a.b.c"],
])("sends the credentials in the URL: %s", async (login, header) => {
  const server = createHttpServer((request, response) => response.end(request.headers.authorization)).listen(0, "127.0.0.1");
  servers.push(server);
  await once(server, "listening");
  const { text } = await fetchText(`http://${login}@127.0.0.1:${(server.address() as AddressInfo).port}/`);
  expect(text).toBe(header);
});

const endlessly = (socket: Socket): void => {
  const more = (): void => void (socket.destroyed || socket.write(Buffer.alloc(65_536, 32), more));
  socket.write(`${head}\r\n`, more);
};

test.each<[string, (socket: Socket) => void, RegExp]>([
  ["says nothing", () => {}, /no complete response within 0\.2 s/],
  [
    "stalls after starting its response",
    (socket) => void socket.write(`${head}Content-Length: 9\r\n\r\n{`),
    /no complete response within 0\.2 s/,
  ],
  ["stalls in a response without a length", (socket) => void socket.write(`${head}\r\n{`), /no complete response/],
  ["closes mid-response", (socket) => void socket.end(`${head}Content-Length: 9\r\n\r\n{`), /aborted/],
  ["closes immediately", (socket) => void socket.end(), /hang up/],
  ["speaks another protocol", (socket) => void socket.end("220 ready\r\n"), /Parse Error/],
  ["sends endless data", endlessly, /larger than 1000000 bytes|no complete response/],
  ["redirects in a loop", (socket) => void socket.end(`HTTP/1.1 302 Found\r\nLocation: /x\r\n\r\n`), /too many redirects/],
])("reports an error if the server %s", async (_, answer, message) => {
  const url = await serve(answer);
  const deadlineMs = message.source.startsWith("no complete response") ? 200 : 30_000;
  await expect(fetchText(url, { deadlineMs, maxBytes: 1_000_000 })).rejects.toThrow(message);
});

test("sends credentials only to the original host, unless redirects are trusted", async () => {
  const seen: string[] = [];
  const last = await serve((socket) => socket.end(`${head}Content-Length: 2\r\n\r\n{}`));
  const server = servers.at(-1);
  server?.on("connection", (socket: Socket) => socket.once("data", (data) => seen.push(String(data))));
  const first = await serve((socket) => socket.end(`HTTP/1.1 307 Moved\r\nLocation: ${last}\r\nContent-Length: 0\r\n\r\n`));
  const url = first.replace("://", "://ann:s%40@");
  await fetchText(url);
  await fetchText(url, { trustsRedirects: true });
  expect(seen.map((request) => /Authorization: (.*)\r/.exec(request)?.[1])).toEqual([undefined, `Basic ${btoa("ann:s@")}`]);
});

test("the time limit also applies while connecting, as to a port that a firewall drops", async () => {
  const lookup = vi.spyOn(dns, "lookup").mockImplementation(() => {});
  onTestFinished(() => lookup.mockRestore());
  await expect(fetchText("http://localhost:1/", { silenceMs: 20 })).rejects.toThrow("no response within 0.02 s");
});
