import type { Definition } from "./definition.ts";

const resources = { cpus: 0.1, mem: 32 };
const run = (shell: string) => ({ exec: { command: { shell } }, resources });
const isolated = { enableFeatures: ["pod_isolation"] };

/** Pod definitions. */
export const pods: readonly Definition[] = [
  {
    about: "a program and its helper",
    json: {
      id: "/pair",
      containers: [
        { name: "main", ...run("serve") },
        { name: "helper", ...run("collect") },
      ],
    },
    runs: 2,
    task: { name: "main", command: { shell: true, value: "serve" } },
  },
  {
    about: "three instances",
    json: { id: "/three", scaling: { kind: "fixed", instances: 3 }, containers: [{ name: "main", ...run("serve") }] },
    runs: 3,
  },
  {
    about: "arguments, a user, variables of the pod and of the container, and labels",
    json: {
      id: "/told",
      user: "nobody",
      environment: { PLACE: "pod", WHO: "pod" },
      labels: { team: "a" },
      containers: [
        {
          name: "main",
          resources,
          exec: { command: { argv: ["/bin/echo", "x"] } },
          environment: { WHO: "container" },
          labels: { part: "b" },
        },
      ],
    },
    task: {
      command: {
        value: "/bin/echo",
        arguments: ["/bin/echo", "x"],
        user: "nobody",
        environment: { PLACE: "pod", WHO: "container", MARATHON_APP_LABEL_TEAM: "a" },
      },
      labels: { part: "b" },
    },
  },
  {
    about: "an endpoint with a health check, and a kill grace period",
    json: {
      id: "/asked",
      containers: [
        {
          name: "web",
          ...run("serve $ENDPOINT_HTTP"),
          endpoints: [{ name: "http", hostPort: 31_060, protocol: ["tcp"], labels: { VIP_0: "/asked:80" } }],
          healthCheck: { http: { endpoint: "http", path: "/alive" }, intervalSeconds: 4, maxConsecutiveFailures: 2 },
          lifecycle: { killGracePeriodSeconds: 7.5 },
        },
      ],
    },
    task: {
      health_check: { type: "HTTP", http: { port: 31_060, path: "/alive" }, interval_seconds: 4, consecutive_failures: 2 },
      kill_policy: { grace_period: { nanoseconds: 7.5e9 } },
      discovery: { ports: { ports: [{ number: 31_060, name: "http", labels: { VIP_0: "/asked:80" } }] } },
    },
  },
  {
    about: "a TCP health check and a command check",
    json: {
      id: "/checked",
      containers: [
        {
          name: "one",
          ...run("serve"),
          endpoints: [{ name: "rpc", hostPort: 0 }],
          healthCheck: { tcp: { endpoint: "rpc" } },
          check: { exec: { command: { shell: "du -s ." } }, intervalSeconds: 20 },
        },
      ],
    },
    task: { health_check: { type: "TCP" }, check: { type: "COMMAND", interval_seconds: 20 } },
  },
  {
    about: "a shared volume and a host volume",
    json: {
      id: "/sharing",
      volumes: [{ name: "scratch" }, { name: "logs", host: "/var/log/sharing" }],
      containers: [
        {
          name: "writer",
          ...run("write"),
          volumeMounts: [
            { name: "scratch", mountPath: "out" },
            { name: "logs", mountPath: "logs" },
          ],
        },
        { name: "reader", ...run("read"), volumeMounts: [{ name: "scratch", mountPath: "in" }] },
      ],
    },
    runs: 2,
    task: {
      container: {
        volumes: [
          { container_path: "out", source: { sandbox_path: { type: "PARENT", path: "scratch" } } },
          { host_path: "/var/log/sharing" },
        ],
      },
    },
  },
  {
    about: "a persistent volume",
    json: {
      id: "/store",
      volumes: [{ name: "data", persistent: { size: 30 } }],
      containers: [{ name: "main", ...run("store"), volumeMounts: [{ name: "data", mountPath: "data" }] }],
    },
  },
  {
    about: "secrets in a variable and as a file",
    json: {
      id: "/trusted",
      secrets: { pw: { source: "shop/db" }, key: { source: "shop/key" } },
      volumes: [{ name: "key", secret: "key" }],
      containers: [
        {
          name: "main",
          ...run("serve"),
          environment: { PASSWORD: { secret: "pw" } },
          volumeMounts: [{ name: "key", mountPath: "key.pem" }],
        },
      ],
    },
    task: {
      command: { environment: { PASSWORD: "sesame" } },
      container: { volumes: [{ container_path: "key.pem", source: { type: "SECRET" } }] },
    },
  },
  {
    about: "artifacts, limits and executor resources",
    json: {
      id: "/laden",
      executorResources: { cpus: 0.2, mem: 64, disk: 20 },
      containers: [
        {
          name: "main",
          ...run("./tool"),
          artifacts: [{ uri: "http://files.example/tool", executable: true, destPath: "tool" }],
          resourceLimits: { cpus: 1, mem: "unlimited" },
          tty: true,
        },
      ],
    },
    task: {
      command: { uris: [{ value: "http://files.example/tool", executable: true, output_file: "tool" }] },
      limits: { cpus: { value: 1 }, mem: { value: Infinity } },
      container: { tty_info: {} },
    },
  },
  {
    about: "constraints with custom backoff, upgrade and kill settings",
    json: {
      id: "/spread",
      scaling: { kind: "fixed", instances: 2 },
      scheduling: {
        placement: {
          constraints: [
            { fieldName: "hostname", operator: "UNIQUE" },
            { fieldName: "rack", operator: "IS", value: "r1" },
          ],
          acceptedResourceRoles: ["*"],
        },
        backoff: { backoff: 2, backoffFactor: 1.5, maxLaunchDelay: 60 },
        upgrade: { minimumHealthCapacity: 0.5, maximumOverCapacity: 0 },
        killSelection: "OLDEST_FIRST",
        unreachableStrategy: { inactiveAfterSeconds: 10, expungeAfterSeconds: 20 },
      },
      containers: [{ name: "main", ...run("serve") }],
    },
    runs: 2,
    hosts: ["host-0", "host-1"],
  },
  {
    about: "an image, with its entry point",
    json: {
      id: "/imaged",
      containers: [
        {
          name: "main",
          resources,
          image: { kind: "DOCKER", id: "web:3", forcePull: true },
          exec: { command: { argv: ["--fast"] }, overrideEntrypoint: false },
        },
      ],
    },
    task: {
      container: { mesos: { image: { docker: { name: "web:3" }, cached: false } } },
      command: { shell: false, arguments: ["--fast"] },
    },
  },
  {
    about: "a container network",
    json: {
      id: "/apart",
      networks: [{ mode: "container", name: "inner" }],
      containers: [{ name: "main", ...run("serve"), endpoints: [{ name: "rpc", containerPort: 7000, hostPort: 0 }] }],
    },
    flags: isolated,
    task: { command: { environment: { EP_CONTAINER_RPC: "7000" } } },
  },
  { about: "no containers", json: { id: "/pod", containers: [] }, refused: ["/containers", "error.minLength"] },
  {
    about: "two containers with the same name",
    json: {
      id: "/pod",
      containers: [
        { name: "a", ...run("x") },
        { name: "a", ...run("y") },
      ],
    },
    refused: ["/containers", "two containers have the same name"],
  },
  {
    about: "a container without resources",
    json: { id: "/pod", containers: [{ name: "a" }] },
    refused: ["/containers(0)/resources", /'resources' is undefined/],
  },
  {
    about: "a mount of an undefined volume",
    json: { id: "/pod", containers: [{ name: "a", ...run("x"), volumeMounts: [{ name: "gone", mountPath: "gone" }] }] },
    refused: ["/containers(0)/volumeMounts(0)/name", /no volume named gone/],
  },
];
