import { EventEmitter, once } from "node:events";
import { readdirSync, writeFileSync } from "node:fs";
import { connect as connectTcp } from "node:net";
import { join } from "node:path";
import { Duplex } from "node:stream";
import { connect, type ConnectionOptions } from "node:tls";
import { silentLog } from "@mesolite/runtime";
import { expect, onTestFinished, test, vi } from "vitest";
import { scratchDir } from "../../../tests/support/scratch.ts";
import { testPem } from "../../../tests/support/test-certificates.ts";
import { CertificateStore } from "../src/tls/certificate-store.ts";
import { echoBackend, eventually, ProxyLab, RawClient, route, service } from "./proxy-lab.ts";

const key = (name: string, hosts: string[], options = {}) => ({ id: name, hosts, pem: testPem(hosts, { name, ...options }) });
/** Disables the lab's own certificate. */
const builtIn = { certificates: undefined };

/** Starts a proxy whose fake Marathon responds to each request for keys with the next page that the test sends. */
async function start(argv: readonly string[] = []) {
  const lab = await ProxyLab.start([], argv, builtIn);
  const waiting = new Set<{ end(text: string): void }>();
  lab.feed.onOtherRequest = (_, response) => void waiting.add(response.on("close", () => waiting.delete(response)));
  const routes = [route({ tls: { acme: true }, redirectToHttps: true }), route({ host: "plain.test" })];
  lab.feed.set(service("/web", [(await echoBackend()).port], { routes }));
  /** Resolves when the proxy has applied the page. */
  const send = async (page: object): Promise<void> => {
    await eventually(() => waiting.size).toBe(1);
    for (const response of waiting) response.end(JSON.stringify({ cursor: "c", changed: [], removed: [], ...page }));
    waiting.clear();
    await eventually(() => waiting.size).toBe(1);
  };
  /** Returns the common name of the certificate that the proxy serves. */
  const served = async (servername?: string, options: ConnectionOptions = {}): Promise<string> => {
    const socket = connect({ host: "127.0.0.1", port: lab.proxy.httpsPort, servername, rejectUnauthorized: false, ...options });
    const name = await once(socket, "secureConnect").then(
      () => socket.getPeerCertificate().subject.CN,
      () => "none",
    );
    socket.destroy();
    return name;
  };
  return { lab, send, served };
}

function defaultCertificate(keyType: "ec" | "rsa"): string {
  const { path, remove } = scratchDir("default-certificate");
  onTestFinished(remove);
  writeFileSync(join(path, "default.pem"), testPem(["default.test"], { name: "default", keyType }));
  return join(path, "default.pem");
}

test("the exact host wins over its wildcard, and an unknown host gets no certificate", async () => {
  const { send, served } = await start();
  const broken = { id: "broken", hosts: ["broken.shop.test"], pem: "x" };
  const exact = [key("short", ["a.shop.test"], { days: 1 }), key("long", ["a.shop.test"], { days: 9 })];
  await send({ changed: [key("wildcard", ["*.shop.test"]), ...exact, broken] });
  const names = ["A.shop.test", "b.shop.test", "broken.shop.test", "a.b.shop.test", "shop.test", undefined];
  expect(await Promise.all(names.map((name) => served(name)))).toEqual(["long", "wildcard", "wildcard", "none", "none", "none"]);
  await send({ changed: [key("any", ["*"])], removed: ["long"] });
  expect([await served("a.shop.test"), await served("shop.test"), await served()]).toEqual(["short", "any", "any"]);
  await send({ removed: ["any"] });
  expect([await served("shop.test"), await served()]).toEqual(["none", "none"]);
  expect(await served("a.shop.test", { minVersion: "TLSv1", maxVersion: "TLSv1.1", ciphers: "ALL:@SECLEVEL=0" })).toBe("none");
});

test.each(["ec", "rsa"] as const)(
  "a default %s certificate never replaces a host's certificate of another key type",
  async (type) => {
    const { send, served } = await start([`--default_certificate=${defaultCertificate(type)}`]);
    await send({ changed: [key("own", ["shop.test"], { keyType: type === "ec" ? "rsa" : "ec" })] });
    for (const maxVersion of ["TLSv1.2", "TLSv1.3"] as const) {
      const names = await Promise.all(["shop.test", "other.test", undefined].map((name) => served(name, { maxVersion })));
      expect(names).toEqual(["own", "default", "default"]);
    }
  },
);

test("the default certificate is reloaded, also serves a fragmented handshake, and must be valid at its first start", async () => {
  const file = defaultCertificate("ec");
  const { lab, served } = await start([`--default_certificate=${file}`]);
  const tcp = connectTcp(lab.proxy.httpsPort, "127.0.0.1").setNoDelay();
  onTestFinished(() => void tcp.destroy());
  const socket = new Duplex({
    read: () => {},
    write: (chunk, _, done) =>
      void tcp.write(chunk.subarray(0, 3), () => setImmediate(() => setImmediate(() => tcp.write(chunk.subarray(3), done)))),
  });
  tcp.on("data", (chunk) => socket.push(chunk)).on("error", () => {});
  expect(await served(undefined, { socket })).toBe("default");
  writeFileSync(file, testPem(["default.test"], { name: "renewed" }));
  await eventually(() => served()).toBe("renewed");
  writeFileSync(file, "");
  const flag = `--default_certificate=${file}`;
  await expect(lab.startProxy([flag, `--work_dir=${lab.dir}/new`])).rejects.toThrow(flag);
  await lab.proxy.stop();
  await lab.startProxy([flag], builtIn);
  expect(await served()).toBe("none");
});

test("a new leader's certificates replace the previous ones only when all have arrived", async () => {
  const { lab, send, served } = await start();
  await send({ changed: [key("a", ["a.test"]), key("b", ["b.test"]), key("c", ["c.test"])] });
  await send({ isReset: true, hasMore: true, changed: [{ id: "a", hosts: ["a.test"] }] });
  expect([await served("a.test"), await served("b.test"), await served("c.test")]).toEqual(["a", "b", "c"]);
  await send({ changed: [key("b", ["b.test"])] });
  await send({ changed: [{ id: 7 }] });
  expect([await served("a.test"), await served("b.test"), await served("c.test")]).toEqual(["a", "b", "none"]);

  await lab.proxy.stop();
  const cache = join(lab.dir, "certificates");
  expect(readdirSync(cache)).toHaveLength(2);
  writeFileSync(join(cache, "0.json"), '{"pem": PRIVATE');
  await lab.startProxy([], builtIn);
  expect([await served("a.test"), await served("c.test")]).toEqual(["a", "none"]);
  expect(lab.logged.filter((line) => line.includes("0.json"))).toEqual([expect.stringMatching(/the file is invalid$/)]);
});

test("the proxy responds to ACME challenges only for hosts whose certificate Marathon orders", async () => {
  const { lab, send } = await start();
  await send({ changed: [{ id: "acme:shop.test", hosts: ["shop.test"], acmeThumbprint: "thumb" }] });
  const path = "/.well-known/acme-challenge/to-ken";
  expect(await lab.send(path)).toMatchObject({ status: 200, body: "to-ken.thumb" });
  expect((await lab.send(`${path}<b>`)).status).toBe(301);
  expect((await lab.send(path, { headers: { host: "plain.test" } })).echo.url).toBe(path);
});

test("the store keeps only the most recently used contexts", () => {
  const store = new CertificateStore(silentLog, 2);
  for (const name of ["a", "b", "c"]) store.set(key(name, [name]));
  const contextFor = (name: string) => store.contextFor(name, new EventEmitter());
  const [a, b] = ["a", "b", "a", "c"].map(contextFor);
  expect([contextFor("a") === a, contextFor("b") === b]).toEqual([true, false]);
});

test("a context is freed when the store has discarded it and its last connection has closed", () => {
  const store = new CertificateStore(silentLog, 1);
  for (const name of ["a", "b"]) store.set(key(name, [name]));
  const [first, second] = [new EventEmitter(), new EventEmitter()];
  const [closeA, closeB] = [store.contextFor("a", first), store.contextFor("b", second)].map((used) =>
    vi.spyOn(used!.context, "close"),
  );
  const freed = () => [closeA.mock.calls.length, closeB.mock.calls.length];
  second.emit("close");
  expect(freed()).toEqual([0, 0]);
  first.emit("close");
  expect(freed()).toEqual([1, 0]);
  store.delete("b");
  expect(freed()).toEqual([1, 1]);
});

test("a connection keeps working after its certificate is removed", async () => {
  const { lab, send } = await start();
  await send({ changed: [key("own", ["plain.test"])] });
  const socket = connect({ host: "127.0.0.1", port: lab.proxy.httpsPort, servername: "plain.test", rejectUnauthorized: false });
  const client = new RawClient(socket);
  await once(socket, "secureConnect");
  await send({ removed: ["own"] });
  socket.write("GET / HTTP/1.1\r\nHost: plain.test\r\nConnection: close\r\n\r\n");
  expect(await client.closed).toMatch(/^HTTP\/1.1 200/);
});
