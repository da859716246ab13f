// Tests authentication and access control against a server with TLS and SASL, configured as the ZooKeeper documentation
// describes.
import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { ZkSessions } from "@mesolite/coordination";
import { creatorAcl, digestAcl, readAcl, ZooKeeper, type ZooKeeperOptions } from "@mesolite/zookeeper";
import * as daemons from "../../packages/cluster/test/start.ts";
import { eventually } from "../support/eventually.ts";
import { need } from "../support/needs.ts";
import { start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";
import type { CertificateFiles } from "./certificates.ts";
import { sasl, type SecureEnsemble, startSecureEnsemble } from "./secure-ensemble.ts";

const scratch = scratchDir("zookeeper-security");
let ensemble: SecureEnsemble;
let securePort = 0;
let ca = "";
let own: CertificateFiles;
let untrusted: CertificateFiles;

beforeEach(async (context) => {
  need(context, "zookeeper");
  if (ensemble) return;
  ensemble = await startSecureEnsemble(scratch.path);
  ({ securePort, ca, own, untrusted } = ensemble);
});

afterAll(async () => {
  await ensemble?.stop();
  scratch.remove();
});

const material =
  ({ cert, key }: CertificateFiles) =>
  () => ({
    ca: readFileSync(ca),
    cert: readFileSync(cert),
    key: readFileSync(key),
  });

async function connected(options: ZooKeeperOptions, port = securePort, withinMs = 30_000): Promise<ZooKeeper> {
  const zk = new ZooKeeper(`zk://127.0.0.1:${port}/`, options);
  try {
    await zk.connected(withinMs);
    return zk;
  } catch (error) {
    await zk.close();
    throw error;
  }
}

describe("SASL", () => {
  test.each([sasl, { user: "wörk", password: "ключ" }])(
    "$user owns the nodes that it creates, and other clients can only read them",
    async (login) => {
      const zk = await connected({ sasl: login }, ensemble.servers[0]?.port);
      const path = `/of-${login.password.length}`;
      await zk.create(path, new Uint8Array([1]), { acl: [...creatorAcl, ...readAcl] });
      expect((await zk.getAcl(path)).acl[0]).toMatchObject({ scheme: "sasl", id: login.user });
      await zk.setData(path, new Uint8Array([2]));
      const anonymous = await connected({}, ensemble.servers[0]?.port);
      expect((await anonymous.getData(path)).data).toEqual(new Uint8Array([2]));
      await expect(anonymous.setData(path, new Uint8Array())).rejects.toMatchObject({ code: "NoAuth" });
      await Promise.all([zk.close(), anonymous.close()]);
    },
  );

  test("a wrong password or an unknown user closes the session with an error message", async () => {
    for (const login of [
      { ...sasl, password: "wrong" },
      { user: "eve", password: "hers" },
    ]) {
      const zk = new ZooKeeper(`zk://127.0.0.1:${ensemble.servers[0]?.port}/`, { sasl: login });
      await eventually("the login is refused", () => zk.state.kind === "authFailed");
      expect(zk.state).toEqual({ kind: "authFailed", why: "rejected the SASL login: wrong user or password" });
    }
  });

  test("the client authenticates again after each reconnect", async () => {
    const zk = await connected({ sasl }, ensemble.servers[0]?.port);
    await zk.create("/again", new Uint8Array(), { acl: creatorAcl });
    await ensemble.restart(0);
    await eventually("the client has reconnected", async () => (await zk.getData("/again").catch(() => undefined)) !== undefined);
    await zk.close();
  });
});

describe("changing digests", () => {
  test("a session follows any number of changes, and new nodes admit only the first identity", async () => {
    let digests: string[] = [];
    const zk = await connected({ digests: () => digests }, ensemble.servers[0]?.port);
    onTestFinished(() => zk.close());
    for (let round = 1; round <= 70; round++) {
      digests = [`u:${round}`, `u:${round - 1}`];
      await (round === 1 ? zk.create("/turns", undefined, { acl: creatorAcl }) : zk.setAcl("/turns", creatorAcl));
    }
    await zk.multi([{ kind: "create", path: "/turns/a", acl: creatorAcl }]);
    for (const path of ["/turns", "/turns/a"]) expect((await zk.getAcl(path)).acl).toEqual([digestAcl("u", "70")]);
  });

  test("a master and Marathon wait for the right password, and keep leading while it changes", { tags: ["slow"] }, async () => {
    const port = ensemble.servers[0]?.port;
    const zk = await connected({ digests: () => ["u:old", "u:new"] }, port);
    onTestFinished(() => zk.close());
    await zk.ensurePath("/keys", { acl: creatorAcl });
    const write = (password: string, digests: string): void => {
      writeFileSync(`${scratch.path}/digests`, digests, { mode: 0o600 });
      for (const name of ["mesos", "marathon"])
        writeFileSync(`${scratch.path}/zk-${name}`, `zk://u:${password}@127.0.0.1:${port}/keys/${name}`);
    };
    const flagsOf = (name: string): string[] => [
      `--zk=file://${scratch.path}/zk-${name}`,
      `--zk_digests_file=${scratch.path}/digests`,
    ];
    const below = async (path: string): Promise<string[]> => [
      path,
      ...(await Promise.all((await zk.getChildren(path)).map((name) => below(`${path}/${name}`)))).flat(),
    ];
    write("outdated", "");
    const master = await daemons.master(...flagsOf("mesos"), "--zk_session_timeout=4secs");
    onTestFinished(() => master.stop());
    write("old", "u:old\nu:new\n");
    const marathon = await daemons.marathon(`${scratch.path}/keys`, master, ...flagsOf("marathon"));
    onTestFinished(() => marathon.stop());
    await eventually("Marathon has registered", async () =>
      /"frameworkId":"/.test(await (await fetch(`${marathon.url}/v2/info`)).text()),
    );

    const before = await below("/keys");
    for (const path of before) await zk.setAcl(path, [digestAcl("u", "new")]);
    write("new", "");
    let apps = 0;
    await eventually("new nodes admit only the new password", async () => {
      const id = `app-${++apps}`;
      const body = JSON.stringify({ id, cmd: "true", instances: 0 });
      const { status } = await fetch(`${marathon.url}/v2/apps`, {
        method: "POST",
        headers: { "Content-Type": "application/json" },
        body,
      });
      const path = (await below("/keys")).find((each) => each.includes(id));
      return status === 201 && (await zk.getAcl(path)).acl.every((entry) => entry.id === digestAcl("u", "new").id);
    });
    const candidates = before.filter((path) => /\d{10}$/.test(path));
    expect(candidates).toHaveLength(2);
    for (const path of candidates) expect(await zk.exists(path)).toBeDefined();
  });
});

describe("TLS", () => {
  test("mutual TLS works together with SASL", async () => {
    const zk = await connected({ tls: material(own), sasl });
    expect(await zk.create("/secure", new Uint8Array(), { acl: creatorAcl })).toBe("/secure");
    await zk.close();
  });

  test("connections to or from untrusted peers fail", async () => {
    const faultOf = async (options: ZooKeeperOptions, port?: number): Promise<string> => {
      const error: Error = await connected(options, port, 5_000).then(
        () => new Error("it is spoken to"),
        (reason: Error) => reason,
      );
      return error.message.replace(/.*; last error: 127\.0\.0\.1:\d+:? /, "");
    };
    const [unknown, refused, inTheClear, toPlainPort, unreadable] = await Promise.all([
      faultOf({ tls: () => ({ ...material(own)(), ca: readFileSync(untrusted.cert) }) }),
      faultOf({ tls: material(untrusted) }),
      faultOf({}),
      faultOf({ tls: material(own) }, ensemble.servers[0]?.port),
      faultOf({ tls: () => ({ ca: readFileSync("/no/such/file") }) }),
    ]);
    expect(unknown).toMatch(/certificate/);
    expect(refused).toMatch(/^the server aborted the TLS handshake and may require a different client certificate: /);
    expect(inTheClear).toBe("closed the connection");
    expect(toPlainPort).toMatch(/did not respond in time|closed|disconnected/);
    expect(unreadable).toMatch(/^ENOENT/);
  });
});

test("the master, agent, Marathon and CLI find each other through a secured ZooKeeper", async () => {
  const password = `${scratch.path}/login`;
  writeFileSync(password, JSON.stringify({ principal: sasl.user, secret: sasl.password }), { mode: 0o600 });
  const zk = `zk://127.0.0.1:${securePort}/mesos`;
  const security = [
    `--zk_ssl_ca_file=${ca}`,
    `--zk_ssl_cert_file=${own.cert}`,
    `--zk_ssl_key_file=${own.key}`,
    `--zk_sasl_credential=${password}`,
  ];
  const [port = 0, agentPort = 0, marathonPort = 0] = await freePorts(3);
  const here = ["--ip=127.0.0.1", "--no-hostname_lookup"];
  const dirs = ["work_dir", "runtime_dir", "fetcher_cache_dir"].map((name) => `--${name}=${scratch.path}/agent/${name}`);
  const programs = [
    start("mesos-master", [
      ...here,
      ...security,
      `--port=${port}`,
      `--zk=${zk}`,
      `--work_dir=${scratch.path}/master`,
      "--quorum=1",
    ]),
    start("mesos-agent", [...here, ...security, `--port=${agentPort}`, `--master=${zk}`, ...dirs, "--containerizers=mesos"]),
    start("marathon", [
      ...security.flatMap((flag) => flag.split("=")),
      ...["--master", zk, "--hostname", "127.0.0.1", "--http_address", "127.0.0.1", "--http_port", `${marathonPort}`],
    ]),
  ];
  try {
    await eventually("the master knows an agent and a framework", async () => {
      const answer = await fetch(`http://127.0.0.1:${port}/state`).catch(() => undefined);
      const state = (await answer?.json()) as { activated_slaves: number; frameworks: { name: string }[] } | undefined;
      return state?.activated_slaves === 1 && state.frameworks[0]?.name === "marathon";
    });
    const resolved = start("mesos-resolve", [zk], {
      env: { MESOS_ZK_SSL_CA_FILE: ca, MESOS_ZK_SSL_CERT_FILE: own.cert, MESOS_ZK_SSL_KEY_FILE: own.key },
    });
    expect(await resolved.exited()).toBe(0);
    expect(resolved.output()).toContain(`127.0.0.1:${port}`);
  } finally {
    for (const program of programs.toReversed()) await program.stop();
  }
});

test("a daemon logs a rejected password once", async () => {
  const zk = `zk://127.0.0.1:${securePort}/mesos`;
  const lines: string[] = [];
  const refused = new ZkSessions({
    address: zk,
    security: { tls: material(own), sasl: { ...sasl, password: "wrong" } },
    log: (line) => void lines.push(line),
  });
  await eventually("the error is logged", () => lines.length > 0);
  await refused.close();
  expect(lines).toEqual(['ZooKeeper rejected the SASL login: wrong user or password (user "mesos"); retrying every 5 s']);
});
