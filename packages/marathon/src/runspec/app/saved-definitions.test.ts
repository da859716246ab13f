import { expect, test } from "vitest";
import { defaultConfig } from "../../config.ts";
import type { App } from "./app.ts";
import { newApp, readRawApp } from "./read-app.ts";
import { validateApp } from "./validate-app.ts";

/** Submits a definition as a new app, in the format that GET /v2/apps/ID returned in some Marathon version. */
function submit(saved: unknown): App {
  const raw = readRawApp(saved);
  const app = raw.ok ? newApp(raw.value, "/", defaultConfig, "2026-01-31T08:05:09.250Z", new Map()) : raw;
  if (!app.ok) throw new Error(JSON.stringify(app.error));
  expect(validateApp(app.value, { enableFeatures: [], defaultRole: "*" })).toEqual([]);
  return app.value;
}

const version = "2016-02-10T08:05:09.250Z";
const status = { tasksStaged: 0, tasksRunning: 1, tasksHealthy: 0, tasksUnhealthy: 0, deployments: [], tasks: [] };
const plain = {
  id: "/a",
  args: null,
  user: null,
  env: {},
  instances: 1,
  cpus: 0.1,
  mem: 32,
  disk: 0,
  executor: "",
  constraints: [],
  storeUrls: [],
  requirePorts: false,
  backoffSeconds: 1,
  backoffFactor: 1.15,
  maxLaunchDelaySeconds: 3600,
  healthChecks: [],
  dependencies: [],
  upgradeStrategy: { minimumHealthCapacity: 1, maximumOverCapacity: 1 },
  labels: {},
  acceptedResourceRoles: null,
  ipAddress: null,
  version,
  versionInfo: { lastScalingAt: version, lastConfigChangeAt: version },
  ...status,
};
const artifact = { uri: "http://h/a.tgz", extract: true, executable: false, cache: false };
const command = { ...plain, cmd: "x", container: null, uris: [artifact.uri], fetch: [artifact] };
const mapping = { containerPort: 80, hostPort: 0, servicePort: 10_001, protocol: "tcp", labels: {} };

function docker(network: string, portMappings: unknown): Record<string, unknown> {
  const image = { image: "nginx", network, portMappings, privileged: false, parameters: [], forcePullImage: false };
  return { ...plain, cmd: null, uris: [], fetch: [], container: { type: "DOCKER", volumes: [], docker: image } };
}

test("0.15: a command app whose artifacts appear in two fields", () => {
  const app = submit({ ...command, ports: [10_000] });
  expect([app.fetch, app.portDefinitions?.map(({ port }) => port)]).toEqual([[artifact], [10_000]]);
});

test("0.15 to 1.4: a partial upgrade strategy, as in the documentation of those versions", () => {
  const strategy = (given: unknown, more = {}) => submit({ ...command, ...more, upgradeStrategy: given }).upgradeStrategy;
  expect(strategy({ minimumHealthCapacity: 0.5 })).toEqual({ minimumHealthCapacity: 0.5, maximumOverCapacity: 1 });
  expect(strategy({ maximumOverCapacity: 0 })).toEqual({ minimumHealthCapacity: 1, maximumOverCapacity: 0 });
  const labels = { MARATHON_SINGLE_INSTANCE_APP: "true" };
  expect(strategy({ minimumHealthCapacity: 0 }, { labels })).toEqual({ minimumHealthCapacity: 0, maximumOverCapacity: 0 });
});

test("1.0 to 1.4: ports appear in two fields, and an unused residency is dropped", () => {
  const portDefinitions = [{ port: 10_000, protocol: "tcp", name: "http", labels: { VIP_0: "/x:80" } }];
  const app = submit({ ...command, ports: [10_000], portDefinitions, readinessChecks: [], residency: {}, secrets: {} });
  expect(app.portDefinitions).toEqual(portDefinitions);
  expect(app.residency).toBeUndefined();
});

test("0.15 to 1.4: a Docker bridge network whose service ports appear in ports", () => {
  for (const more of [
    { ports: [10_001] },
    { ports: [10_001], portDefinitions: [{ port: 10_001, protocol: "tcp", labels: {} }] },
  ]) {
    const app = submit({ ...docker("BRIDGE", [mapping]), ...more });
    expect([app.networks, app.container?.portMappings]).toEqual([[{ mode: "container/bridge" }], [mapping]]);
    expect(app.portDefinitions).toBeUndefined();
  }
});

test("0.15 to 1.4: Docker with host networking", () => {
  const app = submit({ ...docker("HOST", null), ports: [10_000] });
  expect([app.networks, app.container?.portMappings]).toEqual([[{ mode: "host" }], undefined]);
});

test("1.1 to 1.4: IP-per-task", () => {
  const ipAddress = { groups: [], labels: {}, discovery: { ports: [] }, networkName: "net" };
  const user = submit({ ...docker("USER", [mapping]), ports: [10_001], ipAddress });
  expect(user.networks).toMatchObject([{ mode: "container", name: "net" }]);
  const bridge = submit({ ...command, ports: [], ipAddress: { ...ipAddress, networkName: defaultConfig.mesosBridgeName } });
  expect(bridge.networks).toMatchObject([{ mode: "container/bridge" }]);
});

test("1.5 to 1.11: ports that do not apply to the network mode are dropped", () => {
  const container = { type: "DOCKER", docker: { image: "nginx" }, portMappings: [mapping] };
  const given = { ...plain, ipAddress: undefined, container, portDefinitions: [{ port: 10_952 }] };
  const bridge = submit({ ...given, networks: [{ mode: "container/bridge" }] });
  expect([bridge.portDefinitions, bridge.container?.portMappings]).toEqual([undefined, [mapping]]);
  const host = submit({ ...given, networks: [{ mode: "host" }] });
  expect([host.portDefinitions?.[0]?.port, host.container?.portMappings]).toEqual([10_952, undefined]);
});
