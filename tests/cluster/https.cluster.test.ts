/** Two proxies get their certificates from Marathon, which orders them from Pebble. The apps have no instances, so no master runs. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { createServer, get } from "node:http";
import { join } from "node:path";
import { connect } from "node:tls";
import { expect, onTestFinished, test, vi } from "vitest";
import { MarathonClient } from "../../packages/client/src/index.ts";
import { marathonOptions } from "../../packages/cluster/test/start.ts";
import { startMarathon } from "../../packages/marathon-server/src/index.ts";
import { proxyService } from "../../packages/proxy-server/src/service.ts";
import { startProxy } from "../../packages/proxy-server/src/start-proxy.ts";
import { silentLog } from "../../packages/runtime/src/index.ts";
import { parseDaemonFlags } from "../../packages/service/src/define-service.ts";
import { eventually } from "../support/eventually.ts";
import { need, onMachineWith } from "../support/needs.ts";
import { startPebble } from "../support/pebble.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";
import { testCa, testPem } from "../support/test-certificates.ts";
import { startForwardProxy } from "../support/forward-proxy.ts";

onMachineWith("pebble");

async function startCluster(validitySeconds: number, { usesProxy = false } = {}) {
  const scratch = scratchDir("https");
  onTestFinished(scratch.remove); // These hooks run in reverse order.
  const [port, challengePort = 0] = await freePorts(2);
  const pebble = await startPebble(scratch.path, challengePort, validitySeconds);
  onTestFinished(pebble.stop);
  if (usesProxy) vi.stubEnv("https_proxy", (await startForwardProxy()).url);
  onTestFinished(() => void vi.unstubAllEnvs());
  const acmeFlags = pebble.marathonFlags.map((word) => (usesProxy ? word.replace("127.0.0.1", "acme.test") : word));
  const flags = ["--http_port", String(port), ...acmeFlags];
  const newMarathon = (more: readonly string[] = []) =>
    startMarathon(marathonOptions(join(scratch.path, "marathon"), "127.0.0.1:1", [...flags, ...more]));
  let marathon = await newMarathon();
  onTestFinished(() => marathon.stop());
  const newProxy = (i: number) => {
    const ports = ["--ip=127.0.0.1", "--port=0", "--https_port=0", "--admin_port=0"];
    const argv = [...ports, `--marathon=${marathon.url}`, `--work_dir=${join(scratch.path, `proxy${i}`)}`];
    return startProxy(parseDaemonFlags(proxyService, { program: "proxy", argv, env: {} }).flags, silentLog);
  };
  const proxies = [await newProxy(0), await newProxy(1)];
  onTestFinished(async () => void (await Promise.all(proxies.map((proxy) => proxy.stop()))));

  /** Stands for the network between the CA and the proxies. It alternates between the proxies, and can delay or block requests. */
  const network = { challenges: 0, isBlocked: false, delay: Promise.resolve() };
  const relay = createServer(({ url: path, headers }, response) => {
    const { port: proxyPort } = proxies[network.challenges++ % 2];
    if (network.isBlocked) return void response.writeHead(404).end();
    const target = { host: "127.0.0.1", port: proxyPort, path, headers, agent: false };
    void network.delay.then(() => get(target, (reply) => reply.pipe(response.writeHead(reply.statusCode))));
  }).listen(challengePort, "127.0.0.1");
  await once(relay, "listening");
  onTestFinished(() => void relay.close().closeAllConnections());

  const client = new MarathonClient({ url: marathon.url });
  await eventually("Marathon leads", () => client.info());
  /** Returns the serial number of the certificate that each proxy serves. It rejects unless all of them are valid. */
  const served = (servername: string): Promise<string[]> =>
    Promise.all(
      proxies.map(async ({ httpsPort }) => {
        const socket = connect({ host: "127.0.0.1", port: httpsPort, servername, ca: [pebble.root, testCa.certificate] });
        await once(socket, "secureConnect");
        const { serialNumber } = socket.getPeerCertificate();
        socket.destroy();
        return serialNumber;
      }),
    );
  return {
    dir: scratch.path,
    pebble,
    network,
    client,
    served,
    /** Waits until both proxies serve the same certificate, other than `old`. */
    newCertificate: (host: string, old?: string) =>
      eventually(`a new certificate for ${host}`, async () => {
        const [first, second] = await served(host);
        return first === second && first !== old && first;
      }),
    expose: (host: string, tls: unknown) =>
      client.apps.put("/web", { cmd: "x", instances: 0, expose: { host, tls } }, { force: true }),
    status: async () => (await client.certificates.list())[0],
    restartProxy: async (i: number) => {
      await proxies[i].stop();
      proxies[i] = await newProxy(i);
    },
    whileMarathonIsDown: async (act: () => Promise<void> | void, moreFlags?: readonly string[]) => {
      await marathon.stop();
      await act();
      marathon = await newMarathon(moreFlags);
      await eventually("Marathon leads", () => client.info());
    },
  };
}

test("one order serves all proxies through a restart in mid-order, an outage of Marathon and a redeployment", async () => {
  const { dir, pebble, network, client, expose, status, served, newCertificate, ...cluster } = await startCluster(86_400);
  let release = (): void => {};
  network.delay = new Promise((resolve) => (release = resolve));
  await expose("shop.test", "acme");
  await eventually("the CA sends the challenge", () => network.challenges > 0);
  await cluster.whileMarathonIsDown(release);
  const serial = await newCertificate("shop.test");
  await eventually("the certificate is valid", async () => (await status())?.status === "valid");
  expect(await client.secrets.list()).toEqual([]);

  await cluster.whileMarathonIsDown(async () => {
    await cluster.restartProxy(1);
    expect(await served("shop.test")).toEqual([serial, serial]);
  });
  const cache = join(dir, "proxy1", "certificates");
  expect(readdirSync(cache).map((name) => statSync(join(cache, name)).mode & 0o777)).toEqual([0o600]);
  const stored = readdirSync(join(dir, "marathon"), { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const store = stored.map(({ parentPath, name }) => readFileSync(join(parentPath, name), "latin1")).join();
  expect([store.includes("acme-hosts/shop.test"), store.includes("PRIVATE KEY")]).toEqual([true, false]);

  await client.apps.remove("/web", { force: true });
  await eventually("the proxy has deleted the key", () => readdirSync(cache).length === 0);
  await expect(served("shop.test")).rejects.toThrow();
  await expose("shop.test", "acme");
  expect(await newCertificate("shop.test")).toBe(serial);
  expect(pebble.orders()).toBe(1);

  await client.secrets.set("own", { value: testPem(["shop.test"]) });
  await expose("shop.test", { secret: "own" });
  const own = await newCertificate("shop.test", serial);
  await client.secrets.set("own", { value: testPem(["shop.test"]) });
  expect(await newCertificate("shop.test", own)).not.toBe(serial);
});

test("a certificate is renewed through https_proxy, and a failed renewal keeps the old one and backs off", async () => {
  const { pebble, network, client, expose, status, newCertificate, ...cluster } = await startCluster(6, { usesProxy: true });
  await expose("shop.test", "acme");
  await newCertificate("shop.test", await newCertificate("shop.test"));
  network.isBlocked = true;
  const failed = await eventually("the renewal fails", async () =>
    (await status()).problem === undefined ? undefined : status(),
  );
  expect(failed).toMatchObject({
    problem: expect.stringContaining("could not validate the host"),
    expiresAt: expect.any(String),
  });
  const keys = () => client.certificates.keys({ group: ["external"] });
  const { changed } = await keys();
  expect(changed).toMatchObject([{ pem: expect.stringContaining("PRIVATE KEY") }]);

  const orders = pebble.orders();
  network.isBlocked = false;
  await cluster.whileMarathonIsDown(() => {});
  await eventually("the certificate has expired", async () => (await status())?.status === "expired");
  expect([pebble.orders(), (await status()).nextOrderAt, (await keys()).changed]).toEqual([orders, failed.nextOrderAt, changed]);
  await client.certificates.retry("shop.test");
  await newCertificate("shop.test");
  await eventually("the problem is gone", async () => (await status()).problem === undefined);
});

test(
  "lego orders and renews a wildcard through https_proxy once the provider, the domain, the grant and the credentials are right",
  { tags: ["slow"] },
  async (context) => {
    need(context, "lego");
    const { dir, pebble, network, expose, status, newCertificate, ...cluster } = await startCluster(10, { usesProxy: true });
    const [hook, acls] = [join(dir, "hook"), join(dir, "acls.json")];
    const script = `[ $TOKEN = correct ] || exit 7; cd ${pebble.zoneDir}; case $1 in present) printf %s "$3" > $2;; *) rm $2;; esac`;
    writeFileSync(hook, `#!/bin/sh\n${script}`, { mode: 0o700 });
    const fetch_certificate_keys = [{ principals: { type: "ANY" }, proxy_groups: { type: "ANY" } }];
    const grant = (hosts?: string[]) =>
      writeFileSync(acls, JSON.stringify({ fetch_certificate_keys, app_policies: [{ apps: ["/web"], users: ["%"], hosts }] }));
    // The test has no authoritative name server on port 53.
    const noCheck = execFileSync("lego", ["--help"]).includes("disable-cp") ? "--dns.disable-cp" : "--dns.propagation.wait=1ms";
    const configure = (domain: string, token: string) =>
      cluster.whileMarathonIsDown(() => {}, [
        `--acls=${acls}`,
        "--acme_dns_provider=exec",
        `--acme_dns_domains=${domain}`,
        `--acme_dns_environment=EXEC_PATH=${hook}\nEXEC_POLLING_INTERVAL=1\nTOKEN=${token}`,
        `--acme_dns_options=--dns.resolvers=127.0.0.1:${pebble.dnsPort} ${noCheck}`,
      ]);
    const problem = () => expect.poll(async () => (await status()).problem, { timeout: 30_000 });

    await expose("*.shop.test", "acme");
    await problem().toContain("needs a DNS provider");
    grant();
    await configure("op.test", "correct");
    await problem().toContain("not enabled for shop.test");
    await configure("shop.test", "wrong");
    await problem().toContain("is not granted");
    expect(pebble.orders()).toBe(0);
    grant(["%.shop.test"]);
    await problem().toMatch(/lego failed.*exit status 7/);

    await configure("shop.test", "correct");
    await newCertificate("b.shop.test", await newCertificate("a.shop.test"));
    expect([pebble.accounts(), network.challenges]).toEqual([1, 0]);
    grant();
    await problem().toContain("is not granted");
    await eventually("the record is removed", () => readdirSync(pebble.zoneDir).length === 0);
  },
);
