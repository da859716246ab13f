import { ok } from "@mesolite/base";
import { afterEach, expect, test } from "vitest";
import { processWorld } from "./process-world.ts";

const world = processWorld({ switchUser: false });
afterEach(() => world.remove());

test("the first of many tasks runs before the last sandbox is created, and queued launches can be killed", async () => {
  let prepared = 0;
  const containerizer = await world.make([
    {
      prepare: () => {
        prepared++;
        return ok(undefined);
      },
    },
  ]);
  const specs = Array.from({ length: 200 }, () => world.command("sleep 1000"));
  const launches = specs.map((spec) => containerizer.launch(spec, 1));
  await Promise.race(launches);
  expect(prepared).toBeLessThan(100);
  await Promise.all(specs.map((spec) => containerizer.kill(spec.containerId, "SIGKILL")));
  const outcomes = await Promise.all(launches);
  expect(prepared).toBeLessThan(100);
  expect(outcomes.at(-1)).toMatchObject({ kind: "failed", message: "the container was killed before it started" });
  for (const { containerId } of specs) await containerizer.destroy(containerId);
  await containerizer.close();
});
