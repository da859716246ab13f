import { expect, it } from "vitest";
import type { App } from "../src/runspec/app/app.ts";
import { agents, FakeCluster } from "./fake-cluster.ts";

const id = "/shop/db";
const path = `/v2/apps${id}`;
const service = { MESOLITE_COMPOSE_SERVICE: "db" };
const own = {
  ...service,
  MESOLITE_COMPOSE_LIMITED_VOLUMES: "a/b",
  MESOLITE_COMPOSE_CONFIGS: "abc",
  MESOLITE_COMPOSE_IMAGE_HOSTS: "host-0",
  MESOLITE_COMPOSE_TRAEFIK: "true",
  MESOLITE_COMPOSE_WITHOUT_GPUS: "true",
  MESOLITE_ENTRYPOINT_ARGS: "1",
  MESOLITE_IMAGE_ID: "sha256:1",
};
const port = { containerPort: 53, hostPort: 31053, protocol: "udp,tcp" };
const portLabels = { MESOLITE_PUBLISHED_PROTOCOL: "udp" };
const container = { type: "DOCKER", docker: { image: "db:1" }, portMappings: [port] };
const labels = { owner: "sales" };
const app = { id, args: ["init", "serve"], networks: [{ mode: "container/bridge" }], container, labels };

function updated(method: string, url: string, body: object, before: object = own): App {
  const c = new FakeCluster(agents(1)).start();
  const deployed = { ...app, container: { ...container, portMappings: [{ ...port, labels: portLabels }] }, labels: before };
  expect(c.http("POST", "/v2/apps", deployed).status).toBe(201);
  c.advance(30_000);
  expect(c.http(method, url, body)).toMatchObject({ status: 200 });
  return c.marathon.state.root.apps.get(id)!;
}

it.each<[string, string, object]>([
  ["PUT", path, { labels }],
  ["PATCH", path, { labels: { ...labels, ...service } }],
  ["PUT", `${path}?partialUpdate=false`, app],
  ["PUT", "/v2/apps", [{ id, labels }]],
  ["PATCH", "/v2/apps", [app]],
  ["PUT", "/v2/groups/shop", { apps: [{ ...app, id: "db" }] }],
  ["POST", "/v2/apply", [app]],
])("%s %s keeps the derived labels, and removes those of the user", (method, url, body) => {
  const after = updated(method, url, body, { ...own, old: "x", MESOLITE_PORTABLE_PATHS: "/mnt" });
  expect(after.labels).toEqual({ ...own, ...labels });
  expect(after.container?.portMappings?.[0]?.labels).toEqual(portLabels);
});

it("a definition that only omits the labels restarts nothing", () => {
  const after = updated("PUT", `${path}?partialUpdate=false`, { ...app, labels: undefined });
  expect(after.versionInfo).toEqual(updated("PUT", path, {}).versionInfo);
});

it("a converted Compose file drops the labels that it no longer needs", () => {
  const after = updated("POST", "/v2/apply", [{ id: "/shop", apps: [{ ...app, labels: service }] }]);
  expect(after.labels).toEqual(service);
  expect(after.container?.portMappings?.[0]?.labels).toEqual({});
});

it.each([
  [{ container: { ...container, docker: { image: "db:2" } } }, { MESOLITE_IMAGE_ID: undefined }],
  [{ args: ["other"], labels: {} }, { MESOLITE_ENTRYPOINT_ARGS: undefined }],
  [{ args: ["init", "other"], labels: {} }, {}],
])("a label does not outlive the field that it describes: %j", (body, dropped) => {
  expect(updated("PUT", path, body).labels).toEqual({ ...own, ...dropped });
});

it("all labels of another app can be removed", () => {
  expect(updated("PUT", path, { labels }, { MESOLITE_IMAGE_ID: "sha256:1" }).labels).toEqual(labels);
});

it("an editor that changes the image, and sends the old pin back, gets the new image", () => {
  const edited = { ...app, labels: own, container: { ...container, docker: { image: "db:2" } } };
  expect(updated("PUT", `${path}?partialUpdate=false`, edited).labels).toEqual({ ...own, MESOLITE_IMAGE_ID: undefined });
});

it("a conversion that does not know the mode of a secret keeps it", () => {
  const c = new FakeCluster(agents(1)).start();
  const modeAfter = (secretFile?: object) => {
    const volumes = [{ containerPath: "/key", secret: "key", secretFile }];
    const apps = [{ ...app, labels: service, secrets: { key: { source: "shop/key" } }, container: { ...container, volumes } }];
    expect(c.http("PUT", "/v2/groups/shop?force=true", { apps }).text).toContain("deploymentId");
    return c.marathon.state.root.apps.get(id)?.container?.volumes[0]?.secretFile?.mode;
  };
  expect([modeAfter({ mode: 0o400, uid: 0, gid: 0 }), modeAfter(), modeAfter({ mode: 0o440, uid: 0, gid: 0 })]).toEqual([
    0o400, 0o400, 0o440,
  ]);
});
