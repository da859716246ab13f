// Every key that a service can have in the Compose specification of December 2026 (Compose 5.8). None may be dropped silently.
// The keys that select an image (`build`, `platform`, `pull_policy`, `pull_refresh_after`) and those of `env_file` have their own tests.
import { describe, expect, test } from "vitest";
import { converted } from "../test/compose.ts";

/** Each line is a path below the service, in which `[]` is a list, and a value. Keys after `+` are needed beside the last one. */
const applied = `annotations: { a: b }
  blkio_config.weight: 300
  blkio_config.weight_device[]: { path: /dev/sda, weight: 400 }
  blkio_config.device_read_bps[]: { path: /dev/sda, rate: 1mb }
  blkio_config.device_read_iops[]: { path: /dev/sda, rate: 10 }
  blkio_config.device_write_bps[]: { path: /dev/sda, rate: 1mb }
  blkio_config.device_write_iops[]: { path: /dev/sda, rate: 10 }
  cap_add: [NET_ADMIN]
  cap_drop: [ALL]
  cgroup: private
  command: run
  configs: [c]
  configs[].gid: 1 + source: c
  configs[].mode: 0400 + source: c
  configs[].target: /a + source: c
  configs[].uid: 1 + source: c
  container_name: shop
  cpu_period: 50000 + cpu_quota: 20000
  cpu_quota: 20000
  cpu_rt_period: 1ms
  cpu_rt_runtime: 400
  cpus: 2
  cpuset: "0"
  depends_on: [db]
  depends_on.db.condition: service_healthy + required: true
  depends_on.db.required: false + condition: service_started
  depends_on.db.restart: true + condition: service_started
  deploy.labels: { a: b }
  deploy.mode: global
  deploy.placement.constraints: [node.hostname==w1]
  deploy.placement.max_replicas_per_node: 2
  deploy.placement.preferences[].spread: node.labels.rack
  deploy.replicas: 2
  deploy.resources.limits.cpus: 2
  deploy.resources.limits.memory: 1g
  deploy.resources.limits.pids: 20000
  deploy.resources.reservations.cpus: 2
  deploy.resources.reservations.devices[].capabilities: [gpu, video] + count: 1
  deploy.resources.reservations.devices[].count: 2 + capabilities: [gpu]
  deploy.resources.reservations.devices[].device_ids: [a, b] + capabilities: [gpu]
  deploy.resources.reservations.memory: 1g
  deploy.restart_policy.condition: any
  deploy.restart_policy.delay: 5s
  deploy.restart_policy.max_attempts: 3 + condition: on-failure
  device_cgroup_rules: ["c 1:3 mr"]
  devices: [/dev/fuse]
  devices[].permissions: r + source: /dev/fuse
  devices[].target: /dev/f + source: /dev/fuse
  dns: 192.0.2.1
  dns_opt: [use-vc]
  dns_search: example.com
  domainname: example.com
  entrypoint: run
  env_file: a.env
  environment: [A=1]
  expose: [81]
  extends: db
  extra_hosts: [a=192.0.2.1]
  gpus: all
  gpus[].capabilities: [compute] + count: 1
  group_add: [mail]
  healthcheck.disable: true + test: run
  healthcheck.interval: 1s + test: run
  healthcheck.retries: 9 + test: run
  healthcheck.start_interval: 1s + test: pg_isready, start_period: 9s
  healthcheck.start_period: 9s + test: run
  healthcheck.test: run
  healthcheck.timeout: 1s + test: run
  hostname: a
  init: true
  ipc: shareable
  label_file: a.env
  labels: [a=b]
  links: [db]
  logging.driver: syslog
  logging.options: { tag: a } + driver: syslog
  mem_limit: 1g
  mem_reservation: 1g
  mem_swappiness: 0
  memswap_limit: 1g
  network_mode: host
  networks: [n]
  networks.n.aliases: [a] + priority: 0
  oom_kill_disable: true
  oom_score_adj: 1
  pid: host
  pids_limit: 10
  ports: [80:80]
  ports[].host_ip: 127.0.0.1 + target: 81, published: 7000
  ports[].mode: host + target: 81, published: 31000
  ports[].protocol: udp + target: 81
  ports[].published: 7000 + target: 81
  post_start[].command: run
  post_start[].environment: [A=1] + command: run
  post_start[].privileged: true + command: run
  post_start[].user: root + command: run
  post_start[].working_dir: /a + command: run
  pre_start[].command: run
  pre_stop[].command: run
  pre_stop[].environment: [A=1] + command: run
  pre_stop[].working_dir: /a + command: run
  privileged: true
  profiles: [other]
  read_only: true
  restart: always
  runtime: runsc
  scale: 2
  secrets: [s]
  secrets[].gid: 1 + source: s
  secrets[].mode: 0400 + source: s
  secrets[].target: /a + source: s
  secrets[].uid: 1 + source: s
  security_opt: [no-new-privileges]
  shm_size: 1g
  stdin_open: true
  stop_grace_period: 1s
  stop_signal: SIGINT
  storage_opt: { size: 1G }
  sysctls: [net.core.somaxconn=1]
  tmpfs: /run
  tty: true
  ulimits: { nofile: { soft: 1, hard: 2 } }
  umask: 0
  user: www
  userns_mode: host
  uts: host
  volumes: [v:/a]
  volumes[].bind: { propagation: rslave } + type: bind, source: /a, target: /a
  volumes[].bind: { selinux: z } + type: bind, source: /a, target: /a
  volumes[].bind: { create_host_path: false } + type: bind, source: /a, target: /a
  volumes[].read_only: true + type: volume, source: v, target: /a
  volumes[].tmpfs: { mode: 0700 } + type: tmpfs, target: /a
  volumes[].tmpfs: { size: 1m } + type: tmpfs, target: /a
  volumes[].volume: { nocopy: true } + type: volume, source: v, target: /a
  volumes[].volume: { subpath: b } + type: volume, source: v, target: /a
  volumes_from: [db]
  working_dir: /a`;

const refused = `cgroup_parent: a
  cpu_shares: 512
  deploy.placement.constraints: [node.role==manager]
  deploy.resources.reservations.devices[].capabilities: [tpu]
  deploy.resources.reservations.devices[].driver: amd + capabilities: [gpu]
  deploy.resources.reservations.devices[].options: { a: b } + capabilities: [gpu]
  deploy.resources.reservations.generic_resources: [{ discrete_resource_spec: { kind: a, value: 1 } }]
  external_links: [a]
  gpus[].driver: amd + count: 1
  gpus[].options: { a: b } + count: 1
  mac_address: 02:00:00:00:00:01
  models: [a]
  networks.n.driver_opts: { a: b }
  networks.n.interface_name: eth1
  networks.n.ipv4_address: 10.0.0.2
  networks.n.ipv6_address: fd00::2
  networks.n.link_local_ips: [169.254.8.8]
  networks.n.mac_address: 02:00:00:00:00:01
  networks.n.use_service_name_alias: false
  pre_start[].per_replica: true + command: run
  pre_stop[].privileged: true + command: run
  pre_stop[].user: root + command: run
  provider: { type: a }
  use_api_socket: true
  volumes[].bind: { recursive: disabled } + type: bind, source: /a, target: /a
  volumes[].image: { subpath: a } + type: volume, source: v, target: /a`;

/** `docker compose up --detach` on Linux runs the same service without them. */
const withoutEffect = `attach: false
  cpu_count: 2
  cpu_percent: 50
  credential_spec: { file: a }
  deploy.endpoint_mode: dnsrr
  deploy.restart_policy.window: 9s
  deploy.rollback_config: { parallelism: 2 }
  deploy.update_config: { parallelism: 2 }
  develop: { watch: [] }
  isolation: default
  networks.n.gw_priority: 1 + aliases: [a]
  networks.n.priority: 1 + aliases: [a]
  ports[].app_protocol: http + target: 80
  ports[].name: a + target: 80
  volumes[].consistency: cached + type: volume, source: v, target: /a
  volumes[].volume: { labels: [a=b] } + type: volume, source: v, target: /a`;

const declarations = "networks: { n: }\nvolumes: { v: }\nsecrets: { s: { file: a.env } }\nconfigs: { c: { file: a.env } }";

function convert(keys: string, rest = ""): ReturnType<typeof converted> {
  const text = `services:\n  web: { image: app, ${keys} }\n  db: { image: db, user: db, volumes: [/data] }\n${declarations}\n${rest}`;
  return converted(text, { network: {}, files: { "a.env": "A=1" } });
}

/** Converts the service with the key of a line, and without it. */
function withAndWithout(line: string): ReturnType<typeof converted>[] {
  const [, path = "", value = "", others] = /^\s*(\S+): (.*?)(?: \+ (.*))?$/.exec(line) ?? [];
  const keys = path.split(".");
  const pair = (key: string, inner: string): string =>
    key.endsWith("[]") ? `${key.slice(0, -2)}: [${inner}]` : `${key}: ${inner}`;
  const below = (pairs: string): string => keys.slice(0, -1).reduceRight((inner, key) => pair(key, `{ ${inner} }`), pairs);
  return [convert(below(`${pair(keys.at(-1)!, value)}, ${others ?? ""}`)), convert(others ? below(others) : "")];
}

test.each(applied.split("\n"))("%s changes the definition", (line) => {
  const [given, without] = withAndWithout(line);
  expect(given?.problems.filter((problem) => /error|ignored/.test(problem))).toEqual([]);
  expect(without?.project).toBeDefined();
  expect(given?.project?.group).not.toEqual(without?.project?.group);
});

test.each(refused.split("\n"))("%s is refused, with the fix", (line) => {
  const [given] = withAndWithout(line);
  expect(given?.project).toBeUndefined();
  expect(given?.problems.filter((problem) => problem.includes("error"))).toEqual([expect.stringMatching(/line 2: .*remove /i)]);
});

test.each(withoutEffect.split("\n"))("%s has no effect", (line) => {
  const [given, without] = withAndWithout(line);
  expect(given?.problems).toEqual(without?.problems);
  expect(given?.project?.group).toEqual(without?.project?.group ?? "a group");
});

function appOf(keys: string, rest = "", name = "web"): Readonly<Record<string, unknown>> | undefined {
  return convert(keys, rest).project?.group.apps.find(({ id }) => id === `/shop/${name}`);
}

test.each([
  ["node.hostname == w1", [["hostname", "IS", "w1"]]],
  ["node.labels.rack!=r1.a", [["rack", "UNLIKE", "r1\\.a"]]],
  ["engine.labels.os==a (b)", [["os", "LIKE", "a \\(b\\)"]]],
  ["disktype=ssd", [["disktype", "IS", "ssd"]]],
  ["node.platform.os == linux", undefined],
])("the constraint %s becomes %j", (text, constraints) => {
  expect(appOf(`deploy: { placement: { constraints: ["${text}"] } }`)?.["constraints"]).toEqual(constraints);
});

test("a service on the host network keeps its placement", () => {
  const placement = "{ constraints: [a==b], max_replicas_per_node: 2, preferences: [spread: node.labels.rack] }";
  expect(appOf(`network_mode: host, deploy: { placement: ${placement} }`)).toMatchObject({
    constraints: [
      ["a", "IS", "b"],
      ["hostname", "MAX_PER", "2"],
      ["hostname", "UNIQUE"],
    ],
    spread: ["rack", "hostname"],
  });
});

test("the capabilities of a GPU select the parts of the driver", () => {
  expect(appOf("gpus: [{ count: 1, capabilities: [video, gpu, nvidia-compute] }]")).toMatchObject({
    gpus: 1,
    env: { NVIDIA_DRIVER_CAPABILITIES: "compute,video" },
  });
});

test.each(["077", '"0077"', "0o77", "63"])("umask: %s is 0077", (mask) => {
  expect(appOf(`umask: ${mask}`)).toMatchObject({ container: { docker: { parameters: [{ key: "umask", value: "0077" }] } } });
});

test("only a path of the machine gets a private label or propagation", () => {
  expect(appOf('volumes: ["/a:/a:ro,Z,rslave", "v:/v:Z,rslave", "/b:/b:rprivate"]')?.["container"]).toMatchObject({
    volumes: [{ bindOptions: ["Z", "rslave"] }, { bindOptions: ["z"] }, expect.not.objectContaining({ bindOptions: [] })],
  });
});

describe("pre_start", () => {
  const keys = `command: serve, ports: [80:80], depends_on: [db], scale: 2, environment: { A: 1, B: 2 }, volumes: [v:/a:ro, /cache],
    networks: { n: { aliases: [shop] } }, healthcheck: { test: run }, x-mesolite: { constraints: [[a, IS, b]], drainSeconds: 1 },
    pre_start: [{ command: migrate, environment: [B=3] }, { image: tools, user: root, volumes: [v:/a], environment: !reset }]`;

  test("runs its steps in order, after the dependencies and before the service", () => {
    expect(["web-pre-start-1", "web-pre-start-2", "web"].map((name) => appOf(keys, "", name))).toMatchObject([
      { lifecycle: "once", dependencies: ["/shop/db"] },
      { lifecycle: "once", dependencies: ["/shop/db", "/shop/web-pre-start-1"] },
      { instances: 2, args: ["serve"], dependencies: ["/shop/db", "/shop/web-pre-start-1", "/shop/web-pre-start-2"] },
    ]);
  });

  test("a step has the container of its service, but not its command, traffic or checks", () => {
    const [first, second] = [1, 2].map((step) => appOf(keys, "", `web-pre-start-${step}`));
    expect(first).toMatchObject({
      args: ["migrate"],
      env: { A: "1", B: "3" },
      constraints: [["a", "IS", "b"]],
      networks: [{ name: "/shop/n" }],
      container: { docker: { image: "app" }, portMappings: [], volumes: [{ named: { name: "v" }, mode: "RO" }] },
    });
    expect(second).toMatchObject({ container: { docker: { image: "tools" }, volumes: [{ mode: "RW" }] } });
    for (const key of ["args", "env", "expose", "healthChecks", "instances", "drainSeconds"])
      expect(second).not.toHaveProperty(key);
    expect(JSON.stringify(first?.["networks"])).not.toMatch(/[",]shop[",]/);
  });

  test.each([
    ["volumes: [/data], pre_start: [command: a]", "mount a named volume instead"],
    ["pre_start: [ports: [80]]", "a step cannot have this key"],
    ["pre_start: [comand: a]", "pre_start.comand: not a key"],
  ])("%s is refused", (text, message) => {
    expect(convert(text).problems).toEqual([expect.stringContaining(message)]);
  });
});

describe("jobs", () => {
  const job = (keys: string): string => `jobs:\n  dump: { image: app, ${keys} }`;

  test.each([
    ["schedule: [0 3 * * *]", { cron: "0 3 * * *", timezone: "UTC", startingDeadlineSeconds: 31_536_000 }],
    ["manual: true", undefined],
    [
      "manual: false, schedule: [{ cron: 0 3 * * *, timezone: Asia/Tokyo, missed_fires: skip }]",
      { cron: "0 3 * * *", timezone: "Asia/Tokyo", manualRuns: false },
    ],
    ["schedule: [0 3 * * *, cron: 0 1 * * 0]", expect.objectContaining({ cron: "0 3 * * *", additionalCrons: ["0 1 * * 0"] })],
  ])("the triggers %s become a schedule", (triggers, schedule) => {
    const app = appOf("", job(`triggers: { ${triggers} }`), "dump");
    expect([app?.["instances"], app?.["schedule"]]).toEqual([0, schedule]);
  });

  test("a job can be extended and overridden", () => {
    const text = `${job("command: a, environment: [A=1], triggers: { manual: true }")}\n  more: { extends: dump }`;
    const { project } = converted(text, { override: "jobs: { more: { environment: { B: 2 } } }" });
    expect(project?.group.apps[1]).toMatchObject({ id: "/shop/more", args: ["a"], env: { A: "1", B: "2" } });
  });

  test.each([
    ["", job(""), '"triggers" is missing'],
    ["", job("restart: always, triggers: {}"), "a job cannot have this key"],
    ["", job("triggers: { schedule: [{ cron: a, concurrency: queue }] }"), '"queue" is not supported; use forbid'],
    ["", job("triggers: { schedule: [a, { cron: b, timezone: Asia/Tokyo }] }"), 'need the same "timezone"'],
    ["depends_on: [dump]", job("triggers: {}"), '"dump" is a job'],
    ["", "jobs: { web: { image: a, triggers: {} } }", "which a service has"],
  ])("%j with %j is refused", (keys, rest, message) => {
    expect(convert(keys, rest).problems).toEqual([expect.stringContaining(message)]);
  });
});
