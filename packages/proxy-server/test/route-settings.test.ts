import { randomBytes } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { createBrotliDecompress, createGunzip } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { closedPort, echoBackend, eventually, httpBackend, listener, ProxyLab, route, sendHttp2, service } from "./proxy-lab.ts";

async function start(fields, { handler, argv = [], others = [], extension } = {}) {
  const { port } = await (handler ? httpBackend(handler) : echoBackend());
  return ProxyLab.start([service("/web", [port], { routes: [fields].flat().map(route) }), ...others], argv, extension);
}

const other = { localAddress: "127.0.0.2" };

test("no spelling of a path bypasses its allow list", async () => {
  const lab = await start([{}, { path: "/admin", allow: ["127.0.0.2/32"] }]);
  const statuses = [];
  for (const path of ["/admin/x", "/ADMIN", "/%41dmin", "//admin", "/admin;x", "/About"])
    statuses.push((await lab.send(path)).status);
  expect(statuses).toEqual([403, 400, 400, 400, 400, 200]);
  expect((await lab.send("/admin/X", other)).status).toBe(200);
});

test("an access rule also covers the paths of its app that continue its last segment", async () => {
  const lab = await start([
    {},
    { path: "/Admin", allow: ["127.0.0.2"] },
    { path: "/admin-help" },
    { path: "/a", allow: [] },
    { path: "/a/b", allow: ["127.0.0.1"] },
  ]);
  const statuses = [];
  for (const path of ["/Admin.php", "/admin", "/%41dmin.json", "/admin-help", "/shop", "/a/b", "/a/bc"])
    statuses.push((await lab.send(path)).status);
  expect(statuses).toEqual([403, 403, 403, 200, 200, 200, 400]);
  expect((await lab.send("/Admin.php", other)).status).toBe(200);
});

test("a service with an access rule gets no traffic from an open service with the same route", async () => {
  const lab = await start({ allow: [] }, { others: [service("/open", [(await echoBackend("open")).port])] });
  expect(await lab.distribution(4)).toEqual({ open: 4 });
});

test("an allow list applies to UDP", async () => {
  const [instance, denied, allowed] = await Promise.all(
    [1, 1, 2].map(async (n) => {
      const socket = createSocket("udp4");
      onTestFinished(() => void socket.close());
      await once(socket.bind(0, `127.0.0.${n}`), "listening");
      return socket;
    }),
  );
  const [port, received] = [await closedPort(), []];
  instance.on("message", (message) => received.push(String(message)));
  await ProxyLab.start([
    service("/dns", [instance.address().port], { extendedListeners: [listener(port, { mode: "udp", allow: ["127.0.0.2"] })] }),
  ]);
  await eventually(() => (denied.send("denied", port), allowed.send("allowed", port), received.length)).toBeGreaterThan(3);
  expect(new Set(received)).toEqual(new Set(["allowed"]));
});

test("a password is requested only after the redirect to HTTPS, and the body waits for its check", async () => {
  const extension = { checkPassword: async (_, authorization) => authorization || "rejected" };
  const lab = await start({ basicAuth: { secret: "users", realm: "Shop" }, redirectToHttps: true }, { extension });
  const session = lab.http2();
  expect((await lab.send()).status).toBe(301);
  expect((await sendHttp2(session)).headers["www-authenticate"]).toContain('Basic realm="Shop"');
  expect((await sendHttp2(session, { authorization: "unavailable" })).status).toBe(503);
  expect((await sendHttp2(session, { authorization: "accepted", ":method": "POST" }, "order")).echo.body).toBe("order");
});

test("forward authentication decides, and only it sets the identity", async () => {
  const asked = [];
  const authApp = () =>
    httpBackend(({ method, url, headers }, response) => {
      asked.push({ method, url, ...headers });
      if (headers.cookie === "ann") response.writeHead(200, { "Remote-User": "ann", "Set-Cookie": "renewed" }).end();
      else
        response
          .writeHead(302, { Location: "https://login.test/" })
          .end(headers.cookie === "large" ? Buffer.alloc(1e6) : "log in");
    });
  const first = await authApp();
  const forwardAuth = { app: "/auth", path: "/verify?a=b", copyHeaders: ["Remote-User", "Remote-Groups", "X-Forwarded-User"] };
  const argv = ["--trusted_proxies=127.0.0.1", "--instance_timeout=50ms"];
  const lab = await start({ forwardAuth }, { argv, others: [service("/auth", [first.port], { routes: [] })] });
  const forged = {
    remote_groups: "root",
    "remote-user": "root",
    "x-forwarded-user": "root",
    "x-forwarded-uri": "/public",
    "x-forwarded-host": "public.test",
    "x-original-url": "/public",
    "x-forwarded-for": "10.0.0.1, 192.0.2.1",
  };
  const reply = await lab.send("/orders?x=1", { method: "POST", body: "order", headers: { ...forged, cookie: "ann" } });
  expect(reply).toMatchObject({
    headers: { "set-cookie": ["renewed"] },
    echo: { body: "order", headers: { "remote-user": "ann" } },
  });
  expect(reply.body).not.toContain("root");
  expect(asked).toMatchObject([
    {
      method: "GET",
      url: "/verify?a=b",
      "x-forwarded-method": "POST",
      "x-forwarded-uri": "/orders?x=1",
      "x-forwarded-for": "192.0.2.1",
    },
  ]);
  expect(JSON.stringify(asked)).not.toContain("public");
  expect(await sendHttp2(lab.http2())).toMatchObject({
    status: 302,
    body: "log in",
    headers: { location: "https://login.test/" },
  });
  expect((await lab.send("/", { headers: { cookie: "large" } })).reason).toBe("auth_unavailable");

  const statusOfAnn = async () => (await lab.send("/", { headers: { cookie: "ann" } })).status;
  first.kill();
  expect(await statusOfAnn()).toBe(503);
  lab.feed.set(service("/auth", [(await authApp()).port], { routes: [] }));
  await eventually(statusOfAnn).toBe(200);
  lab.feed.remove("/auth");
  await eventually(statusOfAnn).toBe(503);
});

test("another host is redirected in one step", async () => {
  const lab = await start({ redirectToHost: "www.shop.test", redirectToHttps: true });
  const headers = { location: "https://www.shop.test/a?b" };
  expect(await lab.send("/a?b")).toMatchObject({ status: 301, headers });
  expect(await sendHttp2(lab.http2(), { ":path": "/a?b", ":method": "POST" }, "x")).toMatchObject({ status: 308, headers });
});

test("with a stripped prefix, browsers get the trailing slash, and redirects stay below the prefix", async () => {
  const handler = ({ headers }, response) =>
    response.writeHead(303, { Location: headers.to ?? `http://${headers.host}/own` }).end();
  const lab = await start({ path: "/app", stripPrefix: "/app", hostHeader: "inner" }, { handler });
  const locationFor = async (headers) => (await lab.send("/app?q", { headers })).headers.location;
  expect(await locationFor({ accept: "text/html,*/*" })).toBe("/app/?q");
  expect(await locationFor({})).toBe("http://shop.test/app/own");
  expect(await locationFor({ to: "/apple?next=/" })).toBe("/app/apple?next=/");
  expect(await locationFor({ to: "https://shop.test" })).toBe("https://shop.test/app/");
  for (const to of ["/app/login", "/app?x", "login", "//other.test/", "https://other.test/"])
    expect(await locationFor({ to })).toBe(to);
});

test("a redirect to another service on the same host gets no prefix", async () => {
  const handler = ({ headers }, response) => response.writeHead(303, { Location: headers.to }).end();
  const lab = await start({ path: "/api", stripPrefix: "/api" }, { handler, others: [service("/front", [])] });
  for (const to of ["/", "http://shop.test/account?welcome"])
    expect((await lab.send("/api/login", { headers: { to } })).headers.location).toBe(to);
});

test.each([
  [undefined, "/docs/", "/api/docs/"],
  [true, "/login", "/api/login"],
  [false, "/docs/", "/docs/"],
])("with rewriteLocation %s and another service at /, %s becomes %s", async (rewriteLocation, to, expected) => {
  const handler = (_, response) => response.writeHead(301, { Location: to }).end();
  const lab = await start({ path: "/api", stripPrefix: "/api", rewriteLocation }, { handler, others: [service("/front", [])] });
  expect((await lab.send("/api/docs")).headers.location).toBe(expected);
});

test("a route's timeout replaces the proxy's", async () => {
  const responses = {};
  const handler = ({ url }, response) => (responses[url] = response);
  const lab = await start([{}, { path: "/poll", timeoutSeconds: 600 }], { handler, argv: ["--stall_timeout=100ms"] });
  const poll = lab.send("/poll");
  await eventually(() => responses["/poll"]).toBeDefined();
  expect((await lab.send()).status).toBe(504);
  responses["/poll"].end("event");
  expect((await poll).body).toBe("event");
});

test("the body limit applies with and without a length", async () => {
  const lab = await start({ maxBodyMiB: 1 });
  for (const [bytes, status] of [
    [2 ** 20, 200],
    [2 ** 20 + 1, 413],
  ]) {
    const body = "x".repeat(bytes);
    for (const headers of [{}, { "transfer-encoding": "chunked" }])
      expect((await lab.send("/", { method: "PUT", body, headers })).status).toBe(status);
    expect((await sendHttp2(lab.http2(), { ":method": "POST" }, body)).status).toBe(status);
  }
});

test("each client has a rate limit, and every response has the route's headers", async () => {
  const handler = (_, response) => response.writeHead(200, { Server: "app", "x-frame-options": "no" }).end();
  const responseHeaders = { server: "", "X-Frame-Options": "DENY", "Content-Length": "9", "Bad Name": "x" };
  const lab = await start({ rateLimit: { requests: 2, perSeconds: 3600 }, responseHeaders }, { handler });
  const replies = [await lab.send(), await lab.send(), await lab.send(), await lab.send("/", other)];
  expect(replies.map(({ status }) => status)).toEqual([200, 200, 429, 200]);
  expect(Number(replies[2].headers["retry-after"])).toBeGreaterThan(1_700);
  for (const { headers } of replies) expect([headers.server, headers["x-frame-options"]]).toEqual([undefined, "DENY"]);
});

test("maintenance shows a page, except to the listed clients", async () => {
  const lab = await start([{ maintenance: { html: "<p>维护", except: ["127.0.0.2"] } }, { path: "/plain", maintenance: true }]);
  expect(await lab.send()).toMatchObject({
    status: 503,
    body: "<p>维护",
    headers: { "content-type": "text/html; charset=utf-8" },
  });
  expect((await lab.send("/", other)).status).toBe(200);
  expect((await lab.send("/plain", other)).body).toContain("Down for maintenance");
});

test.for([
  ["br", "gzip, br", createBrotliDecompress],
  ["gzip", "br;q=0, gzip", createGunzip],
])("%s compresses text, and does not hold back a stream", async ([encoding, accepted, decoder]) => {
  const page = randomBytes(500_000).toString("hex");
  const handler = ({ url, headers }, response) => {
    response.setHeader("Content-Type", "text/html").setHeader("ETag", '"1"');
    if (headers.set) response.setHeader(...headers.set.split("="));
    if (url === "/stream") response.write("first");
    else response.end(url === "/small" ? "x" : page);
  };
  const lab = await start({ compress: true }, { handler });
  const open = (path, more) => lab.open(path, { headers: { "accept-encoding": accepted, ...more } });
  const response = await open("/");
  expect(response.headers).toMatchObject({ "content-encoding": encoding, etag: 'W/"1"', vary: "Accept-Encoding" });
  const stream = lab.http2().request({ ":authority": "shop.test", "accept-encoding": accepted });
  for (const body of [response, stream]) expect((await text(body.pipe(decoder()))) === page).toBe(true);
  // Cancelled responses free their compressors.
  for (let i = 0; i < 70; i++) {
    const streamed = await open("/stream");
    expect(String(await once(streamed.pipe(decoder()), "data"))).toBe("first");
    streamed.destroy();
  }
  const unsuited = [
    "content-type=image/png",
    "content-type=text/event-stream",
    "cache-control=no-transform",
    "content-encoding=zstd",
  ];
  for (const one of [lab.open(), open("/small"), ...unsuited.map((set) => open("/", { set }))])
    expect((await one).headers.etag).toBe('"1"');
});
