/** Tests `org.apache.mesos.state`, which Java frameworks use to store state in ZooKeeper. */
// @module-tag slow
import { writeFileSync } from "node:fs";
import { ZooKeeper } from "@mesolite/zookeeper";
import { afterAll, expect, test } from "vitest";
import { need } from "../support/needs.ts";
import { runProgram } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { type Ensemble, startEnsemble } from "../zookeeper/ensemble.ts";
import { sasl, startSecureEnsemble } from "../zookeeper/secure-ensemble.ts";
import { compilePuppet } from "./puppet.ts";

const scratch = scratchDir("jvm-state");
const ensembles: Ensemble[] = [];

afterAll(async () => {
  for (const ensemble of ensembles) await ensemble.stop();
  scratch.remove();
});

/** Encodes a variable as libmesos does: name, UUID and value. */
function entryOf(name: string, value: string): Uint8Array {
  const field = (number: number, bytes: Buffer): Buffer => Buffer.concat([Buffer.from([(number << 3) | 2, bytes.length]), bytes]);
  return Buffer.concat([field(1, Buffer.from(name)), field(2, Buffer.alloc(16, 7)), field(3, Buffer.from(value))]);
}

test("variables persist across runs, the second of two conflicting writes fails, and libmesos data is readable", async (context) => {
  need(context, "jdk", "zookeeper");
  const ensemble = await startEnsemble(1);
  ensembles.push(ensemble);
  const classPath = compilePuppet("0.28.3 with protobuf 2.6", scratch.path);
  const keep = async (...orders: readonly string[]): Promise<string> => {
    const args = ["java", "-cp", classPath, "StateKeeper", ensemble.connectString, "keeper:secret", ...orders];
    return (await runProgram("/usr/bin/env", args)).output;
  };
  expect(await keep("?", "task=running")).toBe("names []\nstored true false true\n");
  const zk = new ZooKeeper(`zk://keeper:secret@${ensemble.connectString}`);
  try {
    await zk.create("/framework/state/old", entryOf("old", "from libmesos"));
  } finally {
    await zk.close();
  }
  expect(await keep("old", "old=x", "task", "?")).toBe(
    "old is from libmesos\nstored true false true\ntask is running!\nnames [old, task]\n",
  );
  expect(await keep("old", "task", "-task", "-task", "task", "?")).toBe(
    "old is x!\ntask is running!\nexpunged true\nexpunged false\ntask is \nnames [old]\n",
  );
});

test("works with a ZooKeeper that requires TLS, a client certificate and SASL, and only a variable's owner can change it", async (context) => {
  need(context, "jdk", "zookeeper");
  const ensemble = await startSecureEnsemble(scratch.path);
  ensembles.push(ensemble);
  const { securePort, ca, own, another, untrusted } = ensemble;
  const classPath = compilePuppet("0.28.3 with protobuf 2.6", scratch.path);
  const password = (secret: string): string => {
    const file = `${scratch.path}/login-${secret.length}`;
    writeFileSync(file, `${sasl.user} ${secret}\n`, { mode: 0o600 });
    return file;
  };
  const right = {
    MESOS_ZK_SSL_CA_FILE: ca,
    MESOS_ZK_SSL_CERT_FILE: own.cert,
    MESOS_ZK_SSL_KEY_FILE: own.key,
    MESOS_ZK_SASL_CREDENTIAL: password(sasl.password),
  };
  const keep = async (env: object, ...orders: readonly string[]): Promise<string> => {
    const args = ["java", "-Dfile.encoding=UTF-8", "-cp", classPath, "StateKeeper", `127.0.0.1:${securePort}`, "", ...orders];
    return (await runProgram("/usr/bin/env", args, { env: { ...right, ...env }, timeoutMs: 60_000 })).output;
  };
  expect(await keep({}, "task=running", "task")).toBe("stored true false true\ntask is running!\n");
  const anonymous = {
    MESOS_ZK_SASL_CREDENTIAL: "",
    MESOS_ZK_SSL_CERT_FILE: another.cert,
    MESOS_ZK_SSL_KEY_FILE: another.key,
  };
  expect(await keep(anonymous, "task")).toBe("task is running!\n");
  expect(await keep(anonymous, "-task")).toMatch(
    /ZooKeeper at 127\.0\.0\.1:\d+ rejected \/framework\/state\/task \(error -102\)/,
  );
  expect(await keep({ MESOS_ZK_SASL_CREDENTIAL: password("wrong") }, "task")).toMatch(
    /ZooKeeper at 127\.0\.0\.1:\d+ rejected the SASL login: wrong user or password/,
  );
  expect(await keep({ MESOS_ZK_SSL_CA_FILE: untrusted.cert }, "task")).toMatch(/ZooKeeper at 127\.0\.0\.1:\d+: .*cert/);
});
