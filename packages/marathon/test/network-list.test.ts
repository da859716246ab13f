import { expect, test } from "vitest";
import { NetworkedApps, on } from "./networked-apps.ts";

test("lists the members that the caller may view", () => {
  const back = on("back", { "mesolite.internal": "true", "mesolite.aliases": "pg" });
  const apps = new NetworkedApps()
    .run("/shop/db", 1, { networks: [back] })
    .run("/bank/spy", 0, { networks: [on("default"), on("/shop/back")] });
  apps.c.http("POST", "/v1/jobs", {
    id: "shop.report",
    run: { cpus: 0.1, mem: 32, docker: { image: "a" }, networks: [on("jobs")] },
  });
  expect(apps.c.http("GET", "/v2/networks").json.networks).toHaveLength(3);
  expect(apps.restrictTo("vic").c.http("GET", "/v2/networks").json).toEqual({
    range: "10.32.0.0/12",
    isolation: true,
    networks: [
      {
        id: "/shop/back",
        internal: true,
        otherGroups: ["/bank"],
        members: [{ id: "/shop/db", kind: "app", aliases: ["db", "pg"], addresses: ["10.32.1.1"] }],
      },
      { id: "/shop/jobs", internal: false, members: [{ id: "shop.report", kind: "job", aliases: [], addresses: [] }] },
    ],
  });
});

test("a service on the cluster network has all ports, and needs no host port", () => {
  const container = { docker: { image: "a" }, portMappings: [{ containerPort: 80, clusterPort: 80 }] };
  const textOf = (apps: NetworkedApps): string =>
    apps.run("/shop/db", 0, { container, networks: [on("back")] }).c.http("GET", "/v2/services/shop/db").text;
  const found = [new NetworkedApps(), new NetworkedApps("none")].map((apps) => textOf(apps).match(/allPorts|noHostPort/g));
  expect(found).toEqual([["allPorts"], ["noHostPort"]]);
});

test("a withdrawn network is a problem, and is listed while a container is on it", () => {
  const { c } = new NetworkedApps().run("/shop/web", 0, { networks: [on("default"), on("/bank/api")] }).restrictTo("ann");
  expect(c.http("GET", "/v2/services/shop/web").json.service.problems).toMatchObject([
    { code: "withdrawnNetwork", network: "/bank/api" },
  ]);
  expect(c.http("GET", "/v2/networks").json.networks[0]).toMatchObject({
    id: "/bank/api",
    members: [{ addresses: ["10.32.0.1"] }],
  });
});

test("only the owner of a network sees the groups of hidden members, even if it has no member there", () => {
  const { c } = new NetworkedApps()
    .run("/shop/web", 0, { networks: [on("/bank/api")] })
    .run("/data/eu/etl", 0, { networks: [on("/bank/api"), on("/shop/cache")] })
    .restrictTo("vic");
  expect(c.http("GET", "/v2/networks").json.networks.filter((network: object) => "otherGroups" in network)).toEqual([
    { id: "/shop/cache", internal: false, members: [], otherGroups: ["/data"] },
  ]);
});
