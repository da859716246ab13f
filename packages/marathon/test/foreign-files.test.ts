import { expect, it } from "vitest";
import { cluster } from "./cluster.ts";

const files = [
  ["Compose", { services: { web: { image: "nginx" } } }, /Compose file.*mesolite apply compose\.yaml.*mesolite convert/],
  ["Kubernetes", { apiVersion: "apps/v1", kind: "Deployment", spec: {} }, /Kubernetes manifest.*app-fields\.md/],
  ["Nomad", { Job: { ID: "web", TaskGroups: [] } }, /Nomad job.*app-fields\.md/],
] as const;

it.each(files)("POST /v2/apps names the format of a %s file after Marathon's own error", (_, body, hint) => {
  const { status, json } = cluster().http("POST", "/v2/apps", body);
  expect([status, json.message]).toEqual([422, "Invalid JSON"]);
  expect(json.details).toEqual([
    { path: "/id", errors: [expect.stringMatching(/^'id' is undefined on object/), "error.path.missing"] },
    { path: "/", errors: [expect.stringMatching(hint)] },
  ]);
});

it.each(files)("POST /v2/groups names the format of a %s file after Marathon's own error", (_, body, hint) => {
  const { status, json } = cluster().http("POST", "/v2/groups", body);
  expect(status).toBe(409);
  expect(json.message).toMatch(/^Group \/ is already created\. Use PUT to change this group\. /);
  expect(json.message).toMatch(hint);
});

it.each(["/v2/apps", "/v2/groups"])("POST %s recognizes a Compose file whose keys are also Marathon fields", (path) => {
  const { status, json } = cluster().http("POST", path, { version: "3.8", services: {}, networks: { back: {} } });
  expect(status).toBeGreaterThanOrEqual(400);
  expect(JSON.stringify(json)).toContain("mesolite convert");
});

it("adds no advice to the rejection of a definition", () => {
  const c = cluster();
  expect(c.http("POST", "/v2/apps", { cmd: "x" }).json.details).toHaveLength(1);
  expect(c.http("POST", "/v2/apps", { id: "/a", cpus: "x", services: {} }).json.details).toHaveLength(1);
});
