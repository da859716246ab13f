import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Condition } from "../model/condition.ts";
import { counts, type Instance, isHealthy, isStopping, isLaunching, isScheduled, isUnreachable } from "../model/instance.ts";
import type { Reservation } from "../model/reservation.ts";
import { InstanceIndex } from "./instance-index.ts";
import { unconfirmedSinceMs } from "./missing-agents.ts";

const conditions: readonly Condition[] = [
  "Scheduled",
  "Staging",
  "Running",
  "Killing",
  "Unreachable",
  "UnreachableInactive",
  "Failed",
];

const isRunning = ({ condition }: Instance): boolean => condition === "Running";

const someInstance = fc.record({
  id: fc.integer({ min: 0, max: 9 }).map((n) => `i${n}`),
  goal: fc.constantFrom("Running" as const, "Stopped" as const, "Decommissioned" as const),
  condition: fc.constantFrom(...conditions),
  healthy: fc.constantFrom(undefined, true, false),
  reservation: fc.constantFrom(undefined, {} as Reservation),
  agent: fc.constantFrom(undefined, { agentId: "a" }, { agentId: "b" }),
  task: fc.constantFrom(undefined, {}, { unreachableSinceMs: 0 }),
});

/** Each change is an instance to set, the number of an instance to delete, or the IDs of the missing agents. */
const changes = fc.array(fc.oneof(someInstance, fc.integer({ min: 0, max: 9 }), fc.subarray(["a", "b"])), { maxLength: 60 });

test("keeps the tallies and indexes equal to a full count after any sequence of changes", async () => {
  await fc.assert(
    fc.property(changes, (all) => {
      const index = new InstanceIndex();
      let missing: readonly string[] = [];
      for (const change of all) {
        if (typeof change === "number") index.delete(`i${change}`);
        else if (Array.isArray(change)) index.setMissingAgents(new Set((missing = change)));
        // An instance never changes its app, so derive the app from the ID.
        else index.set({ ...change, appId: Number(change.id.slice(1)) % 2 === 0 ? "/even" : "/odd" } as Instance);
      }
      for (const appId of ["/even", "/odd"]) {
        const expected = {
          scheduled: index.countWhere(appId, isScheduled),
          counted: index.countWhere(appId, counts),
          leaving: index.countWhere(appId, isStopping),
          healthy: index.countWhere(appId, (instance) => counts(instance) && isHealthy(instance, true)),
          notUnhealthy: index.countWhere(appId, (instance) => counts(instance) && isHealthy(instance, false)),
          staged: index.countWhere(appId, isLaunching),
          running: index.countWhere(appId, isRunning),
          shownHealthy: index.countWhere(appId, (instance) => isRunning(instance) && instance.healthy === true),
          shownUnhealthy: index.countWhere(appId, (instance) => isRunning(instance) && instance.healthy === false),
          unreachable: index.countWhere(appId, isUnreachable),
          reserved: index.countWhere(appId, ({ reservation }) => reservation !== undefined),
        };
        expect(index.tallyOf(appId)).toEqual(expected);
        const sinceMs = new Map(missing.map((id) => [id, 0]));
        const isUnconfirmed = (instance: Instance) => unconfirmedSinceMs({ sinceMs }, instance) !== undefined;
        expect(index.unconfirmedCountOf(appId)).toBe(index.countWhere(appId, isUnconfirmed));
        expect(index.countOf(appId)).toBe(index.ofApp(appId).length);
        const unbound = index.ofApp(appId).filter((instance) => isScheduled(instance) && !instance.reservation);
        expect(new Set(index.unboundOf(appId))).toEqual(new Set(unbound));
      }
      expect(index.size).toBe(index.countOf("/even") + index.countOf("/odd"));
      const where = (predicate: (instance: Instance) => boolean) => new Set([...index.all()].filter(predicate));
      expect(new Set(index.launching())).toEqual(where(isLaunching));
      expect(new Set(index.lastSeenUnreachable())).toEqual(where(({ task }) => task?.unreachableSinceMs !== undefined));
      expect(new Set(index.withReservation())).toEqual(where(({ reservation }) => reservation !== undefined));
      for (const id of ["a", "b"]) expect(new Set(index.onAgent(id))).toEqual(where(({ agent }) => agent?.agentId === id));
    }),
  );
});
