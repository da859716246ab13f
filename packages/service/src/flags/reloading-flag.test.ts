import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { listenHttp } from "@mesolite/net";
import { flag, parseStoutFlags, readTextFile, silentLog } from "@mesolite/runtime";
import { ZooKeeper } from "@mesolite/zookeeper";
import { FakeZooKeeper } from "@mesolite/zookeeper/testing";
import { openTls } from "../auth/tls.ts";
import { watchMasters } from "../coordination/backends.ts";
import { reloadingAddress } from "../coordination/reloading-address.ts";
import { marathonClientFromFlags } from "../discovery/marathon-client-from-flags.ts";
import { marathonClientFlags } from "./common-flags.ts";
import { reloadingCredentialFlag } from "./credentials-flag.ts";

const specs = [flag("zk", "string", "", "ZooKeeper URL"), ...marathonClientFlags] as const;

/** Parses `--NAME=file://PATH`, and returns a function that replaces the file. */
function flagInFile(name: string, content: string) {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-reloading-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const write = (text: string): void => {
    writeFileSync(join(dir, "new"), `${text}\n`);
    renameSync(join(dir, "new"), join(dir, name));
  };
  write(content);
  const argv = [`--${name}=file://${join(dir, name)}`];
  const outcome = parseStoutFlags({ program: "test", specs, argv, env: {}, readFile: readTextFile, version: "" });
  if (outcome.kind !== "flags") throw new Error("invalid flags");
  const errors: string[] = [];
  return { flags: outcome.flags, write, errors, log: { ...silentLog, error: (line: string) => void errors.push(line) } };
}

async function ensembleWithLeader(leader: string): Promise<FakeZooKeeper> {
  const server = await FakeZooKeeper.start();
  const client = new ZooKeeper(server.connectString);
  onTestFinished(async () => {
    await client.detach();
    await server.stop();
  });
  await client.ensurePath("/mesos");
  await client.create("/mesos/json.info_", Buffer.from(leader), { mode: "persistentSequential" });
  await client.close();
  return server;
}

test("a daemon moves to a rebuilt ensemble that the file of its flag names", async () => {
  const [old, rebuilt] = [await ensembleWithLeader("old"), await ensembleWithLeader("rebuilt")];
  const { flags, write, log } = flagInFile("zk", `zk://${old.connectString}/mesos`);
  const latestAddress = reloadingAddress(flags, "zk", flags.zk, log);
  const watch = watchMasters({ address: flags.zk, latestAddress, sessionTimeoutMs: 3000, security: {} }, () => {});
  onTestFinished(() => watch.close());
  let leader: string | undefined;
  await watch.watchLeader((data) => (leader = data && Buffer.from(data).toString()));
  await expect.poll(() => leader).toBe("old");

  write(`zk://${rebuilt.connectString}/mesos`);
  await old.stop();
  await expect.poll(() => leader).toBe("rebuilt");
});

test.each([
  ["a truncated address", "zk://user:hunter2", "expected a URL"],
  ["another path", "zk://user:hunter2@b/other", "only the servers can change"],
  ["another password", "zk://user:hunter22@b/mesos", "only the servers can change"],
])("%s is ignored, and logged without the password", async (_, content, problem) => {
  const { flags, write, errors, log } = flagInFile("zk", "zk://user:hunter2@a/mesos");
  const address = reloadingAddress(flags, "zk", flags.zk, log);
  write(content);
  await expect.poll(() => [address?.current, errors.join()]).toEqual([flags.zk, expect.stringContaining(problem)]);
  expect(errors.join()).not.toContain("hunter2");
  write("zk://user:hunter2@a,b/mesos");
  await expect.poll(() => address?.current).toBe("zk://user:hunter2@a,b/mesos");
});

test("the Marathon client follows the file of --marathon, and ignores an empty file", async () => {
  const start = async (leader: string): Promise<string> => {
    const server = await listenHttp({
      host: "127.0.0.1",
      port: 0,
      listener: (_, response) => void response.end(JSON.stringify({ leader })),
    });
    onTestFinished(() => server.close());
    return `127.0.0.1:${server.port}`;
  };
  const { flags, write, errors, log } = flagInFile("marathon", await start("first"));
  const client = marathonClientFromFlags(flags, await openTls({ program: "test", log, listens: false }), { log });
  write("");
  await expect.poll(async () => [await client.leader(), errors.length]).toEqual([{ leader: "first" }, 1]);
  write(await start("second"));
  await expect.poll(() => client.leader()).toEqual({ leader: "second" });
});

test("a credential follows the secret in its file, but not the principal", async () => {
  const { flags, write, errors, log } = flagInFile("marathon_credential", "dns old");
  const credential = reloadingCredentialFlag("dns", "marathon_credential", flags, log);
  write("proxy new");
  await expect.poll(() => [credential?.secret, errors.join()]).toEqual(["old", expect.stringContaining("only the secret")]);
  write("dns new");
  await expect.poll(() => credential?.secret).toBe("new");
});
