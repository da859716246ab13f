// Parallel jobs, gangs and apps compete for a full cluster of two agents with 4 CPUs each.
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { runProgram } from "../support/program.ts";
import { type Cluster, startCluster } from "../ui/cluster.ts";

let cluster: Cluster;

beforeAll(async () => {
  cluster = await startCluster(["--agents", "2", "--resources", "cpus:4;mem:1024", "--preemptible_roles=batch"]);
  await eventually(
    "both agents",
    async () => (await json<{ slaves: unknown[] }>(`${cluster.masterUrl}/slaves`)).slaves.length === 2,
  );
});

afterAll(() => cluster[Symbol.asyncDispose]());

async function cli(...args: readonly string[]): Promise<string> {
  const env = { MESOLITE_MASTER: new URL(cluster.masterUrl).host, MESOLITE_MARATHON: new URL(cluster.marathonUrl).host };
  const { status, output } = await runProgram("mesolite", args, { env });
  return `${output}exit ${status}`;
}

async function send(method: string, path: string, body?: object, base = cluster.marathonUrl): Promise<void> {
  const init = { method, headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
  const response = await fetch(base + path, init);
  expect(response.ok, await response.text()).toBe(true);
}

async function startJob(job: { id: string } & Record<string, unknown>): Promise<void> {
  await send("POST", "/v1/jobs", job);
  await send("POST", `/v1/jobs/${job.id}/runs`);
}

interface Run {
  readonly ranks: { readonly running: number; readonly succeeded: number };
  readonly tasks: readonly { readonly status: string }[];
}

async function runOf(jobId: string): Promise<Run> {
  return (await json<Run[]>(`${cluster.marathonUrl}/v1/jobs/${jobId}/runs`))[0]!;
}

function appRuns(id: string): Promise<unknown> {
  const url = `${cluster.marathonUrl}/v2/apps${id}`;
  return eventually(`a task of ${id}`, async () => (await json<{ app: { tasksRunning: number } }>(url)).app.tasksRunning === 1);
}

test("a large app and a gang start beside a stream of small tasks", { tags: ["slow"] }, async () => {
  const stream = { cmd: "sleep $((1 + MARATHON_JOB_RANK % 3)).$((MARATHON_JOB_RANK * 7 % 10))", cpus: 1, mem: 32 };
  await startJob({ id: "stream", parallelism: 1_000, run: stream });
  await eventually("a full cluster", async () => (await runOf("stream")).ranks.succeeded > 2);
  await send("POST", "/v2/apps", { id: "/large", cmd: "sleep 1000", cpus: 3, mem: 32 });
  await appRuns("/large");
  await send("DELETE", "/v2/apps/large?force=true");

  const run = { cmd: "echo $MARATHON_JOB_RANK of $MARATHON_JOB_SIZE on $MARATHON_JOB_HOSTS", cpus: 3, mem: 32 };
  await send("POST", "/v1/jobs", { id: "gang", priority: 1, parallelism: 2, gang: true, run });
  expect(await cli("job", "run", "gang")).toMatch(/The run succeeded .* --rank 0[^]*exit 0$/);
  expect(await cli("logs", "gang", "--rank", "1")).toMatch(/^1 of 2 on ([^,]+),(?!\1\n)[^,]+\n/);
  expect(await cli("job", "stream")).toMatch(/ \d+ running, \d+ waiting, \d+ of 1000 done /);
  await send("DELETE", "/v1/jobs/stream?stopCurrentJobRuns=true");
});

test("a gang that is larger than the cluster is refused", async () => {
  await send("POST", "/v1/jobs", { id: "huge", parallelism: 3, gang: true, run: { cmd: "true", cpus: 3, mem: 32 } });
  expect(await cli("job", "run", "huge")).toMatch(/the empty cluster would have room for only 2[^]*exit 1$/);
});

test("a gang without a restart policy gives way to a guarantee, and restarts afterwards", async () => {
  for (const id of ["/batch", "/web"]) await send("POST", "/v2/groups", { id, enforceRole: true });
  await startJob({ id: "batch.train", parallelism: 2, gang: true, run: { cmd: "sleep 1000", cpus: 4, mem: 32 } });
  const isRunning = async (): Promise<boolean> =>
    (await runOf("batch.train")).tasks.filter(({ status }) => status === "TASK_RUNNING").length === 2;
  await eventually("the gang", isRunning);
  const update_quota = { force: true, quota_configs: [{ role: "web", guarantees: { cpus: { value: 1 } } }] };
  await send("POST", "/api/v1", { type: "UPDATE_QUOTA", update_quota }, cluster.masterUrl);
  await send("POST", "/v2/apps", { id: "/web/shop", cmd: "sleep 1000", cpus: 1, mem: 32 });
  await appRuns("/web/shop");
  await eventually("the other member's exit", async () => (await runOf("batch.train")).ranks.running === 0);
  expect(await cli("explain", "batch.train")).toMatch(/was preempted [^]*Preempted\s+for\s+\/web\/shop/);
  await send("DELETE", "/v2/apps/web/shop?force=true");
  await eventually("the restarted gang", isRunning);
});
