import { once } from "node:events";
import { createServer as createProxy } from "node:http";
import { createServer } from "node:https";
import { connect } from "node:net";
import { contextTls, userTls } from "@mesolite/client/contexts";
import { agentUnit, fetchText, masterUnit } from "@mesolite/net";
import { makeCa, makeCertificate } from "@mesolite/net/make-certificates";
import { expect, onTestFinished, test, vi } from "vitest";
import { DaemonTunnels } from "../../marathon-server/src/web/daemon-tunnels.ts";

const validity = { from: new Date(0), until: new Date("2049-01-01"), keyType: "ec" } as const;
const ca = makeCa({ name: "Mesolite CA test", ...validity });
const body = "x".repeat(4_000_000);

async function serve(unit: string, host: string, issuer = ca) {
  const { certificate: cert, key } = makeCertificate(issuer, { name: host, unit, hosts: [host], ...validity });
  const server = createServer({ cert, key }, ({ url }, response) => response.end(url === "/large" ? body : unit));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const address = `127.0.0.1:${server.address().port}`;
  return { server, address, url: `https://${address}` };
}

/** A master whose certificate has only its private address, and an agent. */
async function cluster(isDaemon = async (): Promise<boolean | undefined> => true) {
  const [master, agent] = [await serve(masterUnit, "192.0.2.1"), await serve(agentUnit, "127.0.0.1")];
  const tunnels = new DaemonTunnels({
    authenticate: ({ headers }) => (headers.authorization === "ann" ? "ann" : undefined),
    isDaemon,
  });
  const sockets = [];
  master.server.on("connect", (request, socket, head) => {
    sockets.push(socket.on("error", () => {}));
    tunnels.onConnect(request, head);
  });
  const context = { clusterId: "c", ca: ca.certificate, marathon: [], master: [], loginUrl: master.url };
  const tlsOf = (fields = {}, user = "ann") => contextTls({ context: { ...context, ...fields } }, () => user);
  return { master, agent, sockets, tlsOf };
}

test("only a master of the cluster's CA is valid under another name", async () => {
  const company = makeCa({ name: "Company CA", ...validity });
  const tls = userTls({ ca: ca.certificate + company.certificate });
  const get = async (unit: string, issuer = ca) => fetchText((await serve(unit, "192.0.2.1", issuer)).url, { tls });
  expect(await get(masterUnit)).toMatchObject({ status: 200 });
  await expect(get(agentUnit)).rejects.toThrow("not for 127.0.0.1");
  await expect(get(masterUnit, company)).rejects.toThrow("not for 127.0.0.1");
  await expect(get(masterUnit, makeCa({ name: "Mesolite CA test", ...validity }))).rejects.toThrow("certificate");
});

test("a computer outside uses a tunnel, which ends with its connection, and one inside does not", async () => {
  const { master, agent, sockets, tlsOf } = await cluster();
  expect((await fetchText(`${agent.url}/large`, { tls: tlsOf() })).text.length).toBe(body.length);
  await fetchText(agent.url, { tls: tlsOf({ loginUrl: undefined, marathon: [master.url] }) });
  await expect.poll(() => sockets.map(({ destroyed }) => destroyed)).toEqual([true]);
});

test("a tunnel fails over to a public address, and sends no credentials to an agent machine", async () => {
  const { master, agent, sockets, tlsOf } = await cluster();
  const [impostor, onConnect] = [await serve(agentUnit, "127.0.0.1"), vi.fn()];
  impostor.server.on("connect", onConnect);
  await fetchText(agent.url, { tls: tlsOf({ loginUrl: impostor.url, publicMarathon: [master.url] }) });
  expect([sockets.length, onConnect.mock.calls]).toEqual([1, []]);
});

test("wrong credentials and a stopped daemon are reported", async () => {
  const { agent, tlsOf } = await cluster();
  await expect(fetchText(agent.url, { tls: tlsOf({}, "eve") })).rejects.toThrow("rejected the credentials");
  agent.server.close();
  await expect(fetchText(agent.url, { tls: tlsOf() })).rejects.toMatchObject({ code: "ECONNREFUSED" });
});

test.each([
  [false, 403],
  [undefined, 503],
])("if the member daemon responds with %s, the tunnel is refused", async (answer, status) => {
  const { agent, tlsOf } = await cluster(async () => answer);
  agent.server.close();
  await expect(fetchText(agent.url, { tls: tlsOf() })).rejects.toThrow(`with status ${status}`);
});

test("a direct connection to another server does not end the use of tunnels", async () => {
  const { agent, sockets, tlsOf } = await cluster(async () => sockets.length > 1);
  const tls = tlsOf();
  for (const { url } of [await serve("other", "127.0.0.1"), agent]) await fetchText(url, { tls });
  expect(sockets).toHaveLength(2);
});

test("a tunnel goes through https_proxy", async () => {
  const { master, agent, sockets, tlsOf } = await cluster();
  const proxy = createProxy().on("connect", (_, socket) => {
    socket.on("error", () => {}).write("HTTP/1.1 200 OK\r\n\r\n");
    socket.pipe(connect(master.server.address().port, "127.0.0.1").on("error", () => {})).pipe(socket);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    vi.unstubAllEnvs();
    proxy.close();
  });
  vi.stubEnv("https_proxy", `127.0.0.1:${proxy.address().port}`);
  const { text } = await fetchText(agent.url, { tls: tlsOf({ loginUrl: "https://cluster.invalid:8443" }) });
  expect([text, sockets.length]).toEqual([agentUnit, 1]);
});
