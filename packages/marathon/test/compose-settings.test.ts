import { describe, expect, it } from "vitest";
import type { App } from "../src/runspec/app/app.ts";
import { agents, FakeCluster } from "./fake-cluster.ts";

const id = "/shop/db";
const path = `/v2/apps${id}`;
const service = { service: "db" };
const compose = {
  ...service,
  configDigest: "abc",
  imageHosts: "host-0",
  translatesTraefik: true,
  entrypointArgs: 1,
  imageId: "sha256:1",
};
const view = {
  MESOLITE_COMPOSE_SERVICE: "db",
  MESOLITE_COMPOSE_CONFIGS: "abc",
  MESOLITE_COMPOSE_IMAGE_HOSTS: "host-0",
  MESOLITE_COMPOSE_TRAEFIK: "true",
  MESOLITE_ENTRYPOINT_ARGS: "1",
  MESOLITE_IMAGE_ID: "sha256:1",
};
const port = { containerPort: 53, hostPort: 31053, protocol: "udp,tcp", hostProtocol: "udp" };
const container = { type: "DOCKER", docker: { image: "db:1" }, portMappings: [port] };
const labels = { owner: "sales" };
const app = { id, cpus: 1, mem: 128, args: ["init", "serve"], networks: [{ mode: "container/bridge" }], container, labels };

function deployed(fields: object = { compose }): FakeCluster {
  const c = new FakeCluster(agents(1)).start();
  expect(c.http("POST", "/v2/apps", { ...app, ...fields }).status).toBe(201);
  c.advance(30_000);
  return c;
}

function updated(method: string, url: string, body: object, c = deployed()): App {
  expect(c.http(method, url, body)).toMatchObject({ status: 200 });
  return c.marathon.state.root.apps.get(id)!;
}

it.each<[string, string, object]>([
  ["PUT", path, { labels }],
  ["PATCH", path, { labels: { ...labels, MESOLITE_COMPOSE_SERVICE: "db" } }],
  ["PUT", `${path}?partialUpdate=false`, app],
  ["PUT", "/v2/apps", [{ id, labels }]],
  ["PATCH", "/v2/apps", [app]],
  ["PUT", "/v2/groups/shop", { apps: [{ ...app, id: "db" }] }],
  ["POST", "/v2/apply", [app]],
])("%s %s keeps the settings and their labels, and removes the labels of the user", (method, url, body) => {
  const after = updated(method, url, body, deployed({ compose, labels: { old: "x", MESOLITE_PORTABLE_PATHS: "/mnt" } }));
  expect([after.compose, after.labels]).toEqual([compose, { ...view, ...labels }]);
  expect(after.container?.portMappings?.[0]?.labels).toEqual({ MESOLITE_PUBLISHED_PROTOCOL: "udp" });
});

it.each([
  ["omits them", app],
  [
    "has only their labels",
    {
      ...app,
      labels: { ...labels, ...view },
      container: {
        ...container,
        portMappings: [{ ...port, hostProtocol: undefined, labels: { MESOLITE_PUBLISHED_PROTOCOL: "udp" } }],
      },
    },
  ],
])("a definition that %s changes nothing", (_, body) => {
  expect(deployed().http("PUT", `${path}?partialUpdate=false&dryRun=true`, body).json.apps).toEqual([]);
});

it("a converted Compose file replaces the settings, and the plan does not repeat their labels", () => {
  const [c, body] = [deployed(), [{ id: "/shop", apps: [{ ...app, compose: { ...compose, imageId: undefined } }] }]];
  const { apps } = c.http("POST", "/v2/apply?dryRun=true", body).json;
  expect(apps[0].differences).toEqual([{ path: "/compose/imageId", before: "sha256:1" }]);
  expect(updated("POST", "/v2/apply", body, c).labels).toEqual({ ...labels, ...view, MESOLITE_IMAGE_ID: undefined });
});

it.each([
  [{ container: { ...container, docker: { image: "db:2" } } }, { imageId: undefined }],
  [{ compose, container: { ...container, docker: { image: "db:2" } } }, { imageId: undefined }],
  [{ args: ["other"] }, { entrypointArgs: undefined }],
  [{ args: ["init", "other"] }, {}],
])("a setting does not outlive the field that it describes: %j", (body, dropped) => {
  expect(updated("PUT", path, body).compose).toEqual({ ...compose, ...dropped });
});

it("all labels of another app can be removed", () => {
  expect(updated("PUT", path, { labels }, deployed({ labels: { MESOLITE_IMAGE_ID: "sha256:1" } })).labels).toEqual(labels);
});

it("a conversion that does not know the mode of a secret keeps it", () => {
  const c = new FakeCluster(agents(1)).start();
  const modeAfter = (secretFile?: object) => {
    const volumes = [{ containerPath: "/key", secret: "key", secretFile }];
    const apps = [{ ...app, compose, secrets: { key: { source: "shop/key" } }, container: { ...container, volumes } }];
    expect(c.http("PUT", "/v2/groups/shop?force=true", { apps }).text).toContain("deploymentId");
    return c.marathon.state.root.apps.get(id)?.container?.volumes[0]?.secretFile?.mode;
  };
  expect([modeAfter({ mode: 0o400, uid: 0, gid: 0 }), modeAfter(), modeAfter({ mode: 0o440, uid: 0, gid: 0 })]).toEqual([
    0o400, 0o400, 0o440,
  ]);
});

describe("a service that was stored with only labels, and with volumes of 1,024 MiB", () => {
  const withSizes = (...sizes: (number | undefined)[]) => ({
    ...container,
    volumes: ["free", "limited"].map((containerPath, i) => ({ containerPath, mode: "RW", persistent: { size: sizes[i] } })),
  });

  function upgraded(): FakeCluster {
    const c = deployed({ compose, container: withSizes(1024, 1024) });
    for (const [key, value] of c.store) {
      const text = Buffer.from(value)
        .toString()
        .replaceAll(/"compose":\{.*?\},/g, "")
        .replaceAll(',"hostProtocol":"udp"', "");
      if (key.startsWith("projects/")) c.store.delete(key);
      else c.store.set(key, Buffer.from(text.replaceAll('"free/limited"', '"limited"')));
    }
    return c;
  }

  it("gets its fields and its project, and keeps its task", () => {
    const c = upgraded();
    const tasks = c.running(id).map((task) => task.info.task_id.value);
    c.restart();
    c.advance(60_000);
    expect(c.http("GET", "/v2/projects/shop").json.services).toEqual([id]);
    const same = { ...app, compose, container: withSizes(undefined, 1024) };
    expect(c.http("POST", "/v2/apply?dryRun=true", [{ id: "/shop", apps: [same] }]).json.apps).toEqual([]);
    expect(tasks).toEqual([expect.any(String)]);
    expect(c.running(id).map((task) => task.info.task_id.value)).toEqual(tasks);
    const stored = new Map(c.store);
    c.restart();
    expect([c.store.get(`apps${id}`), c.store.get("projects/shop")]).toEqual([
      stored.get(`apps${id}`),
      stored.get("projects/shop"),
    ]);
  });

  it("keeps the limits and reservations of its volumes in a restart", () => {
    const c = upgraded();
    c.restart();
    c.advance(60_000);
    expect(c.http("POST", `${path}/restart?dryRun=true`).json.apps[0].volumes).toBeUndefined();
    c.http("POST", `${path}/restart`);
    c.advance(60_000);
    expect(
      c
        .http("GET", "/v2/volumes")
        .json.volumes.map(({ containerPath, sizeMiB, isUnlimited }) => [containerPath, sizeMiB, isUnlimited])
        .sort(),
    ).toEqual([
      ["free", 1024, true],
      ["limited", 1024, undefined],
    ]);
  });
});
