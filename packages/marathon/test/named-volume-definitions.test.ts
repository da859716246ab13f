import { copyImageLabel } from "@mesolite/base";
import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";
import { sleepApp } from "./fake-cluster.ts";
import { deploy, job, mount, on, user } from "./named-app.ts";
import { allow, teamRules, teams } from "./teams.ts";

test.each([
  [[mount("/other/media")], {}, "is not in /shop"],
  [[mount("../media")], {}, "is not in /shop"],
  [[mount("a#b")], {}, "must consist of"],
  [[mount("a@b/c")], {}, "must consist of"],
  [[mount("media/")], {}, "must consist of"],
  [[mount("x".repeat(103))], {}, "not be longer than 108"],
  [[mount("media", { subPath: "a/../.." })], {}, "/named/subPath"],
  [[mount("media", { subPath: "/etc" })], {}, "/named/subPath"],
  [[mount("media", { size: 0 })], {}, "/named/size"],
  [[mount("media", { constraints: [["path", "LIKE", "x"]] })], {}, "/named/constraints"],
  [[mount("media", { backup: { schedule: "often" } })], {}, "/named/backup/schedule"],
  [[{ containerPath: "data", persistent: { backup: { schedule: "often" } } }], {}, "/persistent/backup/schedule"],
  [[mount("media", {}, { containerPath: "/media" })], {}, "has no image"],
  [[mount("media", {}, { containerPath: "../media" })], {}, "must name a directory"],
  [[mount("media", {}, { hostPath: "/srv" })], {}, "exactly one of"],
  [[mount("a"), mount("b", {}, { containerPath: "a" })], {}, "two volumes have"],
  [[mount("a"), mount("/shop/a", {}, { mode: "RO" })], {}, "the same mode"],
  [[mount("media")], { onEveryAgent: true }, "onEveryAgent"],
  [[mount("media")], { role: "*" }, "must not be *"],
])("rejects %j with %j", (volumes, more, message) => {
  const { status, text } = cluster(0).http("POST", "/v2/apps", user("/shop/web", volumes, more));
  expect([status, text]).toEqual([422, expect.stringContaining(message)]);
});

test("a job cannot mount a volume of another top-level group", () => {
  expect(cluster(0).http("POST", "/v1/jobs", job("shop.report", [mount("/other/media")])).text).toContain("is not in /shop");
});

test("a writer stops first and waits for its agent, also if an update adds its volume", () => {
  const c = cluster(1);
  deploy(c, user("/writer"), user("/reader", [mount("media", {}, { mode: "RO" })]), sleepApp("/later"));
  deploy(c, user("/later"));
  const settingsOf = (id: string): unknown[] => {
    const { role, upgradeStrategy, unreachableStrategy } = c.http("GET", `/v2/apps/${id}`).json.app;
    return [role, upgradeStrategy.maximumOverCapacity, unreachableStrategy === "disabled"];
  };
  expect(["writer", "later", "reader"].map(settingsOf)).toEqual([
    ["volumes", 0, true],
    ["volumes", 0, true],
    ["volumes", 1, false],
  ]);
  expect(c.running()).toHaveLength(3);
});

test("a task holds a volume once, however often it mounts it", () => {
  const c = cluster(1);
  const volumes = [
    mount("media", { copyImage: true }, { containerPath: "/all", mode: "RO" }),
    mount("/shop/media", { subPath: "a/b/" }, { containerPath: "/part", mode: "RO" }),
  ];
  deploy(c, user("/shop/web", [], { container: { docker: { image: "web" }, volumes } }));
  const { container, resources = [], labels } = c.running()[0]!.info;
  expect(resources.flatMap(({ disk }) => disk?.volume ?? [])).toEqual([{ container_path: "@shop@media", mode: "RO" }]);
  expect(container?.volumes).toMatchObject([
    { container_path: "/all", host_path: "@shop@media", mode: "RO" },
    { container_path: "/part", source: { sandbox_path: { type: "SELF", path: "@shop@media/a/b" } } },
  ]);
  expect(labels?.labels).toContainEqual({ key: copyImageLabel, value: '{"@shop@media":true}' });
});

test("backup settings change without a restart", () => {
  const c = cluster(1);
  deploy(c, user("/shop/web"));
  deploy(c, user("/shop/web", [mount("media", { backup: { keepLast: 3 } })]));
  expect(c.http("GET", "/v2/apps/shop/web").json.app.container.volumes[0].named.backup).toEqual({ keepLast: 3 });
  expect(c.tasks.size).toBe(1);
});

test("volumes on different machines, or of another role, are rejected", () => {
  const c = cluster(2, { mesosRole: "marathon" });
  deploy(c, user("/shop/a", [mount("a")], on("host-0")), user("/shop/b", [mount("b")], on("host-1")));
  const both = [mount("a"), mount("b")];
  const message = "the volume /shop/a is on host-0, but the volume /shop/b is on host-1";
  expect(c.http("POST", "/v2/apps", user("/shop/c", both)).text).toContain(message);
  expect(c.http("POST", "/v1/jobs", job("shop.c", both)).text).toContain(message);
  expect(c.http("POST", "/v2/apps", user("/shop/c", [mount("a")], { role: "shop" })).text).toContain(
    "belongs to the role marathon",
  );
});

test("a volume is protected like an app of the same name", () => {
  const rules = [...teamRules, allow("otto", "/eng/tool")];
  const { c, ann, otto } = teams({ view_apps: rules, create_apps: rules, update_apps: rules });
  expect(otto("POST", "/v2/apps", user("/eng/tool")).status).toBe(403);
  expect(otto("POST", "/v1/jobs", job("eng.tool")).status).toBe(403);
  expect(ann("POST", "/v2/apps", user("/eng/tool")).status).toBe(201);
  c.advance(12_000);
  expect(otto("PUT", "/v2/apps/eng/tool", user("/eng/tool", [mount("media", { backup: { before: "ls" } })])).status).toBe(403);
  expect(otto("PUT", "/v2/apps/eng/tool", { instances: 0 }).status).toBe(200);
  expect(otto("GET", "/v2/volumes").json.volumes).toEqual([]);
  expect(otto("DELETE", `/v2/volumes/${ann("GET", "/v2/volumes").json.volumes[0].id}`).status).toBe(404);
});

test("the number of apps that mount one volume is limited", () => {
  const apps = Array.from({ length: 257 }, (_, i) => user(`/shop/a${i}`));
  expect(cluster(0).http("PUT", "/v2/apps", apps).text).toContain("at most 256 apps and pods");
});
