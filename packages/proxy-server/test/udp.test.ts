import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import type { AppService, ServiceListener } from "@mesolite/api";
import { expect, onTestFinished, test } from "vitest";
import { fakeEndpoint } from "../../service/test/fake-service-feed.ts";
import { closedPort, eventually, listener, ProxyLab, service } from "./proxy-lab.ts";

async function bound(): Promise<Socket> {
  const socket = createSocket("udp4");
  await once(socket.bind(0, "127.0.0.1"), "listening");
  onTestFinished(() => void socket.close());
  return socket;
}

/** Replies with its name, and returns its port. */
async function backend(name: string): Promise<number> {
  const socket = await bound();
  return socket.on("message", (_, from) => socket.send(name, from.port, from.address)).address().port;
}

async function ask(client: Socket, port: number, host = "127.0.0.1"): Promise<string> {
  client.send("query", port, host);
  const [reply, from] = await once(client, "message");
  expect(from).toMatchObject({ address: host, port });
  return String(reply);
}

const udp = (port: number, fields: Partial<ServiceListener> = {}) => ({
  routes: [],
  extendedListeners: [listener(port, { mode: "udp", ...fields })],
});

async function start(services: AppService[], ...argv: string[]): Promise<ProxyLab> {
  const lab = await ProxyLab.start(services, argv);
  await eventually(async () => (await lab.routes()).every(({ listening }) => listening)).toBe(true);
  return lab;
}

test("a client stays with its instance until that drains, next to TCP on the same number", async () => {
  const [port, first, second] = [await closedPort(), await bound(), await bound()];
  const lab = await start([
    service("/dns", [await backend("a"), await backend("b")], { ...udp(port), listeners: [listener(port)] }),
  ]);
  expect([await ask(first, port), await ask(first, port), await ask(second, port)]).toEqual(["a", "a", "b"]);
  const isReleased = lab.feed.drain("/dns", "dns.0");
  await lab.synced();
  expect(await ask(first, port)).toBe("b");
  await eventually(isReleased).toBe(true);
});

test("a refused datagram goes to another instance, and the reply comes from the address that was asked", async () => {
  const port = await closedPort();
  await start([service("/dns", [await closedPort(), await backend("b")], udp(port, { address: "127.0.0.7" }))]);
  expect(await ask(await bound(), port, "127.0.0.7")).toBe("b");
});

test("many clients of one port do not end the session of another port", async () => {
  const [quiet, busy, client] = [await closedPort(), await closedPort(), await bound()];
  const backends = [await backend("a"), await backend("b")];
  const lab = await start([service("/vpn", backends, udp(quiet)), service("/dns", backends, udp(busy))], "--max_udp_sessions=4");
  expect(await ask(client, quiet)).toBe("a");
  for (let i = 0; i < 10; i++) await ask(await bound(), busy);
  expect([
    await ask(client, quiet),
    await lab.metric("proxy_udp_sessions"),
    await lab.metric("proxy_udp_evictions_total"),
  ]).toEqual(["a", 4, 7]);
});

test("a range keeps the offset, never leads to host ports, and frees its sockets and idle sessions", async () => {
  const [port, target, foreign] = [await closedPort(), await backend("own"), await backend("foreign")];
  const onNetwork = { ipAddress: "127.0.0.1", networks: ["/n"], ports: [{ containerPort: target - 2 }] };
  const endpoints = [fakeEndpoint("a", foreign - 2), fakeEndpoint("b", 0, onNetwork), fakeEndpoint("c", foreign - 2)];
  const lab = await start([service("/rtp", [], { ...udp(port, { lastPort: port + 4 }), endpoints })], "--udp_timeout=300ms");
  expect([await ask(await bound(), port + 2), await lab.metric("proxy_port_sockets")]).toEqual(["own", 5]);
  lab.feed.remove("/rtp");
  await eventually(async () => [await lab.metric("proxy_port_sockets"), await lab.metric("proxy_udp_sessions")]).toEqual([0, 0]);
});
