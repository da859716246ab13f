import { createPrivateKey, generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, rmSync, statSync } from "node:fs";
import { createServer } from "node:https";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { ClusterClient } from "@mesolite/client";
import { defaultPorts, formatJoinToken, type JoinToken, parseJoinToken } from "@mesolite/membership";
import { eventually } from "../../../tests/support/eventually.ts";
import { orThrow } from "../src/cluster-error.ts";
import { claimPidFile } from "../src/components/pid-file.ts";
import { withCallback } from "../src/enrollment/callback.ts";
import { createCluster } from "../../machine-setup/src/enrollment/create-cluster.ts";
import { joinRequest } from "../src/enrollment/protocol.ts";
import { publicPem } from "../src/machine/certificates.ts";
import { clusterTransport } from "../src/machine/cluster-transport.ts";
import { upgradePaths, writeJob } from "../src/upgrade/upgrade-job.ts";
import { withFakeZooKeeper } from "./test-cluster.ts";

const changed = (token: string, fields: Partial<JoinToken>): string =>
  formatJoinToken({ ...orThrow(parseJoinToken(token)), ...fields });

test("every invalid join gets its own error, and leaves the cluster and the directory unchanged", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const expiring = await a.client().createJoinToken({ role: "agent", lifetimeSeconds: 1 });
  const revoked = await a.client().createJoinToken({ role: "agent" });
  await a.client().revokeJoinToken(revoked.id);
  const token = await a.token("agent");
  const b = cluster.machine("b");
  const before = (await a.client().status()).machines.map(({ id }) => id);
  const rejects = (joining: Promise<unknown>, code: string) => expect(joining).rejects.toMatchObject({ code });

  await rejects(b.join(token.slice(0, -3)), "invalidJoinToken");
  await rejects(b.join(changed(token, { caSha256: "0".repeat(64) })), "caMismatch");
  expect(a.auditLog).not.toContain("POST /v2/cluster/machines");
  await rejects(b.join(changed(token, { secret: "00" })), "invalidJoinToken");
  await rejects(b.join(revoked.token), "joinTokenRevoked");
  await rejects(b.join(token, { role: "master" }), "joinTokenRole");
  await rejects(b.join(token, { name: "A" }), "nameInUse");
  await expect(b.join(token, { name: "a" })).rejects.toThrow(/Choose another name with --name\. If .* lost for good/);
  await rejects(b.join(token, { ip: a.options.ip }), "ipInUse");
  await rejects(b.join(token, { ip: "0.0.0.0" }), "invalidField");
  await rejects(b.join(changed(token, { addresses: [{ ip: b.options.ip, port: cluster.ports.cluster }] })), "unavailable");
  await sleep(Math.max(0, expiring.expiresAtMs - Date.now()) + 5);
  await rejects(b.join(expiring.token), "joinTokenExpired");

  const skewed = createServer({ cert: a.read("certificate"), key: a.read("key") }, (_request, response) =>
    response.setHeader("Date", new Date(Date.now() + 86_400_000).toUTCString()).end(a.read("ca")),
  );
  onTestFinished(() => void skewed.close());
  await once(skewed.listen(cluster.ports.zookeeper, a.options.ip), "listening");
  await rejects(b.join(changed(token, { addresses: [{ ip: a.options.ip, port: cluster.ports.zookeeper }] })), "clockSkew");

  expect(existsSync(b.layout.key)).toBe(false);

  const key = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey;
  const machine = { name: "b", role: "agent", ip: b.options.ip, ports: defaultPorts } as const;
  const request = (nowMs = Date.now()) => joinRequest(orThrow(parseJoinToken(token)), machine, key, nowMs);
  const post = (body: unknown) => a.client().connection.request("POST", "/v2/cluster/machines", { body });
  await rejects(post(request(Date.now() - 120_000)), "clockSkew");
  await rejects(post({ protocol: 0, minProtocol: 0 }), "versionTooOld");
  await rejects(post({ ...request(), protocol: 9, minProtocol: 9 }), "versionTooOld");
  await rejects(post({ ...request(), publicKey: publicPem(createPrivateKey(a.read("key"))) }), "invalidKey");
  await rejects(post({ ...request(), publicKey: publicPem(generateKeyPairSync("ed25519").privateKey) }), "invalidKey");
  await rejects(post({ ...request(), ports: { ...defaultPorts, agent: 0 } }), "invalidField");
  await rejects(post("{"), "invalidJson");
  await rejects(post("x".repeat(100_000)), "payloadTooLarge");

  expect((await a.client().status()).machines.map(({ id }) => id)).toEqual(before);
  expect((await a.client().joinTokens()).map(({ id }) => id)).toEqual([orThrow(parseJoinToken(token)).id]);
  expect(existsSync(b.layout.machine)).toBe(false);
});

test("concurrent joins at two masters both succeed, unless they have the same name", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "master", a);
  const tokens = [await a.token("agent"), await b.token("agent")];
  const race = async (names: readonly string[]) => {
    const results = await Promise.allSettled(names.map((name, i) => cluster.machine(name).join(tokens[i]!)));
    return results.map((result) => (result.status === "fulfilled" ? "joined" : (result.reason as { code: string }).code)).sort();
  };
  expect(await race(["c", "d"])).toEqual(["joined", "joined"]);
  expect(await race(["e", "e"])).toEqual(["joined", "nameInUse"]);
  await eventually("both masters have all machines", () => [a, b].every(({ state }) => state.machines.length === 5), 5_000);
});

test("an interrupted join resumes with the same identity, also if ZooKeeper's response is lost", async () => {
  const { zookeeper, cluster, a } = await withFakeZooKeeper();
  let writes = 0;
  zookeeper.onRequest = ({ kind }) => (kind === "setData" && ++writes % 2 === 1 ? "responseLost" : undefined);
  const token = await a.token("master");
  expect(await a.client().joinTokens()).toHaveLength(1);
  writes = 0;
  const b = cluster.machine("b");
  const { config } = await b.join(token);
  for (const file of [b.layout.machine, b.layout.clusterKeys]) rmSync(file); // A kill before the last files were written.
  expect((await a.client().addresses()).master).toHaveLength(1);
  await expect(b.join(changed(token, { secret: "00" }))).rejects.toMatchObject({ code: "invalidJoinToken" });

  const resumed = await b.join(token);
  expect(resumed).toEqual({ config: { ...config, joinedAtMs: expect.any(Number) }, isNew: true });
  await (
    await b.start()
  ).ready;
  await eventually("the first master lists the second", () => a.read("marathons").includes(b.options.ip), 5_000);
  await a.client().revokeJoinToken(orThrow(parseJoinToken(token)).id);
  expect(await b.join(token)).toEqual({ ...resumed, isNew: false });
  await expect(b.join(changed(token, { caSha256: "0".repeat(64) }))).rejects.toMatchObject({ code: "conflict" });
  expect(await createCluster(a.options)).toMatchObject({ isNew: false });
});

test("an agent machine gets no cluster key, and secrets are readable only by their owner", async () => {
  const { cluster, zk, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "agent", a);
  expect([...b.running].sort()).toEqual(["agent", "dns", "proxy"]);
  const onlyMasters = [
    "clusterKeys",
    "state",
    "masterCredentials",
    "zkOfMaster",
    "zkOfMarathon",
    "marathonSecret",
    "secretKey",
  ] as const;
  expect(onlyMasters.filter((file) => existsSync(b.layout[file]))).toEqual([]);
  expect(b.read("zk")).toBe(`${zk}/mesos`);
  const modeOf = (path: string): string => (statSync(path).mode & 0o777).toString(8);
  for (const file of [...onlyMasters, "key", "machine", "context", "keystore", "credential", "executorKey"] as const)
    expect([file, modeOf(a.layout[file]), modeOf(dirname(a.layout[file]))]).toEqual([file, "600", "700"]);
  expect(modeOf(a.layout.ca)).toBe("644");
  await eventually("the master accepts the agent", () => a.read("masterCredentials").includes(b.credential.secret), 5_000);

  // An agent's certificate comes from the same CA, but must not be enough to receive requests that are meant for a master.
  const ofMasters = new ClusterClient({
    url: b.url,
    credential: b.credential,
    transport: clusterTransport({ ca: b.read("ca") }),
  });
  await expect(ofMasters.machine()).rejects.toMatchObject({ code: "tlsFailed" });
  await expect(createCluster({ ...cluster.machine("other").options, zk })).rejects.toMatchObject({ code: "conflict" });
});

test("a machine of 0.5.0 joins, and an older one or a much newer one does not", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const machine = { name: "b", role: "agent", ip: cluster.machine("b").options.ip, ports: cluster.ports } as const;
  const key = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey;
  const request = joinRequest(orThrow(parseJoinToken(await a.token("agent"))), machine, key, Date.now());
  const join = (fields) => a.client().call("POST /machines", { body: { ...request, minProtocol: 1, ...fields } });
  for (const fields of [{ protocol: 1 }, { protocol: 2 }, { protocol: 9, minProtocol: 8 }])
    await expect(join(fields)).rejects.toMatchObject({ code: "versionTooOld" });
  expect(a.state.machines).toHaveLength(1);
  await withCallback(machine, (callback) => join({ protocol: 2, callback }));
  await expect.poll(() => a.state.machines).toHaveLength(2);
});

test("the daemon does not start while the installer of a version before 0.5.0 waits for it", async () => {
  const { a } = await withFakeZooKeeper();
  await a.stop();
  const paths = upgradePaths(a.layout);
  const job = { turnId: "1", state: "installing", memberPid: 1, kind: "npm", root: "/", isRollback: false, timeoutMs: 1 };
  mkdirSync(paths.root, { recursive: true });
  await writeJob(a.layout, { ...job, from: { version: "0.4.0+c00fe82", tree: "/" }, to: { version: "9.0.0", tree: "/" } });
  claimPidFile(paths.installerPid);
  await expect(a.start()).rejects.toThrow("a runs 0.4.0+c00fe82. Upgrade to 0.5.0 first");
});

test("a machine is not admitted if the master cannot connect to it", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const machine = { name: "b", role: "agent", ip: cluster.machine("b").options.ip, ports: cluster.ports } as const;
  const key = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey;
  const request = joinRequest(orThrow(parseJoinToken(await a.token("agent"))), machine, key, Date.now());
  const join = (callback) => a.client().call("POST /machines", { body: { ...request, callback } });
  await expect(join({ ports: [cluster.ports.agent], greeting: "x" })).rejects.toThrow(`TCP port ${cluster.ports.agent}.`);
  await expect(withCallback(machine, (other) => join({ ...other, greeting: "x" }))).rejects.toThrow("cannot connect");
  expect(a.state.machines).toHaveLength(1);
});

test("only administrators and an agent machine itself set a public address, and tunnels lead only to daemons", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "agent", a);
  const set = (name: string, publicAddress?: string, client = a.client()) =>
    client.call("POST /machines/{name}/public-address", { params: { name }, body: { publicAddress } });
  await set("a", "a.test");
  await set("b", "203.0.113.2", a.client(b.credential));
  await expect(set("a", "evil.test", a.client(b.credential))).rejects.toMatchObject({ code: "forbidden" });
  const own = { principal: "machine/a", secret: JSON.parse(a.read("machine")).secret };
  await expect(set("a", "evil.test", a.client(own))).rejects.toMatchObject({ code: "forbidden" });
  for (const address of ["", "https://a.test", "a.test:8443", "1.2.3", "256.1.1.1", "0.0.0.0", "u@a.test"])
    await expect(set("a", address)).rejects.toMatchObject({ code: "invalidField" });
  expect((await a.client().addresses()).publicMarathon).toEqual([`https://a.test:${cluster.ports.marathon}`]);
  await set("a");
  expect((await a.client().addresses()).publicMarathon).toBeUndefined();

  const isOpen = (ip: string, port: number) =>
    a
      .client()
      .call("GET /daemons/{address}", { params: { address: `${ip}:${port}` } })
      .then(
        () => true,
        () => false,
      );
  const { agent, master, zookeeper } = cluster.ports;
  const ips = [a.options.ip, b.options.ip, "127.0.0.1"];
  const open = await Promise.all(ips.map((ip) => Promise.all([agent, master, zookeeper].map((port) => isOpen(ip, port)))));
  expect(open).toEqual([
    [true, true, false],
    [true, false, false],
    [false, false, false],
  ]);
});
