import { connect } from "node:net";
import { brotliCompressSync, deflateSync, gunzipSync, gzipSync } from "node:zlib";
import { Agent, request as httpRequest } from "node:http";
import { afterEach, expect, test, vi } from "vitest";
import { jsonResponse, taken, textResponse } from "./http-response.ts";
import { createHttpApp } from "./create-http-app.ts";
import { type EventStream, openEventStream, sseFrame } from "./event-stream.ts";
import type { HttpApp, HttpAppOptions } from "./http-app.ts";
import { listenHttp } from "./listen-http.ts";
import { originGuard } from "./origin-guard.ts";

const closers: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
});

interface Rig {
  readonly app: HttpApp;
  readonly url: string;
  readonly port: number;
  readonly bugs: unknown[];
}

async function rig(options: Partial<HttpAppOptions> = {}): Promise<Rig> {
  const bugs: unknown[] = [];
  const app = createHttpApp({
    errorPage: (error) => jsonResponse({ message: error.message }, error.status),
    onBug: (error) => void bugs.push(error),
    ...options,
  });
  const { port, close } = await listenHttp({ host: "127.0.0.1", port: 0, listener: app.listener });
  closers.push(() => close(0));
  return { app, port, bugs, url: `http://127.0.0.1:${port}` };
}

/** Unlike fetch, this does not modify headers or bodies. */
function raw(
  port: number,
  path: string,
  headers: Record<string, string> = {},
  method = "GET",
): Promise<{ status: number; headers: Record<string, unknown>; body: Buffer }> {
  return new Promise((resolve, reject) => {
    const agent = new Agent({ keepAlive: false });
    const request = httpRequest({ host: "127.0.0.1", port, path, headers, method, agent }, (response) => {
      const chunks: Buffer[] = [];
      response.on("data", (chunk: Buffer) => chunks.push(chunk));
      response.on("end", () =>
        resolve({ status: response.statusCode ?? 0, headers: response.headers, body: Buffer.concat(chunks) }),
      );
      response.on("error", reject);
    });
    request.on("error", reject);
    request.end();
  });
}

/** Sends raw bytes and returns everything that the server sends back. */
function sent(port: number, bytes: string): Promise<string> {
  return new Promise((resolve, reject) => {
    let answer = "";
    const socket = connect(port, "127.0.0.1", () => socket.write(bytes));
    socket.on("data", (chunk) => (answer += chunk.toString()));
    socket.on("close", () => resolve(answer)).on("error", reject);
  });
}

test("writes each stream event as one HTTP chunk, because some clients treat a chunk as an event", async () => {
  const { app, port } = await rig();
  app.route("GET", "/events", ({ response }) => {
    const stream = openEventStream(response, { contentType: "text/plain", onClose: () => {} });
    for (const event of ["SUBSCRIBED", "HEARTBEAT"]) stream.send(event);
    setImmediate(() => stream.close());
    return taken;
  });
  const answer = await sent(port, "GET /events HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
  expect(answer.split("\r\n\r\n").slice(1).join("|")).toBe("a\r\nSUBSCRIBED\r\n9\r\nHEARTBEAT\r\n0|");
});

test.each([
  ["http://proxied.example:5050/v2/a?b=1", "/v2/a?b=1 proxied.example:5050"],
  ["HTTP://proxied.example/", "/ proxied.example"],
  ["http://proxied.example?b=1", "/?b=1 proxied.example"],
  ["http://name:password@proxied.example/v2", "/v2 proxied.example"],
  ["/v2/a?u=http://x/", "/v2/a?u=http://x/ here"],
])("routes the absolute-form target %s by its path", async (target, seen) => {
  const { app, port } = await rig();
  app.route("GET", "/*", ({ raw: { url, headers } }) => textResponse(200, `${url} ${headers.host}`));
  expect(await sent(port, `GET ${target} HTTP/1.1\r\nHost: here\r\nConnection: close\r\n\r\n`)).toMatch(
    new RegExp(`^HTTP/1.1 200 [^]*\r\n\r\n${seen.replaceAll("?", "\\?")}$`),
  );
});

test("reports an IPv4 client's address as IPv4 on a dual-stack socket", async () => {
  const app = createHttpApp({ errorPage: (error) => textResponse(error.status, error.message) });
  app.route("GET", "/", ({ remoteAddress }) => textResponse(200, remoteAddress));
  const { port, close } = await listenHttp({ host: "::ffff:127.0.0.1", port: 0, listener: app.listener });
  closers.push(() => close(0));
  expect((await raw(port, "/")).body.toString()).toBe("127.0.0.1");
});

test("routes by method and path, with encoded ids, 404, 405 with Allow, and HEAD", async () => {
  const { app, port } = await rig();
  app.route("GET", "/state", () => jsonResponse({ a: 1 }));
  app.route(["PUT", "DELETE"], "/v2/apps/*", ({ params, query, path }) =>
    textResponse(200, `${params["*"]} ${query.get("force")} ${path}`),
  );
  expect((await raw(port, "/state")).body.toString()).toBe('{"a":1}');
  expect((await raw(port, "/v2/apps//a%2Fb/c?force=true", {}, "PUT")).body.toString()).toBe("/a/b/c true /v2/apps//a%2Fb/c");
  expect(await raw(port, "/v2/apps/x", {}, "POST")).toMatchObject({ status: 405, headers: { allow: "PUT, DELETE" } });
  expect(await raw(port, "/nothing")).toMatchObject({ status: 404, headers: { "content-type": "application/json" } });
  expect((await raw(port, "/../etc/passwd")).status).toBe(404);
  const head = await raw(port, "/state", {}, "HEAD");
  expect([head.status, head.headers["content-length"], head.body.length]).toEqual([200, "7", 0]);
  expect((await raw(port, "/state")).headers["date"]).toBeDefined();
});

test("a handler that throws causes a generic 500 and a log entry", async () => {
  const { app, port, bugs } = await rig();
  app.route("GET", "/x", () => {
    throw new Error("secret");
  });
  const answer = await raw(port, "/x");
  expect([answer.status, answer.body.toString().includes("secret"), String(bugs[0])]).toEqual([500, false, "Error: secret"]);
});

test.each([
  ["whole", "x"],
  ["packed", "x".repeat(2_000)],
  ["streamed", ["x"]],
])("a response (%s) with an invalid header causes a 500 and a log entry", async (_name, body) => {
  const { app, port, bugs } = await rig();
  app.route("GET", "/x", () => ({ status: 200, headers: { "X-Name": "→" }, body }));
  app.route("GET", "/y", () => textResponse(200, "alive"));
  expect((await raw(port, "/x", { "Accept-Encoding": "gzip" })).status).toBe(500);
  expect(String(bugs[0])).toContain("ERR_INVALID_CHAR");
  expect((await raw(port, "/y")).body.toString()).toBe("alive");
});

test("an error in the error page or headers closes the connection without crashing the server", async () => {
  let broken = true;
  const fail = (): never => {
    throw new Error("broken");
  };
  const { app, port, bugs } = await rig({ headers: () => (broken ? fail() : {}) });
  app.route("GET", "/x", () => textResponse(200, "alive"));
  await expect(raw(port, "/x")).rejects.toThrow();
  expect(String(bugs[0])).toBe("Error: broken");
  broken = false;
  expect((await raw(port, "/x")).status).toBe(200);
});

test("limits the body size, with or without Content-Length and compression", async () => {
  const { app, url } = await rig({ maxBodyBytes: 1_000 });
  app.route("POST", "/", async (request) => textResponse(200, String((await request.readBody()).length)));
  const post = (body: string | Uint8Array<ArrayBuffer> | ReadableStream, headers: Record<string, string> = {}) =>
    fetch(url, { method: "POST", body, headers, duplex: "half" } as RequestInit);
  const stream = (bytes: number) =>
    new ReadableStream({ start: (controller) => (controller.enqueue(new Uint8Array(bytes)), controller.close()) });
  expect(await (await post("x".repeat(1_000))).text()).toBe("1000");
  expect((await post("x".repeat(1_001))).status).toBe(413);
  expect(await (await post(stream(900))).text()).toBe("900");
  expect((await post(stream(1_001))).status).toBe(413);
  expect(await (await post(gzipSync("y".repeat(999)), { "Content-Encoding": "gzip" })).text()).toBe("999");
  expect((await post(gzipSync("y".repeat(100_000)), { "Content-Encoding": "gzip" })).status).toBe(413);
  expect((await post("no gzip", { "Content-Encoding": "gzip" })).status).toBe(400);
});

test("decodes supported content encodings and rejects others", async () => {
  const { app, url } = await rig();
  app.route("POST", "/", async (request) => textResponse(200, Buffer.from(await request.readBody()).toString()));
  const post = (body: Uint8Array<ArrayBuffer>, encoding: string) =>
    fetch(url, { method: "POST", body, headers: { "Content-Encoding": encoding } });
  for (const [encoding, pack] of [
    ["GZIP", gzipSync],
    ["x-gzip", gzipSync],
    ["deflate", deflateSync],
    ["br", brotliCompressSync],
    ["identity", Buffer.from],
  ] as const)
    expect(await (await post(pack("mesos") as Uint8Array<ArrayBuffer>, encoding)).text(), encoding).toBe("mesos");
  const unknown = await post(gzipSync("x") as Uint8Array<ArrayBuffer>, "lzma");
  expect([unknown.status, await unknown.text()]).toEqual([415, expect.stringContaining("lzma")]);
});

test("compresses whole and streamed bodies of at least 1024 bytes if the client accepts gzip", async () => {
  const { app, port } = await rig();
  const long = "mesos ".repeat(50_000);
  app.route("GET", "/short", () => textResponse(200, "x".repeat(1_023)));
  app.route("GET", "/long", () => textResponse(200, long));
  app.route("GET", "/stream", () => ({ status: 200, body: long.match(/.{1,600}/g) ?? [] }));
  for (const [path, packed] of [
    ["/short", false],
    ["/long", true],
    ["/stream", true],
  ] as const) {
    const { headers, body } = await raw(port, path, { "Accept-Encoding": "deflate, gzip;q=0.5" });
    expect(headers["content-encoding"]).toBe(packed ? "gzip" : undefined);
    expect((packed ? gunzipSync(body) : body).toString()).toBe(path === "/short" ? "x".repeat(1_023) : long);
    for (const refused of ["", "br", "gzip;q=0"])
      expect((await raw(port, path, { "Accept-Encoding": refused })).headers["content-encoding"]).toBeUndefined();
  }
});

test("streams byte bodies unchanged, including across empty slices", async () => {
  const { app, port } = await rig();
  const whole = Uint8Array.from({ length: 200_000 }, (_, i) => (i * 7) % 256);
  function* pieces(): Iterable<Uint8Array> {
    for (let at = 0; at < whole.length; at += 30_000) {
      yield whole.subarray(at, at + 30_000);
      yield new Uint8Array(0);
    }
  }
  app.route("GET", "/", () => ({ status: 200, body: pieces() }));
  const { body } = await raw(port, "/");
  expect(Buffer.compare(body, whole)).toBe(0);
});

test("streamed responses yield to other requests, wait for slow clients and stop on disconnect", async () => {
  const { app, port } = await rig();
  let produced = 0;
  let stopped = 0;
  function* endless(): Iterable<string> {
    try {
      for (;;) {
        produced++;
        yield "x".repeat(10_000);
      }
    } finally {
      stopped++;
    }
  }
  app.route("GET", "/endless", () => ({ status: 200, body: endless() }));
  app.route("GET", "/health", () => ({ status: 200 }));
  const slow = connect(port, "127.0.0.1", () => slow.write("GET /endless HTTP/1.1\r\nHost: x\r\n\r\n"));
  slow.pause();
  await vi.waitFor(() => expect(produced).toBeGreaterThan(10));
  expect((await raw(port, "/health")).status).toBe(200);
  let settled = -1;
  await vi.waitFor(
    () => {
      const before = settled;
      settled = produced;
      expect(produced).toBe(before); // The client is not reading, so the generator has stopped producing.
    },
    { interval: 100 },
  );
  slow.destroy();
  await vi.waitFor(() => expect(stopped).toBe(1));
});

test("aborts a response whose body throws, so that it never looks complete", async () => {
  const { app, port, bugs } = await rig();
  function* broken(): Iterable<string> {
    yield "x".repeat(100_000);
    throw new Error("view broke");
  }
  app.route("GET", "/", () => ({ status: 200, body: broken() }));
  await expect(raw(port, "/")).rejects.toThrow(/aborted|hang up|ECONNRESET/);
  expect(String(bugs[0])).toBe("Error: view broke");
});

test("event streams share frames, send headers immediately and close for slow clients", async () => {
  const { app, port, url } = await rig();
  const streams: EventStream[] = [];
  const closed: string[] = [];
  app.route("GET", "/events", ({ response }) => {
    streams.push(
      openEventStream(response, {
        contentType: "text/event-stream",
        maxWaitingBytes: 100_000,
        maxWaitingFrames: 500,
        onClose: (reason) => closed.push(reason),
      }),
    );
    return taken;
  });
  const reader = (await fetch(`${url}/events`)).body?.getReader();
  await vi.waitFor(() => expect(streams).toHaveLength(1));
  streams[0]?.send(sseFrame("deployment_success", '{"id":1}'));
  expect(new TextDecoder().decode((await reader?.read())?.value)).toBe('event: deployment_success\r\ndata: {"id":1}\r\n\r\n');
  await reader?.cancel();
  await vi.waitFor(() => expect(closed).toEqual(["left"]));
  expect(streams[0]?.send("x")).toBe(false);
  const slow = connect(port, "127.0.0.1", () => slow.write("GET /events HTTP/1.1\r\nHost: x\r\n\r\n"));
  slow.pause();
  slow.on("error", () => {});
  await vi.waitFor(() => expect(streams).toHaveLength(2));
  for (let sent = 0; sent < 10_000 && streams[1]?.isOpen; sent++) {
    streams[1]?.send("y".repeat(10_000));
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect(closed).toEqual(["left", "slow"]);
  slow.destroy();
});

test("the guard rejects unknown hosts, cross-origin writes and cross-site scripts", async () => {
  const guard = originGuard({ hosts: ["localhost", "127.0.0.1"], ports: () => [5050, 8080] });
  const status = (headers: Record<string, string>, method = "GET"): number => guard({ headers, method } as never)?.status ?? 200;
  const host = "localhost:8080";
  expect(status({ host })).toBe(200);
  expect(status({ host }, "POST")).toBe(200);
  expect(status({ host, origin: "http://127.0.0.1:5050" }, "POST")).toBe(200);
  expect(status({})).toBe(200); // Load balancer health checks use HTTP/1.0 without a Host header, which browsers always send.
  expect(status({ host, "sec-fetch-site": "cross-site", "sec-fetch-mode": "navigate" })).toBe(200);
  for (const foreign of ["evil.example", "evil.example:8080", ""]) expect(status({ host: foreign })).toBe(403);
  for (const origin of ["http://evil.example", "null", "http://localhost:3000", "https://localhost:8080"])
    expect(status({ host, origin }, "POST")).toBe(403);
  expect(status({ host, "sec-fetch-site": "cross-site", "sec-fetch-mode": "no-cors" })).toBe(403);
});

test("the guard allows requests through a local tunnel or proxy with a different or default port", () => {
  const guard = originGuard({ hosts: ["localhost", "127.0.0.1"], ports: () => [8080] });
  const isRefused = (headers: Record<string, string>): boolean => guard({ headers, method: "POST" } as never) !== undefined;
  for (const host of ["localhost", "127.0.0.1", "localhost:9999"]) {
    expect(isRefused({ host })).toBe(false);
    expect(isRefused({ host, origin: `http://${host}` })).toBe(false); // The page itself was loaded through the tunnel.
    expect(isRefused({ host, origin: "http://localhost:3000" })).toBe(true);
  }
  expect(isRefused({ host: "evil.example", origin: "http://evil.example" })).toBe(true);
});
