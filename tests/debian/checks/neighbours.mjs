import { deepEqual, equal, match, ok } from "node:assert/strict";
import { test } from "node:test";
import { appOf, eventually, runApp, setAgentFlags } from "../machine.mjs";

const flags = {
  isolation: "cgroups/cpu,cgroups/mem,cgroups/pids,disk/du",
  enforce_container_disk_quota: "true",
  cgroups_pids_limit: "60",
};

const serve = `require("http").createServer((_, response) => response.end("fine")).listen(process.env.PORT0)`;
const web = {
  id: "/web",
  cmd: `exec node -e '${serve}'`,
  cpus: 1,
  mem: 128,
  healthChecks: [{ protocol: "HTTP", path: "/", intervalSeconds: 1, gracePeriodSeconds: 600, maxConsecutiveFailures: 1 }],
};

/** Each task starts to misbehave after a delay, so that it is seen running first. */
const misbehaving = {
  loops: "for i in 1 2 3 4; do (while :; do :; done) & done; wait",
  memory: "exec tail /dev/zero",
  forks: "(while :; do sleep 1000000 & done) & exec sleep 1000000",
  files: "i=0; while :; do head -c 1000000 /dev/zero > file-$i; i=$((i+1)); done",
  output: "while :; do head -c 1000000 /dev/zero; done",
};

void test("a web server passes every health check next to five misbehaving tasks", async (t) => {
  await setAgentFlags(t, flags);
  await runApp(t, web);
  const [{ id }] = await eventually("the web server is healthy", async () => {
    const { app } = await appOf(web.id);
    return app.tasksHealthy === 1 ? app.tasks : undefined;
  });
  for (const [name, cmd] of Object.entries(misbehaving))
    await runApp(t, { id: `/${name}`, cmd: `sleep 5; ${cmd}`, cpus: 0.1, mem: 64, disk: 20 });
  const ended = (name) => eventually(`${name} has failed`, async () => (await appOf(`/${name}`)).app.lastTaskFailure?.message);
  match(await ended("memory"), /^Memory limit exceeded/);
  for (const name of ["files", "output"]) match(await ended(name), /^Disk limit exceeded/);
  const heldBack = await eventually("forks is throttled", async () => (await appOf("/forks")).app.tasks[0]?.heldBack);
  match(heldBack, /^throttled: the task reached its limit of 60 processes/);
  equal((await appOf("/loops")).app.tasksRunning, 1);
  const { app } = await appOf(web.id);
  deepEqual(
    app.tasks.map((task) => task.id),
    [id],
  );
  const [result] = app.tasks[0].healthCheckResults;
  ok(result.lastSuccess);
  equal(result.lastFailure ?? undefined, undefined);
});
