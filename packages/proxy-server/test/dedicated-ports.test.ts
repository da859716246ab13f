import { once } from "node:events";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { closedPort, echoBackend, eventually, listener, ProxyLab, service, tcpBackend } from "./proxy-lab.ts";

const tcpService = (id: string, port: number, backendPorts: number[]) =>
  service(id, backendPorts, { routes: [], listeners: [listener(port)] });

test("TCP: retries a refused connection, and each direction ends separately", async () => {
  const backend = await tcpBackend((socket) => {
    let received = "";
    socket.on("data", (chunk) => (received += String(chunk))).on("end", () => socket.end(received.toUpperCase()));
  });
  const port = await closedPort();
  const lab = await ProxyLab.start([tcpService("/db", port, [await closedPort(), backend.port])]);
  const client = lab.raw("query", port);
  client.socket.end();
  expect(await client.closed).toBe("QUERY");
  await eventually(() => lab.accessLog()).toMatchObject([
    { protocol: "TCP", service: "/db", bytesIn: 5, bytesOut: 5, attempts: 2 },
  ]);
});

test("TCP: the client can keep sending after the instance has ended its side", async () => {
  let received: Promise<string> | undefined;
  const [backend, port] = [await tcpBackend((socket) => void (received = text(socket.end("bye")))), await closedPort()];
  const lab = await ProxyLab.start([tcpService("/db", port, [backend.port])]);
  const client = lab.raw("", port, { allowHalfOpen: true });
  await once(client.socket, "end");
  client.socket.end("more data");
  expect(await received).toBe("more data");
});

test("TCP: a reset reaches the other side, and an idle connection is closed", async () => {
  const [backend, port] = [await tcpBackend((socket) => socket.pipe(socket)), await closedPort()];
  const lab = await ProxyLab.start([tcpService("/db", port, [backend.port])]);
  const client = lab.raw("ping", port);
  await client.until("ping");
  for (const socket of backend.sockets) socket.resetAndDestroy();
  expect((await once(client.socket, "error"))[0].code).toBe("ECONNRESET");
  await lab.proxy.stop();
  await lab.startProxy(["--tunnel_timeout=400ms"]);
  await eventually(() => lab.routes()).toMatchObject([{ listening: true }]);
  await lab.raw("", port).closed;
  await eventually(() => backend.sockets.size).toBe(0);
});

test("a port that is taken is reported and retried, and closing a port keeps its connections", async () => {
  const backend = await tcpBackend((socket) => socket.pipe(socket));
  const holder = await tcpBackend(() => {}, await closedPort());
  const lab = await ProxyLab.start([tcpService("/db", holder.port, [backend.port])]);
  await eventually(() => lab.routes()).toMatchObject([{ listening: false, error: expect.stringContaining("EADDRINUSE") }]);
  expect(await lab.metric("proxy_failed_ports")).toBe(1);
  expect(lab.logged.join()).toContain(`Cannot listen on the dedicated port ${holder.port}`);
  holder.kill();
  await eventually(() => lab.routes()).toMatchObject([{ listening: true }]);
  const client = lab.raw("before", holder.port);
  await client.until("before");
  lab.feed.remove("/db");
  await lab.synced();
  expect((await once(lab.raw("", holder.port).socket, "error"))[0].code).toBe("ECONNREFUSED");
  client.socket.write("after");
  await client.until("after");
});

test("an HTTP port ignores the host, and two services share it", async () => {
  const port = await closedPort();
  const fields = { routes: [], listeners: [listener(port, { mode: "http" })] };
  const lab = await ProxyLab.start([
    service("/blue", [(await echoBackend("blue")).port], fields),
    service("/green", [(await echoBackend("green")).port], fields),
  ]);
  expect(await lab.distribution(4, { port, headers: { host: "anything" } })).toEqual({ blue: 2, green: 2 });
  lab.feed.remove("/blue");
  await lab.synced();
  expect(await lab.distribution(2, { port })).toEqual({ green: 2 });
});

test("the port of a daemon stays free while that daemon is down", async () => {
  const port = await closedPort();
  const lab = await ProxyLab.start([tcpService("/web", port, [])], [`--daemon_ports=${port}`]);
  expect(await lab.routes()).toMatchObject([{ listening: false, error: expect.stringContaining("reserved") }]);
  expect((await tcpBackend(() => {}, port)).port).toBe(port);
});
