// @module-tag slow
// Tests backup and restore through DELETE /v2/leader while Marathon's tasks keep running.
import { afterAll, beforeAll, expect, test } from "vitest";
import { startCluster, type TestCluster } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { type Program, start } from "../support/program.ts";
import { freePorts } from "../support/scratch.ts";

let cluster: TestCluster;
let marathon: Program;
let url = "";

beforeAll(async () => {
  cluster = await startCluster("leader-backup");
  const [port = 0] = await freePorts(1);
  url = `http://127.0.0.1:${port}/v2`;
  marathon = start("marathon", [
    `--master=${cluster.masterAddress}`,
    "--http_address=127.0.0.1",
    `--http_port=${port}`,
    "--hostname=127.0.0.1",
    `--data_dir=${cluster.directory}/marathon`,
    `--backup_location=file://${cluster.directory}/before-upgrade`,
  ]);
  await marathon.waitForOutput("Connected to master");
});

afterAll(async () => {
  await marathon?.stop("SIGKILL");
  await cluster?.stop();
});

const running = async (): Promise<string[]> => {
  const { tasks } = await json<{ tasks: { id: string; state: string }[] }>(`${url}/tasks`);
  return tasks.filter(({ state }) => state === "TASK_RUNNING").map(({ id }) => id);
};

test("a restore recreates a deleted app and leaves the other app unchanged", async () => {
  for (const id of ["/kept", "/deleted"])
    await json(`${url}/apps`, { method: "POST", body: { id, cmd: "sleep 1000", cpus: 0.1, mem: 32 } });
  await eventually("both run", async () => (await running()).length === 2);
  const [deleted, kept] = (await running()).sort();

  const copy = encodeURIComponent(`file://${cluster.directory}/copy`);
  await json(`${url}/leader?backup=${copy}`, { method: "DELETE" });
  await marathon.waitForOutput(`Backed up the state to ${cluster.directory}/copy`);
  await eventually("Marathon leads again", async () => (await running()).length === 2);
  await json(`${url}/apps//deleted`, { method: "DELETE" });
  await eventually("one is gone", async () => (await running()).length === 1);

  await json(`${url}/leader?restore=${copy}`, { method: "DELETE" });
  await marathon.waitForOutput(`Restored the state from ${cluster.directory}/copy`);
  // The backup still lists the app's old task, which has since been killed.
  await eventually("the restored app has a new task", async () =>
    (await running()).some((id) => id.startsWith("deleted") && id !== deleted),
  );
  expect(await running()).toContain(kept);

  const elsewhere = await fetch(`${url}/leader?backup=file:///etc/copy`, { method: "DELETE" });
  expect(elsewhere.status).toBe(422);
  expect(await elsewhere.text()).toContain(`must be in ${cluster.directory}`);
});
