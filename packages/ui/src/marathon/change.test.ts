import type { Plan } from "@mesolite/api";
import { expect, onTestFinished, test, vi } from "vitest";
import { appRollback, needsForce, rollBack, scaling, send } from "./change.ts";

const locked: Plan = { steps: [], deployments: [{ id: "d" }], apps: [] };

test("forces a change past a conflicting deployment, but never forces a rollback, which would only cancel the deployment", () => {
  expect(needsForce(scaling({ id: "/web" }, 2), locked)).toBe(true);
  expect(needsForce(scaling({ id: "/web" }, 2), { ...locked, deployments: [] })).toBe(false);
  expect(needsForce(rollBack("d"), locked)).toBe(false);
  expect(needsForce(appRollback({ id: "/web" }), locked)).toBe(false);
});

test("replaces the old definition when a complete definition is sent", async () => {
  onTestFinished(() => void vi.unstubAllGlobals());
  const fetched = vi.fn(async () => new Response("{}"));
  vi.stubGlobal("fetch", fetched);
  await send({ method: "PUT", path: "apps//web", body: {}, isWhole: true }, "dryRun");
  await send(scaling({ id: "/web" }, 2));
  expect(fetched.mock.calls.map(([url]: unknown[]) => url)).toEqual([
    "../v2/apps//web?dryRun=true&partialUpdate=false",
    "../v2/apps//web",
  ]);
});
