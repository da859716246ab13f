import { match } from "node:assert/strict";
import { test } from "node:test";
import { appOf, callAgent, eventually, runApp, setAgentFlags } from "../machine.mjs";

const flags = {
  isolation: "cgroups/cpu,cgroups/mem,cgroups/pids,cgroups/blkio,disk/du",
  enforce_container_disk_quota: "true",
  cgroups_pids_limit: "40",
};

void test("tasks are held to their process limit and killed for exceeding their disk quota", async (t) => {
  await setAgentFlags(t, flags);
  const cmd = "dd if=/dev/zero of=file count=8 conv=fsync; (while :; do sleep 1000000 & done) & exec sleep 1000000";
  await runApp(t, { id: "/bomb", cmd });
  const heldBack = await eventually("the task is throttled", async () => (await appOf("/bomb")).app.tasks[0]?.heldBack);
  match(heldBack, /^throttled: the task reached its limit of 40 processes and threads, and .* rejected/);
  match(await callAgent("GET_CONTAINERS", {}), /"throttling":\[\{"device"/);
  await runApp(t, { id: "/filler", cmd: "sleep 5; head -c 20000000 /dev/zero > file; exec sleep 1000000", disk: 10 });
  const failure = await eventually("the task has failed", async () => (await appOf("/filler")).app.lastTaskFailure?.message);
  match(failure, /^Disk limit exceeded: Requested: 10MB/);
});
