// The HTTP/2 clients and the backends of bench/proxy.mjs.
import { once } from "node:events";
import { createServer as createHttpServer } from "node:http";
import { connect, createServer as createHttp2Server } from "node:http2";
import { connect as connectTcp, createServer } from "node:net";
import { hostOf } from "./proxy-load.mjs";

/** A gRPC message of 1 KB, including its length prefix. */
const message = Buffer.alloc(1024, "x");
message.writeUIntBE(message.length - 5, 0, 5);

async function listen(server) {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { port: server.address().port, close: () => server.close() };
}

export function startGrpcBackend() {
  const reply = (stream) => {
    stream.respond({ "content-type": "application/grpc" }, { waitForTrailers: true });
    stream.once("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" })).end(message);
  };
  return listen(createHttp2Server().on("stream", (stream) => stream.resume().on("end", () => reply(stream))));
}

/** Responds with the length of the body. */
export function startUploadBackend() {
  return listen(
    createHttpServer((request, response) => {
      let bytes = 0;
      request.on("data", ({ length }) => (bytes += length)).on("end", () => response.end(String(bytes)));
    }),
  );
}

function open(port, ca) {
  return connect(`https://127.0.0.1:${port}`, { ca, servername: hostOf(0), maxSessionMemory: 200 });
}

function exchange(session, headers, body) {
  return new Promise((resolve, reject) => {
    const result = { text: "" };
    const stream = session.request({ ":path": "/item", ":method": body ? "POST" : "GET", ...headers });
    stream.on("trailers", (trailers) => (result.grpcStatus = trailers["grpc-status"]));
    stream.on("data", (chunk) => (result.text += chunk.toString("latin1")));
    stream.on("error", reject).on("close", () => resolve(result));
    if (body) stream.end(body);
  });
}

/** Like `sendRequests`, with 10 connections of 5 streams. With `isGrpc`, each request is a unary call. */
export async function sendStreams({ port, ca, count, routes, isGrpc }) {
  const sessions = Array.from({ length: 10 }, () => open(port, ca));
  const call = { ":authority": hostOf("grpc"), "content-type": "application/grpc", te: "trailers" };
  const latenciesMs = [];
  let sent = 0;
  const client = async (session) => {
    while (sent++ < count) {
      const startMs = performance.now();
      const { text, grpcStatus } = await (isGrpc
        ? exchange(session, call, message)
        : exchange(session, { ":authority": hostOf(sent % routes) }));
      if (text.length !== 1024 || (isGrpc && grpcStatus !== "0")) throw new Error(`Unexpected response: ${text}`);
      latenciesMs.push(performance.now() - startMs);
    }
  };
  try {
    await Promise.all(Array.from({ length: 50 }, (_, i) => client(sessions[i % sessions.length])));
    return latenciesMs;
  } finally {
    for (const session of sessions) session.destroy();
  }
}

/** Returns the milliseconds for one upload through a relay that delays both directions, and does not limit the bandwidth. */
export async function upload({ port, ca, bytes, roundTripMs }) {
  const delay = (from, to) => {
    from.on("data", (chunk) => setTimeout(() => to.write(chunk), roundTripMs / 2));
    from.on("error", () => {}).on("close", () => to.destroy());
  };
  const relay = await listen(
    createServer({ noDelay: true }, (client) => {
      const proxy = connectTcp({ host: "127.0.0.1", port, noDelay: true });
      delay(client, proxy);
      delay(proxy, client);
    }),
  );
  const [body, startMs, session] = [Buffer.alloc(bytes), performance.now(), open(relay.port, ca)];
  try {
    const { text } = await exchange(session, { ":authority": hostOf("upload"), "content-length": bytes }, body);
    if (Number(text) !== bytes) throw new Error(`Unexpected response: ${text}`);
    return performance.now() - startMs;
  } finally {
    session.destroy();
    relay.close();
  }
}
