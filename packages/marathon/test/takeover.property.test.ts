import * as fc from "fast-check";
import { expect, it } from "vitest";
import { type Field, OldMarathon, type Release } from "./old-marathon.ts";
import { app, startImported, running, t0 } from "./taken-over.ts";

const releases: readonly Release[] = ["1.4", "1.5", "1.6", "1.7", "1.8", "1.9", "1.11"];
const instances = fc.integer({ min: 0, max: 4 });

/** The history of an app. Each version changes either its command or only its scale. */
const history = fc.array(fc.record({ isScaling: fc.boolean(), instances }), { minLength: 1, maxLength: 4 });

it("for any history of Mesosphere Marathon, every desired task keeps running and no other task is launched", async () => {
  await fc.assert(
    fc.property(fc.constantFrom(...releases), fc.array(history, { maxLength: 4 }), fc.nat(), (release, apps, pick) => {
      const old = new OldMarathon(release);
      const ofApps = apps.map((versions, i) => {
        let changedMs = t0;
        return versions.map(({ isScaling, instances: wanted }, v) => {
          const versionMs = t0 + v * 1000;
          if (!isScaling) changedMs = versionMs;
          const cmd: Field = [2, [[3, `sleep ${changedMs}`]]];
          return app(`/g${i % 2}/app-${i}`, versionMs, wanted, cmd, [24, changedMs]);
        });
      });
      const last = Math.max(1, ...apps.map(({ length }) => length));
      for (let v = 0; v < last; v++)
        old.root(
          t0 + v * 1000,
          ofApps.flatMap((versions) => versions[Math.min(v, versions.length - 1)] ?? []),
        );
      const tasks = apps.flatMap((versions, i) =>
        Array.from({ length: versions.at(-1)?.instances ?? 0 }, (_, k) =>
          // Tasks may have any version, because a deployment may have been cancelled halfway.
          old.task({ appId: `/g${i % 2}/app-${i}`, versionMs: t0 + ((pick + k) % versions.length) * 1000 }),
        ),
      );
      const cluster = startImported(old, tasks);
      expect(running(cluster).sort()).toEqual([...tasks].sort());
      expect(cluster.calls.filter(({ type }) => type === "KILL" || type === "ACCEPT")).toEqual([]);
    }),
    { numRuns: 60 },
  );
});
