import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { fetchText, openUrl } from "./open-url.ts";

/** Starts a server that responds with its number of connections, and closes the connection on the listed requests. */
async function setUp(dropped: readonly number[] = []) {
  let [requests, connections] = [0, 0];
  const server = createServer(({ socket }, response) =>
    dropped.includes(++requests) ? socket.destroy() : response.end(`${connections}`),
  );
  await once(server.on("connection", () => connections++).listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return async (scheme = "http", options = {}) => (await fetchText(`${scheme}://127.0.0.1:${port}`, options)).text;
}

test("reuses the connection, and repeats a request if the server closes it", async () => {
  const get = await setUp([3]);
  expect([await get(), await get(), await get()]).toEqual(["1", "1", "2"]);
});

test("repeats a request only once", async () => {
  const get = await setUp([2, 3]);
  await get();
  await expect(get()).rejects.toThrow("socket hang up");
});

test("does not send an HTTPS request over a plain connection", async () => {
  const get = await setUp();
  await get();
  await expect(get("https")).rejects.toThrow("does not use TLS");
});

test("a write has its own connection, and is never repeated", async () => {
  const send = await setUp([3]);
  expect([await send(), await send("http", { json: "{}" })]).toEqual(["1", "2"]);
  await expect(send("http", { json: "{}" })).rejects.toThrow("socket hang up");
});

test("aborting a response that has arrived, but is unread, causes no unhandled error", async () => {
  const server = createServer((_, response) => response.end("unread"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const [url, abort] = [`http://127.0.0.1:${(server.address() as AddressInfo).port}`, new AbortController()];
  const response = await openUrl(url, { signal: abort.signal });
  await response[Symbol.asyncIterator]().next();
  abort.abort();
  expect((await fetchText(url)).text).toBe("unread");
});

test("on request, a write uses a connection that has just worked, and is still never repeated", async () => {
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  onTestFinished(() => now.mockRestore());
  const send = await setUp([5]);
  const write = () => send("http", { json: "{}", reusesRecent: true });
  expect([await send(), await write()]).toEqual(["1", "1"]);
  now.mockReturnValue(5_000);
  expect([await write(), await send()]).toEqual(["2", "2"]);
  await expect(write()).rejects.toThrow("socket hang up");
});
