import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { version } from "../../../package.json";
import { publicAddressOf } from "../../support/machines/hosts.ts";
import { laterPackage } from "../../support/machines/later-package.ts";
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
import { addBatch, expectEveryRow, expectPrivate, sql, whileOrdering } from "../shop.ts";
import { expectServed, requestsOf, startLoad } from "../web.ts";
import { deployShop, startThreeMasters } from "./setup.ts";

const commits = async (): Promise<unknown[]> =>
  (await status()).machines.map(({ report }) => report?.gitSha?.slice(0, release.length));
const { gitSha } = JSON.parse(readFileSync(`${repository}/dist/build.json`, "utf8"));

/** Runs `cluster upgrade` while every proxy serves requests and PostgreSQL commits rows. No request fails, and no task restarts. */
async function upgradeUnderTraffic(): Promise<void> {
  // The load makes /shop/web scale.
  const fixedTasks = async (): Promise<string[]> => (await runningIds()).filter((id) => !id.startsWith("shop_web."));
  const before = await fixedTasks();
  expect(before).toHaveLength(6);
  const load = await startLoad("web.test", "a", "b", "c");
  const startedMs = Date.now();
  try {
    await whileOrdering(() => on.laptop.run("mesolite cluster upgrade current.tgz --yes", 500_000));
    expect(load.child.exitCode).toBeNull();
  } finally {
    await load.stop();
  }
  printTime("Upgrade of three machines", startedMs);
  expect(requestsOf(load).filter(({ outcome }) => outcome !== "200")).toEqual([]);
  await expectMembers(["a", "b", "c"]);
  expect(await commits()).toEqual(Array(3).fill(gitSha.slice(0, release.length)));
  await poll(fixedTasks).toEqual(before);
  await expectEveryRow();
}

/** Creates the cluster with the last release, and leaves three masters with the current build, /web and /shop. */
export function upgrade(): void {
  step("three machines go from the released package to an app that every proxy serves", async () => {
    await startThreeMasters(release);
    expect(await commits()).toEqual([release, release, release]);
  });

  step("a deployer runs PostgreSQL, Redis and nginx from a Compose file, and isolation is turned off", async () => {
    await deployShop();
    await addBatch();
    await asAdmin("config set network.isolation false");
  });

  step(
    "the released CLI upgrades the cluster under traffic, which loses no task, request or row",
    async () => {
      on.laptop.write("current.tgz", await laterPackage(version));
      await upgradeUnderTraffic();
      await expectDaemonsWithoutRoot(on.a);
      await expectServed("b", "a", "b", "c");
    },
    600_000,
  );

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

  step("the upgraded laptop applies the same file, which leaves the databases running and private", async () => {
    const before = await runningIds("/shop/db");
    await asDeployer("apply compose.yaml --timeout 150secs");
    expect(await runningIds("/shop/db")).toEqual(before);
    await expectPrivate();
    await poll(() => asDeployer("top")).toContain("/shop/web");
    await poll(warnings).toBe("");
  });
}
