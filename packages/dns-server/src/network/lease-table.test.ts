import { expect, test } from "vitest";
import { taskUpdated } from "../../test/fake-master.ts";
import { agentAdded, machineView, taskAdded } from "../../test/machine-view.ts";
import { leasedTask, machineNetwork } from "../../test/network-fixtures.ts";

const network = machineNetwork(1, { prefixLength: 29 });

function fullMachine() {
  const view = machineView(network).subscribe([1, 2]);
  const [a, b, c, unreported] = ["a", "b", "c", "d"].map((id) => view.grant(id).value);
  view.apply(...[a, b, c].map((lease) => taskAdded(lease, 1)));
  return { view, a, b, c, unreported };
}

test("a request can be repeated but not changed, and a full subnet says so", () => {
  const { view, a } = fullMachine();
  expect(view.leases.leases.map(({ address }) => address)).toEqual(["10.89.1.3", "10.89.1.4", "10.89.1.5", "10.89.1.6"]);
  expect(view.grant("a").value).toBe(a);
  expect(view.grant("a", ["/blog"]).error.code).toBe("conflict");
  expect(view.grant("e").error).toEqual({ code: "full", message: "All 4 addresses of the subnet 10.89.1.0/29 are in use" });
});

test("the least recently used address is reused first, once the master and the load balancers have dropped it", () => {
  const { view, a, b, c } = fullMachine();
  for (const lease of [c, b, a]) view.release(lease);
  expect(view.grant("e").error.code).toBe("unavailable");
  view.apply(...["a", "b", "c"].map((id) => taskUpdated(id, "TASK_FINISHED")));
  const restarted = view.restarted();
  expect(restarted.grant("e", ["/shop"], { isTarget: (address) => address === c.address }).value.address).toBe(b.address);
  expect(restarted.grant("f").value.address).toBe(c.address);
});

test("an address that was never reported is reused after a minute in contact with the master", () => {
  const { view, unreported } = fullMachine();
  view.release(unreported);
  for (const nowMs of [0, 50_000, 100_000, 159_000]) view.leases.tick(nowMs, nowMs !== 50_000);
  expect(view.grant("e").ok).toBe(false);
  view.leases.tick(160_000, true);
  expect(view.grant("e").value.address).toBe(unreported.address);
});

test("a reused address waits for a machine whose changes may have been missed", () => {
  const { view, a, b } = fullMachine();
  const remote = { endpointId: "r", address: "10.89.2.3", networks: ["/shop"] };
  view.apply(taskAdded(remote, 2));
  view.release(a);
  view.subscribe([1]).grant("e");
  expect([a, b].map(({ address }) => view.access(address, remote.address).reason)).toEqual([
    "unconfirmedMachine",
    "sharedNetwork",
  ]);
  view.apply(taskAdded(remote, 2), agentAdded(2));
  view.leases.tick(0, true);
  expect(view.access(a.address, remote.address).isAllowed).toBe(true);
});

test("after the loss of the leases, only addresses that the agent does not report are leased", () => {
  const view = machineView(network, "lost").subscribe([2]);
  for (const nowMs of [0, 100_000]) view.leases.tick(nowMs, true);
  expect(view.grant("new").ok).toBe(false);
  view.subscribe([1, 2], [leasedTask({ endpointId: "old", address: "10.89.1.3", networks: ["/shop"] }, 1)]);
  for (const nowMs of [200_000, 300_000]) view.leases.tick(nowMs, true);
  expect(view.grant("new").value.address).toBe("10.89.1.4");
});

test("one team cannot take the last addresses", () => {
  const view = machineView(machineNetwork(1, { prefixLength: 26 })).subscribe([1, 2]);
  const granted = (team: string) => Array.from({ length: 60 }, (_, i) => view.grant(`${team}${i}`, [`/${team}/default`]));
  const [shop, blog] = [granted("shop"), granted("blog")];
  expect([shop, blog].map((leases) => leases.filter(({ ok }) => ok).length)).toEqual([54, 6]);
  expect(shop.at(-1).error.message).toContain("kept for teams other than shop");
});
