import { describe, expect, test } from "vitest";
import { converted, type Surroundings } from "../test/compose.ts";

/** A file with the service `web`, whose further keys start in line 4. */
const web = (keys: string, rest = ""): string => `services:\n  web:\n    image: app\n${keys.replace(/^/gm, "    ")}\n${rest}`;

function appOf(text: string, surroundings?: Surroundings, index = 0): Readonly<Record<string, unknown>> {
  const { project, problems } = converted(text, surroundings);
  if (!project) throw new Error(problems.join("\n"));
  return project.group.apps[index] ?? {};
}

const parameters = (...pairs: [string, string][]) => ({
  container: { docker: { parameters: pairs.map(([key, value]) => ({ key, value })) } },
});
const mappings = (...ports: number[]) => ({
  container: { portMappings: ports.map((port) => ({ containerPort: port, clusterPort: port, hostPort: 0 })) },
});
const volumes = (...list: object[]) => ({ container: { volumes: list } });

test("a minimal file becomes a group that is named after the directory", () => {
  const app = {
    id: "/shop/my-web",
    resourceLimits: { cpus: "unlimited", mem: "unlimited" },
    networks: [{ mode: "container/bridge" }],
    container: { type: "DOCKER", docker: { image: "app" }, portMappings: [] },
    lifecycle: "untilDone",
    taskKillGracePeriodSeconds: 10,
    compose: { service: "My_Web", isImageUnknown: true },
  };
  expect(converted('version: "3"\nservices: { My_Web: { image: app } }')).toEqual({
    project: expect.objectContaining({ group: { id: "/shop", apps: [app] }, secrets: [], handovers: [], hasNetworksKey: false }),
    problems: [],
  });
});

test.each<[string, Surroundings, string]>([
  ["name: _My_Shop", {}, "/my-shop"],
  ["name: shop-$STAGE", { files: { ".env": "STAGE=test" } }, "/shop-test"],
  ["name: a", { environment: { COMPOSE_PROJECT_NAME: "b" } }, "/b"],
  ["name: a", { override: "name: c" }, "/c"],
  ["x-mesolite: { id: /team/shop/ }", {}, "/team/shop"],
])("the group of %s with %j is %s", (line, surroundings, id) => {
  expect(converted(web("", line), surroundings).project?.group).toMatchObject({ id, apps: [{ id: `${id}/web` }] });
});

test.each([
  ["", undefined],
  ["size: 1g", 1024],
])("a volume per replica with '%s' has the size %s", (declaration, size) => {
  const text = web("volumes: [d:/d]", `volumes:\n  d: { x-mesolite: { perReplica: true, ${declaration} } }`);
  expect(converted(text).problems).toEqual([]);
  expect(appOf(text)["container"]).toHaveProperty("volumes.0.persistent", { size, copyImage: true });
});

describe("the keys of a service", () => {
  test.each<[string, object]>([
    [`command: sh -c 'echo "$$A"' "" a\\ b "c\\"d\\e"`, { args: ["sh", "-c", 'echo "$A"', "", "a b", 'c"de'] }],
    ["command: ''\nstdin_open: true", parameters(["interactive", "true"])],
    ["environment: { A: True, B: 'True' }", { env: { A: "true", B: "True" } }],
    ["cpu_quota: 50000\nattach: false\nlogging: { options: { max-size: 1m } }", { resourceLimits: { cpus: 0.5 } }],
    ["deploy: { update_config: {}, resources: { limits: { pids: 9 } } }", parameters(["pids-limit", "9"])],
    ["deploy: { resources: { reservations: { devices: [{ capabilities: [gpu], count: 2 }] } } }", { gpus: 2 }],
    ["devices: [{ source: /dev/a, target: /dev/b }]", parameters(["device", "/dev/a:/dev/b"])],
    ["extra_hosts: { a: [10.0.0.1, '::1'] }", parameters(["add-host", "a=10.0.0.1"], ["add-host", "a=::1"])],
    [
      "pre_stop: [{ command: a 'b c' }, { command: [d], working_dir: /e, environment: [F=g] }]",
      { beforeKill: { cmd: "(exec a 'b c') && (cd /e && exec env F=g d)" } },
    ],
    ["command: [serve, 80]\nentrypoint: /init -v", { args: ["-v", "serve", "80"], ...parameters(["entrypoint", "/init"]) }],
    ["command: serve\nentrypoint: []", { args: ["serve"], ...parameters(["entrypoint", ""]) }],
    ["environment: { A: 1.10, B: 022, C: yes, D: true, E: '' }", { env: { A: "1.10", B: "022", C: "yes", D: "true", E: "" } }],
    ["environment: [A=b=c, P=$COMPOSE_PROJECT_NAME]", { env: { A: "b=c", P: "shop" } }],
    ["healthcheck: { test: [NONE] }", { healthChecks: [] }],
    ["healthcheck: { test: a, disable: true }", { healthChecks: [] }],
    ["labels: [a=b, c]", { labels: { a: "b", c: "" }, ...parameters(["label", "a=b"], ["label", "c="]) }],
    ["scale: 0", { instances: 0 }],
    ["deploy: { replicas: '3' }", { instances: 3 }],
    ["deploy: { mode: global }", { onEveryAgent: true }],
    [
      "deploy: { resources: { limits: { cpus: '2', memory: 1.5G }, reservations: { cpus: .5, memory: 262144kb } } }",
      { cpus: 0.5, mem: 256, resourceLimits: { cpus: 2, mem: 1536 } },
    ],
    ["cpus: 0.05\nmem_limit: 67108864", { resourceLimits: { cpus: 0.05, mem: 64 } }],
    ["stop_grace_period: 1m30s\ntty: true\nrestart: always", { taskKillGracePeriodSeconds: 90, tty: true }],
    ["privileged: true\npull_policy: always", { container: { docker: { privileged: true, forcePullImage: true } } }],
    [
      "user: app\nread_only: false\ninit: true\nulimits: { nofile: { soft: 1, hard: 2 } }\nsysctls: [a=1]\ntmpfs: /run",
      parameters(["user", "app"], ["init", "true"], ["ulimit", "nofile=1:2"], ["sysctl", "a=1"], ["tmpfs", "/run"]),
    ],
    ["network_mode: host", { networks: [{ mode: "host" }], portDefinitions: [], constraints: [["hostname", "UNIQUE"]] }],
    ["ports: [80:3000, 7000:3000]", { ...mappings(3000), expose: [{ host: "*" }, { listenPort: 7000, port: "port-3000" }] }],
    [
      "ports: [7000-7001:81-82]\nexpose: [82, 83]",
      { ...mappings(81, 82, 83), expose: [{ listenPort: 7000 }, { listenPort: 7001 }] },
    ],
    ["ports: [53/udp, 53]", { container: { portMappings: [{ protocol: "udp,tcp" }] } }],
    [
      "ports: [{ target: 53, published: 31053, protocol: udp, mode: host }]",
      { container: { portMappings: [{ hostPort: 31053 }] } },
    ],
    ["volumes: [/srv:/data:ro]", volumes({ hostPath: "/srv", containerPath: "/data", mode: "RO" })],
    [
      "volumes: [/cache, { type: tmpfs, target: /t, tmpfs: { size: 1g } }]\nx-mesolite: { keepAnonymousVolumes: false }",
      parameters(["volume", "/cache"], ["tmpfs", "/t:size=1024m"]),
    ],
    [
      "ports: [7000:80]\nx-mesolite:\n  autoscale:\n    maxInstances: ${MAX:-4}\n  expose: { host: a }\n  container: { docker: { privileged: true } }",
      { autoscale: { maxInstances: 4 }, expose: { host: "a" }, container: { docker: { image: "app", privileged: true } } },
    ],
  ])("%s", (keys, expected) => {
    expect(converted(web(keys))).toMatchObject({ project: { group: { apps: [expected] } }, problems: [] });
  });

  test.each([["ports: [3000]", "expose"]])("%s gives no %s", (keys, name) => expect(appOf(web(keys))).not.toHaveProperty(name));

  test("environment overrides env_file, and the process overrides .env", () => {
    const files = { ".env": "X=file\nY=file", "a.env": "A=a\nB=a\nC=a\nGONE=a", "b.env": "B=$A$Y" };
    const keys = "env_file: [a.env, { path: b.env }, { path: none, required: false }]\nenvironment: [C=$X, Y, GONE]";
    expect(appOf(web(keys), { files, environment: { X: "process" } })["env"]).toEqual({
      A: "a",
      B: "afile",
      C: "process",
      Y: "file",
    });
  });
});

describe("the ports of a service that declares none", () => {
  test.each<[string, string, number[]]>([
    ["postgres:17", "", [5432]],
    ["registry.example:5000/bitnami/redis@sha256:0", "", [6379]],
    ["wordpress:6-fpm-alpine", "", [9000]],
    ["own", "", []],
    ["own", "environment: [URL=postgres://ann:1234@db:6000/shop]", [6000]],
    ["own", "environment: [URL=mysql://db/shop]", [3306]],
    ["own", "environment: [PGHOST=db, PGPORT=6001]", [6001]],
    ["own", "command: --peers=db:6002,db:6003 mydb:1 db.example:2", [6002, 6003]],
    ["own, healthcheck: { test: 'curl localhost:6004' }", "", [6004]],
    ["own", "depends_on: [db]", [80, 3000, 3306, 5000, 5432, 6379, 8000, 8080, 9000, 27017]],
    ["own, expose: []", "depends_on: [db]", []],
  ])("the image %s and the client %s give %j", (image, keys, ports) => {
    expect(appOf(web(keys, `  db: { image: ${image} }`), {}, 1)).toMatchObject(mappings(...ports));
  });
});

describe("volumes, secrets and configs", () => {
  test("a volume per replica is one persistent volume, however often it is mounted", () => {
    const keys = "volumes: [data:/a, { type: volume, source: data, target: /b, read_only: true, volume: { subpath: x } }]";
    expect(appOf(web(keys, "volumes: { data: { x-mesolite: { size: 2g, perReplica: true } } }"))).toMatchObject(
      volumes(
        { containerPath: "data", persistent: { size: 2048 } },
        { containerPath: "/a", hostPath: "data", mode: "RW" },
        { containerPath: "/b", hostPath: "data/x", mode: "RO" },
      ),
    );
  });

  test.each([
    ["{ driver: nfs }", "shop_data", "nfs"],
    ["{ external: true, name: old }", "old", "local"],
  ])("the volume %s is an external volume", (declaration, name, driver) => {
    expect(appOf(web("volumes: [data:/a]", `volumes: { data: ${declaration} }`))).toMatchObject(
      volumes({ containerPath: "/a", external: { name, options: { "dvdi/driver": driver } } }),
    );
  });

  test("the values of secrets are returned separately from the definition", () => {
    const declarations = "secrets: { a: { file: a.txt }, b: { environment: B }, c: { external: true }, unused: { file: none } }";
    const text = web("secrets: [a, { source: b, target: key }, { source: c, target: /c }]", declarations);
    const { project } = converted(text, { files: { "a.txt": "first\n" }, environment: { B: "second" } });
    expect(project?.secrets.map(({ name, value }) => `${name}=${Buffer.from(value).toString()}`)).toEqual([
      "shop/a=first\n",
      "shop/b=second",
    ]);
    expect(project?.group.apps[0]).toMatchObject({
      secrets: { "shop/a": { source: "shop/a" }, c: { source: "c" } },
      ...volumes(
        { containerPath: "/run/secrets/a", secret: "shop/a" },
        { containerPath: "/run/secrets/key" },
        { containerPath: "/c" },
      ),
    });
    expect(JSON.stringify(project?.group)).not.toMatch(/first|second/);
  });

  test.each([
    ["a config", web("configs: [site]", "configs: { site: { file: site.conf } }"), true],
    ["a read-only local file", web("volumes: [./site.conf:/site:ro]"), true],
    ["a secret", web("secrets: [site]", "secrets: { site: { file: site.conf } }"), false],
  ])("whether new content of %s changes the definition", (_, text, isChanged) => {
    const [before, after] = ["one", "two"].map((content) => JSON.stringify(appOf(text, { files: { "site.conf": content } })));
    expect(before !== after).toBe(isChanged);
  });
});

describe("reuse within and between files", () => {
  test("an override file merges mappings, appends lists, and replaces commands and mounts", () => {
    const base = web("command: [a]\nenvironment: [A=1, B=1]\nports: [81]\nvolumes: [/x:/v]\ntty: true\ncap_add: [A]");
    const keys =
      "command: [b], environment: { B: 2 }, ports: [82, 81], volumes: [/y:/v], tty: !reset null, cap_add: !override [B]";
    const app = appOf(base, { override: `services: { web: { ${keys} } }` });
    expect(app).toMatchObject({ args: ["b"], env: { A: "1", B: "2" } });
    for (const part of [mappings(81, 82), volumes({ hostPath: "/y" }), parameters(["cap-add", "B"])])
      expect(app).toMatchObject(part);
    expect(app).not.toHaveProperty("tty");
  });

  test("extends resolves paths from the file of the extended service", () => {
    const files = { "lib/base.yaml": "services: { a: { env_file: a.env }, b: { extends: a, scale: 2 } }", "lib/a.env": "A=1" };
    expect(appOf(web("extends: { file: lib/base.yaml, service: b }"), { files })).toMatchObject({
      instances: 2,
      env: { A: "1" },
    });
  });

  test("a mapping's own keys override the merged ones", () => {
    const text = `x-base: &base { scale: 2, command: a }\nx-unused: \${NONE:?}\n${web("scale: 3\n<<: *base")}`;
    expect(appOf(text)).toMatchObject({ instances: 3, args: ["a"] });
  });

  test("COMPOSE_PROFILES selects services, and an optional dependency may be inactive", () => {
    const text = web(
      "depends_on: { db: { condition: service_healthy, required: false } }",
      "  db: { image: redis, profiles: [full] }",
    );
    expect(converted(text).project?.group.apps.map((app) => app["dependencies"])).toEqual([undefined]);
    expect(appOf(text, { environment: { COMPOSE_PROFILES: "x,full" } })).toMatchObject({ dependencies: ["/shop/db"] });
  });
});

describe("problems", () => {
  test.each([
    [web("gpus: all"), "line 4: warning: services.web.gpus: the cluster chooses the GPUs, and each instance gets 1"],
    [web("extra_hosts: ['a:host-gateway']"), "line 4: warning: services.web.extra_hosts: host-gateway is the machine"],
    [web("security_opt: [seccomp=a.json]"), "line 4: error: services.web.security_opt: a seccomp profile is read on the agent"],
    [web("command: [$NONE]"), "line 4: warning: services.web.command: the variable NONE is not set"],
    [web("", "networks: { a: {} }"), "line 5: warning: networks: ignored without the cluster network"],
    ["services:\n  web:", 'line 2: error: services.web: "image" is missing'],
    ["services: {}", "line 1: error: services: no service is active"],
    ["services: [web]", "line 1: error: services: expected a mapping"],
    ["web:\n  image: app", 'line 1: error: "services" is missing'],
    ["include: [a.yaml]", "line 1: error: include: a.yaml does not exist"],
    [web("enviroment: {}"), "line 4: error: services.web.enviroment: not a key of a Compose service"],
    [web("image: other"), 'line 4: error: services.web: duplicate key "image"'],
    [web("network_mode: vpn"), "line 4: error: services.web.network_mode: must be host, bridge, none"],
    [web("volumes: [./data:/d]"), "line 4: error: services.web.volumes: the agents cannot mount the local path ./data"],
    [web("volumes: ['C:\\data:/d']"), "the agents cannot mount the local path C:\\data"],
    [web("volumes: [d:/d]"), 'line 4: error: services.web.volumes: "d" is not declared'],
    [
      web("volumes: [d:/d]", "  b: { image: b, volumes: [d:/d] }\nvolumes: { d: { x-mesolite: { perReplica: true } } }"),
      "line 6: error: volumes.d: /shop/web and /shop/b both mount it",
    ],
    [web("env_file: none.env"), "line 4: error: services.web.env_file: none.env does not exist"],
    [
      web("secrets: [a]", "secrets: { a: { environment: NONE } }"),
      "line 5: error: secrets.a.environment: the variable NONE is not set",
    ],
    [web("ports: [70000]"), "line 4: error: services.web.ports: expected a port from 1 to 65535"],
    [web("ports: [1-65535]"), "the range has 65535 ports, but the limit is 100"],
    [web("ports: [1-3:1-2]"), "the two port ranges must have the same length"],
    [web("mem_limit: lots"), 'line 4: error: services.web.mem_limit: expected a size such as 512m or 2g, got "lots"'],
    [web("command: echo 'a"), "line 4: error: services.web.command: the quote ' is not closed"],
    [web("command: a && b"), 'warning: services.web.command: as in Compose, the command ends before "&"'],
    [web("depends_on: [db]"), 'line 4: error: services.web.depends_on: there is no service "db"'],
    [web("extends: web"), "line 4: error: services.web.extends: forms a cycle"],
    [web("x-mesolite: { id: /other }"), "line 4: error: services.web.x-mesolite.id: cannot be set here"],
    [web("", "  web_: { image: b }"), 'line 5: error: services.web_: has the same app ID as "web"'],
    [web("", "  tasks: { image: b }"), "line 5: error: services.tasks: this name cannot be an app ID"],
    [web("command: &self [*self]"), "too deeply nested"],
    [web("", "---\n[a]"), "line 5: error: expected a mapping"],
  ])("%j reports %s", (text, message) => {
    const { project, problems } = converted(text);
    expect(problems).toEqual([expect.stringContaining(message)]);
    expect(project === undefined).toBe(problems[0]?.includes(": error: "));
  });

  test("a name that only Compose resolves is an error if another service uses it", () => {
    const db = "  db: { image: postgres, container_name: shop_db }";
    expect(converted(web("", db)).project).toBeDefined();
    expect(converted(web("environment: [DB_HOST=shop_db]", db)).problems).toContainEqual(
      expect.stringContaining('line 5: error: services.db.container_name: "web" connects to shop_db'),
    );
  });

  test("one run reports every problem, in the order of the lines", () => {
    const { problems } = converted(web("ports: [a]\nextra_hosts: [a=host-gateway]\nscale: many", "  db: { tty: true }"));
    expect(problems.map((problem) => /line \d+: \w+/.exec(problem)?.[0])).toEqual([
      "line 4: error",
      "line 5: warning",
      "line 6: error",
      "line 7: error",
    ]);
  });
});
