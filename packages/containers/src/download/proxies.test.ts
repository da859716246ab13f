import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createSecureServer } from "node:https";
import { createServer, type Server } from "node:http";
import { connect, type AddressInfo, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fetchProxies, proxyOf } from "@mesolite/net/proxies";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { httpRequest } from "./http-request.ts";
import { describeFetchError } from "./fetch-error.ts";

const chosen = (variables: Readonly<Record<string, string>>, url: string) => {
  const warnings: string[] = [];
  const proxy = proxyOf(
    new URL(url),
    fetchProxies(variables, (message) => warnings.push(message)),
  );
  return warnings[0] ?? proxy?.href;
};

test.each([
  [{ http_proxy: "http://p:1" }, "http://h/x", "http://p:1/"],
  [{ http_proxy: "p:1" }, "http://h/x", "http://p:1/"],
  [{ http_proxy: "p:1" }, "https://h/x", undefined],
  [{ HTTP_PROXY: "p:1" }, "http://h/x", undefined],
  [{ http_proxy: "" }, "http://h/x", undefined],
  [{ https_proxy: "p:1" }, "https://h/x", "http://p:1/"],
  [{ HTTPS_PROXY: "p:1" }, "https://h/x", "http://p:1/"],
  [{ all_proxy: "p:1" }, "https://h/x", "http://p:1/"],
  [{ ALL_PROXY: "p:1" }, "http://h/x", "http://p:1/"],
  [{ http_proxy: "p:1", no_proxy: "a, h" }, "http://h/x", undefined],
  [{ http_proxy: "p:1", NO_PROXY: "*" }, "http://h/x", undefined],
  [{ http_proxy: "p:1", no_proxy: "h.org" }, "http://www.H.org/x", undefined],
  [{ http_proxy: "p:1", no_proxy: ".h.org *.i.org" }, "http://i.org/x", undefined],
  [{ http_proxy: "p:1", no_proxy: "h.org" }, "http://ah.org/x", "http://p:1/"],
  [{ http_proxy: "p:1", no_proxy: "h:81,," }, "http://h/x", "http://p:1/"],
  [{ http_proxy: "p:1", no_proxy: "h:80" }, "http://h/x", undefined],
  [{ http_proxy: "p:1", no_proxy: "::1" }, "http://[::1]/x", undefined],
  [{ http_proxy: "p:1", no_proxy: "[::1]:80" }, "http://[::1]/x", undefined],
  [{ http_proxy: "p:1", no_proxy: "h, 10.0.0.0/8" }, "http://10.200.3.4/x", undefined],
  [{ http_proxy: "p:1", no_proxy: "10.1.2.3/23" }, "http://10.1.3.255:81/x", undefined],
  [{ http_proxy: "p:1", no_proxy: "10.1.2.3/23" }, "http://10.1.4.0/x", "http://p:1/"],
  [{ http_proxy: "p:1", no_proxy: "10.0.0.0/8" }, "http://10.example/x", "http://p:1/"],
  [{ http_proxy: "p:1", no_proxy: "10.0.0.0/33 10.0.0.0/x 10.0.0.0/ /8" }, "http://10.0.0.1/x", "http://p:1/"],
  [{ http_proxy: "p:1", no_proxy: "fd00::/8" }, "http://[fd12::1]/x", undefined],
  [{ http_proxy: "p:1", no_proxy: "fd00::/8" }, "http://[fe80::1]/x", "http://p:1/"],
  [{ http_proxy: "p:1", no_proxy: "::/0" }, "http://10.0.0.1/x", "http://p:1/"],
  [{ http_proxy: "p:1", no_proxy: "0:0:0:0:0:0:0:1" }, "http://[::1]/x", undefined],
  [{ http_proxy: "p:1", no_proxy: "10.0.0.1:81" }, "http://10.0.0.1:81/x", undefined],
  [{ http_proxy: "p:1", no_proxy: "0.1" }, "http://10.0.0.1/x", "http://p:1/"],
  [{ http_proxy: "p:1", no_proxy: "h.org." }, "http://www.h.org/x", undefined],
  [{ http_proxy: "p:1", no_proxy: "h.org" }, "http://www.h.org./x", undefined],
] as const)("%j for %s", (variables, url, proxy) => {
  expect(chosen(variables, url)).toBe(proxy);
});

test("warns about an unusable proxy without showing its password", () => {
  const warning = chosen({ all_proxy: "socks5://u:secret@h:1" }, "http://h/x");
  expect(warning).toContain("socks5://…@h:1");
  expect(warning).not.toContain("secret");
});

/** A test-only, self-signed certificate for localhost and 127.0.0.1, valid until 2126. */
const key = `-----BEGIN PRIVATE KEY-----
MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgZ1dmjjosQI1yavq7
T+Zg1NSs6C6CWICFvrFz/6rPcWahRANCAASN4zl/zrULJTl7sU2iefIChimzpc4q
WfUt3DQ4nMR2X8s4H6l02PR1OMNXMsAay+8+vinhPO2XGCMkoImB/PP3
-----END PRIVATE KEY-----`;
const cert = `-----BEGIN CERTIFICATE-----
MIIBmzCCAUGgAwIBAgIUJYKNkfwvUCWlNDCwg9tepvHfCvEwCgYIKoZIzj0EAwIw
FDESMBAGA1UEAwwJbG9jYWxob3N0MCAXDTI2MTIxODIxMzIzMFoYDzIxMjYxMTI0
MjEzMjMwWjAUMRIwEAYDVQQDDAlsb2NhbGhvc3QwWTATBgcqhkjOPQIBBggqhkjO
PQMBBwNCAASN4zl/zrULJTl7sU2iefIChimzpc4qWfUt3DQ4nMR2X8s4H6l02PR1
OMNXMsAay+8+vinhPO2XGCMkoImB/PP3o28wbTAdBgNVHQ4EFgQUfLHkVmVdOI5n
KS50GooG93eLCD8wHwYDVR0jBBgwFoAUfLHkVmVdOI5nKS50GooG93eLCD8wDwYD
VR0TAQH/BAUwAwEB/zAaBgNVHREEEzARgglsb2NhbGhvc3SHBH8AAAEwCgYIKoZI
zj0EAwIDSAAwRQIhAIlbhHGWzdNkzJkRjv8d2R3sp0bjt36ouuO/WrzFqDYyAiAN
aTCPyACuE6ktph5jmlcOfLhVQbkWaoVGPw1RfLmBqA==
-----END CERTIFICATE-----`;

/** The requests that the proxy received (`GET http://…` or `CONNECT host:port`), each followed by its credentials. */
const requests: (string | undefined)[] = [];
const directory = mkdtempSync(join(tmpdir(), "mesolite-proxies-"));
let proxy: Server;
let target: Server;
const portOf = (server: Server): number => (server.address() as AddressInfo).port;

beforeAll(async () => {
  proxy = createServer((incoming, response) => {
    requests.push(`${incoming.method} ${incoming.url}`, incoming.headers["proxy-authorization"]);
    response.end("by proxy");
  });
  proxy.on("connect", (incoming, client: Socket) => {
    requests.push(`CONNECT ${incoming.url}`, incoming.headers["proxy-authorization"]);
    if (incoming.headers["proxy-authorization"] === undefined) return client.end("HTTP/1.1 407 Who\r\n\r\n");
    const there = connect(portOf(target), "127.0.0.1", () => client.write("HTTP/1.1 200 OK\r\n\r\n"));
    there.pipe(client).pipe(there);
    for (const socket of [there, client]) socket.on("error", () => there.destroy());
  });
  writeFileSync(join(directory, "cert.pem"), cert);
  process.env["SSL_CERT_FILE"] = join(directory, "cert.pem");
  target = createSecureServer({ key, cert }, (_incoming, response) => void response.end("secure"));
  for (const server of [proxy, target]) await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
});
afterAll(() => {
  delete process.env["SSL_CERT_FILE"];
  rmSync(directory, { recursive: true, force: true });
  for (const server of [proxy, target]) {
    server.closeAllConnections();
    server.close();
  }
});
beforeEach(() => {
  requests.length = 0;
});

async function get(url: string, through?: string): Promise<string> {
  const proxies = through === undefined ? { except: "" } : { http: through, https: through, except: "" };
  try {
    const reply = await httpRequest(new URL(url), undefined, { proxies, stallTimeoutMs: 30_000 });
    return (await reply.toArray()).join("");
  } catch (error) {
    return describeFetchError(error);
  }
}

test("sends http to the proxy and tunnels https through it, both with the proxy's credentials", async () => {
  const there = `http://u:p@127.0.0.1:${portOf(proxy)}`;
  expect(await get("http://nowhere.invalid/file?x=1", there)).toBe("by proxy");
  const basic = `Basic ${Buffer.from("u:p").toString("base64")}`;
  expect(requests).toEqual(["GET http://nowhere.invalid/file?x=1", basic]);
  requests.length = 0;
  for (const host of ["localhost", "127.0.0.1"])
    expect(await get(`https://${host}:${portOf(target)}/file`, there)).toBe("secure");
  expect(requests).toEqual([`CONNECT localhost:${portOf(target)}`, basic, `CONNECT 127.0.0.1:${portOf(target)}`, basic]);
  expect(await get(`https://localhost:${portOf(target)}/`, there.replace("u:p@", ""))).toContain("responded with status 407");
});

test("trusts a server whose certificate authority the host trusts", async () => {
  expect(await get(`https://127.0.0.1:${portOf(target)}/file`)).toBe("secure");
});
