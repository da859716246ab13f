import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { publicAddressOf } from "../../support/machines/hosts.ts";
import { repository } from "../../support/program.ts";
import {
  addressOf,
  asAdmin,
  asDeployer,
  expectMembers,
  logIn,
  loginAt,
  moveLaptopBehindNat,
  on,
  poll,
  printTime,
  release,
  runningIds,
  status,
  step,
  warnings,
  welcome,
} from "../cluster.ts";
import { expectDaemonsWithoutRoot } from "../daemon-users.ts";
import { addBatch, databaseGiB, expectEveryRow, expectPrivate, servicesOpenTo, sql, whileOrdering } from "../shop.ts";
import { expectServed, requestsOf, startLoad } from "../web.ts";
import { deployShop, startThreeMasters } from "./setup.ts";

const commits = async (): Promise<unknown[]> => (await status()).machines.map(({ report }) => report?.gitSha?.slice(0, 8));

/** Creates the cluster with the last release, and leaves three masters with the current build, /web and /shop. */
export function upgrade(): void {
  step("three machines go from the released package to an app that every proxy serves", async () => {
    await startThreeMasters(release);
    expect(await commits()).toEqual([release, release, release]);
  });

  step("a deployer runs PostgreSQL, Redis and nginx from a Compose file", deployShop);

  step("the release serves the databases to the laptop, and kills PostgreSQL at 1 GiB", async () => {
    await poll(() => servicesOpenTo(on.laptop)).toEqual(["postgres", "redis"]);
    await whileOrdering(async () => {
      for (let count = 0; count < 8; count++) await addBatch();
      // With the write-ahead log, these batches cross the limit, so the kill may interrupt them.
      for (let count = 0; count < 3; count++) await addBatch().catch(() => {});
      await poll(() => asDeployer("history /shop/db")).toMatch(/limit exceeded/);
    });
  });

  step("the machines are upgraded one at a time, and every other task keeps running", async () => {
    const others = async (): Promise<string[]> => (await runningIds()).filter((id) => !id.startsWith("shop_db."));
    const before = await others();
    expect(before).toHaveLength(6);
    const startedMs = Date.now();
    for (const machine of [on.c, on.b, on.a]) {
      await machine.install();
      await machine.setUp("join");
    }
    printTime("Upgrade of three machines", startedMs);
    await expectMembers(["a", "b", "c"]);
    const { gitSha } = JSON.parse(readFileSync(`${repository}/dist/build.json`, "utf8"));
    expect(await commits()).toEqual(Array(3).fill(gitSha.slice(0, 8)));
    await poll(others).toEqual(before);
    await expectDaemonsWithoutRoot(on.a);
    expect(await on.a.run("ss -Hltn6 sport = :80 or sport = :443")).toBe("");
    await expectServed("b", "a", "b", "c");
  });

  step("without another apply, PostgreSQL is back with every row, grows, and is closed to the laptop", async () => {
    await expectEveryRow();
    for (let count = 0; count < 3; count++) await addBatch();
    expect(await databaseGiB()).toBeGreaterThan(1);
    await poll(() => servicesOpenTo(on.c)).toEqual(["postgres", "redis"]);
    expect(await servicesOpenTo(on.laptop)).toEqual([]);
  });

  step(
    "the masters get public addresses, and the logins from the release still work when the laptop moves behind NAT",
    async () => {
      await on.laptop.install();
      for (const { name, ip } of [on.a, on.b, on.c]) await asAdmin(`cluster public-address ${name} ${publicAddressOf(ip)}`);
      await poll(() => on.c.run("ss -Hltn sport = :8443")).toContain("0.0.0.0:8443");
      await poll(() => sql("select 1")).toBe("1");
      moveLaptopBehindNat();
      expect(await sql("select 1")).toBe("1");
      welcome.login = loginAt(addressOf("a"));
      await logIn("admin");
    },
  );

  step("the upgraded laptop applies the same file, which moves it to the cluster network without a failed request", async () => {
    await poll(warnings).toBe("");
    const load = await startLoad("shop.test", "a", "b", "c");
    try {
      await asDeployer("apply compose.yaml --timeout 150secs");
    } finally {
      await load.stop();
    }
    expect(requestsOf(load).filter(({ outcome }) => outcome !== "200")).toEqual([]);
    await expectPrivate();
    await expectEveryRow();
    // An app counts as crashing until its task has run for a while.
    await poll(() => asDeployer("apps")).toMatch(/^\/shop\/db +Running[^]*^\/shop\/web +Running/m);
    await poll(() => asDeployer("top")).toContain("/shop/web");
    await poll(warnings).toBe("");
  });
}
