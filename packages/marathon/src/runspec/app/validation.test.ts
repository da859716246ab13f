import { describe, expect, it } from "vitest";
import { defaultConfig, type MarathonConfig } from "../../config.ts";
import { maxConcurrentInstances } from "../../model/replace.ts";
import type { Violation } from "../failure.ts";
import { appToJson } from "./app-json.ts";
import type { RawApp, App } from "./app.ts";
import { newApp, readRawApp, updatedApp } from "./read-app.ts";
import { validateApp } from "./validate-app.ts";

const version = "2026-01-31T08:05:09.250Z";

function read(json: unknown, config: MarathonConfig = defaultConfig): App {
  const raw = readRawApp(json);
  const app = raw.ok ? newApp(raw.value, "/", config, version, new Map()) : raw;
  if (!app.ok) throw new Error(JSON.stringify(app.error));
  return app.value;
}

function violations(json: unknown): readonly Violation[] {
  const raw = readRawApp(json);
  const app = raw.ok ? newApp(raw.value, "/", defaultConfig, version, new Map()) : raw;
  if (!app.ok) return app.error.violations;
  return validateApp(app.value, { enableFeatures: [], defaultRole: "*" });
}

const ok = { id: "/a", cmd: "x" };

describe("defaults", () => {
  it("match Marathon's", () => {
    expect(appToJson(read(ok))).toEqual({
      id: "/a",
      cmd: "x",
      instances: 1,
      cpus: 1,
      mem: 128,
      disk: 0,
      gpus: 0,
      backoffSeconds: 1,
      backoffFactor: 1.15,
      maxLaunchDelaySeconds: 300,
      executor: "",
      portDefinitions: [{ port: 0, protocol: "tcp", name: "default" }],
      requirePorts: false,
      upgradeStrategy: { minimumHealthCapacity: 1, maximumOverCapacity: 1 },
      labels: {},
      networks: [{ mode: "host" }],
      unreachableStrategy: { inactiveAfterSeconds: 0, expungeAfterSeconds: 0 },
      killSelection: "YOUNGEST_FIRST",
      role: "*",
      version,
      versionInfo: { lastScalingAt: version, lastConfigChangeAt: version },
    });
  });

  it("use Marathon's upgrade strategy for an app with an exclusive volume, and never allow a second instance", () => {
    const app = read(external({}));
    expect(app.upgradeStrategy).toEqual({ minimumHealthCapacity: 0.5, maximumOverCapacity: 0 });
    expect(maxConcurrentInstances(app)).toBe(1);
  });

  it("keep a single-instance app at one instance, even with a volume", () => {
    const labels = { MARATHON_SINGLE_INSTANCE_APP: "true" };
    for (const app of [
      { ...ok, labels },
      { ...external({}), labels },
    ]) {
      expect(read(app).upgradeStrategy).toEqual({ minimumHealthCapacity: 0, maximumOverCapacity: 0 });
      expect(violations(app)).toEqual([]);
    }
  });

  it("treat null as absent", () => {
    expect(read({ ...ok, args: null, container: null, env: null })).toEqual(read(ok));
  });
});

describe("input that Marathon accepts", () => {
  it("enum values in any case", () => {
    const container = {
      type: "docker",
      docker: { image: "i", network: "host" },
      volumes: [{ containerPath: "/c", hostPath: "/h", mode: "rw" }],
    };
    const healthChecks = [
      { protocol: "http", ipProtocol: "ipv4" },
      { protocol: "Command", command: { value: "x" } },
    ];
    const app = read({
      ...ok,
      container,
      healthChecks,
      killSelection: "youngest_first",
      unreachableStrategy: "DISABLED",
      portDefinitions: [{ protocol: "TCP" }],
    });
    expect([app.container?.type, app.container?.volumes[0]?.mode, app.networks]).toEqual(["DOCKER", "RW", [{ mode: "host" }]]);
    expect(app.healthChecks.map(({ protocol, ipProtocol }) => [protocol, ipProtocol])).toEqual([
      ["HTTP", "IPv4"],
      ["COMMAND", "IPv4"],
    ]);
    expect([app.killSelection, app.unreachableStrategy, app.portDefinitions?.[0]?.protocol]).toEqual([
      "YOUNGEST_FIRST",
      "disabled",
      "tcp",
    ]);
    expect(read({ ...ok, networks: [{ mode: "HOST" }] }).networks).toEqual([{ mode: "host" }]);
    const rare = read({
      ...ok,
      container: { type: "Mesos", volumes: [{ containerPath: "data", persistent: { type: "MOUNT", size: 1 } }] },
      check: { http: { scheme: "https" } },
      readinessChecks: [{ protocol: "https" }],
      residency: { taskLostBehavior: "wait_forever" },
      resourceLimits: { cpus: "UNLIMITED" },
    });
    const volume = rare.container?.volumes[0]?.persistent?.type;
    expect([volume, rare.check?.http?.scheme, rare.readinessChecks[0]?.protocol, rare.resourceLimits]).toEqual([
      "mount",
      "HTTPS",
      "HTTPS",
      { cpus: "unlimited" },
    ]);
  });

  it("an empty value for an operator that takes none", () => {
    const app = read({
      ...ok,
      constraints: [
        ["hostname", "UNIQUE", ""],
        ["rack", "GROUP_BY", ""],
      ],
    });
    expect(app.constraints).toEqual([
      ["hostname", "UNIQUE"],
      ["rack", "GROUP_BY"],
    ]);
  });

  it("fields that a health check does not use, which are dropped", () => {
    const command = { protocol: "COMMAND", command: { value: "x" }, portIndex: 0, path: "/" };
    const json = { ...ok, healthChecks: [{ protocol: "TCP", path: "/" }, command, command] };
    expect(violations(json)).toEqual([]);
    const [tcp, first] = read(json).healthChecks;
    expect([tcp?.path, tcp?.portIndex, first?.path, first?.portIndex]).toEqual([undefined, 0, undefined, undefined]);
  });
});

describe("deprecated fields", () => {
  it("uris become fetch, and only files that Marathon treats as archives are extracted", () => {
    const unpacked = (uris: readonly string[]) => read({ ...ok, uris }).fetch.map(({ extract }) => extract);
    const archives = ["a.tgz", "a.tar.gz", "a.tbz2", "a.tar.bz2", "a.txz", "a.tar.xz", "a.zip", "http://h/a.tar.gz?token=x"];
    expect(unpacked(archives)).toEqual(archives.map(() => true));
    const others = ["http://h/b.jar", "http://h/dump.sql.gz", "a.tar", "http://h/b?name=a.zip"];
    expect(unpacked(others)).toEqual(others.map(() => false));
  });

  it("docker.network and docker.portMappings move out of docker", () => {
    const app = read({
      id: "/a",
      container: { docker: { image: "i", network: "BRIDGE", portMappings: [{ containerPort: 80 }] } },
    });
    expect(app.networks).toEqual([{ mode: "container/bridge" }]);
    expect(app.container).toMatchObject({
      type: "DOCKER",
      docker: { image: "i", forcePullImage: false, privileged: false, parameters: [] },
      portMappings: [{ containerPort: 80, hostPort: 0, servicePort: 0, protocol: "tcp", labels: {} }],
    });
    expect(app.portDefinitions).toBeUndefined();
    expect(JSON.stringify(app.container?.docker)).not.toContain("network");
  });

  it("ipAddress becomes a container network of a Mesos container", () => {
    const app = read({ ...ok, ipAddress: { networkName: "net", discovery: { ports: [{ number: 80, name: "http" }] } } });
    expect(app.networks).toEqual([{ mode: "container", name: "net" }]);
    expect(app.container).toMatchObject({ type: "MESOS", portMappings: [{ containerPort: 80, name: "http" }] });
    expect(app.container?.portMappings?.[0]?.hostPort).toBeUndefined();
  });

  it("ports become port definitions, also in an update", () => {
    expect(read({ ...ok, ports: [0, 8080] }).portDefinitions?.map((port) => port.port)).toEqual([0, 8080]);
    expect(read({ ...ok, ports: [] }).portDefinitions).toEqual([]);
    expect(
      updatedApp(read(ok), { ports: [9000] }, defaultConfig, version, new Map()).portDefinitions?.map((port) => port.port),
    ).toEqual([9000]);
  });

  it("replace their successors in an update", () => {
    const update = (given: unknown, raw: RawApp) => updatedApp(read(given), raw, defaultConfig, version, new Map());
    expect(update({ ...ok, fetch: [{ uri: "old" }] }, { uris: ["new"] }).fetch.map(({ uri }) => uri)).toEqual(["new"]);
    const image = { id: "/a", container: { docker: { image: "i" } } };
    const networks = (container: RawApp["container"], more: RawApp = {}) => update(image, { container, ...more }).networks;
    expect(networks({ docker: { image: "i", network: "BRIDGE" } })).toEqual([{ mode: "container/bridge" }]);
    expect(networks({ docker: { image: "i" } }, { ipAddress: { networkName: "n" } })).toEqual([{ mode: "container", name: "n" }]);
  });

  it("an app is unchanged after a JSON round trip", () => {
    const bridge = {
      id: "/a",
      container: { docker: { image: "i", network: "BRIDGE" } },
      healthChecks: [{ path: "/" }],
      labels: { a: "b" },
    };
    for (const json of [ok, bridge]) {
      const app = read(json);
      const { version: _, versionInfo: __, ...definition } = JSON.parse(JSON.stringify(appToJson(app)));
      expect(read(definition)).toEqual(app);
      expect(updatedApp(app, {}, defaultConfig, version, new Map())).toEqual(app);
    }
  });

  it("adding the single-instance label resets the upgrade strategy", () => {
    const labels = { MARATHON_SINGLE_INSTANCE_APP: "true" };
    const app = updatedApp(read(ok), { labels }, defaultConfig, version, new Map());
    expect(app.upgradeStrategy).toEqual({ minimumHealthCapacity: 0, maximumOverCapacity: 0 });
    const given = { minimumHealthCapacity: 1, maximumOverCapacity: 1 };
    expect(updatedApp(read(ok), { labels, upgradeStrategy: given }, defaultConfig, version, new Map()).upgradeStrategy).toEqual(
      given,
    );
  });
});

/** Returns an app with a valid external volume, with the volume fields in `more` overridden. */
function external(more: object): Record<string, unknown> {
  const volume = { name: "data", provider: "dvdi", options: { "dvdi/driver": "rexray" }, ...more };
  const volumes = [{ containerPath: "/data", mode: "RW", external: volume }];
  return { ...ok, container: { type: "DOCKER", docker: { image: "i" }, volumes } };
}

describe("validation", () => {
  it("accepts the tutorial's nginx and common apps", () => {
    const docker = { image: "nginx", network: "HOST", parameters: [], privileged: false, forcePullImage: false };
    const fine: unknown[] = [
      { id: "/nginx", container: { type: "DOCKER", docker }, cpus: 0.1, mem: 32.0, instances: 1 },
      { id: "a.b/c-1", args: ["/bin/x", "y"], ports: [] },
      { ...ok, portDefinitions: [{ port: 0, protocol: "udp,tcp", name: "dns", labels: { VIP_0: "/x:53" } }] },
      { ...ok, healthChecks: [{ protocol: "HTTP" }, { protocol: "TCP" }, { protocol: "COMMAND", command: { value: "true" } }] },
      external({}),
      { ...external({}), upgradeStrategy: { minimumHealthCapacity: 1, maximumOverCapacity: 0 } },
      { ...ok, healthChecks: [{ port: 8080, portIndex: 0 }] },
      { ...ok, ports: [], healthChecks: [{ port: 8080 }] },
      { ...ok, id: "/team/app", role: "team", unreachableStrategy: "disabled" },
    ];
    for (const json of fine) expect(violations(json)).toEqual([]);
  });
});

describe("the length of an id", () => {
  const idOf = (length: number) => `/group/${"a".repeat(length - "/group/".length)}`;

  it("is limited by the length of task ids, even after many restarts", () => {
    expect(violations({ ...ok, id: idOf(196) })).toEqual([]);
    expect(violations({ ...ok, id: idOf(197) })).toEqual([
      {
        path: "/id",
        errors: [
          "must not be longer than 196 characters, because the app ID is part of each task ID; this ID has 197 characters",
        ],
      },
    ]);
  });

  it("is limited by the length of persistent volume ids", () => {
    const withVolume = (containerPath: string) =>
      violations({
        ...ok,
        id: idOf(190),
        container: { type: "MESOS", volumes: [{ containerPath, mode: "RW", persistent: { size: 1 } }] },
      });
    expect(withVolume("d".repeat(28))).toEqual([]);
    for (const name of ["d".repeat(29), "é".repeat(15)]) expect(withVolume(name)).toMatchObject([{ path: "/container/volumes" }]);
  });
});
