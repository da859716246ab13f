import { Random } from "@mesolite/base";
import { expect, test } from "vitest";
import { taskUpdated } from "../../test/fake-master.ts";
import { agentAdded, agentRemoved, machineView, taskAdded } from "../../test/machine-view.ts";
import { leasedTask, machineNetwork } from "../../test/network-fixtures.ts";

/** Three machines with four addresses each. A machine reads the master's events at its own pace, and sometimes not at all. */
function simulatedCluster(random) {
  const events = [];
  const machines = [1, 2, 3].map((on) => {
    const view = machineView(machineNetwork(on, { count: 3, prefixLength: 29 })).subscribe([1, 2, 3]);
    return { on, view, position: 0, isSubscribed: true, isRegistered: true };
  });
  const cluster = { machines, nowMs: 0, launches: 0 };
  const leasesOf = ({ view }) => view.leases.leases;
  const steps = {
    launch({ view, on, isRegistered }) {
      const lease = view.grant(`t${cluster.launches}`, [random.pick(["/shop", "/blog"])]);
      if (lease.ok) cluster.launches++;
      if (lease.ok && isRegistered) events.push(taskAdded(lease.value, on));
    },
    stop({ view, on, isRegistered }) {
      for (const lease of view.leases.leases.filter(() => random.chance(0.5))) {
        view.release(lease);
        if (isRegistered) events.push(taskUpdated(lease.endpointId, "TASK_KILLED", { on }));
      }
    },
    receive(machine) {
      if (!machine.isSubscribed) return;
      const batch = events.slice(machine.position, machine.position + random.int(20));
      machine.view.apply(...batch);
      machine.position += batch.length;
      machine.view.leases.tick((cluster.nowMs += 60_000), machine.position === events.length);
    },
    toggleAgent(machine) {
      const { on } = machine;
      machine.isRegistered = !machine.isRegistered;
      for (const lease of leasesOf(machine))
        events.push(machine.isRegistered ? taskAdded(lease, on) : taskUpdated(lease.endpointId, "TASK_UNREACHABLE", { on }));
      events.push(machine.isRegistered ? agentAdded(on) : agentRemoved(on));
    },
    restart: (machine) => Object.assign(machine, { view: machine.view.restarted(), isSubscribed: false }),
    subscribe(machine) {
      const registered = machines.filter(({ isRegistered }) => isRegistered);
      const tasks = registered.flatMap((each) => leasesOf(each).map((lease) => leasedTask(lease, each.on)));
      machine.view.subscribe(
        registered.map(({ on }) => on),
        tasks,
      );
      machine.view.leases.tick(cluster.nowMs, true);
      Object.assign(machine, { position: events.length, isSubscribed: true });
    },
  };
  /** Returns for each pair of containers, on the same network or not, how many of their two machines let a packet pass. */
  const votes = (isSameNetwork) => {
    const all = machines.flatMap((machine) => leasesOf(machine).map((lease) => ({ ...lease, view: machine.view })));
    return all.flatMap((a) =>
      all
        .filter((b) => a.address < b.address && (a.networks[0] === b.networks[0]) === isSameNetwork)
        .map((b) => [a, b].filter(({ view }) => view.access(a.address, b.address).isAllowed).length),
    );
  };
  return Object.assign(cluster, { steps, votes });
}

test("a reused address inherits no access and no traffic, however late each machine learns of changes", () => {
  const random = new Random(Number(process.env["MESOLITE_SEED"] ?? 1));
  const cluster = simulatedCluster(random);
  const { machines, steps, votes } = cluster;
  const { launch, stop, receive, toggleAgent, restart, subscribe } = steps;
  const choices = [
    launch,
    launch,
    launch,
    launch,
    stop,
    stop,
    receive,
    receive,
    toggleAgent,
    toggleAgent,
    restart,
    subscribe,
    subscribe,
  ];
  let staleViews = 0;
  for (let step = 0; step < 5_000; step++) {
    random.pick(choices)(random.pick(machines));
    const forbidden = votes(false);
    if (forbidden.includes(2)) expect.fail(`both machines allow a forbidden packet at step ${step}`);
    if (forbidden.includes(1)) staleViews++;
  }
  expect(cluster.launches).toBeGreaterThan(200);
  expect(staleViews).toBeGreaterThan(100);

  // When the faults end, every address becomes usable, and every network is connected.
  machines.filter(({ isRegistered }) => !isRegistered).forEach(toggleAgent);
  for (const step of [subscribe, receive, launch, launch, launch, launch, subscribe]) machines.forEach(step);
  expect(machines.map(({ view }) => view.leases.leases.length)).toEqual([4, 4, 4]);
  expect(new Set(votes(true))).toEqual(new Set([2]));
});
