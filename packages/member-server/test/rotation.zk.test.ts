// @module-tag slow
// Rotates the keys of member daemons with real ZooKeeper servers.
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { connect } from "node:tls";
import { makeCertificate } from "@mesolite/net/make-certificates";
import { SecretBox } from "@mesolite/service";
import { parseZooKeeperAddress, creatorAcl, ZooKeeper } from "@mesolite/zookeeper";
import { expect, test } from "vitest";
import { eventually } from "../../../tests/support/eventually.ts";
import { need } from "../../../tests/support/needs.ts";
import { passwordOf } from "../src/zookeeper/logins.ts";
import { caValidity, publicPem } from "../src/machine/certificates.ts";
import { secretKeyOf } from "../src/machine/derived-secrets.ts";
import { decodeValue } from "../src/settings/encrypted-values.ts";
import { TestCluster } from "./test-cluster.ts";

const keysOf = (machine) => JSON.parse(machine.read("clusterKeys"));

async function withZooKeeper(master, credentials, work) {
  const { servers } = parseZooKeeperAddress(master.read("zk")).value;
  const client = new ZooKeeper({ servers, credentials, path: "/" }, { tls: () => ({ ca: master.read("ca") }) });
  return work(client).finally(() => client.close());
}

function mayVote({ options: { ip, ports } }, ca) {
  const { certificate: cert, key } = makeCertificate(ca, { name: "ZooKeeper", hosts: [ip], keyType: "ec", ...caValidity() });
  const socket = connect({
    host: ip,
    port: ports.zookeeperElection,
    cert,
    key,
    maxVersion: "TLSv1.2",
    rejectUnauthorized: false,
  });
  return once(socket, "secureConnect")
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

test(
  "a rotation survives restarts, pauses for a framework, and reaches machines that were off",
  { timeout: 400_000 },
  async (context) => {
    need(context, "zookeeper");
    const cluster = await TestCluster.open();
    const a = await cluster.init("a");
    const roles = { b: "master", c: "master", d: "agent", e: "agent", moving: "agent" };
    const [b, c, d, e, moving] = await Promise.all(Object.entries(roles).map(([name, role]) => cluster.add(name, role, a)));
    cluster.override = ({ url }, { type }) => {
      if (url === "/v2/secrets") return { encryption: { keyId: new SecretBox(secretKeyOf(keysOf(a))).keyId, pending: 0 } };
      return type === "GET_FRAMEWORKS" ? { get_frameworks: { frameworks: [{ framework_info: { name: "spark" } }] } } : undefined;
    };
    const old = { keys: keysOf(a), root: a.credential, machine: d.credential, token: await a.token("master") };
    const laptop = a.client();
    const { password } = await laptop.call("POST /users", { body: { name: "spark", role: "framework", groups: ["/data"] } });
    await laptop.call("POST /channels", { body: { url: "http://127.0.0.1:9/hook" } });
    const login = (keys, user) => `${user}:${passwordOf(keys, user)}`;
    await withZooKeeper(a, login(old.keys, "mesolite"), (client) => client.create("/frameworks"));
    await withZooKeeper(a, login(old.keys, "team-data"), (client) =>
      client.create("/frameworks/x", undefined, { acl: creatorAcl }),
    );
    const canRead = (keys, user, path) =>
      withZooKeeper(a, login(keys, user), (client) => client.getData(path)).then(
        () => true,
        ({ code }) => code,
      );
    const until = (what, holds) =>
      eventually(what, async () => holds((await laptop.call("GET /key-rotation")).rotation), 150_000);

    await Promise.all([c.stop(), e.stop(), moving.stop()]);
    const { notes } = await laptop.call("POST /key-rotation");
    expect(notes.join("\n")).toMatch(/are down.*\be\b[^]*frameworks: spark/);
    await until("the switch", ({ step }) => step === "switch");
    await Promise.all([a, b, d].map((machine) => machine.stop()));
    await Promise.all([a, b, d].map((machine) => machine.start()));
    await until("the pause", ({ frameworks }) => frameworks?.includes("spark"));
    for (const keys of [old.keys, keysOf(a)]) expect(await canRead(keys, "team-data", "/frameworks/x")).toBe(true);
    await a.client({ principal: "spark", secret: password }).whoami();
    const late = await cluster.add("late", "agent", a);
    await laptop.call("POST /key-rotation", { query: { ignoreFrameworks: true } });
    await until("the end", ({ step }) => step === "finished");
    expect((await laptop.call("GET /key-rotation")).rotation.skipped.toSorted()).toEqual(["c", "e", "moving"]);

    for (const credential of [old.root, old.machine, { principal: "spark", secret: password }])
      await expect(a.client(credential).whoami()).rejects.toMatchObject({ status: 401 });
    for (const [user, path] of [
      ["mesolite", "/cluster"],
      ["super", "/cluster"],
      ["team-data", "/frameworks/x"],
    ])
      expect([await canRead(old.keys, user, path), await canRead(keysOf(a), user, path)], user).toEqual(["NoAuth", true]);
    expect(() => decodeValue(old.keys, a.state.notifications.channels[0].url)).toThrow("does not have");
    await expect(cluster.machine("intruder").join(old.token)).rejects.toThrow("before a key rotation");
    const publicKey = publicPem(generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey);
    await expect(laptop.call("POST /machine-keys", { body: { publicKey } })).rejects.toMatchObject({ code: "machineNotFound" });

    // The servers have not restarted since they trusted both quorum CAs.
    for (const [keys, isAccepted] of [
      [keysOf(a), true],
      [old.keys, false],
    ])
      expect(await mayVote(a, keys.quorumCa)).toBe(isAccepted);

    const moved = moving.copy();
    await moved.setUpAgain();
    // Configuration management repeats the command with which a machine has joined.
    await c.setUpAgain({ goal: { command: "join", token: old.token, hasExternalZooKeeper: false } });
    await Promise.all([c, e, moved].map(async (machine) => (await machine.start()).ready));
    await eventually("all machines respond", async () => {
      const { machines, quorum } = await laptop.status();
      return quorum.available === 3 && machines.every(({ report }) => report);
    });
    expect(keysOf(c)).toEqual(keysOf(a));
    for (const machine of [a, b, c, d, e, moved, late]) {
      expect(machine.read("ca")).toBe(keysOf(a).ca.certificate);
      await a.client(machine.credential).whoami();
    }
    expect(a.read("clusterKeys")).not.toContain(JSON.stringify(old.keys.ca.key));
    expect(() => e.read("clusterKeys")).toThrow("ENOENT");
  },
);
