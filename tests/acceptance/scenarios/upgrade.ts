import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { parseInitOutput } from "../../support/machines/cluster-machines.ts";
import { repository } from "../../support/program.ts";
import {
  addUser,
  applyLines,
  asDeployer,
  expectMembers,
  logIn,
  on,
  poll,
  printTime,
  provision,
  release,
  runningIds,
  status,
  step,
  warnings,
  welcome,
} from "../cluster.ts";
import { expectDaemonsWithoutRoot } from "../daemon-users.ts";
import { unixUser } from "../images.ts";
import {
  addBatch,
  composeFile,
  databaseGiB,
  expectEveryRow,
  expectPrivate,
  servicesOpenTo,
  sql,
  whileOrdering,
} from "../shop.ts";
import { expectServed, requestsOf, startLoad, web } from "../web.ts";

const commits = async (): Promise<unknown[]> => (await status()).machines.map(({ report }) => report?.gitSha?.slice(0, 8));

/** Creates the cluster with the last release, and leaves three masters with the current build, /web and /shop. */
export function upgrade(): void {
  step("three machines go from the released package to an app that every proxy serves", async () => {
    await Promise.all([on.laptop.install(release), ...[on.a, on.b, on.c].map((machine) => provision(machine, release))]);
    const startedMs = Date.now();
    Object.assign(welcome, parseInitOutput(await on.a.setUp("init")));
    await Promise.all([on.b, on.c].map((machine) => machine.setUp(`join ${welcome.masterToken}`)));
    await logIn(`${welcome.login} --name admin`, "admin", welcome.password);
    await on.laptop.run(`printf hello | mesolite secret set greeting\n${applyLines(web)}`);
    for (const proxy of ["a", "b", "c"] as const) await expectServed(proxy, "a", "b", "c");
    printTime("From init to an exposed app", startedMs, "120 s");
    await expectMembers(["a", "b", "c"]);
    expect(await commits()).toEqual([release, release, release]);
  });

  step("a deployer runs PostgreSQL, Redis and nginx from a Compose file", async () => {
    await addUser("ann", `--role deployer --group /shop --run-as ${unixUser}`);
    on.laptop.write("compose.yaml", composeFile);
    await asDeployer("apply compose.yaml --timeout 150secs");
    await poll(() => on.laptop.run(`curl -fsS -m 5 -H 'Host: shop.test' http://${on.a.ip}`)).toContain("Welcome to nginx");
    await poll(() => sql("select 1")).toBe("1");
  });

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

  step("the upgraded laptop applies the same file, which moves it to the cluster network without a failed request", async () => {
    await on.laptop.install();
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
