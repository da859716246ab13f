import { createServer, type ServerResponse } from "node:http";
import { connect } from "node:net";
import { afterEach, expect, test } from "vitest";
import { closeWhenStalled, stalledAfterMs } from "./stalled-client.ts";
import { writeResponse } from "./write-response.ts";

const closers: (() => void)[] = [];
afterEach(() => {
  for (const close of closers.splice(0)) close();
});

/** Connects a client that sends a request and then stops reading. Returns the server's request and response. */
async function stalledRequest(): Promise<{
  readonly request: Parameters<typeof writeResponse>[0];
  readonly response: ServerResponse;
}> {
  return new Promise((resolve) => {
    const server = createServer((request, response) => resolve({ request, response }));
    server.listen(0, "127.0.0.1", () => {
      const client = connect((server.address() as { port: number }).port, "127.0.0.1").pause();
      client.on("error", () => {});
      client.write("GET / HTTP/1.1\r\nHost: x\r\n\r\n");
      closers.push(() => (client.destroy(), server.close()));
    });
  });
}

test("disconnects a client that does not read its response", async () => {
  const { response } = await stalledRequest();
  closeWhenStalled(response, 30);
  response.write(Buffer.alloc(32 * 2 ** 20));
  await new Promise((resolve) => response.on("close", resolve));
  expect(response.writableFinished).toBe(false);
});

test("disconnects a client that stalls a streamed response", async () => {
  const { request, response } = await stalledRequest();
  const endless = (function* () {
    for (;;) yield "x".repeat(32 * 1024);
  })();
  writeResponse(request, response, { status: 200, body: endless }, { gzip: false, headers: {}, onBug: () => {} });
  expect(response.socket?.timeout).toBe(stalledAfterMs);
});
