import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { clusterTls, Tls } from "@mesolite/net";
import { makeCa, makeCertificate } from "@mesolite/net/make-certificates";
import { expect, onTestFinished, test } from "vitest";
import { ClusterApiProxy } from "./cluster-api-proxy.ts";

const validity = { from: new Date(Date.now() - 3_600_000), until: new Date(Date.now() + 3_600_000), keyType: "ec" } as const;
const ca = makeCa({ name: "cluster", ...validity });

async function listen(server: Server): Promise<string> {
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const echo: RequestListener = (request, response) => {
  const { method, url, headers } = request;
  void text(request).then((body) => response.writeHead(201).end(JSON.stringify({ method, url, headers, body })));
};

async function member(signer = ca): Promise<string> {
  const { certificate: cert, key } = makeCertificate(signer, { name: "a", hosts: ["127.0.0.1"], ...validity });
  return `https://${await listen(createTlsServer({ cert, key }, echo))}`;
}

async function post(origin: string | undefined, headers: Record<string, string> = {}): Promise<Response> {
  const tls = new Tls({ ...clusterTls().settings, caPem: ca.certificate, verifiesServers: false });
  const marathon = await listen(createServer(new ClusterApiProxy(origin, tls).listener));
  return fetch(`http://${marathon}/v2/cluster/users?a=1`, { method: "POST", body: "{}", headers });
}

test("forwards the request with its credentials and the client's real address", async () => {
  const response = await post(await member(), { Authorization: "Basic YTpi", "X-Forwarded-For": "10.0.0.1" });
  expect(response.status).toBe(201);
  const headers = { authorization: "Basic YTpi", "x-forwarded-for": "127.0.0.1" };
  expect(await response.json()).toMatchObject({ method: "POST", url: "/v2/cluster/users?a=1", body: "{}", headers });
});

test("returns 404 without --cluster_api, and 403 for a write from another site", async () => {
  const response = await post(undefined);
  expect([response.status, await response.json()]).toMatchObject([404, { code: "featureDisabled" }]);
  expect((await post(await member(), { Origin: "https://other.example" })).status).toBe(403);
});

test("returns 502 if the member daemon is down or has a certificate from another CA", async () => {
  for (const origin of ["https://127.0.0.1:1", await member(makeCa({ name: "other", ...validity }))]) {
    const response = await post(origin);
    expect([response.status, await response.json()]).toMatchObject([502, { code: "badGateway" }]);
  }
});

test("holds a write while the member daemon restarts", async () => {
  const { certificate: cert, key } = makeCertificate(ca, { name: "a", hosts: ["127.0.0.1"], ...validity });
  const daemon = createTlsServer({ cert, key }, echo);
  const tls = new Tls({ ...clusterTls().settings, caPem: ca.certificate });
  const marathon = await listen(createServer(new ClusterApiProxy(`https://${await listen(daemon)}`, tls).listener));
  const send = async (): Promise<unknown> => (await fetch(`http://${marathon}/v2/cluster`, { method: "PUT", body: "{}" })).json();
  await send();
  daemon.once("connection", (socket) => socket.destroy());
  expect(await send()).toMatchObject({ body: "{}" });
});

test("lets the member daemon reject an upload without closing the connection, which could hide the response", async () => {
  expect(await (await post(await member())).json()).toMatchObject({ headers: { connection: "keep-alive" } });
});
