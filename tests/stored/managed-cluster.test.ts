/**
 * Format 1 of the cluster document in ZooKeeper, and of the files of a master machine and an agent machine. `init` and `join` wrote
 * them for a cluster on loopback addresses, whose keys and passwords protect nothing.
 */
import { X509Certificate } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { ZooKeeper } from "@mesolite/zookeeper";
import { FakeZooKeeper } from "@mesolite/zookeeper/testing";
import { expect, onTestFinished, test } from "vitest";
import { sha256 } from "../../packages/member-server/src/machine/certificates.ts";
import { readIdentity } from "../../packages/member-server/src/machine/identity.ts";
import { layoutOf } from "../../packages/member-server/src/machine/layout.ts";
import { readMachineConfig, required } from "../../packages/member-server/src/machine/machine-files.ts";
import { Replica } from "../../packages/member-server/src/store/replica.ts";
import { peekState } from "../../packages/member-server/src/store/zookeeper-state-store.ts";
import { writeConfigFiles } from "../../packages/member-server/src/sync/config-files.ts";
import { scratchDir } from "../support/scratch.ts";

/** The content of files, by their path in the machine's directory. */
type Files = Readonly<Record<string, string>>;

const stored = JSON.parse(readFileSync(new URL("managed-cluster/format-1.json", import.meta.url), "utf8")) as {
  readonly adminPassword: string;
  readonly document: string;
  readonly master: Files;
  readonly agent: Files;
  /** The passwords and the key that the master derived from the root key. */
  readonly derived: Files;
  readonly secretKeyHex: string;
};

/** Opens the files, and writes the daemons' configuration from them, as the member daemon does when it starts. */
async function openMachine(files: Files) {
  const scratch = scratchDir("stored-machine");
  onTestFinished(() => scratch.remove());
  const layout = layoutOf(scratch.path);
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(layout.dir, path)), { recursive: true });
    writeFileSync(join(layout.dir, path), content);
  }
  const identity = await readIdentity(layout, required(layout.machine, await readMachineConfig(layout)));
  await writeConfigFiles(identity, await Replica.load(identity));
  return { ...identity, read: (path: string): string => readFileSync(join(layout.dir, path), "utf8") };
}

test("the cluster document opens with its machines, users and join tokens", async () => {
  const zookeeper = await FakeZooKeeper.start();
  onTestFinished(() => zookeeper.stop());
  const client = new ZooKeeper(`zk://${zookeeper.connectString}/`);
  await client.create("/cluster", Buffer.from(stored.document));
  await client.close();
  expect(await peekState(`zk://${zookeeper.connectString}/cluster`, {})).toMatchObject({
    name: "mesolite",
    machines: [
      { name: "a", role: "master", ip: "127.0.0.81", state: "member", zookeeperId: 1 },
      { name: "b", role: "agent", ip: "127.0.0.82", state: "member" },
    ],
    users: [{ name: "admin", role: "admin", passwordSha256: sha256(stored.adminPassword) }],
    joinTokens: [{ role: "master" }, { role: "agent" }],
  });
});

test("a master's files open, and yield the same passwords and the same key of the secrets", async () => {
  const [master, agent] = [await openMachine(stored.master), await openMachine(stored.agent)];
  expect(master.config).toMatchObject({ name: "a", zookeeperId: 1, flags: { dns: ["--port=10053"] } });
  for (const [path, content] of Object.entries(stored.derived)) expect(master.read(path)).toBe(content);
  expect(readFileSync(master.layout.secretKey, "hex")).toBe(stored.secretKeyHex);
  expect(master.read("config/master-credentials.json")).toContain(agent.config.secret);
});

test("an agent's files open, and have its identity and the masters' addresses", async () => {
  const { config, key, access, read } = await openMachine(stored.agent);
  const certificate = new X509Certificate(read("config/machine.pem"));
  expect([certificate.checkPrivateKey(key), certificate.verify(new X509Certificate(access.ca).publicKey)]).toEqual([true, true]);
  expect(read("config/credential")).toBe(`machine/b ${config.secret}\n`);
  expect([read("config/zk"), read("config/marathons")]).toEqual(["zk://127.0.0.81:2281/mesos", "https://127.0.0.81:8443"]);
});
