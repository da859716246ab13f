/** These tests use a stream instead of a socket, so that they decide when a write completes. */
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, onTestFinished, test } from "vitest";
import { Http1Server, type RequestHandler } from "../src/http/http1-server.ts";
import type { ProxyContext } from "../src/proxy-context.ts";
import { eventually } from "./proxy-lab.ts";

/** Sends one request. Its response stays in the buffer until `readResponse` is called. */
async function start(handle: RequestHandler) {
  const context = { limits: { headerTimeoutMs: 60_000, keepAliveTimeoutMs: 60_000 }, isDraining: false } as ProxyContext;
  const server = new Http1Server(context, handle);
  const pending: (() => void)[] = [];
  const socket = new Duplex({ read() {}, writev: (_chunks, done) => void pending.push(done) });
  onTestFinished(() => {
    socket.destroy();
    server.close();
  });
  const client = { address: "127.0.0.1", isTrusted: false, connections: 1, requests: 0 };
  server.accept(socket as Socket, { client, isTls: false, localPort: 80 });
  socket.push("GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n");
  await eventually(() => pending.length).toBe(1);
  return { server, socket, readResponse: () => pending.pop()!() };
}

test("a connection is not idle while a slow client is still receiving the end of a response", async () => {
  const { server, socket, readResponse } = await start((_, response) =>
    setImmediate(() => {
      response.start(200, ["Content-Length", "4"]);
      response.end(Buffer.from("done"));
    }),
  );
  server.closeIdleConnections();
  expect(socket.destroyed).toBe(false);
  readResponse();
  await eventually(() => (server.closeIdleConnections(), socket.destroyed)).toBe(true);
});

test("a response that was written completely counts as finished if the client leaves before the write is confirmed", async () => {
  let isFinished: boolean | undefined;
  const { socket } = await start((_, response) => {
    response.onceClosed(() => (isFinished = response.isFinished));
    response.start(200, ["Content-Length", "4"]);
    response.end("done");
  });
  socket.destroy();
  await eventually(() => isFinished).toBe(true);
});

test("an idle connection does not keep its last request in memory", async () => {
  setFlagsFromString("--expose-gc");
  const collectGarbage = runInNewContext("gc") as () => void;
  let lastRequest: WeakRef<object> | undefined;
  const { socket, readResponse } = await start((request, response) => {
    lastRequest = new WeakRef(request.body);
    response.start(200, ["Content-Length", "4"]);
    response.end(Buffer.from("done"));
  });
  readResponse();
  await eventually(() => (collectGarbage(), lastRequest!.deref() === undefined)).toBe(true);
  expect(socket.destroyed).toBe(false);
});
