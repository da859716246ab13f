import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { request, type ServerResponse } from "node:http";
import { constants } from "node:http2";
import type { Writable } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { connect as connectTls } from "node:tls";
import { describe, expect, test } from "vitest";
import { fakeEndpoint } from "../../service/test/fake-service-feed.ts";
import {
  ca,
  echoBackend,
  eventually,
  httpBackend,
  ProxyLab,
  RawClient,
  route,
  sendHttp2,
  service,
  tcpBackend,
} from "./proxy-lab.ts";

const labWithEcho = async (fields = {}, argv: string[] = []) =>
  ProxyLab.start([service("/web", [(await echoBackend()).port], { routes: [route(fields)] })], argv);

/** Writes until the stream has not accepted data for a while, and returns the number of bytes. */
async function fill(stream: Writable, maxBytes: number): Promise<number> {
  const chunk = Buffer.alloc(256 * 1024);
  let bytes = 0;
  while (bytes < maxBytes) {
    bytes += chunk.length;
    if (!stream.write(chunk) && !(await once(stream, "drain", { signal: AbortSignal.timeout(150) }).catch(() => false))) break;
  }
  return bytes;
}

describe("forwarding", () => {
  test("forwards the method, URL, headers and body, and reuses the connection to the instance", async () => {
    const backend = await echoBackend();
    const lab = await ProxyLab.start([service("/web", [backend.port])]);
    const headers = {
      host: "Shop.test:8000",
      "x-a": "1",
      connection: "x-hop, content-length",
      "x-hop": "1",
      proxy: "x",
      te: "gzip",
    };
    expect((await lab.send("/a%2Fb?c=../d", { method: "POST", headers, body: "hello" })).echo).toEqual({
      name: "echo",
      method: "POST",
      url: "/a%2Fb?c=../d",
      body: "hello",
      headers: {
        host: "Shop.test:8000",
        "x-a": "1",
        "content-length": "5",
        "x-forwarded-for": "127.0.0.1",
        "x-forwarded-host": "Shop.test:8000",
        "x-forwarded-port": "8000",
        "x-forwarded-proto": "http",
      },
    });
    await lab.send();
    expect(backend.sockets.size).toBe(1);
  });

  test("keeps forwarding headers only from trusted proxies", async () => {
    const lab = await labWithEcho({ redirectToHttps: false }, ["--trusted_proxies=127.0.0.2/31"]);
    const headers = {
      "x-forwarded-for": "192.0.2.1",
      "x-forwarded-proto": "https",
      x_forwarded_for: "x",
      forwarded: "for=x",
      "x-real-ip": "x",
    };
    const untrusted = (await lab.send("/", { headers })).echo.headers;
    expect(untrusted).toMatchObject({ "x-forwarded-for": "127.0.0.1", "x-forwarded-proto": "http" });
    expect(Object.values(untrusted).join()).not.toMatch(/\bx\b/);
    expect((await lab.send("/", { headers, localAddress: "127.0.0.3" })).echo.headers).toMatchObject({
      "x-forwarded-for": "192.0.2.1, 127.0.0.3",
      "x-forwarded-proto": "https",
      forwarded: "for=x",
    });
  });

  test.for([
    ["GET", "HTTP/1.0 200 OK\n\nuntil close", 200, "until close"],
    [
      "GET",
      "HTTP/1.1 103 Hints\r\n\r\nHTTP/1.1 201 \r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\nA: b\r\n\r\n",
      201,
      "hi",
    ],
    ["HEAD", "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n", 200, ""],
    ["GET", "HTTP/1.1 304 Not Modified\r\nContent-Length: 5\r\n\r\n", 304, ""],
    ["GET", "HTTP/1.1 205 Reset\r\nContent-Length: 0\r\nEtag: a\r\nEtag: b\r\nTrailer: x\r\n__proto__: x\r\n\r\n", 205, ""],
  ] as const)("relays to HTTP/1.1 and HTTP/2 clients: %s %j", async ([method, sent, status, body]) => {
    const backend = await tcpBackend((socket) => socket.once("data", () => socket.end(sent)));
    const lab = await ProxyLab.start([service("/web", [backend.port])]);
    expect(await lab.send("/", { method })).toMatchObject({ status, body });
    expect(await sendHttp2(lab.http2(), { ":method": method })).toMatchObject({ status, body });
  });

  test("does not change non-ASCII bytes in headers", async () => {
    const value = Buffer.from("attachment; filename=voilà").toString("latin1");
    const sent = `HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Disposition: ${value}\r\n\r\n`;
    const lab = await ProxyLab.start([service("/web", [(await tcpBackend((socket) => socket.write(sent, "latin1"))).port])]);
    expect((await lab.open()).headers["content-disposition"]).toBe(value);
  });

  test("does not change the bytes of a binary body with a length", async () => {
    const body = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
    const backend = await httpBackend((_, response) => response.end(body));
    const lab = await ProxyLab.start([service("/web", [backend.port])]);
    for (const stream of [await lab.open(), lab.http2().request({ ":authority": "shop.test" })])
      expect(Buffer.concat(await stream.toArray())).toEqual(body);
  });

  test("serves HTTP/1.0 without a host, absolute URLs, and pipelined requests in order", async () => {
    const lab = await labWithEcho({ host: "*" });
    expect(await lab.raw("GET /old HTTP/1.0\r\n\r\n").closed).toContain('"url":"/old"');
    expect((await lab.send("http://other.test/x")).echo).toMatchObject({ url: "/x", headers: { host: "other.test" } });
    const requests =
      "GET /1 HTTP/1.1\r\nHost: a\r\n\r\nPOST /2 HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhiGET /3 HTTP/1.1\r\nHost: a\r\n";
    expect(await lab.raw(`${requests}Connection: close\r\n\r\n`).closed).toMatch(/"\/1".*"\/2".*"hi".*"\/3"/s);
  });

  test("sends its own response to a client that has closed its side of the connection", async () => {
    const client = (await labWithEcho()).raw();
    client.socket.end("GET / HTTP/1.1\r\nHost: other.test\r\n\r\n");
    expect(await client.closed).toMatch(/^HTTP\/1.1 404.*no_route/s);
  });

  test("lets the instance decide on Expect: 100-continue", async () => {
    const backend = await httpBackend((incoming, response) => {
      if (incoming.url === "/denied") return void response.writeHead(413).end();
      response.writeContinue();
      incoming.pipe(response);
    });
    const lab = await ProxyLab.start([service("/web", [backend.port])]);
    const head = "HTTP/1.1\r\nHost: shop.test\r\nExpect: 100-continue\r\nContent-Length: 4\r\n\r\n";
    expect(await lab.raw(`POST /denied ${head}`).closed).toMatch(/^HTTP\/1.1 413/);
    const client = lab.raw(`POST / ${head}`);
    await client.until("100 Continue");
    client.socket.write("body");
    await client.until("body");
    const stream = lab.http2().request({ ":authority": "shop.test", ":method": "POST", expect: "100-continue" });
    await once(stream, "continue");
    expect(await text(stream.end("body"))).toBe("body");
  });
});

describe("streaming", () => {
  test("streams in both directions concurrently, without changing the data", async () => {
    const lab = await ProxyLab.start([
      service("/web", [(await httpBackend((incoming, response) => incoming.pipe(response))).port]),
    ]);
    const data = randomBytes(4 * 2 ** 20);
    const digest = (bytes: Buffer) => createHash("sha256").update(bytes).digest("hex");
    const outgoing = request({
      host: "127.0.0.1",
      port: lab.proxy.port,
      method: "POST",
      agent: false,
      headers: { host: "shop.test" },
    });
    outgoing.write(data.subarray(0, 10));
    const [response] = await once(outgoing, "response");
    outgoing.end(data.subarray(10));
    expect(digest(await buffer(response))).toBe(digest(data));
    expect(digest(await buffer(lab.http2().request({ ":authority": "shop.test", ":method": "PUT" }).end(data)))).toBe(
      digest(data),
    );
  });

  test.for(["HTTP/1.1", "HTTP/2"])("%s: a side that does not read slows the other side down", async (protocol) => {
    const responses: ServerResponse[] = [];
    const backend = await httpBackend((_, response) => responses.push(response));
    const lab = await ProxyLab.start([service("/web", [backend.port])]);
    const upload =
      protocol === "HTTP/2"
        ? lab.http2().request({ ":authority": "shop.test", ":method": "POST" })
        : lab.raw("POST / HTTP/1.1\r\nHost: shop.test\r\nContent-Length: 999999999\r\n\r\n").socket.pause();
    upload.on("error", () => {});
    await eventually(() => responses.length).toBe(1);
    const limit = 128 * 2 ** 20;
    expect(Math.max(...(await Promise.all([fill(upload, limit), fill(responses[0]!, limit)])))).toBeLessThan(limit / 2);
    upload.destroy();
    responses[0]!.write("x"); // While the proxy is not reading, only a failed write shows that the client has left.
    await eventually(() => lab.metric("proxy_requests_in_flight")).toBe(0);
  });

  test("sends the headers of an event stream immediately, and closes it when the client leaves", async () => {
    const backend = await httpBackend((_, response) =>
      response.writeHead(200, { "content-type": "text/event-stream" }).flushHeaders(),
    );
    const lab = await ProxyLab.start([service("/web", [backend.port])]);
    const response = await lab.open();
    expect((await lab.routes())[0]!.backends).toMatchObject([{ requests: 0, longLivedConnections: 1 }]);
    response.destroy();
    await eventually(() => backend.sockets.size).toBe(0);
  });

  test("a truncated response is an error for the client", async () => {
    const sent = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n";
    const lab = await ProxyLab.start([
      service("/web", [(await tcpBackend((socket) => socket.once("data", () => socket.end(sent)))).port]),
    ]);
    await expect(lab.send()).rejects.toThrow(/aborted|hang up/);
    await expect(sendHttp2(lab.http2())).rejects.toThrow(/INTERNAL_ERROR/);
  });

  test.for([constants.NGHTTP2_CANCEL, constants.NGHTTP2_NO_ERROR])(
    "an HTTP/2 upload that is reset with code %i does not look complete to the instance",
    async (code) => {
      let received = "";
      const backend = await tcpBackend((socket) =>
        socket.on("data", (chunk) => (received += String(chunk))).on("end", () => socket.end()),
      );
      const lab = await ProxyLab.start([service("/web", [backend.port])]);
      // Node's client ends a stream before it resets it, so the frames are written by hand.
      const frame = (type: number, flags: number, stream: number, payload: Buffer) =>
        Buffer.concat([Buffer.from([0, 0, payload.length, type, flags, 0, 0, 0, stream]), payload]);
      const headers = Buffer.from("\x83\x87\x84\x01\x09shop.test", "latin1"); // POST https://shop.test/
      const { socket } = new RawClient(connectTls({ host: "127.0.0.1", port: lab.proxy.httpsPort, ca, ALPNProtocols: ["h2"] }));
      socket.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
      socket.write(
        Buffer.concat([frame(4, 0, 0, Buffer.alloc(0)), frame(1, 4, 1, headers), frame(0, 0, 1, Buffer.from("part"))]),
      );
      await eventually(() => received).toContain("part");
      socket.write(frame(3, 0, 1, Buffer.from([0, 0, 0, code])));
      await eventually(() => backend.sockets.size).toBe(0);
      expect(received).toMatch(/part\r\n$/);
    },
  );
});

describe("upgrades", () => {
  const handshake = "GET /chat HTTP/1.1\r\nHost: shop.test\r\nConnection: keep-alive, Upgrade\r\nUpgrade: websocket\r\n\r\n";

  test("tunnels a WebSocket over HTTP and HTTPS, and keeps it open when its route is removed", async () => {
    const backend = await tcpBackend((socket) =>
      socket.once("data", (head) => {
        if (!String(head).includes("Connection: Upgrade\r\nUpgrade: websocket")) return;
        socket.write("HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: x\r\n\r\nhello ");
        socket.pipe(socket);
      }),
    );
    const lab = await ProxyLab.start([service("/web", [backend.port])]);
    const secure = new RawClient(connectTls({ host: "127.0.0.1", port: lab.proxy.httpsPort, ca }), `${handshake}early `);
    const clients = [lab.raw(`${handshake}early `), secure];
    for (const client of clients)
      await client.until("Sec-WebSocket-Accept: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\nhello early ");
    lab.feed.remove("/web");
    await eventually(async () => (await lab.send()).status).toBe(404);
    for (const client of clients) client.socket.end("late");
    for (const client of clients) expect(await client.closed).toMatch(/early late$/);
    await eventually(() => lab.accessLog().filter(({ status }) => status === 101)).toMatchObject([
      { bytesIn: 10, bytesOut: 16 },
      {},
    ]);
    expect(await lab.metric("proxy_requests_in_flight")).toBe(0);
  });

  test("if the instance declines, the client gets its response and the following bytes are not forwarded", async () => {
    const urls: unknown[] = [];
    const backend = await httpBackend((incoming, response) => response.writeHead(403).end(String(urls.push(incoming.url))));
    const lab = await ProxyLab.start([service("/web", [backend.port], { routes: [route({ path: "/chat" })] })]);
    expect(await lab.raw(`${handshake}GET /private HTTP/1.1\r\nHost: a\r\n\r\n`).closed).toMatch(/^HTTP\/1.1 403/);
    expect(await lab.raw(handshake.replace("/chat", "/")).closed).toContain("no_route");
    expect(urls).toEqual(["/chat"]);
    await eventually(() => lab.metric("proxy_requests_in_flight")).toBe(0);
  });

  test("an upgrade may immediately follow a response on a TLS connection", async () => {
    const backend = await tcpBackend((socket) =>
      socket.on("data", (head) =>
        socket.write(
          head.includes("Upgrade")
            ? "HTTP/1.1 101 OK\r\nUpgrade: websocket\r\n\r\n"
            : "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok",
        ),
      ),
    );
    const lab = await ProxyLab.start([service("/web", [backend.port])]);
    const client = new RawClient(
      connectTls({ host: "127.0.0.1", port: lab.proxy.httpsPort, ca }),
      "GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n",
    );
    client.socket.once("data", () => client.socket.write(handshake));
    await client.until("okHTTP/1.1 101");
  });

  describe.for(["HTTP", "HTTPS"])("an offer of h2c over %s", (scheme) => {
    const head = "HTTP/1.1\r\nHost: shop.test\r\nConnection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AA\r\n";
    const send = (lab: ProxyLab, bytes: string) =>
      scheme === "HTTP" ? lab.raw(bytes) : new RawClient(connectTls({ host: "127.0.0.1", port: lab.proxy.httpsPort, ca }), bytes);

    test.for([
      ["Content-Length: 4\r\n\r\nbo", "dy"],
      ["Transfer-Encoding: chunked\r\n\r\n2\r\nbo\r\n", "2\r\ndy\r\n0\r\n\r\n"],
    ] as const)("is ignored, and the connection keeps serving requests: %j", async ([start, rest]) => {
      const lab = await labWithEcho();
      const client = send(lab, `POST / ${head}${start}`);
      await eventually(() => lab.metric("proxy_requests_in_flight")).toBe(1);
      client.socket.write(rest);
      await client.until('"body":"body"');
      client.socket.write(`GET /second ${head}\r\n`);
      await client.until("/second");
      expect(client.received).not.toMatch(/h2c|http2-settings/);
      const pipelined = `POST / ${head}${start}${rest}GET /last HTTP/1.1\r\nHost: shop.test\r\nConnection: close\r\n\r\n`;
      expect(await send(lab, pipelined).closed).toMatch(/"body":"body".*"\/last"/s);
    });

    test("does not hide an invalid chunk", async () => {
      const client = send(await labWithEcho(), `POST / ${head}Transfer-Encoding: chunked\r\n\r\nzz\r\n`);
      expect(await client.closed).toMatch(/^HTTP\/1.1 400/);
    });
  });
});

describe("route options", () => {
  test("HTTP/2: joins cookies, and keeps each Set-Cookie", async () => {
    const backend = await httpBackend(({ headers }, response) =>
      response.setHeader("set-cookie", ["a=1", "b=2"]).end(`${headers.cookie} ${headers["x-forwarded-proto"]}`),
    );
    const lab = await ProxyLab.start([service("/web", [backend.port])]);
    expect(await sendHttp2(lab.http2(), { cookie: ["a=1", "b=2"] })).toMatchObject({
      body: "a=1; b=2 https",
      headers: { "set-cookie": ["a=1", "b=2"] },
    });
  });

  test("strips a prefix, and rejects paths that could leave it", async () => {
    const lab = await labWithEcho({ path: "/api", stripPrefix: "/api" });
    expect((await lab.send("/api/users?x")).echo).toMatchObject({ url: "/users?x", headers: { "x-forwarded-prefix": "/api" } });
    expect((await lab.send("/api?x")).echo.url).toBe("/?x");
    for (const path of ["/apix", "/api%2Fx"]) expect((await lab.send(path)).reason).toBe("no_route");
    for (const path of ["/api/../admin", "/api/%2e%2E/admin", "/api/..%2fadmin"])
      expect((await lab.send(path)).reason).toBe("ambiguous_path");
    lab.feed.set(service("/site", [(await echoBackend("site")).port]));
    await lab.synced();
    for (const path of ["/api%2Fx", "//api", "/%61pi"]) expect((await lab.send(path)).reason).toBe("ambiguous_path");
    expect((await lab.send("/files/a%2Fb")).echo.name).toBe("site");
  });

  test("redirects to HTTPS except for ACME challenges, and sends HSTS only over HTTPS", async () => {
    const routes = [route({ redirectToHttps: true, hsts: true }), route({ host: "plain.test", hsts: true })];
    const acmeChallenge = async (host: string, token: string) => (token === "known" ? `proof for ${host}` : undefined);
    const lab = await ProxyLab.start([service("/web", [(await echoBackend()).port], { routes })], [], { acmeChallenge });
    expect(await lab.send("/a?b")).toMatchObject({ status: 301, headers: { location: "https://shop.test/a?b" } });
    expect(await lab.send("/", { method: "POST", headers: { host: "shop.test:8000" } })).toMatchObject({
      status: 308,
      headers: { location: `https://shop.test:${lab.proxy.httpsPort}/` },
    });
    expect((await lab.send("/.well-known/acme-challenge/known")).body).toBe("proof for shop.test");
    expect((await lab.send("/.well-known/acme-challenge/own", { headers: { host: "plain.test" } })).echo.name).toBe("echo");
    expect((await sendHttp2(lab.http2())).headers["strict-transport-security"]).toBe("max-age=15768000");
    expect((await lab.send("/", { headers: { host: "plain.test" } })).headers).not.toHaveProperty("strict-transport-security");
  });

  test("a sticky cookie keeps a client on its instance until the instance stops serving", async () => {
    const [a, b] = [await echoBackend("a"), await echoBackend("b")];
    const lab = await ProxyLab.start([service("/web", [a.port, b.port], { routes: [route({ sticky: true })] })]);
    const first = await lab.send();
    const headers = { cookie: `other=1; ${first.headers["set-cookie"]![0]!.split(";")[0]}` };
    expect(await lab.distribution(4, { headers })).toEqual({ a: 4 });
    expect((await lab.send("/", { headers })).headers["set-cookie"]).toBeUndefined();
    lab.feed.setEndpoint("/web", fakeEndpoint("web.0", a.port, { state: "draining" }));
    await lab.synced();
    expect(await lab.send("/", { headers })).toMatchObject({
      echo: { name: "b" },
      headers: { "set-cookie": [expect.stringContaining("HttpOnly")] },
    });
  });
});
