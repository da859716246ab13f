// @module-tag slow
// Runs real ZooKeeper servers on loopback addresses.
import { expect, test } from "vitest";
import { eventually } from "../../../tests/support/eventually.ts";
import { need } from "../../../tests/support/needs.ts";
import { TestCluster } from "./test-cluster.ts";

test("masters join, leave and recover without an unplanned loss of the quorum", { timeout: 300_000 }, async (context) => {
  need(context, "zookeeper");
  const cluster = await TestCluster.open();
  const a = await cluster.init("a");
  const [b, c] = await Promise.all([cluster.add("b", "master", a), cluster.add("c", "master", a)]);
  const status = () => b.client().status();
  await eventually("three voters", async () => (await status()).quorum.available === 3);

  await c.stop();
  await eventually("a quorum of two", async () => (await status()).quorum.available === 2);
  await expect(b.client().removeMachine("a", { force: true })).rejects.toMatchObject({ code: "quorumAtRisk" });
  await expect(b.client(b.credential).recover()).rejects.toMatchObject({ code: "hasQuorum" });
  expect(await b.client().removeMachine("c")).toMatchObject({ warnings: [] });
  // The stand-in masters have no state, so a slow run also has warnings about backups.
  expect((await status()).warnings.filter(({ code }) => code !== "backupFailed")).toMatchObject([{ code: "twoMasters" }]);

  // The first master handles its own removal. Its server must keep running until the other one no longer needs its vote.
  expect(await a.client(a.credential).removeMachine("a", { force: true })).toMatchObject({ warnings: [] });
  await eventually("the first master has stopped", () => a.running.size === 0);
  await eventually("a quorum of one", async () => (await status()).quorum.hasQuorum);

  const d = await cluster.add("d", "master", b);
  await b.stop();
  await eventually("no quorum", async () => !(await d.client().status()).quorum.hasQuorum);
  expect(await d.client(d.credential).recover()).toMatchObject({ removed: [{ name: "b" }] });
  expect(await d.client().joinTokens()).toHaveLength(3);
  expect(await (await b.start()).failed).toMatchObject({ exitStatus: 0 });
  expect(await d.client().status()).toMatchObject({ quorum: { hasQuorum: true, voters: 1 }, machines: [{ name: "d" }] });

  // The only master changes its address, and the dropped master returns to it.
  expect(b.hasKilledTasks).toBe(false);
  await Promise.all([b.stop(), d.stop()]);
  const moved = d.copy();
  await moved.setUpAgain();
  await (
    await moved.start()
  ).ready;
  const { id } = JSON.parse(b.read("machine")) as { id: string };
  await b.setUpAgain({ goal: { command: "join", token: await moved.token("master"), hasExternalZooKeeper: false } });
  await (
    await b.start()
  ).ready;
  expect(await status()).toMatchObject({ quorum: { voters: 2 }, machines: [{ id }, { name: "d", ip: moved.options.ip }] });
});
