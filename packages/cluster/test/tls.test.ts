/** Tests TLS between masters and between Marathon instances. */
import { execFile, execFileSync } from "node:child_process";
import { join } from "node:path";
import { type Daemon, LeaderProxy } from "@mesolite/service";
import { FakeZooKeeper } from "@mesolite/zookeeper/testing";
import { fetchText, listenHttp } from "@mesolite/net";
import { expect, onTestFinished, test, vi } from "vitest";
import { freePorts } from "../../../tests/support/scratch.ts";
import { useClusterTls } from "../../net/src/tls/tls.ts";
import { type Lab, openLab, tlsOf } from "../../net/test/lab.ts";
import { serve } from "../../service/test/servers.ts";
import * as start from "./start.ts";

/** Sets environment variables for this process, and so for every daemon that the test starts in it. */
function useEnv(variables: Record<string, string>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  useClusterTls(undefined);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    useClusterTls(undefined);
  });
}

async function zookeeper(): Promise<string> {
  const server = await FakeZooKeeper.start();
  onTestFinished(() => server.stop());
  return `zk://${server.connectString}`;
}

test("the web UI and API clients of a standby master reach the leader over TLS", async () => {
  useEnv(openLab().env(["127.0.0.1"]));
  const zk = `--zk=${await zookeeper()}/mesos`;
  const first = await start.master(zk, "--cluster=ours");
  onTestFinished(() => first.stop());
  const second = await start.master(zk);
  onTestFinished(() => second.stop());
  expect(second.url).toMatch(/^https:/);
  // API clients follow the redirect, whose URL has no scheme.
  await vi.waitFor(async () =>
    expect(JSON.parse((await fetchText(`${second.url}/state`)).text)).toMatchObject({ cluster: "ours" }),
  );
  const page = await get(`${second.url}/state`, { Referer: `${second.url}/` });
  expect(JSON.parse(page)).toMatchObject({ cluster: "ours" });
});

/** Sends a request with browser headers, which Mesolite's own clients do not send. */
async function get(url: string, headers: Record<string, string>): Promise<string> {
  const args = Object.entries(headers).flatMap(([name, value]) => ["-H", `${name}: ${value}`]);
  return new Promise((resolve) => void execFile("curl", ["-sSk", ...args, url], (_, out) => resolve(out)));
}

/** A Marathon with HTTPS. Its HTTP port is closed unless `more` has `--http_port`. */
async function marathonAt(address: string, port: number, lab: Lab, zk: string, ...more: string[]): Promise<Daemon> {
  const { LIBPROCESS_SSL_CERT_FILE: certificate = "", LIBPROCESS_SSL_KEY_FILE: key = "" } = lab.env(
    more.includes("--wrong") ? ["elsewhere"] : [address],
  );
  const store = join(lab.folder, `${address}.p12`);
  execFileSync("openssl", ["pkcs12", "-export", "-in", certificate, "-inkey", key, "-out", store, "-passout", "pass:s"]);
  const flags = ["--ssl_keystore_path", store, "--ssl_keystore_password", "s", "--https_address", address];
  flags.push(...(more.includes("--http_port") ? ["--http_address", address] : ["--disable_http"]));
  const own = more.filter((flag) => flag !== "--wrong");
  const argv = [...flags, "--https_port", `${port}`, "--hostname", address, "--zk", zk, ...own];
  const marathon = await start.marathon(join(lab.folder, address), { url: "http://127.0.0.1:1" } as Daemon, ...argv);
  onTestFinished(() => marathon.stop());
  return marathon;
}

test.each([
  ["with a valid certificate", [], [], 200, /"elected":true/],
  [
    "with a certificate for another host",
    ["--wrong"],
    [],
    502,
    /Cannot establish a secure connection to the leader: the peer's certificate is for DNS:elsewhere/,
  ],
  [
    "with a certificate for another host, if hostnames are not verified",
    ["--wrong"],
    ["--leader_proxy_ssl_ignore_hostname"],
    200,
    /"elected":true/,
  ],
])("a standby Marathon proxies requests over TLS to a leader %s", async (_, ofLeader, ofStandby, status, text) => {
  const lab = openLab();
  useEnv({ MESOLITE_CA_FILE: lab.write("ca.pem", lab.authority.certificate) });
  const zk = `${await zookeeper()}/marathon`;
  const [port = 0] = await freePorts(1);
  const leader = await marathonAt("127.0.0.2", port, lab, zk, ...ofLeader);
  expect(leader.url).toBe(`https://127.0.0.2:${port}`);
  const standby = await marathonAt("127.0.0.3", port, lab, zk, ...ofStandby);
  await vi.waitFor(async () => {
    const answer = await fetchText(`${standby.url}/v2/info`);
    expect({ status: answer.status, text: answer.text }).toEqual({ status, text: expect.stringMatching(text) });
  });
});

test("a standby of Marathon sends HTTPS requests to the leader's HTTPS port, although the leader publishes its HTTP port", async () => {
  const lab = openLab();
  useEnv({ MESOLITE_CA_FILE: lab.write("ca.pem", lab.authority.certificate) });
  const zk = `${await zookeeper()}/marathon`;
  const [leaderPort = 0, standbyPort = 0] = await freePorts(2);
  const leader = await marathonAt("127.0.0.2", leaderPort, lab, zk, "--http_port", "0");
  const standby = await marathonAt("127.0.0.3", standbyPort, lab, zk, "--http_port", "0");
  const secure = `https://127.0.0.3:${standbyPort}`;
  await vi.waitFor(async () => expect((await fetchText(`${secure}/v2/info`)).text).toContain('"elected":true'));
  const redirectOf = async (url: string): Promise<unknown> =>
    (await fetchText(`${url}/v2/events`, { maxRedirects: 0 })).headers.location;
  expect(await redirectOf(secure)).toBe(`https://127.0.0.2:${leaderPort}/v2/events`);
  expect(await redirectOf(standby.url)).toBe(`${leader.url}/v2/events`);
});

test("a standby of Marathon rejects HTTPS requests if the leader has no HTTPS port", async () => {
  const lab = openLab();
  useEnv({ MESOLITE_CA_FILE: lab.write("ca.pem", lab.authority.certificate) });
  const zk = `${await zookeeper()}/marathon`;
  const leader = await start.marathon(join(lab.folder, "leader"), { url: "http://127.0.0.1:1" } as Daemon, "--zk", zk);
  onTestFinished(() => leader.stop());
  const [port = 0] = await freePorts(1);
  const standby = await marathonAt("127.0.0.3", port, lab, zk, "--http_port", "0");
  await vi.waitFor(async () => expect((await fetchText(`${standby.url}/v2/info`)).status).toBe(200));
  expect(await fetchText(`https://127.0.0.3:${port}/v2/info`)).toMatchObject({
    status: 502,
    text: expect.stringContaining("has no HTTPS port"),
  });
});

test("with SUPPORT_DOWNGRADE, a standby master forwards only plain requests to a leader without TLS", async () => {
  const tls = tlsOf(openLab().env(["127.0.0.1"]), { LIBPROCESS_SSL_SUPPORT_DOWNGRADE: "true" });
  const leader = await serve((_, response) => void response.end("from the leader"));
  const timeouts = { connectTimeoutMs: 5_000, readTimeoutMs: 5_000 };
  const proxy = new LeaderProxy({
    self: "m2:5050",
    leader: () => leader,
    urlOf: (to) => `https://${to}`,
    own: () => undefined,
    tls,
    ...timeouts,
  });
  onTestFinished(() => proxy.close());
  const standby = await listenHttp({ host: "127.0.0.1", port: 0, tls, listener: proxy.listener });
  onTestFinished(() => standby.close());
  expect(await get(`http://127.0.0.1:${standby.port}/state`, {})).toBe("from the leader");
  expect(await get(`https://127.0.0.1:${standby.port}/state`, {})).toContain("does not use TLS");
});
