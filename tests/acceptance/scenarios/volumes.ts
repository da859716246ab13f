import type { Volume } from "@mesolite/api";
import { expect } from "vitest";
import { bankFile, bankSql, expectEveryTransaction, expectNoCorruption, inBank, underPgbench } from "../bank.ts";
import {
  addUser,
  asAdmin,
  healthyHosts,
  ipsOf,
  joinToken,
  type Name,
  on,
  poll,
  printTime,
  provision,
  runningIds,
  startRepository,
  step,
} from "../cluster.ts";
import { unixUser } from "../images.ts";

const asDeployer = (words: string): Promise<string> => on.laptop.run(`MESOLITE_CONTEXT=teller mesolite ${words}`);
const db = "/bank/db";
const listed = async (): Promise<Volume[]> => JSON.parse(await asDeployer("volumes /bank --json"));
const current = async (): Promise<Volume | undefined> => (await listed()).find(({ state }) => state === "in-use");

async function moveTo(machine: Name): Promise<void> {
  if ((await current())?.machine !== machine) await asDeployer(`volumes move ${db} --to ${machine} --yes --timeout 150secs`);
  await poll(() => healthyHosts(db)).toEqual(ipsOf(machine));
}

/** Adds and destroys the machine `vault`. Leaves a backup repository, and the bank's database on machine b. */
export function volumes(): void {
  step("PostgreSQL's volume is reported as nearly full, and is enlarged under pgbench", async () => {
    await addUser("teller", `--role deployer --group /bank --run-as ${unixUser}`);
    on.laptop.write("bank.yaml", bankFile("147m"));
    await Promise.all([asDeployer("apply bank.yaml --timeout 150secs"), provision(on.vault)]);
    await inBank("pgbench --initialize --scale=6 --quiet postgres");
    await bankSql("create table receipts (id uuid primary key)");
    await on.vault.setUp(`join ${await joinToken("agent")}`);
    await poll(() => asDeployer(`explain ${db} || true`)).toContain("mesolite volumes resize");
    await underPgbench(() => asDeployer(`volumes resize ${db} 400MB --timeout 150secs`));
    await poll(current).toMatchObject({ name: "/bank/accounts", sizeMiB: 400 });
    await expectEveryTransaction();
  });

  step("it is moved and drained off its machine under pgbench, and loses no committed transaction", async () => {
    await underPgbench(async () => {
      const startedMs = Date.now();
      await moveTo("vault");
      printTime("Move of PostgreSQL", startedMs);
    });
    expect(await listed()).toContainEqual(expect.objectContaining({ state: "retained", retainedBecause: "moved" }));
    await underPgbench(() => asAdmin("drain vault --move-volumes --timeout 150secs"));
    expect((await current())?.machine).not.toBe("vault");
    await expectEveryTransaction();
    await asAdmin("undrain vault");
    await moveTo("vault");
  });

  step("it is backed up to S3 under pgbench, without a restart", async () => {
    await asAdmin(`config set ${(await startRepository()).join(" ")} backup.schedule=off`);
    const tasks = await runningIds(db);
    await underPgbench(() => asDeployer(`volumes backup ${db} --timeout 150secs`), false);
    expect(await runningIds(db)).toEqual(tasks);
    expect(await asDeployer(`volumes ${db}`)).toMatch(/vault +400 MiB +in-use +[\d.]+ MiB +.* ago/);
  });

  step("its machine is destroyed, and one command restores it before the cluster has noticed", async () => {
    await on.vault.powerOff();
    const startedMs = Date.now();
    await asDeployer(`volumes restore ${db} --yes --timeout 150secs`);
    printTime("From the failure until PostgreSQL is restored", startedMs);
    await expectEveryTransaction();
    await expectNoCorruption();
    expect(await asDeployer(`volumes ${db}`)).toContain("old copy, moved at");
    await asAdmin("cluster remove vault --yes");
    await moveTo("b");
  });
}
