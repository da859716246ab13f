// Tests the server's files without starting it.
import { createHash, randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { defaultPorts } from "@mesolite/membership";
import { listenHttp } from "@mesolite/net";
import { makeCa } from "@mesolite/net/make-certificates";
import { silentLog } from "@mesolite/runtime";
import { layoutOf } from "../machine/layout.ts";
import { findJars, withOwnJars } from "./find-zookeeper.ts";
import { superuserDigest } from "./logins.ts";
import { ManagedZooKeeper } from "./managed-zookeeper.ts";
import { fetchJars, pinnedJars, releaseDirOf } from "./pinned-release.ts";
import { defaultHeapMiB, parseZooKeeperFlags } from "./zookeeper-flags.ts";

const ca = makeCa({ name: "test", from: new Date(), until: new Date(Date.now() + 86_400_000), keyType: "ec" });
const keys = { ca, quorumCa: ca, rootKey: randomBytes(32).toString("base64") };
const own = { name: "a", ip: "127.0.0.201", ports: { ...defaultPorts, zookeeper: 1 }, zookeeperId: 1, state: "member" } as const;

function scratch(files: readonly string[] = []): string {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-zk-files-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const file of files) put(join(dir, file));
  return dir;
}

function put(path: string, content = ""): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content, { mode: 0o700 });
}

/** A first master, with empty jars and a Java that only prints its version. */
function firstMaster() {
  const layout = layoutOf(scratch());
  for (const { name } of pinnedJars) put(join(releaseDirOf(layout.dir), name));
  put(join(layout.dir, "bin", "java"), `#!/bin/sh\necho 'openjdk version "17.0.1"' >&2\n`);
  vi.stubEnv("JAVA_HOME", layout.dir);
  onTestFinished(() => void vi.unstubAllEnvs());
  put(layout.seed);
  const open = (...flags: string[]) =>
    new ManagedZooKeeper({ layout, config: { ...own, flags: { zookeeper: flags } }, keys, log: silentLog });
  const dir = layout.workDir("zookeeper");
  return { layout, open, dir, database: join(dir, "data", "version-2") };
}

test("the process changes only when its configuration changes, and shows no secret", async () => {
  const { open, dir } = firstMaster();
  const spec = await open().prepare([own]);
  expect(await open().prepare([own])).toEqual(spec);
  expect(JSON.stringify(spec)).not.toContain(superuserDigest(keys));
  expect(statSync(dir).mode & 0o777).toBe(0o700);
  expect(readFileSync(join(dir, "zoo.cfg"), "utf8")).not.toMatch(/^clientPort/m);
  expect(await open("--plain_port=2181").prepare([own])).not.toEqual(spec);
  expect(readFileSync(join(dir, "zoo.cfg"), "utf8")).toMatch(/^clientPort=2181$/m);
});

test("a seed that was not deleted yet does not overwrite data", async () => {
  const { open, database } = firstMaster();
  await open().prepare([own]);
  put(join(database, "currentEpoch"), "7");
  await open().prepare([own]);
  expect(readFileSync(join(database, "currentEpoch"), "utf8")).toBe("7");
});

test("a wiped server never creates a second ensemble", async () => {
  const { open, layout, dir, database } = firstMaster();
  await open().prepare([own]);
  rmSync(layout.seed);
  rmSync(dir, { recursive: true });
  await expect(open().prepare([own])).rejects.toThrow(/is missing.*init --restore/);
  await expect(open().recover()).rejects.toThrow(/has no data/);
  await open().prepare([own, { ...own, ip: "127.0.0.202", zookeeperId: 2 }]);
  expect(readFileSync(join(dir, "zoo.cfg.dynamic.0"), "utf8")).toMatch(/^server\.1=.*:observer$/m);
  expect(readdirSync(database)).toEqual([]);
});

test("recovery copies the files before it changes them", async () => {
  const { open, dir } = firstMaster();
  await open().prepare([own]);
  const configIn = (directory: string): string => readFileSync(join(directory, "zoo.cfg"), "utf8");
  const before = configIn(dir);
  expect(configIn(await open().recover())).toBe(before);
  expect(configIn(dir)).not.toBe(before);
});

test("the default heap limit follows the machine's memory", () => {
  expect([1, 4, 15.6, 256].map((gibibytes) => defaultHeapMiB(gibibytes * 2 ** 30))).toEqual([1024, 1024, 3840, 8192]);
  expect(parseZooKeeperFlags([])).toEqual({ ok: true, value: { heapMiB: defaultHeapMiB() } });
});

test("unknown flags and invalid values are rejected", () => {
  expect(parseZooKeeperFlags(["--heap_mb", "256", "--plain_port=2181"])).toEqual({
    ok: true,
    value: { heapMiB: 256, plainPort: 2181 },
  });
  for (const arg of ["--plain_port=0", "--plain_port", "--heap_mb=1g", "--tick=1"])
    expect(parseZooKeeperFlags([arg]).ok).toBe(false);
});

describe("installation", () => {
  test("a package older than 3.8 is not used", async () => {
    const jars = ["zookeeper.jar", "slf4j-simple.jar", "netty-codec.jar", "netty-resolver.jar"];
    expect(await findJars(scratch(), scratch([...jars, "zookeeper-3.4.13.jar"]))).toBeUndefined();
    expect(await findJars(scratch(), scratch([...jars, "zookeeper-3.10.0.jar"]))).toHaveLength(4);
  });

  test("the included jars stand in for the distribution's, and a machine that has used them keeps its own copy", async () => {
    const system = scratch(["zookeeper.jar", "slf4j-simple.jar", "netty-codec.jar", "netty-resolver.jar", "zookeeper-3.8.0.jar"]);
    const [dir, bundle] = [scratch(), scratch(pinnedJars.map(({ name }) => name))];
    const jarsIn = (directory: string) => pinnedJars.map(({ name }) => join(directory, name));
    expect(await findJars(dir, system, bundle)).toHaveLength(4);
    const { classpath } = await withOwnJars(dir, { java: "java", classpath: await findJars(dir, scratch(), bundle) });
    expect(classpath).toEqual(jarsIn(releaseDirOf(dir)));
    expect(statSync(classpath[0]).mode & 0o777).toBe(0o644);
    expect(await findJars(dir, system, scratch())).toEqual(classpath);
    expect(await findJars(scratch(["lib/zookeeper-3.9.0/old.jar"]), system, bundle)).toEqual(jarsIn(bundle));
  });

  test("a download is stored only if its checksum matches", async () => {
    const server = await listenHttp({
      host: "127.0.0.1",
      port: 0,
      listener: ({ url }, response) => void response.writeHead(url === "/missing.jar" ? 404 : 200).end(url),
    });
    onTestFinished(() => server.close());
    const [repository, dir] = [`http://127.0.0.1:${server.port}/`, scratch()];
    const jar = (name: string) => ({ name, path: name, sha256: createHash("sha256").update("/good.jar").digest("hex") });
    await expect(fetchJars([jar("good.jar"), jar("bad.jar")], repository, dir)).rejects.toThrow(/checksum of .*bad\.jar/);
    await expect(fetchJars([jar("missing.jar")], repository, dir)).rejects.toThrow(/404.*MESOLITE_MAVEN_REPOSITORY/);
    expect(readdirSync(dir)).toEqual(["good.jar"]);
  });
});
