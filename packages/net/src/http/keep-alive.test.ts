import { once } from "node:events";
import type { RequestListener } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { allowEndlessBody, createKeepAliveServer, KeptConnections } from "./keep-alive.ts";

/** @returns a function that opens a connection and sends the text */
async function serve(listener: RequestListener): Promise<(text: string) => Socket> {
  const server = createKeepAliveServer(listener, { idleMs: 20, headersMs: 60_000, bodyMs: 300 });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  return (text) => {
    const socket = connect((server.address() as AddressInfo).port, "127.0.0.1").setEncoding("utf8");
    socket.write(text);
    return socket;
  };
}

test("the 8 most recently used connections of a subscription outlive the idle timeout until the subscription ends", async () => {
  const kept = new KeptConnections();
  const open = await serve((request, response) => {
    if (request.url === "/call") kept.add(request.socket);
    response.end();
  });
  const get = async (path: string): Promise<Socket> => {
    const socket = open(`GET ${path} HTTP/1.1\r\nHost: a\r\n\r\n`);
    await once(socket, "data");
    return socket;
  };
  const calls: Socket[] = [];
  for (let i = 0; i < 9; i++) calls.push(await get("/call"));
  await once(await get("/other"), "close");
  await expect.poll(() => calls.map((socket) => socket.closed)).toEqual([true, ...Array<boolean>(8).fill(false)]);
  kept.clear();
  await expect.poll(() => calls.every((socket) => socket.closed)).toBe(true);
});

test("an incomplete request body gets 408, unless the handler allows an endless one", async () => {
  const arrived = new EventTarget();
  const open = await serve((request, response) => {
    if (request.url === "/input") allowEndlessBody(request);
    request.resume().on("end", () => response.end());
    arrived.dispatchEvent(new Event("request"));
  });
  const post = (path: string): Socket => open(`POST ${path} HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n`);
  const input = post("/input");
  await once(arrived, "request");
  expect(await once(post("/other"), "data")).toEqual([expect.stringMatching(/^HTTP\/1.1 408 /)]);
  input.write("0\r\n\r\n");
  expect(await once(input, "data")).toEqual([expect.stringMatching(/^HTTP\/1.1 200 /)]);
});
