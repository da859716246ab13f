import { doesNotMatch, match } from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { test } from "node:test";
import { appOf, eventually, programOf, runApp } from "../machine.mjs";

const failureOf = (id) => eventually(`${id} has failed`, async () => (await appOf(id)).app.lastTaskFailure?.message);

void test("a task that exceeds its memory limit is killed, and the reason is reported", async (t) => {
  // tail buffers the whole of an endless line. The sleep lets the test see the task running first.
  await runApp(t, { id: "/hog", cmd: "sleep 5; exec tail /dev/zero", mem: 64 });
  match(await failureOf("/hog"), /^Memory limit exceeded: Requested: 96MB Maximum Used: 96MB/);
});

void test("a task killed by a system-wide OOM is not reported as exceeding its own limit", async (t) => {
  // The task fills its limit with reclaimable page cache, and makes itself the OOM killer's first choice.
  const cmd = "echo 1000 > /proc/self/oom_score_adj; head -c 150000000 /dev/zero > file; exec sleep 1000000";
  const container = await runApp(t, { id: "/victim", cmd, mem: 64 });
  const sleeps = (pid) => programOf(pid) === "sleep";
  await eventually("the file is written", () => (container.pids().some(sleeps) ? true : undefined));
  writeFileSync("/proc/sysrq-trigger", "f");
  const message = await failureOf("/victim");
  match(message, /^The machine ran out of memory/);
  doesNotMatch(message, /Memory limit/);
});
