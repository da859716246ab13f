/** Unusual responses of instances, and large uploads. */
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { expect, onTestFinished, test } from "vitest";
import { eventually, httpBackend, ProxyLab, sendHttp2, service, tcpBackend } from "./proxy-lab.ts";

async function responding(response: string) {
  const { port } = await tcpBackend((socket) => socket.once("data", () => socket.end(response)));
  return ProxyLab.start([service("/web", [port])]);
}

test("folded headers, a space before the colon and padded chunk sizes are forwarded in their strict form", async () => {
  const head = "HTTP/1.1 200 OK\r\nA: b;\r\n\t c\r\nD : e\r\nTransfer-Encoding: chunked";
  const lab = await responding(`${head}\r\n\r\n0000000000000002\r\nok\r\n0\r\n\r\n`);
  for (const reply of [await lab.send(), await sendHttp2(lab.http2())])
    expect(reply).toMatchObject({ body: "ok", headers: { a: "b; c", d: "e" } });
});

test("status 999 is forwarded, over HTTP/2 as a server error", async () => {
  const lab = await responding("HTTP/1.1 999 Denied\r\nContent-Length: 2\r\n\r\nno");
  expect(await lab.send()).toMatchObject({ status: 999, body: "no" });
  expect(await sendHttp2(lab.http2())).toMatchObject({ status: 500, body: "no" });
  expect((await lab.admin("/metrics")).body).toMatch(/5xx.* 2\n/);
});

test("early hints are forwarded, except to HTTP/1.0 clients", async () => {
  const hints = "HTTP/1.1 103 Early Hints\r\nLink: </a.css>; rel=preload\r\n\r\n";
  const lab = await responding(`${hints}HTTP/1.1 204 No Content\r\n\r\n`);
  await lab.raw("GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n").until(`${hints}HTTP/1.1 204`);
  expect(await lab.raw("GET / HTTP/1.0\r\nHost: shop.test\r\n\r\n").closed).toMatch(/^HTTP\/1.1 204/);
  const [received] = await once(lab.http2().request({ ":authority": "shop.test" }), "headers");
  expect(received).toMatchObject({ ":status": 103, link: "</a.css>; rel=preload" });
});

test("repeated headers that are not lists are not joined", async () => {
  const lab = await responding("HTTP/1.1 302 Found\r\nLocation: /a\r\nLocation: /b\r\nVary: a\r\nVary: b\r\n\r\n");
  expect((await sendHttp2(lab.http2())).headers).toMatchObject({ location: "/a", vary: "a, b" });
});

test.for(["Content-Length: 2\r\n", ""])(
  "an early response with %j reaches a client that reads only after its upload",
  async (length) => {
    // In the proxy's thread, the instance could not close between a read and a write of the proxy.
    const worker = new Worker(
      `const { parentPort, workerData } = require("worker_threads");
    const server = require("net").createServer((c) => c.on("error", () => {}).once("data", () => c.write(workerData, () => c.destroy())));
    server.listen(0, "127.0.0.1", () => parentPort.postMessage(server.address().port));`,
      { eval: true, workerData: `HTTP/1.1 401 Unauthorized\r\nConnection: close\r\n${length}\r\nno` },
    );
    onTestFinished(() => worker.terminate());
    const lab = await ProxyLab.start([service("/web", await once(worker, "message"))]);
    const body = Buffer.alloc(8e6);
    for (let i = 0; i < 15; i++) {
      const client = lab.raw(`POST / HTTP/1.0\r\nHost: shop.test\r\nContent-Length: ${body.length}\r\n\r\n`);
      client.socket.pause().write(body, () => client.socket.resume());
      expect(await client.closed).toMatch(/^HTTP\/1.1 401.*\r\nno$/s);
    }
  },
);

test("an HTTP/2 upload has a large window, which many uploads share", async () => {
  const waiting = [];
  const { port } = await httpBackend((request, response) => waiting.push(() => request.resume().on("end", () => response.end())));
  const session = (await ProxyLab.start([service("/web", [port])])).http2();
  await eventually(() => Math.min(session.remoteSettings.initialWindowSize, session.state.remoteWindowSize)).toBeGreaterThan(1e6);
  const replies = Array.from({ length: 40 }, () => sendHttp2(session, { ":method": "POST" }, "x".repeat(200_000)));
  await eventually(() => session.remoteSettings.initialWindowSize).toBeLessThan(300_000);
  await eventually(() => waiting.length).toBe(40);
  for (const read of waiting) read();
  expect(new Set((await Promise.all(replies)).map(({ status }) => status))).toEqual(new Set([200]));
  await eventually(() => session.remoteSettings.initialWindowSize).toBeGreaterThan(1e6);
});
