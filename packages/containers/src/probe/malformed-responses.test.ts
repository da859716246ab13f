/** Tests probes against misbehaving servers. Each probe must return a result with a clear message within its timeout. */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { badResponses, floods, sends, stallsAfter, misbehavingServer } from "../../../../tests/support/misbehaving-server.ts";
import { probeHttp, probeTcp } from "./network-probes.ts";

const get = async (behaviour: Parameters<typeof misbehavingServer>[0], timeoutMs = 10_000) => {
  const port = await misbehavingServer(behaviour);
  const result = await probeHttp({ kind: "http", scheme: "http", host: "127.0.0.1", port, path: "/health" }, timeoutMs);
  const message = "message" in result ? result.message?.replace(`http://127.0.0.1:${port}`, "") : undefined;
  return message === undefined ? result : { ...result, message };
};

test.each(Object.entries(badResponses))("a server that %s fails its check", async (_name, behaviour) => {
  const result = await get(() => behaviour, 300);
  expect(result).toMatchObject({ kind: "failed", message: expect.stringMatching(/^GET \/health: ./) as string });
});

test.each([
  ["a preceding 1xx response", "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nhi"],
  [
    "several preceding 1xx responses",
    "HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\nHTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n\r\n",
  ],
  ["lines that end with a bare LF", "HTTP/1.1 200 OK\nContent-Type: text/plain\nContent-Length: 2\n\nhi"],
  ["HTTP/1.0 with a bare LF, after 100 Continue", "HTTP/1.1 100 Continue\n\nHTTP/1.0 200 OK\n\nhi"],
  ["headers of 100 KB", `HTTP/1.1 200 OK\r\nSet-Cookie: ${"x".repeat(100_000)}\r\n\r\n`],
  ["3,000 headers", `HTTP/1.1 200 OK\r\n${"X-A: 1\r\n".repeat(3_000)}\r\n`],
  ["a status without a reason", "HTTP/1.1 200\r\n\r\n"],
])("accepts a response with %s", async (_name, text) => {
  expect(await get(() => sends(text))).toEqual({ kind: "http", statusCode: 200 });
});

test("accepts chunks that end with a bare LF", async () => {
  const result = await get(() => sends("HTTP/1.1 200 OK\nTransfer-Encoding: chunked\n\n2\nhi\n0\n\n"));
  expect(result).toEqual({ kind: "http", statusCode: 200 });
});

test("an endless or truncated body fails the check and reports the status", async () => {
  const endless = await get(() => floods("HTTP/1.1 200 OK\r\n\r\n", "x".repeat(65_536)), 200);
  expect(endless).toEqual({
    kind: "failed",
    message: "GET /health: status 200, but the response was not complete within 200 ms",
  });
  const trickling = await get(() => stallsAfter("HTTP/1.1 404 Not Found\r\nContent-Length: 9\r\n\r\nx"), 200);
  expect(trickling).toMatchObject({ message: "GET /health: status 404, but the response was not complete within 200 ms" });
  const broken = await get(() => sends("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nx"));
  expect(broken).toMatchObject({
    message: "GET /health: status 200, but then the connection was closed before the response was complete",
  });
});

test("discards a large body instead of buffering it", async () => {
  const size = 192 * 1024 * 1024;
  const piece = Buffer.alloc(1024 * 1024);
  setFlagsFromString("--expose-gc");
  const retained = (): number => {
    // The second collection waits until the first has freed its buffers.
    runInNewContext("gc(); gc()");
    return process.memoryUsage().arrayBuffers;
  };
  const before = retained();
  let nearTheEnd = Infinity;
  const result = await get(
    () => (socket) => {
      socket.write(`HTTP/1.1 200 OK\r\nContent-Length: ${size}\r\n\r\n`);
      let left = size / piece.length;
      const send = (): void => {
        while (left > 0) {
          if (--left === 0) nearTheEnd = retained() - before;
          if (!socket.write(piece)) break;
        }
      };
      socket.on("drain", send);
      send();
    },
    60_000,
  );
  expect(result).toEqual({ kind: "http", statusCode: 200 });
  expect(nearTheEnd).toBeLessThan(size / 2);
});

test("reduces untrusted text to one short line in the message", async () => {
  const far = `file:///${"x".repeat(5_000)}`;
  const result = await get(() => sends(`HTTP/1.1 302 Found\r\nLocation: ${far}\r\n\r\n`));
  expect(result).toMatchObject({ kind: "failed", message: expect.stringContaining("unsupported scheme") as string });
  const odd = await get(() => sends(`HTTP/1.1 302 Found\r\nLocation: http://[${"x".repeat(5_000)}\r\n\r\n`));
  expect(odd).toMatchObject({ kind: "failed", message: expect.stringMatching(/^[^\n]{0,400}$/) as string });
});

test("tcp: a server that closes immediately counts as connected, and an invalid port does not", async () => {
  const port = await misbehavingServer(() => sends(""));
  expect(await probeTcp({ kind: "tcp", host: "127.0.0.1", port }, 5_000)).toEqual({ kind: "tcp", connected: true });
  expect(await probeTcp({ kind: "tcp", host: "127.0.0.1", port: 70_000 }, 5_000)).toMatchObject({
    connected: false,
    message: expect.stringMatching(/^TCP connection to 127.0.0.1:70000: ./) as string,
  });
});
