// `mesolite run`, `mesolite queue` and /classic on one agent with 2 CPUs.
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { json } from "../support/http.ts";
import { runProgram, start } from "../support/program.ts";
import { type Cluster, startCluster } from "../ui/cluster.ts";

let cluster: Cluster;

beforeAll(async () => {
  cluster = await startCluster(["--agents", "1", "--resources", "cpus:2;mem:1024"]);
});

afterAll(() => cluster[Symbol.asyncDispose]());

const options = () => ({ env: { MESOLITE_MASTER: cluster.masterUrl, MESOLITE_MARATHON: cluster.marathonUrl } });
const cli = (...args: string[]) => runProgram("mesolite", args, options());

test("run keeps arguments, bytes and the two streams intact, and returns the exit status", async () => {
  const pipeline = `{ "$0" bin/mesolite run -e V=a=b -- sh -c "$@"; echo "status $?" >&2; } | base64`;
  const script = String.raw`printf '[%s]' "$@" "$V"; printf '\377'; echo problem >&2; exit 3`;
  const args = ["-c", pipeline, process.execPath, script, "sh", "a  b", "", "$HOME'", "--cpus", "x\r"];
  const stdout = Buffer.from("[a  b][][$HOME'][--cpus][x\r][a=b]\xff", "latin1").toString("base64");
  expect((await runProgram("/bin/sh", args, options())).output.split("\n")).toEqual(
    expect.arrayContaining(["problem", "status 3", stdout]),
  );
});

test("run labels the output of ranks, and ends at the time limit", async () => {
  const { status, output } = await cli(
    "run",
    "--ranks=2",
    "--time-limit=2s",
    "sh",
    "-c",
    "echo r$MARATHON_JOB_RANK; exec sleep 99",
  );
  expect([status, output.split("\n")]).toEqual([124, expect.arrayContaining(["0 | r0", "1 | r1"])]);
});

test("a run says why it waits, can be reordered, and stops on Ctrl-C", async () => {
  const [busy = ""] = /^sleep-\w+$/m.exec((await cli("run", "--cpus=2", "--detach", "sleep", "99")).output) ?? [];
  const waiting = start("mesolite", ["run", "sh", "-c", "echo started now; exec sleep 99"], options());
  onTestFinished(() => void waiting.child.kill("SIGKILL"));
  await waiting.waitForOutput("is waiting: the cluster is full");
  const [id = ""] = /sh-\w+/.exec(waiting.output()) ?? [];
  expect((await cli("queue", "priority", id, "-5")).output).toContain("has priority -5");
  expect((await cli("queue")).output).toMatch(new RegExp(`1 +${id} +- +-5 .* waiting for free resources`));
  await cli("queue", "cancel", busy);
  await waiting.waitForOutput("started now");
  await waiting.stop("SIGINT");
  expect(waiting.child.exitCode).toBe(130);
  expect(await json(`${cluster.marathonUrl}/v1/runs`)).toMatchObject({ runs: [] });
});

test("/classic hides added fields in responses and events, and a write keeps them", async () => {
  const [full, classic] = [`${cluster.marathonUrl}/v2`, `${cluster.marathonUrl}/classic/v2`];
  const put = (base: string, body: object) =>
    fetch(`${base}/apps/web?partialUpdate=false&force=true`, { method: "PUT", body: JSON.stringify(body) });
  await put(full, { cmd: "old", instances: 0, drainSeconds: 7 });
  const { apps } = await json<{ apps: object[] }>(`${classic}/apps`);
  const events = await fetch(`${classic}/events?event_type=api_post_event&event_type=deployment_success`, {
    headers: { Accept: "text/event-stream" },
  });
  await put(classic, { ...apps[0], cmd: "new" });
  let seen = JSON.stringify(apps);
  for await (const chunk of events.body ?? []) {
    seen += Buffer.from(chunk).toString();
    if (seen.includes("api_post_event") && seen.includes("deployment_success") && seen.endsWith("\n")) break;
  }
  expect(seen).toMatch(/"cmd":"old".*"cmd":"new"/s);
  expect(seen).toContain('"plan":{"original":{},"target":{},"id"');
  expect(seen).not.toContain("drainSeconds");
  expect(await json(`${full}/apps/web`)).toMatchObject({ app: { cmd: "new", drainSeconds: 7 } });
});
