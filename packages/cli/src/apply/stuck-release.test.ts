import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { stuckServices } from "./stuck-release.ts";

const apps = [
  { id: "/shop/web", state: "unhealthy" },
  { id: "/shop/db", state: "deploying" },
  { id: "/shop/migrate", state: "crashing", lifecycle: "once" },
];

test.each([
  ["waits for an unhealthy service", {}, ["/shop/web"]],
  ["also waits for a starting service", { waitsFor: [{ app: "/shop/web" }, { app: "/shop/db" }] }, []],
  ["retries a migration", { waitsFor: [{ app: "/shop/migrate" }] }, []],
  ["includes another project", { affectedApps: ["/shop/web", "/shop2/web"] }, []],
  ["has started since the plan", { id: "later" }, []],
])("the stuck services of a deployment that %s", async (_, fields, expected) => {
  const deployment = { id: "d", affectedApps: ["/shop/web"], waitsFor: [{ app: "/shop/web" }], ...fields };
  const marathon = await serve(({ url = "" }, response) => {
    response.end(JSON.stringify(url.startsWith("/v2/deployments") ? [deployment] : { apps }));
  });
  expect(await stuckServices("/shop", { deployments: [{ id: "d" }] }, marathon)).toEqual(expected);
});
