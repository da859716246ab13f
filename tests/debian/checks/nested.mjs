import { deepEqual, match } from "node:assert/strict";
import { test } from "node:test";
import { callAgent, containerOf, runApp } from "../machine.mjs";

void test("a nested container that hits its own limit does not affect its parent", async (t) => {
  const outer = await runApp(t, { id: "/outer", cmd: "exec sleep 1000000", mem: 128 });
  const before = outer.pids();
  const container_id = { value: "inner", parent: { value: outer.id } };
  const resources = [{ name: "mem", type: "SCALAR", scalar: { value: 32 } }];
  const command = { value: "exec tail /dev/zero" };
  await callAgent("LAUNCH_CONTAINER", { container_id, command, resources });
  const { wait_container: end } = JSON.parse(await callAgent("WAIT_CONTAINER", { container_id }));
  match(end.message, /^Memory limit exceeded: Requested: 32MB Maximum Used: 32MB/);
  deepEqual((await containerOf("/outer"))?.pids(), before);
});
