import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { type ContainerResources, type ContainerSpec, dockerContainerName, type DockerSpec } from "@mesolite/base";
import { nginx, nginxContainer } from "../../test/nginx.ts";
import { updateLimits } from "../isolators/isolator.ts";
import { chooseIsolators, type IsolatorOptions } from "../isolators/table.ts";
import { emptyPlan, type Limits } from "../launch-plan.ts";
import { applyPlan, updateBody } from "./apply-plan.ts";
import { parseContainerName } from "./container-name.ts";
import { createBody, limitEngineLog } from "./create-body.ts";
import { parseImageName } from "./image-name.ts";
import { registryAuth } from "./registry-auth.ts";
import { applyRunOptions, type ContainerBody } from "./run-options.ts";

const settings = { sandboxDirectory: "/mnt/mesos/sandbox", ownerTag: "tag" };
const spec: ContainerSpec = { ...nginxContainer, environment: { A: "1" } };
const { containerId } = spec;

const isolators = chooseIsolators(undefined, { containerizer: "docker", enableCfs: false } as IsolatorOptions);

function limitsOf(resources: ContainerResources): Limits {
  return updateLimits(isolators, containerId, resources);
}

function bodyOf(more: Partial<ContainerSpec> = {}, dockerMore: Partial<DockerSpec> = {}, limits: Limits = {}): ContainerBody {
  const body = createBody({ ...spec, ...more }, { ...nginx, ...dockerMore }, settings);
  if (!body.ok) throw new Error(body.error);
  applyPlan(body.value, { ...emptyPlan, limits: { ...limitsOf({ ...spec, ...more }), ...limits } });
  return body.value;
}

describe("createBody", () => {
  test("gives the engine the grace period for its own shutdown", () => {
    expect(bodyOf({}, { stopTimeoutSeconds: 120 })).toMatchObject({ StopTimeout: 120 });
  });

  test("builds the request for the tutorial's nginx", () => {
    expect(bodyOf()).toEqual({
      Image: "nginx:latest",
      Env: ["A=1"],
      Labels: { "mesolite.owner": "tag", "mesolite.container_id": containerId },
      ExposedPorts: {},
      Volumes: {},
      HostConfig: {
        NetworkMode: "host",
        Privileged: false,
        Binds: ["/s:/mnt/mesos/sandbox"],
        PortBindings: {},
        CpuShares: 102,
        Memory: 32 * 2 ** 20,
      },
    });
  });

  test("applies the agent's process limit unless a parameter overrides it", () => {
    const limited = (parameters: DockerSpec["parameters"]) => bodyOf({}, { parameters }, { pids: 30 }).HostConfig;
    expect(limited([])).toMatchObject({ PidsLimit: 30 });
    expect(limited([{ key: "pids-limit", value: "9" }])).toMatchObject({ PidsLimit: 9 });
  });

  test.each([
    [
      { kind: "shell", value: "echo $A" },
      { Entrypoint: ["/bin/sh"], Cmd: ["-c", "echo $A"] },
    ],
    [
      { kind: "exec", file: "/x", argv: ["x", "1"] },
      { Entrypoint: ["/x"], Cmd: ["1"] },
    ],
    [{ kind: "image", args: ["-v"] }, { Cmd: ["-v"] }],
  ] as const)("command %j", (command, fields) => {
    const { Entrypoint, Cmd } = bodyOf({ command });
    expect({ ...(Entrypoint && { Entrypoint }), ...(Cmd && { Cmd }) }).toEqual(fields);
  });

  test("resolves a sandbox path under a persistent volume's mount point into the volume", () => {
    const data = { hostPath: "/volumes/data", containerPath: "data", readOnly: false, isPersistent: true };
    const volumes = ["data", "data/sub", "./data/", "data2"].map((hostPath, i) => ({
      hostPath,
      containerPath: `/var/lib/db${i}`,
      readOnly: false,
    }));
    expect(bodyOf({ volumes: [data] }, { volumes }).HostConfig.Binds.filter((bind) => bind.includes("/db"))).toEqual([
      "/volumes/data:/var/lib/db0:rw",
      "/volumes/data/sub:/var/lib/db1:rw",
      "/volumes/data:/var/lib/db2:rw",
      "/s/data2:/var/lib/db3:rw",
    ]);
  });

  test("passes driver options for a volume that the driver creates", () => {
    const volume = { volumeName: "vol", driver: "nfs", driverOptions: { size: "5" }, containerPath: "in", readOnly: true };
    const { Binds, Mounts } = bodyOf({}, { volumes: [volume, { ...volume, driver: undefined }] }).HostConfig;
    const made = { Type: "volume", Source: "vol", Target: "/mnt/mesos/sandbox/in", ReadOnly: true };
    expect(Mounts).toEqual(
      ["nfs", "local"].map((Name) => ({ ...made, VolumeOptions: { DriverConfig: { Name, Options: { size: "5" } } } })),
    );
    expect(Binds).toEqual(["/s:/mnt/mesos/sandbox"]);
  });

  test("ports, volumes and limits", () => {
    const volumes = [
      { hostPath: "/h", containerPath: "/c", readOnly: true },
      { hostPath: "data", containerPath: "/d", readOnly: false },
      { containerPath: "/v", readOnly: false },
      { volumeName: "vol", driver: "rexray", containerPath: "/e", readOnly: false },
      { hostPath: "/h", containerPath: "in/it", readOnly: false },
    ];
    const body = bodyOf(
      { memLimitMiB: 64, cpuLimit: 1 },
      { network: "BRIDGE", portMappings: [{ hostPort: 31000, containerPort: 80, protocol: "tcp" }], volumes },
    );
    expect(body.HostConfig).toMatchObject({
      Binds: ["/s:/mnt/mesos/sandbox", "/h:/c:ro", "/s/data:/d:rw", "vol:/e:rw", "/h:/mnt/mesos/sandbox/in/it:rw"],
      VolumeDriver: "rexray",
      PortBindings: { "80/tcp": [{ HostPort: "31000" }] },
      Memory: 64 * 2 ** 20,
      MemoryReservation: 32 * 2 ** 20,
      CpuQuota: 100_000,
    });
    expect([body.ExposedPorts, body.Volumes]).toEqual([{ "80/tcp": {} }, { "/v": {} }]);
  });

  test("uses Mounts for host paths with a colon, as in some task ids, because Binds is colon-separated", () => {
    const body = bodyOf(
      { sandboxDir: "/s/ct:1:0:job" },
      {
        volumes: [
          { hostPath: "/h:1", containerPath: "/c", readOnly: true },
          { hostPath: "data", containerPath: "/d", readOnly: false },
          { hostPath: "/plain", containerPath: "/p", readOnly: false },
        ],
      },
    );
    const bind = (Source: string, Target: string, ReadOnly: boolean) => ({
      Type: "bind",
      Source,
      Target,
      ReadOnly,
    });
    expect(body.HostConfig).toMatchObject({
      Binds: ["/plain:/p:rw"],
      Mounts: [
        bind("/s/ct:1:0:job", "/mnt/mesos/sandbox", false),
        bind("/h:1", "/c", true),
        bind("/s/ct:1:0:job/data", "/d", false),
      ],
    });
  });
});

describe("docker run options", () => {
  const apply = (...parameters: readonly (readonly [string, string])[]) => {
    const body = bodyOf();
    const applied = applyRunOptions(
      body,
      parameters.map(([key, value]) => ({ key, value })),
    );
    return applied.ok ? body : applied.error;
  };

  test.each([
    [["ulimit", "nofile=10"], { HostConfig: { Ulimits: [{ Name: "nofile", Soft: 10, Hard: 10 }] } }],
    [["memory", "64m"], { HostConfig: { Memory: 64 * 2 ** 20 } }],
    [["m", "1G"], { HostConfig: { Memory: 2 ** 30 } }],
    [["cpus", "0.5"], { HostConfig: { NanoCpus: 5e8 } }],
    [["net", "none"], { HostConfig: { NetworkMode: "none" } }],
    [
      ["device", "/dev/fuse"],
      { HostConfig: { Devices: [{ PathOnHost: "/dev/fuse", PathInContainer: "/dev/fuse", CgroupPermissions: "rwm" }] } },
    ],
    [
      ["device", "/dev/fuse:rw"],
      { HostConfig: { Devices: [{ PathOnHost: "/dev/fuse", PathInContainer: "/dev/fuse", CgroupPermissions: "rw" }] } },
    ],
    [
      ["device", "/dev/a:/dev/b:r"],
      { HostConfig: { Devices: [{ PathOnHost: "/dev/a", PathInContainer: "/dev/b", CgroupPermissions: "r" }] } },
    ],
    [
      ["mac-address", "92:d0:c6:0a:29:33"],
      {
        MacAddress: "92:d0:c6:0a:29:33",
        NetworkingConfig: { EndpointsConfig: { host: { MacAddress: "92:d0:c6:0a:29:33" } } },
      },
    ],
    [["memory", "1.5g"], { HostConfig: { Memory: 1.5 * 2 ** 30 } }],
    [["shm-size", "64MiB"], { HostConfig: { ShmSize: 2 ** 26 } }],
    [["security-opt", "seccomp=unconfined"], { HostConfig: { SecurityOpt: ["seccomp=unconfined"] } }],
    [["security-opt", "no-new-privileges"], { HostConfig: { SecurityOpt: ["no-new-privileges"] } }],
    [["security-opt", "label:disable"], { HostConfig: { SecurityOpt: ["label:disable"] } }],
    [["security-opt", "systempaths=unconfined"], { HostConfig: { MaskedPaths: [], ReadonlyPaths: [] } }],
    [["add-host", "db=10.0.0.1"], { HostConfig: { ExtraHosts: ["db:10.0.0.1"] } }],
    [["add-host", "db:10.0.0.1"], { HostConfig: { ExtraHosts: ["db:10.0.0.1"] } }],
    [
      ["p", "127.0.0.1:80:8080/udp"],
      {
        ExposedPorts: { "8080/udp": {} },
        HostConfig: { PortBindings: { "8080/udp": [{ HostIp: "127.0.0.1", HostPort: "80" }] } },
      },
    ],
    [["p", "[::1]:80:80"], { HostConfig: { PortBindings: { "80/tcp": [{ HostIp: "::1", HostPort: "80" }] } } }],
    [
      ["p", "8000-8001:80-81/udp"],
      {
        ExposedPorts: { "80/udp": {}, "81/udp": {} },
        HostConfig: { PortBindings: { "80/udp": [{ HostPort: "8000" }], "81/udp": [{ HostPort: "8001" }] } },
      },
    ],
    [["p", "80-81"], { HostConfig: { PortBindings: { "80/tcp": [{ HostPort: "" }], "81/tcp": [{ HostPort: "" }] } } }],
    [["p", "8000-8009:80"], { HostConfig: { PortBindings: { "80/tcp": [{ HostPort: "8000-8009" }] } } }],
    [["expose", "80-81/udp"], { ExposedPorts: { "80/udp": {}, "81/udp": {} } }],
    [["kernel-memory", "50m"], {}],
    [["cpu-rt-runtime", "950000"], { HostConfig: { CpuRealtimeRuntime: 950_000 } }],
    [["blkio-weight-device", "/dev/sda:200"], { HostConfig: { BlkioWeightDevice: [{ Path: "/dev/sda", Weight: 200 }] } }],
    [["health-start-interval", "2s"], { Healthcheck: { StartInterval: 2e9 } }],
    [
      ["network", "name=blue,alias=db,alias=sql,ip=10.1.1.2"],
      {
        HostConfig: { NetworkMode: "blue" },
        NetworkingConfig: {
          EndpointsConfig: { blue: { Aliases: ["db", "sql"], IPAMConfig: { IPv4Address: "10.1.1.2" } } },
        },
      },
    ],
    [
      ["mount", "type=volume,src=v,dst=/x,volume-driver=d,volume-opt=a=b,volume-opt=c=d"],
      { HostConfig: { Mounts: [{ VolumeOptions: { DriverConfig: { Name: "d", Options: { a: "b", c: "d" } } } }] } },
    ],
    [["tmpfs", "/t:size=1m"], { HostConfig: { Tmpfs: { "/t": "size=1m" } } }],
    [["sysctl", "net.a=1"], { HostConfig: { Sysctls: { "net.a": "1" } } }],
    [["log-driver", "none"], { HostConfig: { LogConfig: { Type: "none", Config: {} } } }],
    [["entrypoint", "/e"], { Entrypoint: ["/e"] }],
    [["label", "a=b=c"], { Labels: { a: "b=c" } }],
    [["user", "1:2"], { User: "1:2" }],
    [["privileged", ""], { HostConfig: { Privileged: true } }],
    [["init", "1"], { HostConfig: { Init: true } }],
    [["init", "F"], { HostConfig: { Init: false } }],
    [["add-host", "db:[fd00::1]"], { HostConfig: { ExtraHosts: ["db:fd00::1"] } }],
    [["add-host", "db:fd00::1"], { HostConfig: { ExtraHosts: ["db:fd00::1"] } }],
    [["tty", "true"], { Tty: true }],
    [["interactive", "true"], {}],
    [["stop-timeout", "3"], { StopTimeout: 3 }],
    [["annotation", "a=b"], { HostConfig: { Annotations: { a: "b" } } }],
    [["device-cgroup-rule", "c 42:* rmw"], { HostConfig: { DeviceCgroupRules: ["c 42:* rmw"] } }],
    [["device-read-bps", "/dev/sda:1mb"], { HostConfig: { BlkioDeviceReadBps: [{ Path: "/dev/sda", Rate: 2 ** 20 }] } }],
    [["device-write-iops", "/dev/sda:100"], { HostConfig: { BlkioDeviceWriteIOps: [{ Path: "/dev/sda", Rate: 100 }] } }],
    [["gpus", "all"], { HostConfig: { DeviceRequests: [{ Driver: "", Count: -1, Capabilities: [["gpu"]] }] } }],
    [["gpus", "2"], { HostConfig: { DeviceRequests: [{ Count: 2 }] } }],
    [["gpus", '"device=0,2"'], { HostConfig: { DeviceRequests: [{ Count: 0, DeviceIDs: ["0", "2"] }] } }],
    [["health-cmd", "true"], { Healthcheck: { Test: ["CMD-SHELL", "true"] } }],
    [["health-interval", "1m30s"], { Healthcheck: { Interval: 90e9 } }],
    [["no-healthcheck", "true"], { Healthcheck: { Test: ["NONE"] } }],
    [
      ["mount", "type=bind,source=/etc,target=/c,readonly"],
      { HostConfig: { Mounts: [{ Type: "bind", Source: "/etc", Target: "/c", ReadOnly: true }] } },
    ],
    [["mount", "src=data,dst=/d"], { HostConfig: { Mounts: [{ Type: "volume", Source: "data", Target: "/d" }] } }],
    [
      ["mount", "type=tmpfs,destination=/t,tmpfs-size=64k,tmpfs-mode=1777"],
      { HostConfig: { Mounts: [{ Type: "tmpfs", Target: "/t", TmpfsOptions: { SizeBytes: 65536, Mode: 0o1777 } }] } },
    ],
  ] as const)("%j", (parameter, part) => {
    expect(apply(parameter)).toMatchObject(part);
  });

  test("env files precede all other variables, and a later file overrides an earlier one", () => {
    const directory = mkdtempSync(join(tmpdir(), "mesolite-env-"));
    try {
      writeFileSync(join(directory, "one"), "\ufeffA=file\n# a comment\n\n  B=two words \r\nMESOLITE_UNSET\nC=1");
      writeFileSync(join(directory, "two"), "C=2\n");
      writeFileSync(join(directory, "bad"), "A B=2\n");
      const files = apply(["env", "D=4"], ["env-file", join(directory, "one")], ["env-file", join(directory, "two")]);
      expect(files).toMatchObject({ Env: ["A=file", "B=two words ", "C=1", "C=2", "A=1", "D=4"] });
      expect(apply(["label-file", join(directory, "two")])).toMatchObject({ Labels: { C: "2" } });
      expect(apply(["env-file", join(directory, "bad")])).toContain("line 1");
    } finally {
      rmSync(directory, { recursive: true });
    }
  });

  test("inlines a seccomp profile as one line, because the engine does not read the file", () => {
    const directory = mkdtempSync(join(tmpdir(), "mesolite-seccomp-"));
    try {
      writeFileSync(join(directory, "profile.json"), '{\n  "defaultAction": "SCMP_ACT_ALLOW"\n}\n');
      expect(apply(["security-opt", `seccomp=${directory}/profile.json`])).toMatchObject({
        HostConfig: { SecurityOpt: ['seccomp={"defaultAction":"SCMP_ACT_ALLOW"}'] },
      });
    } finally {
      rmSync(directory, { recursive: true });
    }
  });

  test("appends to list options, and applies aliases to a network that is chosen later", () => {
    expect(apply(["dns", "1.1.1.1"], ["dns", "2.2.2.2"])).toMatchObject({ HostConfig: { Dns: ["1.1.1.1", "2.2.2.2"] } });
    expect(apply(["network-alias", "db"], ["network", "blue"])).toMatchObject({
      NetworkingConfig: { EndpointsConfig: { blue: { Aliases: ["db"] } } },
    });
  });

  test.each([
    [["name", "x"], 'Docker parameter "name" is not supported'],
    [["ulimit", "lots"], "NAME=SOFT"],
    [["memory", "much"], "size"],
    [["restart", "always"], "the framework restarts tasks"],
    [["device", "/dev/a:/dev/b:/dev/c"], "HOST[:CONTAINER][:PERMISSIONS]"],
    [["mac-address", "mine"], "92:d0"],
    [["security-opt", "seccomp=profile.json"], "absolute path"],
    [["security-opt", "seccomp=/etc/hostname"], "the file is not valid JSON"],
    [["security-opt", "seccomp=/none"], "ENOENT"],
    [["privileged", "perhaps"], "true or false"],
    [["gpus", "some"], "all"],
    [["p", "8000-8002:80-81"], "the same number of host ports"],
    [["p", "81-80"], "expected [[IP:]"],
    [["p", "1-99999"], "65535"],
    [["expose", "http"], "PORT"],
    [["network", "name=blue,colour=red"], "colour"],
    [["health-interval", "soon"], "30s"],
    [["mount", "type=bind,source=/etc"], "target"],
    [["mount", "type=bind,source=/none,target=/c"], "/none"],
    [["mount", "type=bind,target=/c,colour=red"], "colour"],
    [["device-read-bps", "fast"], "DEVICE:RATE"],
    [["env-file", "/none"], "ENOENT"],
    [["env-file", "list"], "absolute path"],
  ] as const)("rejects %j", (parameter, part) => {
    expect(apply(parameter)).toContain(part);
  });
});

test.each([
  ["nginx", "nginx", "latest", "nginx:latest"],
  ["nginx:1.25", "nginx", "1.25", "nginx:1.25"],
  ["127.0.0.1:5000/a/b", "127.0.0.1:5000/a/b", "latest", "127.0.0.1:5000/a/b:latest"],
  ["127.0.0.1:5000/a/b:1", "127.0.0.1:5000/a/b", "1", "127.0.0.1:5000/a/b:1"],
  ["a/b@sha256:12", "a/b", "sha256:12", "a/b@sha256:12"],
])("image %s", (image, repository, tag, full) => {
  expect(parseImageName(image)).toMatchObject({ repository, tag, full });
});

test("parses container names of all Mesos versions and rejects other names", () => {
  expect(parseContainerName(`/${dockerContainerName(containerId)}`)).toEqual({ containerId, isExecutor: false });
  expect(parseContainerName(`mesos-20150101-S0.${containerId}`)).toEqual({ containerId, isExecutor: false });
  expect(parseContainerName(`mesos-a-S0.${containerId}.executor`)).toEqual({ containerId, isExecutor: true });
  for (const name of ["mesos-master", `my-mesos-${containerId}`, `mesos-${containerId}x`, "mesos-"])
    expect(parseContainerName(name)).toBeUndefined();
});

test.each(["nginx", "nginx:1.25", "a/b:1", "docker.io/a/b", "index.docker.io/a/b", "docker.io/nginx@sha256:12"])(
  "%s is a Docker Hub image and matches credentials under any of Docker Hub's names",
  (image) => {
    const { registry } = parseImageName(image);
    for (const name of ["https://index.docker.io/v1/", "docker.io", "index.docker.io", "https://registry-1.docker.io/v2/"])
      expect(registryAuth({ auths: { [name]: { auth: "eDp5" } } }, registry), name).toBeDefined();
    expect(registryAuth({ auths: { "r.example": { auth: "eDp5" } } }, registry)).toBeUndefined();
  },
);

test("finds credentials with and without a URL scheme, and pads the base64 for Go", () => {
  const config = {
    auths: {
      "https://index.docker.io/v1/": { auth: Buffer.from("me:p:w").toString("base64") },
      "r.example:5000": { username: "u", password: "p" },
    },
  };
  const read = (registry: string) => {
    const header = registryAuth(config, registry);
    return header === undefined ? undefined : JSON.parse(Buffer.from(header, "base64url").toString());
  };
  expect(read(parseImageName("nginx").registry)).toMatchObject({ username: "me", password: "p:w" });
  expect(read("r.example:5000")).toMatchObject({ username: "u", password: "p" });
  expect(read("other.example")).toBeUndefined();
  expect((registryAuth(config, "r.example:5000") ?? "").length % 4).toBe(0);
});

test("ignores an entry without credentials, which `docker login` writes when it uses a credential store", () => {
  for (const entry of [{}, { auth: "" }, { auth: "", username: "" }, null, 5, { auth: 5 }, { username: {} }])
    expect(registryAuth({ auths: { "r.example": entry as object } }, "r.example"), JSON.stringify(entry)).toBeUndefined();
  const read = (entry: object) =>
    JSON.parse(Buffer.from(registryAuth({ auths: { "r.example": entry } }, "r.example") ?? "", "base64url").toString());
  expect(read({ auth: "", username: "u", password: "p:w" })).toMatchObject({ username: "u", password: "p:w" });
  expect(read({ auth: "", identitytoken: "t" })).toMatchObject({ identitytoken: "t" });
  expect(read({ auth: Buffer.from("u:p\0\0").toString("base64") })).toMatchObject({ username: "u", password: "p" });
});

test("a limit update preserves the amount of swap and clears a CPU limit that was removed", () => {
  const MiB = 2 ** 20;
  const now = { Memory: 64 * MiB, MemorySwap: 128 * MiB, CpuQuota: 50_000 };
  expect(updateBody(limitsOf({ cpus: 1, memMiB: 96 }), now)).toEqual({
    CpuShares: 1024,
    Memory: 96 * MiB,
    MemorySwap: 160 * MiB,
    CpuQuota: -1,
  });
  expect(updateBody(limitsOf({ cpus: 1, memMiB: 96, memLimitMiB: Infinity }), { MemorySwap: -1 })).toEqual({
    CpuShares: 1024,
    MemoryReservation: 96 * MiB,
  });
});

const limited = { "max-size": "5m", "max-file": "2", mode: "non-blocking" };
test.each([
  ["json-file", undefined, { Type: "json-file", Config: limited }],
  ["json-file", { Type: "", Config: { "max-size": "1g" } }, { Type: "json-file", Config: { ...limited, "max-size": "1g" } }],
  ["json-file", { Type: "fluentd", Config: {} }, { Type: "fluentd", Config: {} }],
  ["journald", undefined, undefined],
])("with the default log driver %s and the task's settings %j, the engine gets %j", (driver, LogConfig, expected) => {
  const body = { HostConfig: { LogConfig } } as unknown as Parameters<typeof limitEngineLog>[0];
  limitEngineLog(body, driver);
  expect(body.HostConfig["LogConfig"]).toEqual(expected);
});

test("Podman, which reports no log driver, gets a size limit for its log", () => {
  const body = bodyOf();
  limitEngineLog(body, "");
  expect(body.HostConfig["LogConfig"]).toEqual({ Type: "", Config: { "max-size": "10m" } });
});
