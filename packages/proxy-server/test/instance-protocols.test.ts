/** gRPC, HTTP/2 and TLS between the proxy and instances. */
import { once } from "node:events";
import { constants, createSecureServer, createServer } from "node:http2";
import { text } from "node:stream/consumers";
import { Client, credentials, Metadata, Server, ServerCredentials, status } from "@grpc/grpc-js";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  ca,
  certificate,
  echoBackend,
  eventually,
  httpBackend,
  listen,
  ProxyLab,
  route,
  sendHttp2,
  service,
} from "./proxy-lab.ts";

const start = (ports, fields) =>
  ProxyLab.start([service("/web", ports, { routes: [route(fields)] })], ["--instance_timeout=300ms"]);
const encode = (message: string) => Buffer.from(message);
const inFlight = async (lab) => (await lab.routes())[0].backends[0].requests;

async function http2Lab(onStream, settings = {}) {
  const backend = await listen(
    createServer({ settings }).on("stream", (stream, headers) =>
      onStream(
        stream.on("error", () => {}),
        headers,
      ),
    ),
  );
  return { backend, lab: await start([backend.port], { protocol: "h2c" }) };
}

async function grpcServer(handler) {
  const server = new Server();
  server.register("/shop.Chat/Talk", handler, encode, String, "bidi");
  onTestFinished(() => server.forceShutdown());
  return new Promise((resolve) =>
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (_, port) => resolve(port)),
  );
}

function grpcClient({ proxy }, isTls, host = "shop.test") {
  const security = isTls ? credentials.createSsl(Buffer.from(ca)) : credentials.createInsecure();
  const options = { "grpc.default_authority": host, "grpc.ssl_target_name_override": host, "grpc.enable_http_proxy": 0 };
  const client = new Client(`127.0.0.1:${isTls ? proxy.httpsPort : proxy.port}`, security, options);
  onTestFinished(() => client.close());
  return (method = "Talk") => {
    const call = client.makeBidiStreamRequest(`/shop.Chat/${method}`, encode, String).on("error", () => {});
    return Object.assign(call, { result: new Promise((resolve) => call.on("status", resolve)) });
  };
}

// Node.js warns once in each process, so this test comes first.
test("a request to an HTTP/2 instance causes no deprecation warning", async () => {
  const warnings = vi.spyOn(process, "emitWarning");
  onTestFinished(() => warnings.mockRestore());
  const { lab } = await http2Lab((stream) => (stream.respond(), stream.end("ok")));
  expect((await lab.send("/")).body).toBe("ok");
  expect(warnings.mock.calls).toEqual([]);
});

test.for([true, false])("a gRPC client streams in both directions by host name (TLS: %s)", async (isTls) => {
  const trailers = new Metadata();
  trailers.set("sum-bin", Buffer.from([0, 255]));
  const named = (name) =>
    grpcServer((call) => call.on("data", (message) => call.write(name + message)).on("end", () => call.end(trailers)));
  const lab = await start([await named("a"), await named("b")], { protocol: "grpc" });
  const open = grpcClient(lab, isTls);
  for (const name of ["a", "b"]) {
    const call = open();
    for (const message of ["one", "x".repeat(3e6), "three"]) {
      call.write(message);
      expect((await once(call, "data"))[0] === name + message).toBe(true);
    }
    const { code, metadata } = await call.end().resume().result;
    expect([code, metadata.get("sum-bin")]).toEqual([status.OK, [Buffer.from([0, 255])]]);
  }
  expect(await open("Other").resume().result).toMatchObject({ code: status.UNIMPLEMENTED });
  await eventually(() => lab.accessLog().map((line) => [line.status, line.reason])).toEqual(
    [1, 2, 3].map(() => [200, undefined]),
  );
});

test("a gRPC client's cancellation reaches the server, and the proxy's errors reach the client", async () => {
  let isCancelled = false;
  const lab = await start([await grpcServer((call) => call.on("cancelled", () => (isCancelled = true)).write("hello"))], {
    protocol: "grpc",
  });
  const call = grpcClient(lab, true)();
  await once(call, "data");
  expect(await inFlight(lab)).toBe(1);
  call.cancel();
  await eventually(() => isCancelled).toBe(true);
  expect(await inFlight(lab)).toBe(0);
  expect((await grpcClient(lab, false, "other.test")().resume().result).details).toContain("No route matches");
});

test("trailers pass between HTTP/1.1 and HTTP/2", async () => {
  const { lab } = await http2Lab((stream, headers) => {
    stream.respond({ seen: headers["x-forwarded-for"] }, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ sum: "1" })).pipe(stream);
  });
  const response = await lab.open("/", { method: "POST", body: "hello" });
  expect([await text(response), response.headers.seen, response.trailers]).toEqual(["hello", "127.0.0.1", { sum: "1" }]);
  const { port } = await httpBackend((_, reply) =>
    reply.write("a", () => (reply.addTrailers({ sum: "2", connection: "x" }), reply.end())),
  );
  const stream = (await start([port], {})).http2().request({ ":authority": "shop.test" });
  expect((await once(stream.resume(), "trailers"))[0].sum).toBe("2");
});

test("a POST is sent again only if the instance has refused its stream", async () => {
  const codes = [constants.NGHTTP2_REFUSED_STREAM, undefined, constants.NGHTTP2_INTERNAL_ERROR];
  const { lab } = await http2Lab((stream) => {
    const code = codes.shift();
    if (code) return stream.close(code);
    stream.respond();
    stream.pipe(stream);
  });
  expect((await lab.send("/", { method: "POST", body: "order" })).body).toBe("order");
  expect((await lab.send("/", { method: "POST", body: "order" })).reason).toBe("instance_closed");
});

test("streams beyond an instance's limit use further connections, and its exit aborts them", async () => {
  const { lab, backend } = await http2Lab((stream) => stream.respond(), { maxConcurrentStreams: 2 });
  const responses = await Promise.all(Array.from({ length: 7 }, () => lab.open()));
  expect(backend.sockets.size).toBe(4);
  backend.kill();
  await Promise.all(responses.map((response) => expect(text(response)).rejects.toThrow("aborted")));
  expect(await inFlight(lab)).toBe(0);
});

test("an instance does not take a cancelled upload for a complete one", async () => {
  const streams = [];
  const { lab } = await http2Lab((stream) => streams.push(stream.resume()));
  const client = lab.raw("POST / HTTP/1.1\r\nHost: shop.test\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n");
  await eventually(() => streams.length).toBe(1);
  let hasEndedNormally = false;
  streams[0].on("end", () => (hasEndedNormally = !streams[0].aborted));
  client.socket.destroy();
  await eventually(() => streams[0].rstCode).toBe(constants.NGHTTP2_CANCEL);
  expect(hasEndedNormally).toBe(false);
});

test("a slow client gets all of a response whose instance has exited", async () => {
  let sent!: Promise<unknown>;
  const { lab, backend } = await http2Lab((stream) => {
    stream.respond();
    sent = once(stream.end("x".repeat(230_000)), "close");
  });
  const stream = lab.http2().request({ ":authority": "shop.test" });
  await once(stream, "response");
  await sent;
  for (const socket of backend.sockets) socket.end();
  await eventually(() => backend.sockets.size).toBe(0);
  expect((await text(stream)).length).toBe(230_000);
});

test.for([
  ["https", "1.1"],
  ["h2", "2.0"],
])("%s encrypts, and verifies certificates on request", async ([protocol, version]) => {
  const { port } = await listen(
    createSecureServer({ ...certificate, allowHTTP1: true }, (request, response) => response.end(request.httpVersion)),
  );
  const checks = [
    undefined,
    { serverName: "shop.test", ca },
    { serverName: "other.test", ca },
    { serverName: "shop.test" },
    { serverName: "shop.test", ca: "x" },
  ];
  const routes = checks.map((verifyInstances, i) => route({ path: `/${i}`, protocol, verifyInstances }));
  const lab = await ProxyLab.start([service("/web", [port], { routes })], ["--instance_timeout=50ms"]);
  const results = [];
  for (const { path } of routes) results.push(await lab.send(path).then(({ reason, body }) => reason ?? body));
  expect(results).toEqual([version, version, "instance_tls", "instance_tls", "instance_tls"]);
});

test("the response to a wrong protocol names that cause", async () => {
  const [http1, grpc] = [(await echoBackend()).port, await grpcServer(() => {})];
  for (const [port, protocol] of [
    [http1, "grpc"],
    [http1, "https"],
    [grpc, "http"],
  ])
    expect(await sendHttp2((await start([port], { protocol })).http2())).toMatchObject({
      status: 502,
      body: expect.stringContaining("protocol"),
    });
});
