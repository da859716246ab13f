import type { ServiceEndpoint, ServiceRoute } from "@mesolite/api";
import { expect, test } from "vitest";
import { fakeEndpoint, fakeService } from "../../../service/test/fake-service-feed.ts";
import { route } from "../../test/proxy-lab.ts";
import { backendOf } from "./balancer.ts";
import { RouteTable } from "./route-table.ts";

function newTable(groups = ["external"]) {
  const table = new RouteTable(groups, { onPortClaimed() {}, onPortReleased() {}, onClaimRemoved() {} });
  const put = (id: string, routes: Partial<ServiceRoute>[], endpoints: ServiceEndpoint[] = []): void =>
    table.update(id, {
      ...fakeService(id, { routes: routes.map(route) }),
      endpoints: new Map(endpoints.map((one) => [one.id, one])),
    });
  const serviceAt = (host: string, path: string) => table.match(host, path)?.primary?.service.id;
  const picks = (count: number): Record<string, number> => {
    const counts: Record<string, number> = {};
    for (let i = 0; i < count; i++) {
      const id = table.match("shop.test", "/")?.pick(0, [])?.endpoint.id ?? "none";
      counts[id] = (counts[id] ?? 0) + 1;
    }
    return counts;
  };
  return { table, put, serviceAt, picks };
}

test.for([
  ["shop.test", "/api", "/api"],
  ["shop.test", "/api/", "/api"],
  ["shop.test", "/api/v2/users", "/v2"],
  ["shop.test", "/api/v20", "/api"],
  ["shop.test", "/apix", "/wildcard"],
  ["shop.test", "/".repeat(30_000), "/wildcard"],
  ["blog.test", "/api", "/wildcard"],
  ["a.b.test", "/any", "/any"],
  ["test", "/", undefined],
  ["", "/any/x", "/any"],
] as const)("the most specific host wins, and then the longest path (%#)", ([host, path, expected]) => {
  const { put, serviceAt } = newTable();
  put("/api", [{ path: "/api" }]);
  put("/v2", [{ path: "/api/v2/" }]);
  put("/wildcard", [{ host: "*.test" }]);
  put("/any", [{ host: "*", path: "/any" }]);
  expect(serviceAt(host, path)).toBe(expected);
});

test("serves only its groups", () => {
  for (const [groups, expected] of [
    [["external"], undefined],
    [["a", "internal"], "/web"],
    [["*"], "/web"],
  ] as const) {
    const { put, serviceAt } = newTable([...groups]);
    put("/web", [{ groups: ["internal"] }]);
    expect(serviceAt("shop.test", "/")).toBe(expected);
  }
});

test("a changed route leaves nothing behind, and a shared route stays until its last service leaves", () => {
  const { table, put, serviceAt, picks } = newTable();
  put("/green", [{}], [fakeEndpoint("g")]);
  put("/blue", [{}, {}], [fakeEndpoint("b0"), fakeEndpoint("b1")]);
  expect([serviceAt("shop.test", "/"), picks(6)]).toEqual(["/blue", { b0: 2, b1: 2, g: 2 }]);
  put("/blue", [{ host: "old.test" }], [fakeEndpoint("b0")]);
  expect([serviceAt("old.test", "/"), picks(2)]).toEqual(["/blue", { g: 2 }]);
  table.update("/green", undefined);
  put("/blue", []);
  expect([serviceAt("shop.test", "/"), serviceAt("old.test", "/"), table.services.size]).toEqual([undefined, undefined, 0]);
});

test("only serving endpoints with an address get traffic, in proportion to their weights", () => {
  const { put, picks } = newTable();
  const unused = [
    ...(["starting", "unhealthy", "notReady", "draining", "unreachable"] as const).map((state) =>
      fakeEndpoint(state, 1, { state }),
    ),
    fakeEndpoint("weightless", 1, { weight: 0 }),
    fakeEndpoint("portless", 1, { ports: [] }),
    fakeEndpoint("invalid", 70_000),
  ];
  put("/web", [{}], unused);
  expect(picks(1)).toEqual({ none: 1 });
  put("/web", [{}], [...unused, fakeEndpoint("old", 1, { weight: 1.9 }), fakeEndpoint("canary", 2, { weight: 0.1 })]);
  const { old, canary } = picks(1_000);
  expect(old! + canary!).toBe(1_000);
  expect(Math.abs(canary! - 50)).toBeLessThanOrEqual(2);
});

test("uses the container's address if there is no host port", () => {
  const { table, put } = newTable();
  put(
    "/web",
    [{ portIndex: 1 }],
    [fakeEndpoint("a", 0, { ipAddress: "10.0.0.2", ports: [{ hostPort: 1 }, { containerPort: 80 }] })],
  );
  expect(table.match("shop.test", "/")!.pick(0, [])).toMatchObject({ host: "10.0.0.2", port: 80 });
});

test("an endpoint stays busy if its route is removed while it has a request", () => {
  const { table, put } = newTable();
  const endpoint = fakeEndpoint("a");
  put("/web", [{}], [endpoint]);
  backendOf(table.match("shop.test", "/")!.pick(0, [])!).requests++;
  put("/web", [], [{ ...endpoint, state: "draining" }]);
  expect(table.isBusy("/web", endpoint)).toBe(true);
  put("/web", []);
  expect(table.services.size).toBe(0);
});

test.for([
  [["*"], "b"],
  [["admin", "external"], "a"],
] as const)("a proxy of the groups %j never mixes services that claim a host in different groups", ([groups, preferred]) => {
  const { table, put, picks } = newTable([...groups]);
  put("/a", [{ groups: ["admin"] }], [fakeEndpoint("a", 1)]);
  put("/b", [{ groups: ["external"] }], [fakeEndpoint("b", 2)]);
  expect(picks(4)).toEqual({ [preferred]: 4 });
  table.update(`/${preferred}`, undefined);
  expect(picks(4)).toEqual({ [preferred === "a" ? "b" : "a"]: 4 });
});
