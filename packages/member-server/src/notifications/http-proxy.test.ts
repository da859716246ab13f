import { once } from "node:events";
import { createServer } from "node:http";
import { expect, onTestFinished, test, vi } from "vitest";
import { internalAddresses } from "./destination.ts";
import { sendMessage } from "./send-message.ts";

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
