import dns from "node:dns/promises";
import { once } from "node:events";
import { createServer } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import { syncBuiltinESMExports } from "node:module";
import { expect, onTestFinished, test, vi } from "vitest";
import { internalAddresses } from "./destination.ts";
import { sendMessage } from "./send-message.ts";
import { startForwardProxy } from "../../../../tests/support/forward-proxy.ts";
import { testPem } from "../../../../tests/support/test-certificates.ts";

/** Makes every lookup behave as given, so that no query leaves the machine. */
function stubLookup(lookup: () => Promise<unknown>): void {
  const spy = vi.spyOn(dns, "lookup").mockImplementation(lookup);
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
    vi.unstubAllEnvs();
  });
}

/** The proxy records each request, and forwards none. */
async function sendThroughProxy(url: string, isTeam: boolean) {
  const seen: string[] = [];
  const proxy = createServer((request, response) => {
    seen.push(`${request.method} ${request.url}`);
    response.writeHead(request.headers["proxy-authorization"] === `Basic ${btoa("u:p")}` ? 200 : 407).end();
  }).on("connect", (request, socket) => {
    seen.push(`CONNECT ${request.url}`);
    socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    vi.unstubAllEnvs();
    proxy.close();
  });
  for (const name of ["http_proxy", "https_proxy"]) vi.stubEnv(name, `http://u:p@127.0.0.1:${proxy.address().port}`);
  const blocked = isTeam ? internalAddresses([{ ip: "192.0.2.1" }], []) : undefined;
  return { error: await sendMessage({ url, format: "heartbeat" }, {}, blocked), seen };
}

test("a message goes through the proxy", async () => {
  expect(await sendThroughProxy("http://chat.invalid/a?b", false)).toEqual({ seen: ["GET http://chat.invalid/a?b"] });
  expect(await sendThroughProxy("http://198.51.100.9:81/", true)).toEqual({ seen: ["GET http://198.51.100.9:81/"] });
  expect(await sendThroughProxy("https://chat.invalid/", false)).toEqual({
    seen: ["CONNECT chat.invalid:443"],
    error: expect.stringContaining("status 403"),
  });
});

test.each(["http://192.0.2.1:9090/", "https://192.0.2.1:8443/"])("a team cannot reach %s through the proxy", async (url) => {
  expect(await sendThroughProxy(url, true)).toEqual({ seen: [], error: expect.stringContaining("internal address") });
});

test("a team's name that only the proxy resolves gets no request without a trusted certificate, and no other port than 443", async () => {
  stubLookup(() => Promise.reject(new Error("no such name")));
  const [pem, listener] = [testPem(["chat.test"]), vi.fn()];
  const service = createHttpsServer({ cert: pem, key: pem }, listener);
  await once(service.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void service.close());
  const { port } = service.address();
  const proxy = await startForwardProxy({ httpsPort: port });
  vi.stubEnv("https_proxy", proxy.url);
  const send = (url: string) => sendMessage({ url, format: "heartbeat" }, {}, internalAddresses([], []));
  expect(await send("https://chat.test/")).toContain("certificate");
  expect(await send(`https://chat.test:${port}/`)).toBe("no such name");
  expect([[...proxy.targets], listener.mock.calls]).toEqual([["chat.test:443"], []]);
});

test("for another port, the proxy gets the address that was checked", async () => {
  stubLookup(async () => [{ address: "198.51.100.9", family: 4 }]);
  expect((await sendThroughProxy("https://chat.invalid:8443/", true)).seen).toEqual(["CONNECT 198.51.100.9:8443"]);
});
