import { noNewPrivilegesLabel } from "@mesolite/base";
import type { ContainerInfo, TaskInfo } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { commandTask, config, framework, scalar } from "../../test/world.ts";
import { commandExecutorInfo } from "./command-executor-info.ts";
import { containerSpec, type SpecContext } from "./container-spec.ts";

const context: SpecContext = {
  kind: "command",
  taskId: "t",
  config,
  agentId: "m-S0",
  agentPid: "slave(1)@10.0.0.2:5051",
  framework: { ...framework, checkpoint: true },
  frameworkId: "f-1",
  executorId: "t",
  containerId: "c-1",
  sandboxDir: "/sandbox",
  kept: [],
};

function specOf(task: TaskInfo, more: Partial<SpecContext> = {}) {
  const spec = containerSpec(task, { ...context, ...more });
  if (!spec.ok) throw new Error(spec.error);
  return spec.value;
}

function errorOf(task: TaskInfo, more: Partial<SpecContext> = {}): string {
  const spec = containerSpec(task, { ...context, ...more });
  return spec.ok ? "" : spec.error;
}

function docker(fields = {}, info = {}): TaskInfo {
  return commandTask("t", {
    container: { type: "DOCKER", docker: { image: "nginx", ...fields }, ...info },
    resources: [scalar("cpus", 0.1), { name: "ports", type: "RANGES", ranges: { range: [{ begin: 31_000, end: 31_001 }] } }],
  });
}

it("a label turns on no-new-privileges for images of both container types", () => {
  const labels = { labels: [{ key: noNewPrivilegesLabel, value: "true" }] };
  const ofMesos = commandTask("t", { container: { type: "MESOS", mesos: { image: { type: "DOCKER", docker: { name: "a" } } } } });
  for (const task of [docker(), ofMesos]) {
    expect(specOf(task).docker?.parameters).toEqual([]);
    expect(specOf({ ...task, labels }).docker?.parameters).toEqual([{ key: "security-opt", value: "no-new-privileges" }]);
  }
});

it("a label restricts only the task's own ports", () => {
  const labels = { labels: [{ key: "MESOLITE_RESTRICTED_PORTS", value: "22/tcp 31001/udp 31001/udp 31000/sctp x" }] };
  expect(specOf({ ...docker(), labels }).restrictedPorts).toEqual([{ hostPort: 31_001, protocol: "udp" }]);
});

describe("the container of a command task", () => {
  it("gets the executor and task variables, and the task's own take precedence", () => {
    const environment = {
      variables: [
        { name: "MESOS_SANDBOX", value: "mine" },
        { name: "A", value: "1" },
      ],
    };
    const executorEnvironment = { A: "0", B: "2" };
    const spec = specOf(commandTask("t", {}, { value: "env", environment }), { config: { ...config, executorEnvironment } });
    expect(spec.environment).toEqual({
      PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
      LIBPROCESS_IP: "10.0.0.2",
      LIBPROCESS_PORT: "0",
      MESOS_FRAMEWORK_ID: "f-1",
      MESOS_EXECUTOR_ID: "t",
      MESOS_DIRECTORY: "/sandbox",
      MESOS_SANDBOX: "mine",
      MESOS_SLAVE_ID: "m-S0",
      MESOS_SLAVE_PID: "slave(1)@10.0.0.2:5051",
      MESOS_AGENT_ENDPOINT: "10.0.0.2:5051",
      MESOS_CHECKPOINT: "1",
      MESOS_HTTP_COMMAND_EXECUTOR: "0",
      MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD: "5secs",
      MESOS_RECOVERY_TIMEOUT: "15mins",
      MESOS_SUBSCRIPTION_BACKOFF_MAX: "2secs",
      MESOS_ALLOCATION_ROLE: "*",
      A: "1",
      B: "2",
    });
  });

  it("tells only executors that the agent requires TLS", () => {
    const sslVariable = (kind: SpecContext["kind"]) =>
      specOf(commandTask("t"), { kind, config: { ...config, wantsTls: true } }).environment["LIBPROCESS_SSL_ENABLED"];
    expect([sslVariable("executor"), sslVariable("command"), sslVariable("grouped")]).toEqual(["true", undefined, undefined]);
  });

  it("runs a shell command, or a program with arguments", () => {
    expect(specOf(commandTask("t", {}, { value: "echo hi" })).command).toEqual({ kind: "shell", value: "echo hi" });
    expect(specOf(commandTask("t", {}, { shell: false, value: "/bin/echo", arguments: ["echo", "hi"] })).command).toEqual({
      kind: "exec",
      file: "/bin/echo",
      argv: ["echo", "hi"],
    });
    expect(errorOf(commandTask("t", {}, {}))).toContain("no value");
  });

  it("has the task's CPUs, and its memory plus the executor overhead", () => {
    const limits = { cpus: { value: 2 }, mem: { value: Number.POSITIVE_INFINITY } };
    expect(specOf(commandTask("t", { limits }))).toMatchObject({
      cpus: 0.5,
      memMiB: 96,
      cpuLimit: 2,
      memLimitMiB: Number.POSITIVE_INFINITY,
    });
  });

  it("runs as the task's user or else the framework's, if user switching is enabled", () => {
    expect(specOf(commandTask("t")).user).toBe("nobody");
    expect(specOf(commandTask("t", {}, { value: "id", user: "www" })).user).toBe("www");
    expect(specOf(commandTask("t", {}, { value: "id", user: "" })).user).toBe("nobody");
    expect(specOf(commandTask("t"), { config: { ...config, switchUser: false } }).user).toBeUndefined();
  });

  it("resolves relative URIs against --frameworks_home", () => {
    const uris = [{ value: " http://h/a.tgz\r" }, { value: "b:1", extract: false, executable: true }];
    expect(specOf(commandTask("t", {}, { value: "x", uris }), { config: { ...config, frameworksHome: "/home" } }).uris).toEqual([
      { value: "http://h/a.tgz", executable: false, extract: true, cache: false },
      { value: "/home/b:1", executable: true, extract: false, cache: false },
    ]);
  });

  it("reports which containerizer is missing", () => {
    expect(errorOf(docker(), { config: { ...config, containerizers: ["mesos"] } })).toContain("--containerizers is 'mesos'");
    expect(errorOf(commandTask("t"), { config: { ...config, containerizers: ["docker"] } })).toContain("'mesos' is required");
  });
});

describe("the container of a Docker task", () => {
  it("has the image's settings and only a few agent variables", () => {
    const task = docker({
      network: "BRIDGE",
      port_mappings: [{ host_port: 31_000, container_port: 80 }],
      parameters: [{ key: "ulimit", value: "nofile=9" }],
    });
    const spec = specOf({ ...task, command: { shell: false, arguments: ["-g", "daemon off;"] } });
    expect(spec.docker).toMatchObject({
      image: "nginx",
      network: "BRIDGE",
      portMappings: [{ hostPort: 31_000, containerPort: 80, protocol: "tcp" }],
      parameters: [{ key: "ulimit", value: "nofile=9" }],
      privileged: false,
      forcePullImage: false,
    });
    expect(spec.command).toEqual({ kind: "image", args: ["-g", "daemon off;"] });
    expect(spec.environment).toEqual({
      MESOS_SANDBOX: "/mnt/mesos/sandbox",
      MESOS_CONTAINER_NAME: "mesos-c-1",
      MESOS_ALLOCATION_ROLE: "*",
    });
  });

  it.each([
    [docker({ port_mappings: [{ host_port: 31_000, container_port: 80 }] }), "not HOST"],
    [docker({ network: "BRIDGE", port_mappings: [{ host_port: 8080, container_port: 80 }] }), "8080"],
    [docker({ network: "BRIDGE", port_mappings: [{ host_port: 31_000, container_port: 80, protocol: "sctp" }] }), "tcp or udp"],
    [docker({ network: "USER" }), "network_infos"],
    [docker({}, { hostname: "h" }), "hostname"],
    [docker({}, { volumes: [{ mode: "RW", container_path: "data", host_path: "here" }] }), "cannot both be relative"],
    [docker({}, { volumes: [{ mode: "RW", container_path: "/data", host_path: "../../etc" }] }), "'..'"],
    [docker({}, { volumes: [{ mode: "RW", container_path: "/data" }] }), "no host path"],
  ])("is rejected with a reason", (task, message) => {
    expect(errorOf(task)).toContain(message);
  });

  it("is rejected if a requested setting cannot be applied", () => {
    const capabilities = { capabilities: ["NET_ADMIN"] } as const;
    const cases: readonly (readonly [Partial<ContainerInfo>, string, string])[] = [
      [{ rlimit_info: { rlimits: [{ type: "RLMT_NOFILE", soft: 9 }] } }, "RLMT_NOFILE", "RLMT_NOFILE"],
      [{ rlimit_info: { rlimits: [{ soft: 9, hard: 9 }] } }, "unknown limit type", "unknown limit type"],
      [
        { linux_info: { effective_capabilities: capabilities, bounding_capabilities: {} } },
        "not in its bounding set: net_admin",
        "not in its bounding set",
      ],
      [{ linux_info: { effective_capabilities: {}, bounding_capabilities: capabilities } }, "", "the two sets to be equal"],
      [{ linux_info: { ipc_mode: "SHARE_PARENT", shm_size: 64 } }, "set ipc_mode to PRIVATE", "set ipc_mode to PRIVATE"],
      [{ linux_info: { seccomp: { profile_name: "p" } } }, "seccomp", "security-opt"],
      [{ linux_info: { share_pid_namespace: false } }, "pid namespace", ""],
      [{ network_infos: [{ name: "mesos-bridge" }] }, "requires an image", ""],
      [{ hostname: "h" }, "hostname", ""],
      [{ volumes: [{ mode: "RO", container_path: "data", host_path: "/srv" }] }, "read-only", ""],
      [{ tty_info: {} }, "", ""],
    ];
    for (const [requested, message, dockerMessage] of cases) {
      const process = errorOf(commandTask("t", { container: { type: "MESOS", ...requested } }));
      expect([process !== "", process], JSON.stringify(requested)).toEqual([message !== "", expect.stringContaining(message)]);
      const image = errorOf(docker({ network: "BRIDGE" }, requested));
      expect([image !== "", image], JSON.stringify(requested)).toEqual([
        dockerMessage !== "",
        expect.stringContaining(dockerMessage),
      ]);
    }
    const networks = { network_infos: Array.from({ length: 33 }, (_, i) => ({ name: `n${i}` })) };
    expect(errorOf(docker({ network: "USER" }, networks))).toContain("joins 33 networks, but the limit is 32");
  });

  it("applies Linux settings, as docker run options for a Docker container", () => {
    const container = {
      linux_info: {
        effective_capabilities: { capabilities: ["NET_ADMIN", "CHOWN"] },
        ipc_mode: "PRIVATE",
        shm_size: 64,
        seccomp: { unconfined: true },
        share_pid_namespace: true,
      },
      rlimit_info: { rlimits: [{ type: "RLMT_NOFILE", soft: 9, hard: 10 }, { type: "RLMT_CORE" }] },
    } as const;
    const names = ["net_admin", "chown"];
    expect(specOf(commandTask("t", { container: { type: "MESOS", ...container } })).linux).toEqual({
      ipc: { shmMiB: 64 },
      capabilities: { effective: names, bounding: names },
      limits: [
        { name: "nofile", soft: "9", hard: "10" },
        { name: "core", soft: "unlimited", hard: "unlimited" },
      ],
    });
    const parameters = [{ key: "shm-size", value: "1g" }];
    expect(specOf(docker({ parameters }, container)).docker?.parameters.map(({ key, value }) => `${key} ${value}`)).toEqual([
      "cap-drop ALL",
      "cap-add NET_ADMIN",
      "cap-add CHOWN",
      "ulimit nofile=9:10",
      "ulimit core=-1:-1",
      "ipc private",
      "shm-size 64m",
      "security-opt seccomp=unconfined",
      "pid host",
      "shm-size 1g",
    ]);
    expect(specOf(commandTask("t", { container: { type: "MESOS" } }))).toHaveProperty("linux", undefined);
  });

  it("mounts volumes", () => {
    const volumes = [
      { mode: "RO", container_path: "/data", host_path: "/srv" },
      { mode: "RW", container_path: "/v", source: { type: "DOCKER_VOLUME", docker_volume: { driver: "d", name: "n" } } },
    ];
    expect(specOf(docker({}, { volumes })).docker?.volumes).toEqual([
      { containerPath: "/data", readOnly: true, hostPath: "/srv" },
      { containerPath: "/v", readOnly: false, driver: "d", volumeName: "n" },
    ]);
  });
});

describe("an image in a container of type MESOS", () => {
  const ported = [{ name: "mesos-bridge", port_mappings: [{ host_port: 31_000, container_port: 80 }] }];
  const task = (container: Partial<ContainerInfo> = {}, command: TaskInfo["command"] = { shell: false }): TaskInfo => {
    const mesos = { image: { type: "DOCKER", docker: { name: "nginx" }, cached: false } } as const;
    return { ...docker(), command, container: { type: "MESOS", mesos, ...container } };
  };

  it("is run by the Docker Engine in the requested network", () => {
    expect(specOf(task({ network_infos: ported }, { shell: false, user: "www" }))).toMatchObject({
      containerizer: "docker",
      command: { kind: "image", args: [] },
      docker: {
        image: "nginx",
        network: "BRIDGE",
        portMappings: [{ hostPort: 31_000, containerPort: 80 }],
        forcePullImage: true,
        user: "www",
      },
    });
    expect(specOf(task()).docker?.network).toBe("HOST");
    expect(specOf(task({ network_infos: [{ name: "blue" }] })).docker).toMatchObject({ network: "USER", userNetwork: "blue" });
  });

  it("replaces the image's command with the task's, unlike type DOCKER", () => {
    const command = { shell: false, value: "/bin/ls", arguments: ["ls", "-l"] };
    expect(specOf(task({}, command)).command).toEqual({ kind: "exec", file: "/bin/ls", argv: ["ls", "-l"] });
  });

  it("mounts the group's persistent volume from its host path instead of through the group's sandbox", () => {
    const data = { hostPath: "/kept", containerPath: "db", readOnly: false, isPersistent: true };
    const source = { type: "SANDBOX_PATH", sandbox_path: { type: "PARENT", path: "db/files" } } as const;
    const spec = specOf(task({ volumes: [{ mode: "RW", container_path: "/data", source }] }), {
      kind: "grouped",
      parentId: "p",
      sandboxDir: "/group/containers/c-1",
      around: { ...specOf(task()), volumes: [data] },
    });
    expect(spec.docker?.volumes).toEqual([
      { containerPath: "/data", readOnly: false, hostPath: "/kept/files", persistentRoot: "/kept" },
    ]);
  });

  it("is rejected with an explanation on an agent without a Docker Engine", () => {
    const problem = errorOf(task(), { config: { ...config, containerizers: ["mesos"] } });
    expect(problem).toContain("Images require a Docker Engine on the agent and --containerizers=docker,mesos");
  });
});

describe("the name of a command task's executor", () => {
  it.each([
    [{ value: "sleep 1000" }, "sh -c 'sleep 1000'"],
    [{ value: "0123456789abcdef" }, "sh -c '0123456789ab...'"],
    [{ shell: false, value: "/bin/ls", arguments: ["ls"] }, "[/bin/ls, ls]"],
    [{ shell: false }, "NO EXECUTABLE"],
    [{}, "NO COMMAND"],
  ])("%j", (command, shown) => {
    expect(commandExecutorInfo(commandTask("t", {}, command), "f-1", "/l").name).toBe(
      `Command Executor (Task: t) (Command: ${shown})`,
    );
  });
});

describe("a persistent volume", () => {
  const volume = (container_path: string, mode: "RW" | "RO" = "RW") => ({
    ...scalar("disk", 64),
    reservations: [{ type: "DYNAMIC" as const, role: "eng/web" }],
    disk: { persistence: { id: "data" }, volume: { mode, container_path } },
  });
  const task = (...volumes: ReturnType<typeof volume>[]) => commandTask("t", { resources: [scalar("cpus", 0.1), ...volumes] });
  const kept = [volume("elsewhere")];

  it("is linked into the sandbox at the requested path, which can differ between launches", () => {
    const [one, ...others] = specOf(task(volume("db/files")), { kept }).volumes;
    const hostPath = "/var/lib/agent/volumes/roles/eng web/data";
    expect(one).toEqual({ hostPath, containerPath: "db/files", readOnly: false, isPersistent: true, sizeMiB: 64 });
    expect(others).toEqual([]);
  });

  it("fails the launch if it does not exist or belongs to another role", () => {
    expect(errorOf(task(volume("db")))).toContain("Persistent volume data: the volume does not exist on this agent");
    const others = [{ ...volume("db"), reservations: [{ type: "DYNAMIC" as const, role: "eng" }] }];
    expect(errorOf(task(volume("db")), { kept: others })).toContain(
      "Persistent volume data: the volume does not exist on this agent",
    );
  });

  it.each(["/etc", "../x", "a/../../x", ""])("rejects the container path '%s', which is not inside the sandbox", (path) => {
    expect(errorOf(task(volume(path)), { kept })).toContain("must be inside the sandbox");
  });

  it("is read-only if the task requests that", () => {
    expect(specOf(task(volume("db", "RO")), { kept }).volumes).toMatchObject([{ containerPath: "db", readOnly: true }]);
  });
});

describe("a volume from the parent container's sandbox", () => {
  const shared = (path: string) =>
    commandTask("t", {
      container: {
        type: "MESOS",
        volumes: [
          { mode: "RW", container_path: "data", source: { type: "SANDBOX_PATH", sandbox_path: { type: "PARENT", path } } },
        ],
      },
    });
  const member = { kind: "grouped", parentId: "p", sandboxDir: "/group/containers/c-1" } as const;

  it("is a directory in the group's sandbox", () => {
    expect(specOf(shared("d/e"), member).volumes).toEqual([
      { containerPath: "data", readOnly: false, hostPath: "/group/d/e", isShared: true },
    ]);
  });

  it.each(["", "/etc", "../other", "a/../../b"])("rejects the path '%s', which is not inside that sandbox", (path) => {
    expect(errorOf(shared(path), member)).toContain("must be inside the task group's sandbox");
  });

  it("requires a parent container", () => {
    expect(errorOf(shared("d"))).toContain("only the tasks of a task group have a parent container");
  });
});

describe("the user of a container of type DOCKER", () => {
  const container = { type: "DOCKER", docker: { image: "nginx" } } as const;

  it.each([
    ["www", "www"],
    ["1001:1001", "1001:1001"],
    [undefined, undefined], // The framework's user is ignored.
    ["root", undefined],
  ])("is %s in the command, and %s for the engine", (user, expected) => {
    expect(specOf(commandTask("t", { container }, { shell: false, user })).docker).toMatchObject({
      image: "nginx",
      user: expected,
    });
  });
});
