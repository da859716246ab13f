import { connect as connectHttp2 } from "node:http2";
import { connect } from "node:net";
import { connect as connectTls } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import {
  ca,
  closedPort,
  echoBackend,
  eventually,
  httpBackend,
  listener,
  ProxyLab,
  route,
  sendHttp2,
  service,
} from "./proxy-lab.ts";

const trusted = "--trusted_proxies=127.0.0.1,10.0.0.0/8";
const start = async (argv, fields = {}) => ProxyLab.start([service("/web", [(await echoBackend()).port], fields)], argv);
const from = (address: string) => ({ headers: { "x-forwarded-for": address } });
const get = "GET / HTTP/1.0\r\nHost: shop.test\r\nX-Forwarded-For: 192.0.2.66\r\n\r\n";
const v1 = (address: string) => `PROXY TCP4 ${address} 192.0.2.200 5000 81\r\n`;
const v2 = (hex: string) => Buffer.from(`0d0a0d0a000d0a515549540a${hex}`, "hex").toString("latin1");

test("X-Forwarded-Port is the port that the client used", async () => {
  const lab = await start([trusted]);
  const portFor = async (headers) => (await lab.send("/", { headers })).echo.headers["x-forwarded-port"];
  expect([await portFor({ host: "shop.test" }), await portFor({ host: "shop.test:9080" })]).toEqual(["80", "9080"]);
  expect(await portFor({ "x-forwarded-proto": "https" })).toBe("443");
  expect(await portFor({ "x-forwarded-for": "192.0.2.1" })).toBe("80");
  expect(await portFor({ "x-forwarded-proto": "https", host: "shop.test:8443" })).toBe("8443");
  expect(await portFor({ "x-forwarded-host": "shop.test:81" })).toBe("81");
  expect(await portFor({ "x-forwarded-port": "82" })).toBe("82");
});

test("the client is the last address that is not a trusted proxy", async () => {
  const lab = await start([trusted], { routes: [route({ allow: ["192.0.2.1", "2001:db8::/32", "127.0.0.1"] })] });
  for (const chain of [
    "192.0.2.1, 10.0.0.1",
    "192.0.2.1, 192.0.2.2:80",
    "[2001:DB8:0::1]:80",
    "192.0.2.1, x",
    "::ffff:192.0.2.1",
  ])
    await lab.send("/", from(chain));
  await lab.send("/", { ...from("192.0.2.1"), localAddress: "127.0.0.2" });
  await eventually(() => lab.accessLog().map(({ client, status }) => `${client} ${status}`)).toEqual([
    "192.0.2.1 200",
    "192.0.2.2 403",
    "2001:db8::1 200",
    "unknown 403",
    "192.0.2.1 200",
    "127.0.0.2 403",
  ]);
  const { echo } = await lab.send("/", { headers: { "x-forwarded-for": "192.0.2.1", "x-real-ip": "10.0.0.1" } });
  expect(echo.headers["x-real-ip"]).toBe("192.0.2.1");
});

test("each user of a balancer has its own limit, which an IPv6 network shares", async () => {
  const { port } = await httpBackend((_, response) => response.flushHeaders());
  const lab = await ProxyLab.start([service("/web", [port])], [trusted, "--max_connections_per_client=1"]);
  const responses = [];
  for (const address of ["192.0.2.1", "192.0.2.2", "192.0.2.1", "2001:db8::1", "2001:db8::9:0:0:2", "2001:db8:0:1::1"])
    responses.push(await lab.open("/", from(address)));
  expect(responses.map(({ statusCode }) => statusCode)).toEqual([200, 200, 429, 200, 429, 200]);
  responses[0].destroy();
  await eventually(async () => (await lab.open("/", from("192.0.2.1"))).statusCode).toBe(200);
});

test("cancellations do not close the HTTP/2 connection of a trusted proxy", async () => {
  const { port } = await httpBackend(({ url }, response) => url === "/" && response.end());
  const session = (await ProxyLab.start([service("/web", [port])], [trusted])).http2();
  for (let round = 0; round < 5; round++) {
    const streams = Array.from({ length: 60 }, () =>
      session
        .request({ ":authority": "shop.test", ":path": "/slow" })
        .on("error", () => {})
        .resume(),
    );
    expect((await sendHttp2(session)).status).toBe(200);
    for (const stream of streams) stream.close(8);
  }
});

test("the PROXY protocol names the client on HTTP, HTTPS and TCP ports", async () => {
  const port = await closedPort();
  const lab = await start(["--proxy_protocol=127.0.0.1", trusted], { listeners: [listener(port, { allow: ["192.0.2.1"] })] });
  for (const [header, address] of [
    [v1("192.0.2.1"), "192.0.2.1"],
    [v2("2111000fc0000202c00002c813880051040000"), "192.0.2.2"],
    [v2(`21210024${"20010db8000000000000000000000001".repeat(2)}13880051`), "2001:db8::1"],
  ])
    expect(await lab.raw(header + get).closed).toMatch(new RegExp(`"x-forwarded-for":"${address}".*"x-forwarded-port":"81"`));
  for (const check of [v2("20000000"), "PROXY UNKNOWN\r\n"]) expect(await lab.raw(check + get).closed).toContain("200 OK");

  const socket = connect(lab.proxy.httpsPort, "127.0.0.1");
  await new Promise((resolve) => socket.write(v1("192.0.2.3"), resolve));
  const session = connectHttp2("https://shop.test", {
    createConnection: () => connectTls({ socket, ca, servername: "shop.test", ALPNProtocols: ["h2"] }),
  });
  onTestFinished(() => session.destroy());
  expect((await sendHttp2(session)).echo.headers["x-forwarded-for"]).toBe("192.0.2.3");

  await eventually(() => lab.raw(v1("192.0.2.1") + get, port).closed).toContain("200 OK");
  expect(await lab.raw(v1("192.0.2.2") + get, port).closed).toBe("");
});

test("only the listed addresses can use the PROXY protocol, and they must", async () => {
  const lab = await start(["--proxy_protocol=127.0.0.1", "--header_timeout=500ms"]);
  const direct = (text: string) => lab.raw(text, undefined, { localAddress: "127.0.0.2" }).closed;
  expect(await direct(get)).toContain('"x-forwarded-for":"127.0.0.2"');
  expect(await direct(v1("192.0.2.1") + get)).toContain("400");
  for (const text of [get, v1("x") + get, `PROXY ${"x".repeat(200)}`, v2("21110001ff") + get, v2("31110000") + get, "PRO"])
    expect(await lab.raw(text).closed).toBe("");
  expect(lab.logged.join("\n")).toContain("--proxy_protocol");
});

test("a trusted address may have an IPv6 zone", async () => {
  expect((await (await start(["--trusted_proxies=fe80::1%lo"])).send()).status).toBe(200);
});

test.for(["", v1("192.0.2.1")])("a large upload that arrives together with %j and its headers stays intact", async (header) => {
  const lab = await start(header ? ["--proxy_protocol=127.0.0.1"] : []);
  const body = Array.from({ length: 100_000 }, (_, i) => i).join();
  const request = `POST / HTTP/1.0\r\nHost: shop.test\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
  expect((await lab.raw(header + request).closed).includes(body)).toBe(true);
});
