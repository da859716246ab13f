// A job borrows the CPUs of an idle app on a real agent, and gives them back when the app gets busy.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { json } from "../support/http.ts";
import { runProgram } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { startCluster } from "../ui/cluster.ts";

test("a revocable job runs on a full agent, and is queued again when the owner gets busy", async () => {
  const flags = ["--resource_estimator=usage", "--oversubscribed_resources_interval=1secs"];
  await using cluster = await startCluster(["--resources", "cpus:8;mem:1024", ...flags]);
  const directory = scratchDir("revocable-job");
  onTestFinished(directory.remove);
  const post = async (path: string, body?: object): Promise<void> => {
    const init = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
    const response = await fetch(cluster.marathonUrl + path, init);
    expect(response.ok, await response.text()).toBe(true);
  };
  const metric = async (name: string) => (await json<Record<string, number>>(`${cluster.masterUrl}/metrics/snapshot`))[name];
  const explain = async () => (await runProgram("mesolite", ["explain", "--marathon", cluster.marathonUrl, "report"])).output;

  const trigger = join(directory.path, "busy");
  await post("/v2/apps", {
    id: "/owner",
    cpus: 8,
    mem: 32,
    cmd: `until [ -e ${trigger} ]; do sleep 0.5; done; for i in 1 2 3 4; do (while :; do :; done) & done; wait`,
  });
  await expect.poll(() => metric("master/cpus_used")).toBe(8);
  await post("/v1/jobs", { id: "report", revocable: true, run: { cmd: "sleep 1000", cpus: 5, mem: 32 } });
  await post("/v1/jobs/report/runs");
  await expect.poll(() => metric("master/cpus_revocable_used")).toBe(5);

  writeFileSync(trigger, "");
  await expect.poll(() => metric("master/cpus_revocable_used")).toBe(0);
  await expect.poll(explain).toMatch(/Evicted\s+from\s+revocable\s+CPUs:\s+task\s+owner\./);
  expect(await json(`${cluster.marathonUrl}/v1/jobs/report/runs`)).toHaveLength(1);
});
