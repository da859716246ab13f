/** Each test ends by checking that the proxy still serves another route, and that it has leaked no request. */
import { once } from "node:events";
import type { Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { describe, expect, test } from "vitest";
import { maxCancelledStreams, maxConcurrentStreams } from "../src/http/http2-server.ts";
import { ca, echoBackend, eventually, ProxyLab, RawClient, route, sendHttp2, service, tcpBackend } from "./proxy-lab.ts";

/** `shop.test` goes to a backend that calls `onRequest`, and `good.test` to one that works. */
async function start(argv: string[] = [], onRequest: (socket: Socket) => unknown = () => {}) {
  const seen = { bytes: "" };
  const backend = await tcpBackend((socket) => {
    socket.on("data", (chunk) => (seen.bytes += String(chunk))).once("data", () => onRequest(socket));
    socket.on("end", () => socket.destroy());
  });
  const good = service("/good", [(await echoBackend()).port], { routes: [route({ host: "good.test" })] });
  const lab = await ProxyLab.start([service("/web", [backend.port]), good], argv);
  // Polled, because some tests have timeouts so short that a busy machine can miss them.
  const servesOthers = () =>
    eventually(async () => (await lab.send("/", { headers: { host: "good.test" }, localAddress: "127.0.0.2" })).status).toBe(200);
  const isUnaffected = async (): Promise<void> => {
    await servesOthers();
    await eventually(async () => [await lab.metric("proxy_requests_in_flight"), backend.sockets.size]).toEqual([0, 0]);
  };
  return { lab, seen, backend, servesOthers, isUnaffected };
}

const post = "POST / HTTP/1.1\r\nHost: shop.test\r\n";
const get = "GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n";

describe("clients", () => {
  test("an invalid or ambiguous request is rejected, its connection is closed, and nothing reaches the instance", async () => {
    const { lab, seen, isUnaffected } = await start();
    const rejected = {
      [`${post}Content-Length: 4\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n${get}`]: 400,
      [`${post}Content-Length: 0\r\nContent-Length: 35\r\n\r\n${get}`]: 400,
      [`${post}Content-Length: +1\r\n\r\nx`]: 400,
      [`${post}Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n${get}`]: 400,
      [`${post}Transfer-Encoding : chunked\r\n\r\n0\r\n\r\n`]: 400,
      [`${post}A: b\r\n Transfer-Encoding: chunked\r\n\r\n`]: 400,
      [`${post}A: b\nContent-Length: 5\r\n\r\n`]: 400,
      [`${post}Host: good.test\r\n\r\n`]: 400,
      "POST / HTTP/1.0\r\nHost: shop.test\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n": 400,
      "GET / HTTP/1.1\r\n\r\n": 400,
      "GET / HTTP/1.1\r\nHost: shop.test@good.test\r\n\r\n": 400,
      "\x16\x03\x01 not HTTP": 400,
      [`${post}A: ${"x".repeat(33_000)}`]: 431,
      [`${post}${"A: b\r\n".repeat(2_500)}Content-Length: 1\r\n\r\nx`]: 431,
    };
    for (const [sent, status] of Object.entries(rejected))
      expect(await lab.raw(sent).closed, sent.slice(0, 120)).toMatch(
        new RegExp(`^HTTP/1.1 ${status} .*Mesolite-Proxy-Error`, "s"),
      );
    expect(await lab.raw("CONNECT shop.test:80 HTTP/1.1\r\nHost: shop.test\r\n\r\n").closed).toBe("");
    expect(seen.bytes).toBe("");
    await isUnaffected();
  });

  test("an invalid chunk ends the request, and the instance does not see a complete body", async () => {
    const { lab, seen, isUnaffected } = await start();
    const client = lab.raw(`${post}Transfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n`);
    await eventually(() => seen.bytes).toContain("hi");
    client.socket.write("zz\r\n");
    expect(await client.closed).toMatch(/^HTTP\/1.1 400/);
    await isUnaffected();
    expect(seen.bytes).toMatch(/hi\r\n$/);
  });

  test("slow headers, silent connections and stalled handshakes time out", async () => {
    const { lab, isUnaffected } = await start(["--header_timeout=1secs"]);
    const slow = lab.raw(post);
    const drip = setInterval(() => slow.socket.write("A: b\r\n"), 20);
    const tls = (protocol: string, bytes: string) =>
      new RawClient(connectTls({ host: "127.0.0.1", port: lab.proxy.httpsPort, ca, ALPNProtocols: [protocol] }), bytes);
    const others = [
      lab.raw(),
      lab.raw("\x16\x03", lab.proxy.httpsPort),
      tls("http/1.1", post),
      tls("h2", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
    ];
    await Promise.all([slow, ...others].map((client) => client.closed));
    clearInterval(drip);
    await eventually(() => lab.accessLog()).toContainEqual(expect.objectContaining({ status: 408, reason: "client_timeout" }));
    await eventually(() => lab.metric("proxy_connections")).toBe(0);
    await isUnaffected();
  });

  test("idle keep-alive connections are closed", async () => {
    const { lab } = await start(["--keep_alive_timeout=500ms"]);
    const session = lab.http2();
    const sessionClosed = once(session, "close");
    expect((await sendHttp2(session, { ":authority": "good.test" })).status).toBe(200);
    expect(await lab.raw(get.replace("shop", "good")).closed).toMatch(/^HTTP\/1.1 200/);
    await sessionClosed;
  });

  test("a client that stops sending its body, or stops reading the response, is disconnected", async () => {
    const flood = (socket: Socket): void => {
      const write = (): void => void socket.write(Buffer.alloc(2 ** 20), (error) => error ?? write());
      if (socket.bytesRead > 0 && seen.bytes.includes("GET")) socket.write("HTTP/1.1 200 OK\r\n\r\n", write);
    };
    const { lab, seen, isUnaffected } = await start(["--stall_timeout=700ms"], flood);
    expect(await lab.raw(`${post}Content-Length: 10\r\n\r\nhalf`).closed).toMatch(/^HTTP\/1.1 408/);
    lab.raw(get).socket.pause();
    lab
      .http2()
      .request({ ":authority": "shop.test" })
      .on("error", () => {});
    await eventually(() => lab.accessLog().map(({ reason }) => reason)).toEqual(Array(3).fill("client_timeout"));
    await isUnaffected();
  });

  test("a client that vanishes cancels its requests, including pipelined ones", async () => {
    const { lab, seen, isUnaffected } = await start();
    const client = lab.raw(get.repeat(10));
    await eventually(() => seen.bytes).toContain("GET");
    client.socket.resetAndDestroy();
    await eventually(() => lab.accessLog()).toMatchObject([{ status: 499, reason: "client_closed" }]);
    await lab.raw(get.repeat(100)).closed;
    await isUnaffected();
  });

  test("an unknown expectation is ignored, and an upgrade that is pipelined behind it closes the connection", async () => {
    const { lab, isUnaffected } = await start();
    const request = "GET / HTTP/1.1\r\nHost: good.test\r\n";
    await lab.raw(`${request}Expect: x\r\n\r\n${request}Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n`).closed;
    expect((await lab.send("/", { headers: { host: "good.test", expect: "x" } })).status).toBe(200);
    await isUnaffected();
  });

  test("one address cannot take all connections, and the total is limited", async () => {
    const { lab, servesOthers } = await start(["--max_connections=4", "--max_connections_per_client=2"]);
    const open = async (localAddress: string, total: number): Promise<void> => {
      for (let i = 0; i < 2; i++) lab.raw("", lab.proxy.port, { localAddress });
      await eventually(() => lab.metric("proxy_connections")).toBe(total);
    };
    await open("127.0.0.1", 2);
    await lab.raw().closed;
    await servesOthers();
    await eventually(() => lab.metric("proxy_connections")).toBe(2);
    await open("127.0.0.3", 4);
    await lab.raw("", lab.proxy.port, { localAddress: "127.0.0.4" }).closed;
    expect(await lab.metric("proxy_rejected_connections_total")).toBe(2);
    expect(lab.logged.join()).toMatch(/--max_connections_per_client=2.*--max_connections=4/);
  });

  test("HTTP/2: the streams of a client are limited, and a flood of cancellations closes its connection", async () => {
    const { lab, servesOthers, isUnaffected } = await start(["--max_connections_per_client=5"]);
    const session = lab.http2();
    expect((await once(session, "remoteSettings"))[0].maxConcurrentStreams).toBe(maxConcurrentStreams);
    const open = () => session.request({ ":authority": "shop.test" }).on("error", () => {});
    const streams = Array.from({ length: 5 }, open);
    expect(await sendHttp2(session)).toMatchObject({ status: 429, reason: "client_limit" });
    await servesOthers();
    for (const stream of streams) stream.close(8);
    for (let i = 0; i < 2 * maxCancelledStreams && !session.closed && !session.destroyed; i++) {
      const stream = open();
      await new Promise((resolve) => session.ping(resolve));
      stream.close(8);
    }
    await eventually(() => lab.logged.join()).toContain(`cancelled more than ${maxCancelledStreams} requests`);
    await isUnaffected();
  });

  test("HTTP/2: a host that contradicts the authority, and a tunnel request, are rejected", async () => {
    const { lab, seen, isUnaffected } = await start();
    expect((await sendHttp2(lab.http2(), { host: "good.test" })).status).toBe(400);
    expect((await sendHttp2(lab.http2(), { ":method": "CONNECT" })).status).toBe(400);
    expect(seen.bytes).toBe("");
    await isUnaffected();
  });
});

describe("instances", () => {
  test.for([
    "SSH-2.0-OpenSSH\r\n",
    "HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 99\r\n\r\n",
    "HTTP/1.1 101 Switching\r\nUpgrade: x\r\n\r\n",
    `HTTP/1.1 200 OK\r\nA: ${"x".repeat(70_000)}`,
  ])("an invalid response is a 502 (%#)", async (sent) => {
    const { lab, isUnaffected } = await start([], (socket) => socket.write(sent));
    expect(await lab.send()).toMatchObject({ status: 502, reason: "invalid_response" });
    await isUnaffected();
  });

  test("bytes after a response never reach the next client", async () => {
    const response = (body: string) => `HTTP/1.1 200 OK\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
    const { lab, isUnaffected } = await start([], (socket) => socket.write(response("first") + response("extra")));
    expect([(await lab.send()).body, (await lab.send()).body]).toEqual(["first", "first"]);
    await isUnaffected();
  });

  test("an instance that stalls causes a 504, or an aborted response if it has started one", async () => {
    let count = 0;
    const { lab, isUnaffected } = await start(
      ["--stall_timeout=700ms"],
      (socket) => count++ && socket.write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf"),
    );
    expect(await lab.send()).toMatchObject({ status: 504, reason: "instance_timeout" });
    await expect(lab.send()).rejects.toThrow("aborted");
    await isUnaffected();
  });

  test("a stalled service can use only half of the requests in flight", async () => {
    const { lab, backend, servesOthers } = await start(["--max_connections=6"]);
    for (let i = 0; i < 3; i++) lab.raw(get);
    await eventually(() => backend.sockets.size).toBe(3);
    expect(await lab.send()).toMatchObject({ status: 503, reason: "overloaded" });
    await servesOthers();
  });
});
