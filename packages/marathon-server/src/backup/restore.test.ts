// Tests DELETE /v2/leader?restore= with three Marathons that do not share their backup directories.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLogger, parseMarathonFlags } from "@mesolite/runtime";
import { FakeZooKeeper } from "@mesolite/zookeeper/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { marathonFlags } from "../flags.ts";
import { marathonOptionsFromFlags } from "../marathon-options-from-flags.ts";
import { startMarathon } from "../server.ts";

/** Starts Marathons without a master: nothing listens on port 1. */
async function startMarathons() {
  const zookeeper = await FakeZooKeeper.start();
  const dir = mkdtempSync(join(tmpdir(), "mesolite-restore-"));
  const argv = [
    ...["--master=127.0.0.1:1", "--hostname=127.0.0.1", "--http_address=127.0.0.1", "--http_port=0"],
    ...[`--zk=zk://${zookeeper.connectString}/marathon`, `--backup_location=file://${dir}/upgrade`],
  ];
  const outcome = parseMarathonFlags({
    program: "marathon",
    specs: marathonFlags,
    argv,
    env: {},
    readFile: () => "",
    version: "1",
  });
  if (outcome.kind !== "flags") throw new Error(JSON.stringify(outcome));
  const log = createLogger({ program: "marathon", quiet: true });
  const marathons = await Promise.all([1, 2, 3].map(() => startMarathon(marathonOptionsFromFlags(outcome.flags, log))));
  onTestFinished(async () => {
    await Promise.all(marathons.map((marathon) => marathon.stop()));
    await zookeeper.stop();
    rmSync(dir, { recursive: true });
  });
  const send = (method: string, path: string, body?: object): Promise<Response> =>
    fetch(`${marathons[0]?.url}/v2/${path}`, { method, body: body ? JSON.stringify(body) : null });
  const get = <T>(path: string): Promise<T> =>
    vi.waitFor(async () => {
      const response = await send("GET", path);
      expect(response.status).toBe(200);
      return (await response.json()) as T;
    }, 10_000);
  const appIds = async (): Promise<string[]> => (await get<{ apps: { id: string }[] }>("apps")).apps.map(({ id }) => id).sort();
  await appIds();
  return { dir, zookeeper, send, get, appIds };
}

test("a restore succeeds although the next leader cannot read the file, and its outcome is readable", async () => {
  const { dir, zookeeper, send, get, appIds } = await startMarathons();
  const location = `file://${dir}/copy`;
  await send("POST", "apps", { id: "/old", cmd: "true", instances: 0 });
  await send("DELETE", `leader?backup=${location}`);
  await vi.waitFor(() => readFileSync(`${dir}/copy`), 10_000);
  await appIds();
  await send("POST", "apps", { id: "/new", cmd: "true", instances: 0 });

  // The delay keeps the next leader from starting before the file is removed.
  zookeeper.frameDelayMs = 2;
  expect((await send("DELETE", `leader?restore=${location}`)).status).toBe(200);
  rmSync(`${dir}/copy`);
  zookeeper.frameDelayMs = 0;
  expect(await appIds()).toEqual(["/old"]);
  expect(await get("leader?embed=outcome")).toMatchObject({ outcome: { restore: { location, succeeded: true } } });
  expect(Object.keys(await get("leader"))).toEqual(["leader"]);
});

test("a missing or truncated file is rejected, and the leader does not step down", async () => {
  const { dir, send, get } = await startMarathons();
  const leader = await get("leader");
  writeFileSync(`${dir}/truncated`, '{"backup":"mesolite marathon","form":1}\n');
  for (const [name, problem] of [
    ["missing", "no such file"],
    ["truncated", "is truncated"],
  ]) {
    const response = await send("DELETE", `leader?restore=file://${dir}/${name}`);
    expect([response.status, await response.text()]).toEqual([422, expect.stringContaining(problem ?? "")]);
  }
  expect(await get("leader")).toEqual(leader);
});
