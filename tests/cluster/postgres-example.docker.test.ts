// @module-tag slow
// The procedures of the guide to `mesolite example postgres`. The acceptance suite has its failover.
import { readFileSync } from "node:fs";
import { expect, vi } from "vitest";
import {
  asAdmin,
  createCluster,
  expectMembers,
  joinToken,
  on,
  poll,
  provision,
  setUpPublic,
  startRepository,
  step,
  useMachines,
} from "../acceptance/cluster.ts";
import { deployExample, expectEveryReceipt, expectReplication, inExample, sql, whileCommitting } from "../acceptance/patroni.ts";

vi.setConfig({ testTimeout: 900_000 });
useMachines(["a", "b", "c", "replacement"], ["patroni", "micromamba", "restic"]);

const guide = readFileSync(new URL("../../docs/guides/postgres-failover.md", import.meta.url), "utf8");
const blocksOf = (heading: string): string[] =>
  new RegExp(`^## ${heading}\\n[^]*?(?=^## |(?![^]))`, "m").exec(guide)[0].match(/(?<=^```bash\n)[^]*?(?=^```)/gm);
const confirmed = (block: string): string => block.replace(/volumes (restore|delete)/g, "$& --yes");
const survivors = ["a", "b", "replacement"] as const;

step("a deployer applies the example on three masters", async () => {
  await Promise.all([on.laptop.install(), ...[on.a, on.b, on.c].map((machine) => provision(machine))]);
  await createCluster("master", "b", "c");
  await expectMembers(["a", "b", "c"]);
  await asAdmin(`config set ${(await startRepository()).join(" ")}`);
  await deployExample();
});

step("changed settings restart the members, and lose no transaction", async () => {
  await whileCommitting("the change", "a", async () => {
    await inExample("sed -i 's/shared_buffers: .*/shared_buffers: 96MB/' patroni.yaml; mesolite apply");
    await inExample(blocksOf("Changing settings")[0]);
  });
  expect(await sql("select current_setting('shared_buffers'), current_setting('max_connections')")).toBe("96MB|200");
  await expectReplication(["a", "b", "c"]);
});

step("a new machine takes the place of a lost one", async () => {
  await Promise.all([on.c.powerOff(), provision(on.replacement)]);
  await poll(() => asAdmin("cluster remove c --yes")).toContain("c");
  await setUpPublic("replacement", `join ${await joinToken("master")}`);
  const missing = async (): Promise<string[]> =>
    JSON.parse(await inExample("mesolite volumes --json")).flatMap(({ id, state }) => (state === "missing" ? id : []));
  await poll(missing).toHaveLength(2);
  await inExample(confirmed(blocksOf("Replacing a machine")[0]).replace("ID ID", (await missing()).join(" ")));
  await expectReplication(survivors);
  await expectEveryReceipt();
});

step("a restore undoes a mistake on every member", async () => {
  await inExample("mesolite volumes backup db");
  await sql("drop table receipts");
  await inExample(confirmed(blocksOf("Restoring a backup")[0]));
  await expectReplication(survivors);
  await expectEveryReceipt();
});

// Debian has one version of PostgreSQL, so only the volumes are new.
step("an export and an import bring the data to a new database", async () => {
  // The machines lack the room for a third copy.
  const replaced = JSON.parse(await inExample("mesolite volumes --json")).flatMap(({ id, state }) =>
    state === "retained" ? id : [],
  );
  await inExample(`mesolite volumes delete --yes ${replaced.join(" ")}`);
  const systemId = "select system_identifier from pg_control_system()";
  const before = await sql(systemId);
  const [dump, load] = blocksOf("Upgrading");
  await inExample(`${dump}sed -i 's/"data:/"data17:/; s/^  data:/  data17:/' compose.yaml\n${load}`);
  await expectReplication(survivors);
  expect(await sql(systemId)).not.toBe(before);
  await whileCommitting("the upgrade", "a", async () => {});
});
