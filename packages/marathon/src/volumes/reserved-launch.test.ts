import { Random } from "@mesolite/base";
import type { Offer } from "@mesolite/wire";
import { expect, it } from "vitest";
import { defaultConfig } from "../config.ts";
import { newApp, readRawApp } from "../runspec/app/read-app.ts";
import { matchOffer } from "../matching/match-offer.ts";
import { OfferPool } from "../matching/offer-pool.ts";
import { newVolumes, releaseOperations, reserveFor } from "./reserve-operations.ts";

const allocation_info = { role: "db" };
const scalar = (name: string, value: number) => ({ name, type: "SCALAR", scalar: { value }, allocation_info }) as const;
const source = { type: "MOUNT", mount: { root: "/ssd" } } as const;
const offer: Offer = {
  id: { value: "o" },
  framework_id: { value: "f" },
  agent_id: { value: "a" },
  hostname: "h",
  allocation_info,
  resources: [scalar("cpus", 1), scalar("mem", 64), scalar("disk", 100), { ...scalar("disk", 500), disk: { source } }],
};

it("reserves a whole MOUNT disk and releases it in its original form", () => {
  const volumes = [
    { containerPath: "log", persistent: { size: 10 } },
    { containerPath: "data", persistent: { type: "mount", size: 200 } },
  ];
  const raw = readRawApp({ id: "/db", cmd: "x", cpus: 1, mem: 64, disk: 20, ports: [], container: { type: "MESOS", volumes } });
  const app = raw.ok ? newApp(raw.value, "/", defaultConfig, "1", new Map()) : raw;
  if (!app.ok) throw new Error(JSON.stringify(app.error));
  const pool = new OfferPool(offer);
  const context = { config: defaultConfig, random: new Random(1), nowMs: 0 };
  const matched = matchOffer(app.value, offer, pool, [], context);
  if (!matched.ok) throw new Error(JSON.stringify(matched.mismatches));
  let id = 0;
  const claim = { instanceId: "i", frameworkId: "f" };
  const made = reserveFor(
    app.value,
    matched.match,
    newVolumes(pool.lackingVolumes(app.value), matched.match.disks, () => `u${id++}`),
    claim,
  );
  const created = made.operations[1]?.create?.volumes ?? [];
  expect(created.map(({ scalar: size, disk }) => [size?.value, disk?.persistence?.id, disk?.source])).toEqual([
    [10, "db#log#u0", undefined],
    [500, "db#data#u1", source],
  ]);
  expect(made.match.resources).toEqual(expect.arrayContaining([...created]));
  // The rest of the offer has no such disk for another instance.
  expect(matchOffer(app.value, offer, pool, [], context)).toMatchObject({
    ok: false,
    mismatches: expect.arrayContaining([{ reason: "InsufficientDisk", wanted: 200, available: 0 }]),
  });
  const [destroy, unreserve] = releaseOperations(made.match.resources);
  expect(destroy?.destroy?.volumes).toEqual(created);
  expect(unreserve?.unreserve?.resources).toHaveLength(made.match.resources.length);
  expect(unreserve?.unreserve?.resources.flatMap(({ disk }) => disk ?? [])).toEqual([{ source }]);
});
