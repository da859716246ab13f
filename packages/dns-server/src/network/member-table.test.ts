import { expect, test } from "vitest";
import { task, taskUpdated } from "../../test/fake-master.ts";
import { agentAdded, agentRemoved, machineView, taskAdded } from "../../test/machine-view.ts";
import { leasedTask, machineNetwork } from "../../test/network-fixtures.ts";

const network = machineNetwork(1, { count: 3 });
const db = { endpointId: "db", address: "10.89.2.3", networks: ["/shop/back", "/shared"] };
const viewWithDb = () => machineView(network).subscribe([1, 2, 3], [leasedTask(db, 2)]);

test("only a labelled status from the machine of the subnet makes a member", () => {
  const view = machineView(network).subscribe([1, 2, 3], [task("db", "db", { on: 2, ips: [db.address] }), leasedTask(db, 3)]);
  view.apply(taskAdded({ ...db, endpointId: "invalid", networks: ["relative", "/a b"] }, 2));
  expect(view.members.networksAt(db.address)).toBeUndefined();
  const { container_status } = leasedTask(db, 2).statuses[0];
  view.apply(taskUpdated("db", "TASK_STARTING", { on: 2, container_status }), taskUpdated("db", "TASK_RUNNING", { on: 2 }));
  expect(view.members.networksAt(db.address)).toEqual(db.networks);
});

test("a pod is a member until its last task has stopped", () => {
  const view = viewWithDb();
  view.apply(taskAdded({ ...db, endpointId: "sidecar" }, 2), taskUpdated("sidecar", "TASK_FINISHED", { on: 2 }));
  expect(view.members.networksAt(db.address)).toEqual(db.networks);
  view.apply(taskUpdated("db", "TASK_LOST", { on: 2 }));
  expect([...view.members.addresses()]).toEqual([]);
});

test.each([
  ["TASK_UNREACHABLE", "the agent returns without the task", (view) => view.apply(agentAdded(2))],
  ["TASK_LOST", "the machine has a new agent", (view) => view.apply(agentAdded(7, "10.0.0.2"))],
  ["TASK_UNREACHABLE", "the machine is removed", (view) => view.members.setMachines(network.machines.slice(0, 1))],
])("a member outlasts %s, a restart and a failover, until %s", (state, _, end) => {
  const before = viewWithDb();
  before.apply(taskUpdated("db", state, { on: 2, reason: "REASON_AGENT_REMOVED" }), agentRemoved(2));
  const view = before.restarted().subscribe([]);
  expect(view.members.networksAt(db.address)).toEqual(db.networks);
  end(view);
  expect(view.members.networksAt(db.address)).toBeUndefined();
});
