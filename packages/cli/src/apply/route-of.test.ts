import { expect, test } from "vitest";
import { routeOf } from "./route-of.ts";

test.each([
  ["an app", { id: "/shop/web", cmd: "x" }, "/v2/apps/shop/web?partialUpdate=false", ["/shop/web"]],
  ["an app with a relative id", { id: "web" }, "/v2/apps/web?partialUpdate=false", ["/web"]],
  ["a pod", { id: "/shop/web", containers: [] }, "/v2/pods/shop/web", ["/shop/web"]],
  ["a group", { id: "/shop", apps: [] }, "/v2/groups/shop", ["/shop/web", "/shop/db/main"]],
  ["a group with a relative id", { id: "shop", apps: [] }, "/v2/groups", ["/shop/web", "/shop/db/main"]],
  ["a group of pods only", { id: "/shop", pods: [] }, "/v2/groups/shop", ["/shop/web", "/shop/db/main"]],
  ["a pod whose containers are empty", { id: "/web", containers: null }, "/v2/pods/web", ["/web"]],
  ["an app with a misspelled container", { id: "/web", cmd: "x", containers: {} }, "/v2/apps/web?partialUpdate=false", ["/web"]],
  ["a job whose run is text", { id: "j", run: "date" }, "/v0/scheduled-jobs/j?mayCreate=true", []],
  ["an id with URL syntax", { id: "/web#1?\ud800" }, "/v2/apps/web%231%3F%EF%BF%BD?partialUpdate=false", []],
  ["the root group", { id: "/", groups: [] }, "/v2/groups", ["/web", "/shop/web", "/shop/db/main"]],
  ["a job", { id: "prod.report", run: {} }, "/v0/scheduled-jobs/prod.report?mayCreate=true", []],
  ["a list of apps", [{ id: "web" }, { id: "/shop/web" }], "/v2/apps?partialUpdate=false", ["/web", "/shop/web"]],
])("%s", (what, definition, path, ours) => {
  const route = routeOf(definition);
  expect(route?.path).toBe(path);
  expect(["/web", "/shop/web", "/shop/db/main", "/shopping/web"].filter((id) => route?.isOurs(id) === true || false)).toEqual(
    what === "the root group" ? [...ours, "/shopping/web"] : ours,
  );
});

test.each([[{}], [{ id: 3 }], [null], ["web"], [7]])("%j has no id", (definition) => {
  expect(routeOf(definition)).toBeUndefined();
});
