import { Agent } from "node:http";
import type { Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { eventually, httpBackend, ProxyLab, route, sendHttp2, service } from "./proxy-lab.ts";

/** Signs in a connection in two steps, as NTLM does: `SCHEME hello`, and then `SCHEME USER`. A token with `@` needs no first step. */
function signInBackend() {
  const users = new WeakMap<Socket, string>();
  const challenged = new WeakSet<Socket>();
  let hasCrashed = false;
  return httpBackend(({ headers, socket, url }, response) => {
    if (url === "/crash-once" && !hasCrashed) return void (hasCrashed = socket.destroy().destroyed);
    const token = headers.authorization?.split(" ")[1];
    const wasChallenged = challenged.delete(socket);
    if (token === "hello") challenged.add(socket);
    else if (token !== undefined && (wasChallenged || token.includes("@"))) users.set(socket, token);
    response.writeHead(users.has(socket) ? 200 : 401, { "WWW-Authenticate": "NTLM" }).end(users.get(socket) ?? "anonymous");
  });
}

function clientOf(lab: ProxyLab, protocol = "HTTP/1.1") {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  onTestFinished(() => agent.destroy());
  const session = protocol === "HTTP/2" ? lab.http2() : undefined;
  const get = async (authorization?: string, path = "/"): Promise<string> => {
    const headers = authorization === undefined ? {} : { authorization };
    return (await (session ? sendHttp2(session, { ":path": path, ...headers }) : lab.send(path, { agent, headers }))).body;
  };
  return { get, close: () => (session ?? agent).destroy() };
}

test.for([
  ["NTLM", "HTTP/1.1"],
  ["negotiate", "HTTP/2"],
])("a connection that is signed in with %s serves only its %s client", async ([scheme, protocol]) => {
  const ports = [await signInBackend(), await signInBackend(), await signInBackend()].map(({ port }) => port);
  const lab = await ProxyLab.start([service("/web", ports)]);
  const [ann, bob, guest] = [clientOf(lab, protocol), clientOf(lab, protocol), clientOf(lab, protocol)];
  for (const client of [ann, bob]) await client.get(`${scheme} hello`);
  expect(await ann.get()).toBe("anonymous");
  expect([await ann.get(`${scheme} ann`), await bob.get(`${scheme} bob`)]).toEqual(["ann", "bob"]);
  for (let i = 0; i < 3; i++) expect([await guest.get(), await ann.get(), await bob.get()]).toEqual(["anonymous", "ann", "bob"]);
});

test("the connection of a repeated request is also private, and closes with its client", async () => {
  const backend = await signInBackend();
  const lab = await ProxyLab.start([service("/web", [backend.port])]);
  const ann = clientOf(lab);
  expect(await ann.get("Negotiate ann@realm", "/crash-once")).toBe("ann@realm");
  expect(await clientOf(lab).get()).toBe("anonymous");
  expect(backend.sockets.size).toBe(2);
  ann.close();
  await eventually(() => backend.sockets.size).toBe(1);
});

test("a signed-in connection serves all routes of its instance and no others, and closes when the instance is removed", async () => {
  const [web, other] = [await signInBackend(), await signInBackend()];
  const lab = await ProxyLab.start([
    service("/web", [web.port], { routes: [route(), route({ path: "/more" })] }),
    service("/other", [other.port], { routes: [route({ path: "/other" })] }),
  ]);
  const ann = clientOf(lab);
  await ann.get("Negotiate ann@realm");
  expect([await ann.get(undefined, "/other"), await ann.get(undefined, "/more")]).toEqual(["anonymous", "ann@realm"]);
  lab.feed.remove("/web");
  await eventually(() => web.sockets.size).toBe(0);
});
