import { once } from "node:events";
import { Agent, type ServerResponse } from "node:http";
import { connect as connectHttp2 } from "node:http2";
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { Worker } from "node:worker_threads";
import { describe, expect, onTestFinished, test } from "vitest";
import { fakeEndpoint } from "../../service/test/fake-service-feed.ts";
import {
  ca,
  closedPort,
  echoBackend,
  eventually,
  httpBackend,
  listener,
  ProxyLab,
  sendHttp2,
  service,
  tcpBackend,
} from "./proxy-lab.ts";

const post = { method: "POST", body: "order" };

/** A backend that responds only when the test does so. */
async function heldBackend() {
  const held: ServerResponse[] = [];
  return { held, ...(await httpBackend((_, response) => held.push(response))) };
}

/** A backend that stops at its first request, and then ignores connections as a machine without power does. */
async function dyingBackend(): Promise<{ port: number; died: Promise<unknown> }> {
  const worker = new Worker(
    `const { parentPort } = require("node:worker_threads");
    const server = require("node:http").createServer(() => {
      parentPort.postMessage("died");
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    });
    server.listen({ host: "127.0.0.1", port: 0, backlog: 1 }, () => parentPort.postMessage(server.address().port));`,
    { eval: true, execArgv: [] },
  );
  const sockets: Socket[] = [];
  onTestFinished(async () => {
    for (const socket of sockets) socket.destroy();
    await worker.terminate();
  });
  const [port] = await once(worker, "message");
  const fillBacklog = (): number => sockets.push(...[1, 2].map(() => connect(port, "127.0.0.1").on("error", () => {})));
  return { port, died: once(worker, "message").then(fillBacklog) };
}

describe("an instance whose machine dies", () => {
  /** Sends a request to the only instance, which dies. Another instance then appears. */
  async function sendToDying(options: object, flags: readonly string[] = []) {
    const [dying, other] = [await dyingBackend(), await echoBackend("b")];
    const timeouts = ["--connect_timeout=300ms", "--instance_timeout=30secs", ...flags];
    const lab = await ProxyLab.start([service("/web", [dying.port])], timeouts);
    const reply = lab.send("/", options);
    await dying.died;
    lab.feed.setEndpoint("/web", fakeEndpoint("web.1", other.port));
    return { lab, reply };
  }

  test("a GET that waits for it goes to another instance, even if there is no other traffic", async () => {
    const { reply } = await sendToDying({});
    expect((await reply).echo).toMatchObject({ name: "b" });
  });

  test("a POST that waits for it is not sent again", async () => {
    const { lab, reply } = await sendToDying(post, ["--stall_timeout=2secs"]);
    await lab.synced();
    await lab.distribution(2);
    expect(await reply).toMatchObject({ status: 504, reason: "instance_timeout" });
  });

  test("a slow GET stays with an instance that accepts connections, even if the master cannot reach its agent", async () => {
    let connections = 0;
    let respond = (): void => {};
    const slow = await tcpBackend((socket) => {
      connections++;
      socket.once("data", () => (respond = () => socket.end("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nslow")));
    });
    const lab = await ProxyLab.start([service("/web", [slow.port, (await echoBackend("b")).port])]);
    const reply = lab.send();
    await eventually(() => connections).toBeGreaterThan(0);
    lab.feed.setEndpoint("/web", fakeEndpoint("web.0", slow.port, { state: "unreachable" }));
    await expect.poll(() => connections, { timeout: 10_000 }).toBeGreaterThan(1);
    respond();
    expect((await reply).body).toBe("slow");
  });
});

describe("retries", () => {
  test("a POST whose connection is refused goes to another instance, and the failed one is avoided until it is back", async () => {
    const port = await closedPort();
    const lab = await ProxyLab.start([service("/web", [port, (await echoBackend("b")).port])]);
    expect((await lab.send("/", post)).echo).toMatchObject({ name: "b", body: "order" });
    expect(await lab.distribution(10)).toEqual({ b: 10 });
    expect(await lab.metric('proxy_retries_total{service="/web",route="shop.test/"}')).toBeLessThan(4);
    expect((await lab.routes())[0]!.backends[0]).toMatchObject({ connectError: "ECONNREFUSED" });
    await echoBackend("a", port);
    await eventually(async () => (await lab.send()).echo.name).toBe("a");
  });

  test("a POST whose connection times out goes to another instance", async () => {
    // The thread never accepts, so the kernel ignores further connections once the backlog is full.
    const frozen = new Worker(
      `const server = require("node:net").createServer().listen({ host: "127.0.0.1", port: 0, backlog: 1 }, () => {
        require("node:worker_threads").parentPort.postMessage(server.address().port);
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      });`,
      { eval: true, execArgv: [] },
    );
    onTestFinished(async () => void (await frozen.terminate()));
    const [port] = await once(frozen, "message");
    const lab = await ProxyLab.start([service("/web", [port, (await echoBackend("b")).port])], ["--connect_timeout=500ms"]);
    for (let i = 0; i < 2; i++) await once(lab.raw("", port).socket, "connect");
    expect((await lab.send("/", post)).echo).toMatchObject({ name: "b", body: "order" });
    expect((await lab.routes())[0]!.backends[0]).toMatchObject({ connectError: "ETIMEDOUT", requests: 0 });
  });

  test("a request waits for an instance to appear, and for the only instance to listen", async () => {
    const lab = await ProxyLab.start([service("/web", [])], ["--instance_timeout=30secs"]);
    const reply = lab.send("/", post);
    await eventually(() => lab.metric("proxy_requests_in_flight")).toBe(1);
    const port = await closedPort();
    lab.feed.setEndpoint("/web", fakeEndpoint("web.0", port, { host: "localhost" }));
    await eventually(async () => (await lab.routes())[0]!.backends[0]?.connectError).toBe("ECONNREFUSED");
    await echoBackend("late", port);
    expect((await reply).echo).toMatchObject({ name: "late", body: "order" });
  });

  test("a request that an instance has received is sent again only if it is idempotent", async () => {
    const crashing = await tcpBackend((socket) => socket.once("data", () => socket.destroy()));
    const healthy = await echoBackend();
    const attempt = async (method: string, body: string, headers = {}) =>
      (await ProxyLab.start([service("/web", [crashing.port, healthy.port])])).send("/", { method, body, headers });
    expect(await attempt("POST", "order")).toMatchObject({ status: 502, reason: "instance_closed" });
    expect((await attempt("PUT", "document")).echo.body).toBe("document");
    expect((await attempt("PUT", "document", { "transfer-encoding": "chunked" })).echo.body).toBe("document");
  });

  test("a request that crashes every instance is sent three times at most, and a large body only once", async () => {
    let received = 0;
    const crashing = await httpBackend((incoming) => incoming.resume().on("end", () => (received++, incoming.socket.destroy())));
    const lab = await ProxyLab.start([service("/web", Array(5).fill(crashing.port))]);
    expect([(await lab.send()).status, received]).toEqual([502, 3]);
    expect([(await lab.send("/", { method: "PUT", body: "x".repeat(70_000) })).status, received]).toEqual([502, 4]);
  });

  test("a POST does not reuse connections of an instance that closes them early", async () => {
    const sockets: Socket[] = [];
    // The second request on a connection meets the close of that connection.
    const backend = await tcpBackend((socket) => {
      socket.once("data", () => {
        socket.write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
        if (sockets.push(socket) === 1) socket.end();
        socket.once("data", () => socket.destroy());
      });
    });
    const lab = await ProxyLab.start([service("/web", [backend.port])]);
    await lab.send();
    await eventually(() => sockets[0]!.readableEnded).toBe(true);
    expect(await lab.distribution(3, { method: "POST" })).toEqual({ 200: 3 });
    expect(await lab.distribution(3)).toEqual({ 200: 3 });
  });
});

describe("draining", () => {
  test("an endpoint is released when its requests have finished, and its connections are closed", async () => {
    const old = await heldBackend();
    const lab = await ProxyLab.start([service("/web", [old.port])]);
    const [slow, quick] = [lab.send("/", post), lab.send("/", post)];
    await eventually(() => old.held.length).toBe(2);
    old.held[0]!.end();
    await Promise.race([slow, quick]);
    lab.feed.setEndpoint("/web", fakeEndpoint("web.1", (await echoBackend("new")).port));
    const isReleased = lab.feed.drain("/web", "web.0");
    await eventually(() => [...lab.feed.streams.values()][0]!.report?.busyEndpoints).toEqual(["web.0"]);
    await eventually(() => old.sockets.size).toBe(1);
    expect(await lab.distribution(4)).toEqual({ new: 4 });
    expect(isReleased()).toBe(false);
    old.held[1]!.end();
    expect([(await slow).status, (await quick).status]).toEqual([200, 200]);
    await eventually(isReleased).toBe(true);
    await eventually(() => old.sockets.size).toBe(0);
  });

  test("a TCP connection holds its endpoint only while there is another instance", async () => {
    const [backend, port] = [await tcpBackend((socket) => socket.pipe(socket)), await closedPort()];
    const lab = await ProxyLab.start([service("/db", [backend.port, backend.port], { routes: [], listeners: [listener(port)] })]);
    await lab.raw("ping", port).until("ping");
    const isReleased = lab.feed.drain("/db", "db.0");
    await eventually(() => [...lab.feed.streams.values()][0]!.report?.busyEndpoints).toEqual(["db.0"]);
    lab.feed.drain("/db", "db.1");
    await eventually(isReleased).toBe(true);
  });

  test("no POST fails while instances are replaced and killed as soon as they are released", async () => {
    let processed = 0;
    const start = () =>
      httpBackend((incoming, response) =>
        incoming.resume().on("end", () => setTimeout(() => response.end(String(++processed)), 2)),
      );
    const backends = [await start(), await start()];
    const lab = await ProxyLab.start([
      service(
        "/web",
        backends.map(({ port }) => port),
      ),
    ]);
    const agent = new Agent({ keepAlive: true });
    onTestFinished(() => agent.destroy());
    const statuses: number[] = [];
    const rollout = { isDone: false };
    const clients = Array.from({ length: 8 }, async () => {
      while (!rollout.isDone) statuses.push((await lab.send("/", { ...post, agent })).status);
    });
    for (let i = 0; i < 6; i++) {
      await eventually(() => backends[i]!.sockets.size).toBeGreaterThan(0);
      backends.push(await start());
      lab.feed.setEndpoint("/web", fakeEndpoint(`web.${i + 2}`, backends.at(-1)!.port));
      await eventually(lab.feed.drain("/web", `web.${i}`)).toBe(true);
      backends[i]!.kill();
    }
    rollout.isDone = true;
    await Promise.all(clients);
    expect([new Set(statuses), statuses.length]).toEqual([new Set([200]), processed]);
    expect(await lab.metric('proxy_retries_total{service="/web",route="shop.test/"}')).toBe(0);
  });
});

describe("restarts", () => {
  test("the routes survive the loss of Marathon and a restart of the proxy", async () => {
    const lab = await ProxyLab.start([service("/web", [(await echoBackend()).port])]);
    await lab.feed.close();
    await eventually(() => lab.metric("proxy_marathon_connected")).toBe(0);
    expect((await lab.send()).status).toBe(200);
    await lab.proxy.stop();
    await lab.startProxy();
    await eventually(async () => (await lab.admin("/_haproxy_health_check")).status).toBe(200);
    expect((await lab.send()).status).toBe(200);
  });

  test("a proxy without routes is unhealthy, and responds with 503 instead of 404", async () => {
    const lab = await ProxyLab.start([]);
    await lab.feed.close();
    await lab.startProxy([`--work_dir=${lab.dir}/empty`]);
    expect(await lab.send()).toMatchObject({ status: 503, reason: "routes_not_loaded" });
    expect((await lab.admin("/health")).status).toBe(503);
  });

  test("a shutdown finishes the requests in flight, fails health checks meanwhile, and closes idle connections", async () => {
    const backend = await heldBackend();
    const lab = await ProxyLab.start([service("/web", [backend.port])]);
    const idle = lab.raw();
    const replies = [lab.send("/", { headers: { connection: "keep-alive" } }), sendHttp2(lab.http2())];
    await eventually(() => backend.held.length).toBe(2);
    const stopped = lab.proxy.stop();
    expect((await lab.admin("/health")).body).toContain("stopping");
    await expect(lab.send()).rejects.toThrow("ECONNREFUSED");
    for (const response of backend.held) response.end("done");
    expect(await Promise.all(replies)).toMatchObject([{ body: "done", headers: { connection: "close" } }, { body: "done" }]);
    await Promise.all([stopped, idle.closed]);
    expect(lab.accessLog()).toMatchObject([{ status: 200 }, { status: 200 }]);
    expect(lab.logged.join()).not.toContain("did not finish");
  });

  test("a shutdown sends GOAWAY to an HTTP/2 client whose handshake completes after the signal", async () => {
    const backend = await heldBackend();
    const lab = await ProxyLab.start([service("/web", [backend.port])]);
    const reply = lab.send();
    const socket = connect(lab.proxy.httpsPort!, "127.0.0.1");
    await eventually(async () => [backend.held.length, await lab.metric("proxy_connections")]).toEqual([1, 2]);
    const stopped = lab.proxy.stop();
    const createConnection = () => connectTls({ socket, ca, servername: "shop.test", ALPNProtocols: ["h2"] });
    const session = connectHttp2("https://shop.test", { createConnection }).on("error", () => {});
    await once(session, "goaway");
    backend.held[0]!.end("done");
    expect((await reply).body).toBe("done");
    await stopped;
  });

  test("a shutdown closes an idle event stream instead of waiting for it", async () => {
    const backend = await httpBackend((_, response) => response.setHeader("Content-Type", "text/event-stream").flushHeaders());
    const lab = await ProxyLab.start([service("/web", [backend.port])]);
    (await lab.open()).on("error", () => {});
    await lab.proxy.stop();
    expect(lab.logged.join()).not.toContain("did not finish");
    expect(lab.accessLog()).toEqual([expect.not.objectContaining({ reason: expect.anything() })]);
  });
});
