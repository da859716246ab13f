import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { networkWarnings } from "./network-warnings.ts";

const member = (id: string, kind = "app", addresses = ["10.32.0.3"]) => ({ id, kind, addresses });
const own = [member("/data/web"), member("/data/eu/pod", "pod"), member("data.etl", "job"), member("/data/idle", "app", [])];
const networks = [
  { id: "/data/default", members: own },
  { id: "/shop/cache", members: [member("/shop/redis"), member("/data2/web"), ...own] },
];

async function warningsFor(granted?: string[], status = 200): Promise<string[]> {
  const marathon = await serve((_request, response) =>
    response.writeHead(status).end(JSON.stringify({ range: "10.32.0.0/12", networks })),
  );
  return networkWarnings({ name: "data", runAs: ["nobody"], subgroups: {}, policy: { networks: granted } }, marathon);
}

test.each([[undefined], [["%"]]])("names the tasks on a network that %j does not allow", async (granted) => {
  expect((await warningsFor(granted)).join().split("\n  ")).toEqual([
    expect.stringContaining("still on the withdrawn network /shop/cache"),
    "mesolite restart /data/web",
    "mesolite restart /data/eu/pod",
    "mesolite queue cancel data.etl",
  ]);
});

test.each(["/shop/cache", "/shop/%"])("has no warning for %s", async (id) => {
  expect(await warningsFor(["host", id])).toEqual([]);
});

test("suggests the nearest network", async () => {
  expect(await warningsFor(["/shop/cahce"])).toContain(
    "Team data: no service is on the network /shop/cahce yet. Did you mean /shop/cache?",
  );
});

test("warns if it cannot check", async () => {
  expect(await warningsFor([], 500)).toEqual([expect.stringContaining('Check "mesolite networks"')]);
});
