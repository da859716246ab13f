/** The cluster network is 127.0.0.0/24 here, so the daemons' address is 127.0.0.2. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { fakeEndpoint } from "../../service/test/fake-service-feed.ts";
import { closedPort, eventually, httpBackend, listener, ProxyLab, route, service, tcpBackend } from "./proxy-lab.ts";

function start(endpoint, fields = {}, argv = []) {
  const dir = mkdtempSync(`${tmpdir()}/mesolite-network-`);
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const range = "127.0.0.0/24";
  const network = { range, subnet: range, mtu: 1420, bridge: "b", leaseSocket: "", isolation: true, isReady: true, machines: [] };
  writeFileSync(`${dir}/network.json`, JSON.stringify(network));
  return ProxyLab.start(
    [service("/web", [], { endpoints: [endpoint], ...fields })],
    [`--cluster_network=${dir}/network.json`, ...argv],
  );
}

const member = (port, id = "a") => fakeEndpoint(id, 0, { ipAddress: "127.0.0.1", networks: ["/default"], ports: [port] });
const sourceEcho = () => httpBackend((request, response) => response.end(`${request.socket.remoteAddress} ${request.url}`));

test("a request goes to the container from the daemons' address, even if there is a host port", async () => {
  const lab = await start(member({ containerPort: (await sourceEcho()).port, hostPort: await closedPort() }));
  expect((await lab.send()).body).toBe("127.0.0.2 /");
});

test("a TCP connection comes from the daemons' address", async () => {
  const [backend, port] = [await tcpBackend((socket) => socket.end(socket.remoteAddress)), await closedPort()];
  await start(member({ containerPort: backend.port }), { listeners: [listener(port)] });
  await eventually(() => text(connect(port, "127.0.0.1"))).toBe("127.0.0.2");
});

test("an address in the range that was not leased to the instance does not get that source", async () => {
  const lab = await start({ ...member({ containerPort: (await sourceEcho()).port }), networks: undefined });
  expect((await lab.send()).body).toBe("127.0.0.1 /");
});

test("pooled connections close with their instance, so that the next owner of the address gets none", async () => {
  const backend = await sourceEcho();
  const lab = await start(member({ containerPort: backend.port }));
  await lab.send();
  expect(backend.sockets.size).toBe(1);
  lab.feed.remove("/web");
  await eventually(() => backend.sockets.size).toBe(0);
});

test("Traefik reaches a port without a host port through the proxy", async () => {
  const port = await closedPort();
  const routes = [route({ path: "/api", stripPrefix: "/api", sticky: true, redirectToHttps: true })];
  const endpoint = member({ containerPort: (await sourceEcho()).port });
  const lab = await start(endpoint, { routes, listeners: [listener(port)] }, ["--trusted_proxies=127.0.0.1"]);
  const { body } = await lab.admin("/traefik");
  expect(body.match(/127\.0\.0\.1:\d+/g)).toEqual([`127.0.0.1:${lab.proxy.port}`, `127.0.0.1:${port}`]);
  expect(body).not.toMatch(/stripPrefix|sticky/);
  expect((await lab.send("/api/x", { headers: { "x-forwarded-proto": "https" } })).body).toBe("127.0.0.2 /x");
});
