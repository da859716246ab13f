import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { eventually, programOf, restartAgent, runApp, setAgentFlags } from "../machine.mjs";

void test("a fork bomb is held to the agent's process limit, also after an agent restart", async (t) => {
  await setAgentFlags(t, { isolation: "cgroups/cpu,cgroups/mem,cgroups/pids", cgroups_pids_limit: "20" });
  // The inner shell exits when fork fails. Its children keep running, and so does the shell that records the task's exit status.
  const cmd = "sh -c 'while :; do sleep 1000000 & done'; exec sleep 1000000";
  const container = await runApp(t, { id: "/forks", cmd });
  const left = await eventually("all processes but one are left", () => {
    const pids = container.pids();
    return pids.length === 19 && pids.filter((pid) => programOf(pid) !== "sleep").length === 1 ? pids : undefined;
  });
  await restartAgent();
  deepEqual(container.pids(), left);
});
