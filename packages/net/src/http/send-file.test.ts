import { once } from "node:events";
import { open } from "node:fs/promises";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { createHttpApp } from "./create-http-app.ts";
import { sendFile } from "./send-file.ts";

test("closes the connection if the file has shrunk, so that the next response is not read as part of the body", async () => {
  const app = createHttpApp({ errorPage: ({ status }) => ({ status }) });
  app.route("GET", "/file", async (request) => {
    const handle = await open(import.meta.filename);
    return sendFile(request, handle, (await handle.stat()).size + 10, {});
  });
  app.route("GET", "/next", () => ({ status: 418 }));
  const server = createServer(app.listener).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  socket.write("GET /file HTTP/1.1\r\nHost: a\r\n\r\nGET /next HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
  expect((await text(socket)).match(/^HTTP\/1\.1 \d+/gm)).toEqual(["HTTP/1.1 200"]);
});

test("closes the file if the client has disconnected before the response", async () => {
  const handle = await open(import.meta.filename);
  onTestFinished(() => handle.close());
  const bugs: unknown[] = [];
  const app = createHttpApp({ errorPage: ({ status }) => ({ status }), onBug: (error) => bugs.push(error) });
  app.route("GET", "/file", async (request) => {
    socket.destroy();
    await once(request.response, "close");
    return sendFile(request, handle, 10, {});
  });
  const server = createServer(app.listener).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  socket.write("GET /file HTTP/1.1\r\nHost: a\r\n\r\n");
  await expect.poll(() => handle.fd).toBe(-1);
  expect(bugs).toEqual([]);
});
