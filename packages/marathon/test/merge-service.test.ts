import { describe, expect, it } from "vitest";
import type { App } from "../src/runspec/app/app.ts";
import { agents, FakeCluster } from "./fake-cluster.ts";

const service = (name: string, { compose = {}, docker = {}, container = {}, ...fields } = {}) => ({
  id: `/shop/${name}`,
  instances: 0,
  compose: { service: name, ...compose },
  networks: [{ mode: "container/bridge" }],
  container: { type: "DOCKER", docker: { image: "a:1", ...docker }, portMappings: [], ...container },
  ...fields,
});

const subnet = "10.32.0.0/23";
const machines = [{ name: "host-0", ip: "192.0.2.1", subnet }];
const network = {
  range: "10.32.0.0/12",
  subnet,
  mtu: 1420,
  bridge: "b",
  link: "l",
  leaseSocket: "/s",
  isolation: true,
  isReady: true,
  machines,
};

function cluster() {
  const c = new FakeCluster(agents(1), { network }).start();
  const send = (apps: readonly object[], query: string, more = {}) => {
    const response = c.http("POST", `/v2/releases?force=true${query}`, { definitions: [{ id: "/shop", apps }], ...more });
    expect(response.status, response.text).toBe(200);
    return response.json;
  };
  return {
    c,
    apply(apps: readonly object[], more?: object): readonly App[] {
      send(apps, "", more);
      return [...c.marathon.state.root.apps.values()];
    },
    changes: (...apps: object[]) => send(apps, "&dryRun=true").apps,
  };
}

it.each([
  [10, 0.1, 128],
  [20, 0.05, 96],
  [120, 0.01, 32],
])("a new one of %i services reserves %d CPUs and %i MiB, and deployed ones keep their request", (count, cpus, mem) => {
  const { apply } = cluster();
  apply([service("s0"), service("s1", { cpus: 0.02, mem: 64 }), service("s2", { cpus: 2, mem: 512 })]);
  const apps = new Map(
    apply(Array.from({ length: count }, (_, i) => service(`s${i}`))).map((app) => [app.compose?.service, app]),
  );
  expect(["s0", "s1", "s2", "s3"].map((name) => apps.get(name))).toMatchObject([
    { cpus: 0.1, mem: 128 },
    { cpus: 0.02, mem: 64 },
    { cpus, mem },
    { cpus, mem },
  ]);
});

it("the default request is at most the limit", () => {
  expect(cluster().apply([service("web", { resourceLimits: { cpus: 0.05, mem: 64 } })])).toMatchObject([{ cpus: 0.05, mem: 64 }]);
});

it("a service in `keep` stays as it is deployed, and one that is not deployed stays away", () => {
  const { apply } = cluster();
  const tool = apply([service("tool"), service("gone"), service("web")]).find(({ id }) => id === "/shop/tool");
  const apps = apply([service("web")], { keep: ["/shop/tool", "/shop/never"] });
  expect(apps.map(({ id }) => id).sort()).toEqual(["/shop/tool", "/shop/web"]);
  expect(apps).toContainEqual(tool);
});

describe("a service whose image is unknown", () => {
  const compose = { isImageUnknown: true };
  const [label, dns] = ["label", "dns-option"].map((key) => ({ key, value: "a=b" }));
  const container = { volumes: [{ containerPath: "/d", named: { name: "d" }, mode: "RW" }] };
  const inspected = service("db", {
    compose: { imageId: "sha256:1", imageHosts: "host-0" },
    constraints: [["hostname", "LIKE", "host-0"]],
    healthChecks: [{ protocol: "COMMAND", command: { value: "true" } }],
    docker: { parameters: [label, { key: "no-healthcheck", value: "true" }, dns] },
    container,
  });
  const unknown = { compose, docker: { parameters: [label, dns] }, container };

  it("keeps its pin, its machines and the check of its image", () => {
    const { apply, changes } = cluster();
    apply([inspected]);
    expect(changes(service("db", unknown))).toEqual([]);
    expect(apply([service("db", { ...unknown, healthChecks: [] })])[0]?.healthChecks).toEqual([]);
  });

  it("loses them when an inspection finds none", () => {
    const { apply } = cluster();
    apply([inspected]);
    const [app] = apply([service("db", { ...unknown, compose: {} })]);
    expect([app?.compose, app?.constraints, app?.healthChecks]).toEqual([{ service: "db" }, [], []]);
  });

  it.each([
    [{}, "a:1@sha256:1"],
    [{ image: "a:2" }, "a:2"],
    [{ image: "a" }, "a"],
    [{ forcePullImage: true }, "a:1"],
  ])("keeps a digest, unless it asks for another image: %j", (docker, image) => {
    const { apply } = cluster();
    apply([service("db", { docker: { image: "a:1@sha256:1" } })]);
    expect(apply([service("db", { compose, docker })])[0]?.container?.docker?.image).toBe(image);
  });
});

describe("a move to the cluster network", () => {
  const port = (number: number, fields = {}) => ({
    name: `port-${number}`,
    containerPort: number,
    clusterPort: number,
    ...fields,
  });
  const on = (name: string, ...portMappings: object[]) =>
    service("web", { networks: [{ mode: "container", name }], container: { portMappings } });
  const bridged = service("web", { container: { portMappings: [port(53, { protocol: "udp,tcp" }), port(80), port(81)] } });

  it("keeps all ports and protocols, also in later releases, but not a port that was added afterwards", () => {
    const { apply, changes } = cluster();
    apply([bridged]);
    const moved = on("/shop/default", port(53), port(81));
    expect(apply([moved])[0]?.container?.portMappings).toMatchObject([
      port(53, { protocol: "udp,tcp", isKept: true }),
      port(81, { isKept: undefined }),
      port(80, { isKept: true, hostPort: undefined }),
    ]);
    expect(changes(moved)).toEqual([]);
    apply([on("/shop/default", port(53), port(81), port(90))]);
    expect(apply([moved])[0]?.container?.portMappings).toHaveLength(3);
  });

  it("keeps no port of a service without a network", () => {
    const { apply } = cluster();
    apply([bridged]);
    expect(apply([on("/shop/none/web")])[0]?.container?.portMappings).toEqual([]);
  });
});

it("a port without a host number stays private if it is deployed so", () => {
  const { c, apply } = cluster();
  const wanted = { appId: "/shop/db", port: "port-5432", listen: "5432", anyPort: true };
  const planned = (fields = {}) =>
    c.http("POST", "/v2/services::plan", { group: "/shop", ports: [{ ...wanted, ...fields }] }).json.ports;
  expect(planned()).toEqual([{ listen: "25432" }]);
  apply([service("db", { container: { portMappings: [{ name: "port-5432", containerPort: 5432 }] } })]);
  expect(planned()).toEqual([{ conflict: expect.stringContaining("keeps it private") }]);
  expect(planned({ anyPort: false })).toEqual([{ listen: "5432" }]);
});

it("an upload in the place of a writable host path is an objection", () => {
  const { apply, c } = cluster();
  const mounting = (source: object) =>
    service("db", { container: { volumes: [{ containerPath: "/d", mode: "RW", ...source }] } });
  apply([{ ...mounting({ hostPath: "/home/ann/shop/d" }), instances: 1 }]);
  c.advance(30_000);
  const definitions = [{ id: "/shop", apps: [mounting({ named: { name: "d-123456" } })] }];
  expect(c.http("POST", "/v2/releases?dryRun=true", { definitions }).json.objections).toMatchObject([{ code: "dataHidden" }]);
});
