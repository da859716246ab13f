import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type Window, withoutMachines, withWindow } from "./maintenance-schedule.ts";

const machines = [{ hostname: "a" }, { hostname: "B", ip: "10.0.0.2" }, { ip: "10.0.0.3" }, { hostname: "d" }];
const unavailability = fc.record({ start: fc.record({ nanoseconds: fc.nat() }), duration: fc.record({ nanoseconds: fc.nat() }) });
/** Each machine is in one of three windows, or in none. */
const schedules = fc
  .tuple(fc.array(unavailability, { minLength: 3, maxLength: 3 }), fc.array(fc.nat(3), { minLength: 4, maxLength: 4 }))
  .map(([times, places]) =>
    times
      .map((time, window) => ({ machine_ids: machines.filter((_, i) => places[i] === window), unavailability: time }))
      .filter(({ machine_ids }) => machine_ids.length > 0),
  );

const entriesOf = (windows: readonly Window[]) =>
  windows.flatMap((window) => window.machine_ids.map((id) => ({ id, time: window.unavailability })));

test("planning a window changes only the windows of the named machines", async () => {
  await fc.assert(
    fc.property(schedules, fc.subarray(["a", "b", "new"], { minLength: 1 }), unavailability, (before, hosts, time) => {
      const hostOf = ({ id }) => id.hostname?.toLowerCase();
      const moved = hosts.map((hostname) => ({
        id: entriesOf(before).find((one) => hostOf(one) === hostname)?.id ?? { hostname },
        time,
      }));
      const others = entriesOf(before).filter((one) => !hosts.includes(hostOf(one)));
      expect(entriesOf(withWindow(before, hosts, time))).toEqual([...others, ...moved]);
    }),
  );
});

test("removing a machine keeps all others, and leaves no empty window", async () => {
  await fc.assert(
    fc.property(schedules, fc.constantFrom(...machines), (before, removed) => {
      const after = withoutMachines(before, (id) => id === removed);
      expect(entriesOf(after)).toEqual(entriesOf(before).filter(({ id }) => id !== removed));
      expect(after.filter(({ machine_ids }) => machine_ids.length === 0)).toEqual([]);
    }),
  );
});
