import { once } from "node:events";
import { connect } from "node:tls";
import { expect, test } from "vitest";
import { Balancer } from "../src/routing/balancer.ts";
import { ca, closedPort, echoBackend, eventually, listener, ProxyLab, route, service, tcpBackend } from "./proxy-lab.ts";

test("the HTTPS port passes on the hosts that have no route", async () => {
  const hellos: string[] = [];
  const backend = await tcpBackend((socket) =>
    socket.once("data", (hello) => hellos.push(hello.toString("latin1")) && socket.end()),
  );
  const lab = await ProxyLab.start([service("/shop", [])]);
  const port = lab.proxy.httpsPort!;
  lab.feed.set(
    service("/caddy", [backend.port], { routes: [route({ host: "*" })], listeners: [listener(port, { passesTls: true })] }),
  );
  await lab.synced();
  const isTerminated = (servername: string): Promise<boolean> => {
    const socket = connect({ host: "127.0.0.1", port, servername, ca });
    return once(socket, "secureConnect")
      .then(
        () => true,
        () => false,
      )
      .finally(() => socket.destroy());
  };
  expect([await isTerminated("SHOP.test"), await isTerminated("blog.test"), await isTerminated("")]).toEqual([
    true,
    false,
    false,
  ]);
  expect(hellos.map((hello) => hello.includes("blog.test"))).toEqual([true, false]);
  expect(await lab.metric("proxy_failed_ports")).toBe(0);
});

test("reports the ports that it cannot open, and shares a daemon's port on another address", async () => {
  const [taken, shared] = [(await tcpBackend(() => {})).port, await closedPort()];
  const lab = await ProxyLab.start([], [`--daemon_ports=${shared}`, `--daemon_addresses=127.0.0.1:${shared}`]);
  const extendedListeners = ["127.0.0.1", "127.0.0.7", "192.0.2.1"].map((address) => listener(shared, { address }));
  lab.feed.set(service("/a", [], { routes: [], listeners: [listener(taken)], extendedListeners }));
  await eventually(() => [...lab.feed.streams.values()][0]?.report?.ports?.failures).toEqual([
    { listen: String(taken), port: taken, reason: "inUse" },
    { listen: `192.0.2.1:${shared}`, port: shared, reason: "noSuchAddress" },
  ]);
  expect((await lab.routes()).map(({ listening }) => listening)).toEqual([false, false, true, false]);
  expect((await lab.admin("/traefik")).body).not.toContain(`port-${shared}`);
});

test("without a health check, the old instance serves until the new one listens", async () => {
  const port = await closedPort();
  const lab = await ProxyLab.start([service("/web", [(await echoBackend("old")).port, port], { awaitsListening: true })]);
  const isReleased = lab.feed.drain("/web", "web.0");
  await lab.synced();
  expect([await lab.distribution(3), isReleased()]).toEqual([{ old: 3 }, false]);
  await echoBackend("new", port);
  await eventually(isReleased).toBe(true);
  expect(await lab.distribution(3)).toEqual({ new: 3 });
});

test("a port on which neither instance listens does not hold the old one", async () => {
  const lab = await ProxyLab.start([service("/web", [await closedPort(), await closedPort()], { awaitsListening: true })]);
  await eventually(lab.feed.drain("/web", "web.0")).toBe(true);
});

test.each([
  ["a port", { routes: [], listeners: [listener(7090)] }, ["web.0"]],
  ["the route for all hosts", { routes: [route({ host: "*" })] }, ["web.0"]],
  ["the route for one host", {}, []],
])("an unhealthy replica is the last resort only for a whole port: %s", (_, fields, expected) => {
  const { routes, listeners, endpoints } = service("/web", [1, 2], fields);
  const picked = (otherState) => {
    const all = [
      { ...endpoints[0], state: "unhealthy", isFallback: true },
      { ...endpoints[1], state: otherState },
    ];
    const balancer = new Balancer("test");
    const entry = { id: "/web", endpoints: new Map(all.map((one) => [one.id, one])) };
    balancer.put({ service: entry, balancer, rule: routes[0] ?? listeners[0], rank: "" });
    return balancer.instances.map(({ endpoint }) => endpoint.id);
  };
  expect([picked("serving"), picked("starting")]).toEqual([["web.1"], expected]);
});
