import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import type { ProbeEffect } from "@mesolite/marathon";
import { listenHttp } from "@mesolite/net";
import { afterEach, expect, test } from "vitest";
import { badResponses, sends, misbehavingServer } from "../../../../tests/support/misbehaving-server.ts";
import { Probes } from "./probe.ts";

const closers: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

async function probe(listener: RequestListener, wantBody: boolean): Promise<Awaited<ReturnType<Probes["run"]>>> {
  const { port, close } = await listenHttp({ host: "127.0.0.1", port: 0, listener });
  closers.push(() => close(0));
  const probes = new Probes();
  closers.push(async () => probes.close());
  const effect: ProbeEffect = {
    kind: "probe",
    probeId: "p",
    protocol: "http",
    host: "127.0.0.1",
    port,
    timeoutMs: 60_000,
    wantBody,
  };
  return probes.run(effect);
}

test("returns the body if it was requested", async () => {
  const result = await probe((_request, response) => {
    response.writeHead(503, { "Content-Type": "text/plain" }).end("not yet: é");
  }, true);
  expect(result).toEqual({ kind: "http", status: 503, contentType: "text/plain", body: "not yet: é" });
});

test.each([true, false])("reads only a bounded part of an endless body (body requested: %s)", async (wantBody) => {
  let left: Promise<unknown> | undefined;
  const result = await probe((_request, response) => {
    left = once(response, "close");
    const send = (): void => {
      while (!response.destroyed && response.write("→".repeat(1_000)));
    };
    response.on("drain", send);
    send();
  }, wantBody);
  expect(result).toMatchObject({ kind: "http", status: 200 });
  if (wantBody) expect(result).toHaveProperty("body", "→".repeat(Math.floor((64 * 1024) / 3)));
  await left;
});

async function ask(
  behaviour: Parameters<typeof misbehavingServer>[0],
  more: Partial<ProbeEffect> = {},
): ReturnType<Probes["run"]> {
  const port = await misbehavingServer(behaviour);
  return new Probes().run({ kind: "probe", probeId: "p", protocol: "http", host: "127.0.0.1", port, timeoutMs: 300, ...more });
}

/** A response that has a status counts, regardless of its body. */
const answered = /its body|a chunk|its chunks|more than it sends/;

test.each(Object.entries(badResponses))(
  "an app that %s yields a status or an error message within the timeout",
  async (name, behaviour) => {
    const result = await ask(() => behaviour);
    if (answered.test(name)) expect(result).toMatchObject({ kind: "http", status: 200 });
    else expect(result).toEqual({ kind: "failed", message: expect.stringMatching(/^GET http:\/\/127.0.0.1:\d+\/: ./) as string });
  },
);

test.each([
  ["100 Continue first", "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n"],
  ["bare LF", "HTTP/1.1 204 No Content\nX: y\n\n"],
  ["headers of 100 KB", `HTTP/1.1 204 No Content\r\nX: ${"x".repeat(100_000)}\r\n\r\n`],
])("accepts %s", async (_name, text) => {
  expect(await ask(() => sends(text), { timeoutMs: 60_000 })).toEqual({ kind: "http", status: 204 });
});

test("a TCP check reports a refused connection", async () => {
  expect(await ask(() => sends(""), { protocol: "tcp" })).toEqual({ kind: "tcp" });
  const message = "TCP connection to 127.0.0.1:1: connection refused";
  expect(await ask(() => sends(""), { protocol: "tcp", port: 1 })).toEqual({ kind: "failed", message });
});

test("closing cancels running checks", async () => {
  const port = await misbehavingServer(() => () => undefined);
  const probes = new Probes();
  const running = probes.run({ kind: "probe", probeId: "p", protocol: "http", host: "127.0.0.1", port, timeoutMs: 600_000 });
  probes.close();
  expect(await running).toMatchObject({ kind: "failed" });
});

test.each(["http", "tcp"] as const)("sends a %s check from the daemon address only on the cluster network", async (protocol) => {
  const server = createServer((_request, response) => response.end()).listen(0, "127.0.0.1");
  closers.push(async () => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const effect: ProbeEffect = { kind: "probe", probeId: "p", protocol, host: "127.0.0.1", port, timeoutMs: 60_000 };
  const run = (source: string | undefined, isOnNetwork?: true) => new Probes(() => source).run({ ...effect, isOnNetwork });
  for (const isOnNetwork of [true, undefined] as const) {
    const client = new Promise((resolve) => server.once("connection", (socket) => resolve(socket.remoteAddress)));
    await run("127.0.0.2", isOnNetwork);
    expect(await client).toBe(isOnNetwork ? "127.0.0.2" : "127.0.0.1");
  }
  // No machine can bind an IPv4 socket to ::1.
  for (const missing of [undefined, "::1"]) expect(await run(missing, true)).toMatchObject({ kind: "failed", isLocal: true });
  const fallback = { host: "127.0.0.1", port };
  expect(await new Probes().run({ ...effect, port: 0, isOnNetwork: true, fallback })).toMatchObject({ kind: protocol });
  server.close();
  expect(await run("127.0.0.2", true)).toEqual({ kind: "failed", message: expect.any(String) });
});
