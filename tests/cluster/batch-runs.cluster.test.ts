// The outputs and frameworks of `mesolite run`, on one agent.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { json } from "../support/http.ts";
import { repository, runProgram } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { type Cluster, startCluster } from "../ui/cluster.ts";

let cluster: Cluster;
const scratch = scratchDir("batch");

beforeAll(async () => {
  cluster = await startCluster(["--agents", "1", "--resources", "cpus:4;mem:2048"]);
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  scratch.remove();
});

const cli = (...args: string[]) =>
  runProgram("mesolite", args, {
    cwd: scratch.path,
    env: { MESOLITE_MASTER: cluster.masterUrl, MESOLITE_MARATHON: cluster.marathonUrl },
  });
const jobIn = (output: string): string => /\b(sh|node)-[\da-f]{8}\b/.exec(output)?.[0] ?? expect.fail(output);

test("a retry continues from its output, which outlives the failure and the job", async () => {
  const { status, output } = await cli(
    "run",
    "--retries=1",
    "--output=out/log",
    "sh",
    "-c",
    "mkdir -p out; echo attempt >> out/log; exit 3",
  );
  expect(status, output).toBe(3);
  await cli("remove", jobIn(output));
  expect(await cli("cp", `${jobIn(output)}:out`, "copy")).toEqual({ status: 0, output: "Downloaded copy\n" });
  expect(readFileSync(`${scratch.path}/copy/log`, "utf8")).toBe("attempt\nattempt\n");
});

test.each(["true", "ln -s /etc/passwd model"])("a run without a stored output has not succeeded: %s", async (script) => {
  expect(await cli("run", "--output=model", "sh", "-c", script)).toEqual({
    status: 125,
    output: expect.stringContaining("The output was not stored"),
  });
});

test("cp does not let one rank's file hide another's", async () => {
  const job = jobIn((await cli("run", "--array=2", "--output=result", "sh", "-c", "echo $MARATHON_JOB_RANK > result")).output);
  expect(await cli("cp", `${job}:result`, "merged")).toEqual({
    status: 1,
    output: expect.stringContaining("ranks 0 and 1 have different files"),
  });
  expect(await cli("cp", `${job}:result`, "-", "--rank=1")).toEqual({ status: 0, output: "1\n" });
});

test("cp keeps each rank's version of a file in a directory", async () => {
  const script = "mkdir both; echo $MARATHON_JOB_RANK > both/own; echo x > both/same";
  await cli("cp", `${jobIn((await cli("run", "--array=2", "--output=both", "sh", "-c", script)).output)}:both`, ".");
  expect(readdirSync(`${scratch.path}/both`)).toEqual(["own", "own.rank1", "same"]);
});

test("a program behind a shell saves its checkpoint at the time limit, and a new upload resumes from it", async () => {
  mkdirSync(`${scratch.path}/code`, { recursive: true });
  writeFileSync(`${scratch.path}/code/train`, "trap 'sleep 1; echo saved > state; exit' TERM; sleep 60 & wait");
  const options = ["--upload=code", "--output=state", "--time-limit=3s"];
  const { status, output } = await cli("run", ...options, "sh", "-c", "sh train; echo next >> state");
  expect([status, output]).toEqual([124, expect.stringContaining("--resume")]);
  writeFileSync(`${scratch.path}/code/train`, "echo resumed >> state");
  expect(await cli("job", "run", jobIn(output), "--resume", "--upload=code")).toMatchObject({ status: 0 });
  expect((await cli("cp", `${jobIn(output)}:state`, "-")).output).toContain("saved\nresumed\nnext\n");
});

test("the framework of a run, its tasks and its credential end with the run", async () => {
  const script = `import { Scheduler, task } from "${repository}/dist/sdk.js";
    const scheduler = new Scheduler({
      framework: { name: "inner", failoverTimeoutMs: 1e9 },
      onOffers: (offers) => scheduler.suppress().then(() => scheduler.launch(offers, [task({ name: "worker", command: "exec sleep 99", cpus: 1, memMiB: 32 })])),
      onUpdate({ state }) {
        if (state !== "TASK_RUNNING") return;
        console.log("Basic", btoa(process.env.MESOLITE_PRINCIPAL + ":" + process.env.MESOLITE_SECRET));
        process.exit(0);
      },
    });
    await scheduler.start();`;
  const { status, output } = await cli("run", "--framework", "--mem=512", process.execPath, "--input-type=module", "-e", script);
  expect(status, output).toBe(0);
  await expect
    .poll(() => json(`${cluster.masterUrl}/state`))
    .toMatchObject({
      frameworks: [{ name: "marathon" }],
      completed_frameworks: [{ completed_tasks: [{ state: "TASK_KILLED" }] }],
    });
  const response = await fetch(`${cluster.masterUrl}/api/v1/scheduler`, {
    method: "POST",
    headers: { "Content-Type": "application/json", Authorization: /^Basic .*/m.exec(output)[0] },
    body: JSON.stringify({ type: "SUBSCRIBE", subscribe: { framework_info: { name: "late", user: "root" } } }),
  });
  expect(response.status).toBe(403);
});
