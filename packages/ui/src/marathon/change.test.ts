import type { Plan } from "@mesolite/api";
import { expect, onTestFinished, test, vi } from "vitest";
import { appRollback, needsForce, rollBack, scaling, send } from "./change.ts";

const locked: Plan = { steps: [], deployments: [{ id: "d" }], apps: [] };

test("a change stops the deployment that is in its way; a roll back is never forced, which would only stop it", () => {
  expect(needsForce(scaling({ id: "/web" }, 2), locked)).toBe(true);
  expect(needsForce(scaling({ id: "/web" }, 2), { ...locked, deployments: [] })).toBe(false);
  expect(needsForce(rollBack("d"), locked)).toBe(false);
  expect(needsForce(appRollback({ id: "/web" }), locked)).toBe(false);
});

test("a whole definition takes the place of the old one", async () => {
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
