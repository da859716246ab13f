/** Apps, pods and jobs on the cluster network. */
import { readFileSync } from "node:fs";
import { type MachineNetwork, must } from "@mesolite/base";
import { type Acls, parseAcls } from "@mesolite/http-api";
import { describe, expect, it } from "vitest";
import type { MarathonConfig, ProbeEffect } from "../src/index.ts";
import { agents, FakeCluster, type FakeTask, portsOfTask } from "./fake-cluster.ts";
import { NetworkedApps, on } from "./networked-apps.ts";
import { allow } from "./teams.ts";

const network: MachineNetwork = {
  range: "10.32.0.0/12",
  subnet: "10.32.0.0/23",
  mtu: 1420,
  bridge: "bridge0",
  link: "link0",
  leaseSocket: "/leases",
  isolation: true,
  isReady: true,
  machines: [{ name: "host-0", ip: "192.0.2.1", subnet: "10.32.0.0/23" }],
};

function clusterOf(config: Partial<MarathonConfig> = {}): FakeCluster {
  const more = { url: { scheme: "http", address: { ip: "192.0.2.1", port: 5051 } } };
  return new FakeCluster(
    agents(1).map((agent) => ({ ...agent, more })),
    { network, ...config },
  ).start();
}

const size = { cpus: 0.1, mem: 32 };
const docker = { image: "web:1" };
const on = (name?: string, labels?: object): object => ({ mode: "container", name, labels });
const app = (id: string, networks: readonly object[], portMappings: readonly object[] = []): object => ({
  id,
  ...size,
  networks,
  container: { docker, portMappings },
});

function deploy(c: FakeCluster, kind: string, id: string, networks: readonly object[]): string {
  const jobId = id.slice(1).replaceAll("/", ".");
  const containers = [{ name: "a", resources: size, image: { kind: "DOCKER", id: "web:1" } }];
  const { status, text } =
    kind === "job"
      ? c.http("POST", "/v1/jobs", { id: jobId, run: { ...size, docker, networks } })
      : c.http("POST", `/v2/${kind}s`, kind === "pod" ? { id, networks, containers } : app(id, networks));
  if (status !== 201) return text;
  if (kind === "job") c.http("POST", `/v1/jobs/${jobId}/runs`, {});
  c.advance(6_000);
  return "created";
}

const lastTask = (c: FakeCluster): FakeTask => must([...c.tasks.values()].at(-1), "a task");
const infosOf = ({ info, group }: FakeTask) => (group?.executor ?? info).container?.network_infos ?? [];
const namesOf = (c: FakeCluster) => infosOf(lastTask(c)).map(({ name }) => name);
const labelsOf = (c: FakeCluster, name: string) =>
  infosOf(lastTask(c))
    .flatMap(({ labels }) => labels?.labels ?? [])
    .flatMap(({ key, value }) => (key === `mesolite.${name}` ? [value] : []));
const serviceOf = (c: FakeCluster) => c.http("GET", "/v2/services/shop/web").json.service;

function attach(c: FakeCluster, state: FakeTask["state"], ip_address = "10.32.0.9", infos = infosOf(lastTask(c))): void {
  const network_infos = infos.map((info) => ({ ...info, ip_addresses: [{ ip_address }] }));
  c.update(lastTask(c).info.task_id.value, state, { container_status: { network_infos } });
}

function aclsOf(networks?: readonly string[], more: object = {}): Acls {
  const rules = [allow("ann", "/shop", "/shop/%"), allow("tess", "/shop/test", "/shop/test/%")];
  const policy = { team: "shop", apps: ["/shop", "/shop/%"], users: ["nobody"], default_user: "nobody", networks, ...more };
  const acls = parseAcls(
    JSON.stringify({ permissive: false, view_apps: rules, create_apps: rules, update_apps: rules, app_policies: [policy] }),
  );
  if (!acls.ok) throw new Error(acls.error);
  return acls.value;
}

const teamCluster = (networks?: readonly string[], principal = "ann"): FakeCluster =>
  Object.assign(clusterOf({ acls: aclsOf(networks) }), { principal });

describe.each(["app", "pod", "job"])("%s", (kind) => {
  it.each([network, null])("joins several networks, whose IDs it cannot choose by a label", (own) => {
    const c = clusterOf({ network: own });
    deploy(c, kind, "/shop/web", [on("back", { "mesolite.network": "/bank/db" }), on(), on("/other/bus")]);
    expect(namesOf(c)).toEqual(["back", "/shop/default", "/other/bus"]);
    expect(labelsOf(c, "network")).toEqual(["/shop/back", "/shop/default", "/other/bus"]);
    expect(labelsOf(c, "search_domain")).toContain("shop.mesolite.internal");
  });

  it.each([
    [[on("a", { "mesolite.internal": "yes" })], "mesolite.internal must be"],
    [[on("a", { "mesolite.aliases": "db,a b" })], "must list DNS names"],
    [[on("a", { "mesolite.aliases": `${"a,".repeat(32)}a` })], "at most 32 names"],
    [[on("a", { "mesolite.aliases": "db.bank.mesolite.internal" })], "belong to their services"],
    [[{ mode: "host", labels: { "mesolite.internal": "true" } }], "only a container network"],
    [[on("/shop/../bank/db")], "/networks(0)/name"],
    [[on("a"), on("a")], "already names"],
    [Array.from({ length: 33 }, (_, i) => on(`n${i}`)), "at most 32 networks"],
  ])("is rejected with invalid networks %#", (networks, message) => {
    expect(deploy(clusterOf(), kind, "/shop/web", networks)).toContain(message);
  });

  it("has only Docker networks on a cluster without the network", () => {
    const c = clusterOf({ network: undefined });
    for (const one of [on("/shop/a"), on("a", { "mesolite.internal": "true" })])
      expect(deploy(c, kind, "/shop/web", [one])).toContain("requires the cluster network");
    deploy(c, kind, "/shop/web", [on("a")]);
    expect([namesOf(c), labelsOf(c, "network"), c.http("GET", "/v2/info").json.network]).toEqual([["a"], [], undefined]);
  });

  it.each([
    ["weave", undefined, "/shop/weave"],
    ["weave", ["weave"], "weave"],
    ["/shop/test/a", [], "/shop/test/a"],
    ["/other/bus", ["/other/%"], "/other/bus"],
  ])("of a team joins %s under the policy %j as %s", (name, listed, sent) => {
    const c = teamCluster(listed);
    deploy(c, kind, "/shop/web", [on(name)]);
    expect(namesOf(c)).toEqual([sent]);
  });

  it.each([
    ["ann", "/shop/web", "/other/bus", "/other/bus"],
    ["ann", "/shop/web", "/shopping/a", "/shopping/a"],
    ["ann", "/shop/web", "/shop", "/shop"],
    ["ann", "/shop", "default", "/default"],
    ["tess", "/shop/test/web", "/shop/back", "/shop/back"],
    ["tess", "/shop/test", "default", "/shop/default"],
  ])("of %s with the ID %s needs a grant for %s", (principal, id, name, networkId) => {
    expect(deploy(teamCluster(["%"], principal), kind, id, [on(name)])).toContain(
      `mesolite team set shop --network ${networkId}"`,
    );
    expect(deploy(teamCluster([networkId], principal), kind, id, [on(name)])).toBe("created");
  });

  it("does not leave its deployer's group through the name of a Docker network", () => {
    const c = teamCluster(["%"], "tess");
    deploy(c, kind, "/shop/test", [on("back")]);
    expect(labelsOf(c, "network")).toEqual(["/shop/test/back"]);
  });
});

it("waits for an agent that is on the network, and says so", () => {
  const c = clusterOf({ network: { ...network, machines: [], isReady: false } });
  deploy(c, "app", "/shop/web", [on()]);
  deploy(c, "app", "/shop/old", [on("weave")]);
  c.advance(20_000);
  expect(c.running().map(({ info }) => info.name)).toEqual(["old.shop"]);
  expect(c.http("GET", "/v2/apps/shop/web/explain").json).toMatchObject({
    agents: [{ mismatches: [{ needsNetwork: true, text: "the agent is not on the cluster network" }] }],
    help: [{ text: expect.stringContaining("mesolite join") }],
  });
  c.dispatch({ kind: "networkChanged", network });
  c.advance(6_000);
  expect(c.running()).toHaveLength(2);
  expect(c.http("GET", "/v2/info").json.network).toEqual({ isReady: true, isolation: true, range: network.range });
});

it.each([
  [[on("/other/bus"), on("back")], "/shop/back"],
  [[on("/other/bus")], "/shop/web/default"],
])("takes a withdrawn network from the service at once, and from its next task", (networks, left) => {
  const c = teamCluster(["/other/bus"]);
  c.dispatch({ kind: "watchOpened" });
  deploy(c, "app", "/shop/web", networks);
  c.dispatch({ kind: "aclsChanged", acls: aclsOf() });
  expect(c.marathon.state.services.published.get("/shop/web")?.definition.networks).toMatchObject([{ id: left }]);
  c.http("POST", "/v2/apps/shop/web/restart");
  c.advance(6_000);
  expect(namesOf(c)).toEqual([left]);
});

describe("a service", () => {
  it.each(["app", "pod"])("has the address of a starting %s, also after a failover, and drains without ports", (kind) => {
    const c = clusterOf();
    c.outcome = () => [];
    deploy(c, kind, "/shop/web", [on("a", { "mesolite.aliases": "My_Web, www.test" }), on()]);
    attach(c, "TASK_STARTING");
    c.restart();
    expect(serviceOf(c)).toMatchObject({
      networks: [
        { id: "/shop/a", aliases: ["web", "my_web", "www.test"] },
        { id: "/shop/default", aliases: ["web"] },
      ],
      endpoints: [{ state: "starting", ipAddress: "10.32.0.9", networks: ["/shop/a", "/shop/default"] }],
    });
    attach(c, "TASK_RUNNING", "10.32.0.10"); // The agent has lost the lease and launched the task again.
    attach(c, "TASK_RUNNING", "192.0.2.1", [{}]);
    expect(serviceOf(c).endpoints[0].ipAddress).toBe("10.32.0.10");
    c.dispatch({ kind: "watchOpened", watcher: { id: "dns", kind: "dns", host: "host-0", port: 53 } });
    c.http("DELETE", `/v2/${kind}s/shop/web`);
    expect([c.running().length, c.marathon.state.kills.draining.size]).toEqual([1, 1]);
  });

  it("keeps two host ports of one container port apart during an update", () => {
    const c = clusterOf();
    const mappings = [31_001, 31_002].map((hostPort) => ({ containerPort: 80, hostPort }));
    c.http("POST", "/v2/apps", app("/shop/web", [on()], mappings));
    c.advance(6_000);
    c.http("PUT", "/v2/apps/shop/web", { mem: 64 });
    expect(serviceOf(c).endpoints[0].ports).toEqual(mappings);
  });

  it("keeps the host ports of old tasks while it moves from the bridge, and allocates none", () => {
    const c = clusterOf();
    c.http("POST", "/v2/apps", app("/shop/web", [{ mode: "container/bridge" }], [{ containerPort: 9 }, { containerPort: 80 }]));
    c.advance(6_000);
    const [, { hostPort }] = serviceOf(c).endpoints[0].ports;
    c.outcome = () => [];
    c.http("PUT", "/v2/apps/shop/web", app("/shop/web", [on()], [{ containerPort: 80, clusterPort: 80 }, {}]));
    c.advance(6_000);
    attach(c, "TASK_STARTING");
    expect(serviceOf(c).endpoints.map(({ ports }: { ports: unknown }) => ports)).toEqual([
      [{ hostPort, containerPort: 80 }, {}],
      [{ containerPort: 80 }, { containerPort: 20_000 }],
    ]);
    expect(c.http("GET", "/v2/tasks", undefined, { accept: "text/plain" }).text).toContain(`host-0:${hostPort}`);
    expect(lastTask(c).info.command?.environment?.variables).toContainEqual(
      expect.objectContaining({ name: "PORT1", value: "20000" }),
    );
    expect(portsOfTask(lastTask(c).info)).toEqual([]);
  });
});

describe("Marathon's checks", () => {
  function checked(address: string, mapping: object, config: Partial<MarathonConfig> = {}, infos?: object[]) {
    const c = clusterOf(config);
    const probes: ProbeEffect[] = [];
    c.outcome = () => [];
    c.probe = (probe) => (probes.push(probe), { kind: "http", status: 200 });
    const checks = {
      healthChecks: [{ protocol: "HTTP", intervalSeconds: 2, timeoutSeconds: 1 }],
      readinessChecks: [{ portName: "http" }],
    };
    c.http("POST", "/v2/apps", {
      ...app("/shop/web", [on(), on("b")], [{ name: "http", containerPort: 80, ...mapping }]),
      ...checks,
    });
    c.advance(6_000);
    attach(c, "TASK_RUNNING", address, infos);
    c.advance(500);
    return { c, probes, targets: probes.map(({ host, port, isOnNetwork }) => (isOnNetwork ? `network ${host}:${port}` : host)) };
  }

  it.each([{}, { hostPort: 0 }])("use the container's address with the mapping %j", (mapping) => {
    expect(checked("10.32.0.9", mapping).targets).toEqual(["network 10.32.0.9:80", "network 10.32.0.9:80"]);
  });

  it("name a host port in case Marathon's machine lacks the network", () => {
    expect(checked("10.32.0.9", { hostPort: 0 }, { network: null }).probes[0]?.fallback?.host).toBe("host-0");
  });

  it("pass the isolation only for an address that the task's agent has assigned", () => {
    expect(checked("10.32.2.9", {}).targets).toEqual([]);
    expect(checked("10.32.0.9", {}, {}, [{}]).targets).toEqual(["10.32.0.9", "10.32.0.9"]);
  });

  it("do not kill a task because Marathon cannot send them", () => {
    const { c } = checked("10.32.0.9", {});
    c.probe = () => ({ kind: "failed", message: "no network", isLocal: true });
    c.advance(30_000);
    expect([c.tasks.size, serviceOf(c).endpoints[0].state]).toEqual([1, "serving"]);
  });
});

describe("a job in the group of a Compose project", () => {
  function withProject(c: FakeCluster, ...services: object[][]): FakeCluster {
    for (const [i, networks] of services.entries())
      expect(
        c.http("POST", "/v2/apps", { ...app(`/shop/s${i}`, networks), instances: 0, labels: { MESOLITE_COMPOSE_SERVICE: "s" } })
          .status,
      ).toBe(201);
    return c;
  }

  it("joins the project's networks, never as internal, also after a failover", () => {
    const c = withProject(
      clusterOf(),
      [on("/shop/back", { "mesolite.internal": "true" })],
      [on("/shop/front"), on("/proxy")],
      [on("/named")],
      [on("/shop/none/s3")],
    );
    c.away.add("agent-0");
    deploy(c, "job", "/shop/migrate", []);
    c.away.clear();
    c.restart();
    c.advance(6_000);
    expect([namesOf(c), labelsOf(c, "internal")]).toEqual([["/named", "/shop/back", "/shop/front"], []]);
  });

  it("keeps the user that it has on the host network, unless it names a network", () => {
    const labelsWith = (ofProject: object, networks: object[]) => {
      const c = Object.assign(clusterOf({ acls: aclsOf(undefined, { container_root: true }) }), { principal: "ann" });
      deploy(withProject(c, [ofProject]), "job", "/shop/migrate", networks);
      return lastTask(c).info.labels;
    };
    const before = labelsWith({ mode: "container/bridge" }, []);
    expect(labelsWith(on("/shop/default"), [])).toEqual(before);
    expect(labelsWith(on("/shop/default"), [on()])).not.toEqual(before);
  });

  it("gets the search domain on a cluster without the network", () => {
    const c = withProject(clusterOf({ network: undefined }), [{ mode: "container/bridge" }]);
    deploy(c, "job", "/shop/migrate", []);
    expect(lastTask(c).info.container?.docker?.parameters).toContainEqual({ key: "dns-search", value: "shop.mesolite.internal" });
  });

  it.each([
    ["ann", "/shop/migrate", [], "USER"],
    ["ann", "/shop/migrate", [{ mode: "host" }], "HOST"],
    ["tess", "/shop/test", [], "HOST"],
    ["tess", "/shop/test/migrate", [], "HOST"],
  ])("of %s with the ID %s and the networks %j is on a %s network", (principal, id, networks, expected) => {
    const c = Object.assign(withProject(teamCluster(), [on("/shop/default")]), { principal });
    deploy(c, "job", id, networks);
    expect(lastTask(c).info.container?.docker?.network).toBe(expected);
  });
});

it("opens the task and the job run of a store that 4ebc1bbc wrote", () => {
  const c = new FakeCluster(agents(1), { network });
  for (const line of readFileSync(new URL("store-4ebc1bbc.jsonl", import.meta.url), "utf8")
    .trim()
    .split("\n")) {
    const [key, value] = JSON.parse(line) as [string, unknown];
    c.store.set(key, Buffer.from(JSON.stringify(value)));
  }
  c.hasMaster = false;
  c.start();
  const { endpoints } = serviceOf(c);
  expect(endpoints).toMatchObject([{ ipAddress: "172.17.0.2", ports: [{ containerPort: 80, hostPort: expect.any(Number) }] }]);
  expect(endpoints[0]).not.toHaveProperty("networks");
  c.hasMaster = true;
  c.restart();
  c.advance(6_000);
  const run = [...c.tasks].find(([id]) => id.startsWith("shop_migrate_"))?.[1];
  expect(run?.info.container?.docker).toMatchObject({ network: "HOST", parameters: [{ key: "label" }] });
});

it("keeps the machine's search domains for an app that may be on a Docker network", () => {
  const c = clusterOf();
  deploy(c, "app", "/shop/web", [on("weave")]);
  expect(lastTask(c).info.container?.docker?.parameters).toMatchObject([{ key: "label" }]);
});

it.each([
  [true, "false", true],
  [false, "false", false],
  [false, "true", true],
])("with isolation %s and internal %s, an address is isolated: %s", (isolation, internal, isolated) => {
  const c = clusterOf({ network: { ...network, isolation } });
  c.http("POST", "/v2/apps", { ...app("/shop/web", [on("a", { "mesolite.internal": internal })]), instances: 0 });
  expect(serviceOf(c).addresses).toMatchObject([{ allPorts: true, isolated }]);
});

it("a command with a volume gets numbers and host names when it joins its team's network", () => {
  const { c } = new NetworkedApps();
  const container = { type: "MESOS", volumes: [{ containerPath: "data", persistent: { size: 1 } }] };
  const app = { id: "/data/store/db", cmd: "run", cpus: 0.1, mem: 32, instances: 2, container };
  c.http("POST", "/v2/apps", app);
  c.advance(20_000);
  expect(c.http("PUT", "/v2/apps/data/store/db", { ...app, networks: [on("@team")] }).status).toBe(200);
  c.advance(60_000);
  const containers = c.running(app.id).map(({ info }) => [info.container.hostname, info.container.network_infos[0].name]);
  expect(containers.sort()).toEqual([0, 1].map((number) => [`${number}.db.store.data.mesolite.internal`, "/data/default"]));
});
