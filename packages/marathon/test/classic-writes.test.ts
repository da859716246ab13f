/** Writes under `/classic`, which reach the core with the parameter `classic`. */
import { expect, it } from "vitest";
import { cluster } from "./cluster.ts";

const upgradeStrategy = { minimumHealthCapacity: 1, maximumOverCapacity: 1 };
const sent = { id: "/shop/eu/web", cmd: "new", upgradeStrategy, portDefinitions: [{ name: "admin" }, { name: "http" }] };
const extensions = { drainSeconds: 7, upgradeStrategy: { ...upgradeStrategy, deadlineSeconds: 99 } };
const http = { name: "http", clusterPort: 81 };

it.each([
  ["/v2/apps/shop/eu/web?", sent],
  ["/v2/apps/shop/eu/web?partialUpdate=false&", sent],
  ["/v2/apps?partialUpdate=false&", [sent]],
  ["/v2/groups/shop?", { groups: [{ id: "eu", apps: [{ ...sent, id: "web" }] }] }],
])("PUT %s keeps the fields that the client cannot see", (path, body) => {
  const c = cluster(1);
  c.http("POST", "/v2/apps", {
    ...sent,
    ...extensions,
    cmd: "old",
    expose: { host: "a.test", port: "http" },
    portDefinitions: [http],
  });
  expect(c.http("PUT", `${path}force=true&classic=true`, body).status).toBe(200);
  const { app } = c.http("GET", "/v2/apps/shop/eu/web").json;
  expect(app).toMatchObject({ ...extensions, cmd: "new", portDefinitions: [{ name: "admin" }, http] });
  expect(JSON.stringify(app.expose)).toContain("a.test");
  expect(app.portDefinitions[0].clusterPort).toBeUndefined();
});

it.each([
  [
    "/v2/pods",
    { containers: [{ name: "c", exec: { command: { shell: "x" } }, resources: { cpus: 1, mem: 32 } }] },
    "drainSeconds",
  ],
  ["/v1/jobs", { run: { cmd: "x" } }, "priority"],
])("PUT %s keeps them only under /classic", (path, definition, field) => {
  const c = cluster(1);
  const body = { id: "a", ...definition };
  c.http("POST", path, { ...body, [field]: 7 });
  expect(c.http("PUT", `${path}/a?force=true&classic=true`, body).json[field]).toBe(7);
  const replaced = c.http("PUT", `${path}/a?force=true`, body);
  expect([replaced.status, replaced.json[field]]).toEqual([200, undefined]);
});
