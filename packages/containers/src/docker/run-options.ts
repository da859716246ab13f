/**
 * Translates `docker run` options (DockerInfo.parameters) to Engine API fields. Mesos leaves this translation to the Docker CLI.
 * If an option is not supported here, the launch fails with an error that names the option.
 */
import { err, ok, type Result } from "@mesolite/base";
import { parseStartCommand } from "./after-start.ts";
import type { EngineIdentity } from "./engine.ts";
import { type Mount, parseGpus, parseMount } from "./mount-option.ts";
import { fieldsOf } from "./option-fields.ts";
import { readPairsFile, readProfile } from "./option-file.ts";
import { parseExposed, parsePublished } from "./port-option.ts";

/** The body of `POST /containers/create` while it is being built. The field names are the engine's. */
export interface ContainerBody {
  Image: string;
  Cmd?: readonly string[];
  Entrypoint?: readonly string[];
  Env: string[];
  Labels: Record<string, string>;
  ExposedPorts: Record<string, Record<string, never>>;
  Volumes: Record<string, Record<string, never>>;
  HostConfig: HostConfig;
  NetworkingConfig?: { EndpointsConfig: Record<string, Endpoint> };
  [more: string]: unknown;
}

interface Endpoint {
  Aliases?: string[];
  IPAMConfig?: { IPv4Address?: string; IPv6Address?: string };
  MacAddress?: string;
}

interface HostConfig {
  NetworkMode: string;
  Binds: string[];
  Mounts?: Mount[];
  PortBindings: Record<string, { HostIp?: string; HostPort: string }[]>;
  [more: string]: unknown;
}

type Setter = (body: ContainerBody, value: string) => string | undefined;

const setConfig =
  (name: string): Setter =>
  (body, value) =>
    void (body[name] = value);
const setHost =
  (name: string): Setter =>
  (body, value) =>
    void (body.HostConfig[name] = value);
const push = (body: ContainerBody, name: string, value: unknown): undefined =>
  void (body.HostConfig[name] = [...((body.HostConfig[name] as unknown[] | undefined) ?? []), value]);
const append =
  (name: string): Setter =>
  (body, value) =>
    push(body, name, value);

const setPair =
  (name: string): Setter =>
  (body, value) => {
    const equals = value.indexOf("=");
    const [key, text] = equals < 0 ? [value, ""] : [value.slice(0, equals), value.slice(equals + 1)];
    body.HostConfig[name] = { ...(body.HostConfig[name] as Record<string, string> | undefined), [key]: text };
    return undefined;
  };

const setFlag =
  (set: (body: ContainerBody, value: boolean) => void): Setter =>
  (body, value) => {
    if (!/^(|1|t|true|0|f|false)$/i.test(value)) return "expected true or false";
    set(body, !/^(0|f|false)$/i.test(value));
    return undefined;
  };
const hostFlag = (name: string) => setFlag((body, value) => void (body.HostConfig[name] = value));

const setNumber =
  (name: string, scale = 1): Setter =>
  (body, value) => {
    const number = Number(value);
    if (value === "" || !Number.isFinite(number)) return "expected a number";
    body.HostConfig[name] = Math.round(number * scale);
    return undefined;
  };

/** Parses a size in Docker's notation: 64m, 1.5g, 512KiB or plain bytes. */
function bytesOf(text: string): number | undefined {
  const match = /^(-?\d+(?:\.\d+)?) ?([kmgtp]?)(?:i?b)?$/i.exec(text);
  return match ? Math.trunc(Number(match[1]) * 1024 ** " kmgtp".indexOf((match[2] || " ").toLowerCase())) : undefined;
}

const setBytes =
  (name: string): Setter =>
  (body, value) => {
    const bytes = bytesOf(value);
    if (bytes === undefined) return 'expected a size such as "64m"';
    body.HostConfig[name] = bytes;
    return undefined;
  };

/** Parses DEVICE:RATE or DEVICE:WEIGHT. */
const addRate =
  (name: string, rateOf: (text: string) => number | undefined, field = "Rate"): Setter =>
  (body, value) => {
    const [, Path, text = ""] = /^(\/.+):([^:]+)$/.exec(value) ?? [];
    const rate = rateOf(text);
    return Path === undefined || rate === undefined
      ? `expected DEVICE:${field.toUpperCase()}, such as "/dev/sda:200"`
      : push(body, name, { Path, [field]: rate });
  };
const countOf = (text: string): number | undefined => (/^\d+$/.test(text) ? Number(text) : undefined);

const addMount: Setter = (body, value) => {
  const mount = parseMount(value, bytesOf);
  return mount.ok ? push(body, "Mounts", mount.value) : mount.error;
};

const addGpus: Setter = (body, value) => {
  const request = parseGpus(value);
  return request.ok ? push(body, "DeviceRequests", request.value) : request.error;
};

const setHealth = (body: ContainerBody, name: string, value: unknown): undefined =>
  void (body["Healthcheck"] = { ...(body["Healthcheck"] as object | undefined), [name]: value });

const nanosecondsOf: Readonly<Record<string, number>> = { h: 3600e9, m: 60e9, s: 1e9, ms: 1e6, us: 1e3, ns: 1 };

/** Parses a duration in Go's notation. */
const setHealthTime =
  (name: string): Setter =>
  (body, value) => {
    if (!/^(\d+(\.\d+)?(h|ms|m|s|us|ns))+$/.test(value)) return 'expected a duration such as "30s"';
    const parts = [...value.matchAll(/([\d.]+)([a-z]+)/g)];
    return setHealth(
      body,
      name,
      parts.reduce((sum, [, number, unit = ""]) => sum + Number(number) * (nanosecondsOf[unit] ?? 0), 0),
    );
  };

const setLabel: Setter = (body, value) => {
  const equals = value.indexOf("=");
  body.Labels[equals < 0 ? value : value.slice(0, equals)] = equals < 0 ? "" : value.slice(equals + 1);
  return undefined;
};

/** name=soft[:hard] */
const addUlimit: Setter = (body, value) => {
  const match = /^([a-z]+)=(-?\d+)(?::(-?\d+))?$/.exec(value);
  if (!match) return 'expected NAME=SOFT[:HARD], such as "nofile=1024:2048"';
  const limit = { Name: match[1], Soft: Number(match[2]), Hard: Number(match[3] ?? match[2]) };
  body.HostConfig["Ulimits"] = [...((body.HostConfig["Ulimits"] as unknown[] | undefined) ?? []), limit];
  return undefined;
};

/** host[:container][:permissions] */
const addDevice: Setter = (body, value) => {
  const [host, ...more] = value.split(":");
  const isPermissions = (text: string | undefined): boolean => text !== undefined && /^(?!.*(.).*\1)[rwm]+$/.test(text);
  const permissions = isPermissions(more.at(-1)) ? more.pop() : undefined;
  const [inside, ...rest] = more;
  if (!host || rest.length > 0)
    return "expected HOST[:CONTAINER][:PERMISSIONS], where PERMISSIONS is a combination of r, w and m";
  const device = { PathOnHost: host, PathInContainer: inside || host, CgroupPermissions: permissions ?? "rwm" };
  body.HostConfig["Devices"] = [...((body.HostConfig["Devices"] as unknown[] | undefined) ?? []), device];
  return undefined;
};

const publishPorts: Setter = (body, value) => {
  const published = parsePublished(value);
  if (!published.ok) return published.error;
  for (const { port, binding } of published.value) {
    body.ExposedPorts[port] = {};
    (body.HostConfig.PortBindings[port] ??= []).push(binding);
  }
  return undefined;
};

const exposePorts: Setter = (body, value) => {
  const ports = parseExposed(value);
  if (!ports.ok) return ports.error;
  for (const port of ports.value) body.ExposedPorts[port] = {};
  return undefined;
};

const addVolume: Setter = (body, value) => {
  if (value.includes(":")) body.HostConfig.Binds.push(value);
  else body.Volumes[value] = {};
  return undefined;
};

const addTmpfs: Setter = (body, value) => {
  const colon = value.indexOf(":");
  const [path, options] = colon < 0 ? [value, ""] : [value.slice(0, colon), value.slice(colon + 1)];
  body.HostConfig["Tmpfs"] = { ...(body.HostConfig["Tmpfs"] as Record<string, string> | undefined), [path]: options };
  return undefined;
};

const setLog =
  (change: (log: { Type: string; Config: Record<string, string> }, value: string) => void): Setter =>
  (body, value) => {
    const log = (body.HostConfig["LogConfig"] as { Type: string; Config: Record<string, string> } | undefined) ?? {
      Type: "",
      Config: {},
    };
    change(log, value);
    body.HostConfig["LogConfig"] = log;
    return undefined;
  };

/**
 * Docker accepts no, always, unless-stopped and on-failure[:n]. Only "no" is allowed, because a restart by the engine would hide
 * the task's exit from the agent.
 */
const setRestart: Setter = (_body, value) =>
  value === "no" || value === "" ? undefined : 'only "no" is supported, because the framework restarts tasks';

const endpoint = (body: ContainerBody) => {
  body.NetworkingConfig ??= { EndpointsConfig: {} };
  return (body.NetworkingConfig.EndpointsConfig[body.HostConfig.NetworkMode] ??= {});
};

/** Docker reads the MAC address from the endpoint since API 1.44, and rejects the container-wide field since 1.52. */
export function needsContainerMacAddress({ apiMinor, isPodman }: EngineIdentity): boolean {
  return apiMinor < 44 || isPodman;
}

/** Sets both fields. The launch removes the container-wide one unless the engine needs it. */
const setMacAddress: Setter = (body, value) => {
  if (!/^[\da-f]{2}([:-][\da-f]{2}){5}$/i.test(value)) return 'expected an address such as "92:d0:c6:0a:29:33"';
  body["MacAddress"] = value;
  endpoint(body).MacAddress = value;
  return undefined;
};

/** Accepts a network name, or a list of fields that starts with `name=`. */
const joinNetwork: Setter = (body, value) => {
  const fields = /^name=/i.test(value) ? fieldsOf(value) : [["name", value] as const];
  for (const [name, text = ""] of fields) {
    if (name === "name") body.HostConfig.NetworkMode = text;
    else if (name === "alias") (endpoint(body).Aliases ??= []).push(text);
    else if (name === "ip") (endpoint(body).IPAMConfig ??= {}).IPv4Address = text;
    else if (name === "ip6") (endpoint(body).IPAMConfig ??= {}).IPv6Address = text;
    else return `the field ${name} is not supported`;
  }
  return undefined;
};

/** The engine expects the content of a seccomp profile, so read the file as `docker run` does. */
const addSecurityOption: Setter = (body, value) => {
  const [, name, text = ""] = /^([^=:]+)[=:](.*)$/s.exec(value) ?? [];
  if (name === "systempaths" && text === "unconfined") {
    Object.assign(body.HostConfig, { MaskedPaths: [], ReadonlyPaths: [] });
    return undefined;
  }
  if (name !== "seccomp" || text === "unconfined" || text === "builtin") return append("SecurityOpt")(body, value);
  const profile = readProfile(text);
  return profile.ok ? append("SecurityOpt")(body, `seccomp=${profile.value}`) : profile.error;
};

/** Like `docker run`, accepts NAME=ADDRESS as well as NAME:ADDRESS, and an address in brackets. */
const addHost: Setter = (body, value) => append("ExtraHosts")(body, value.replace(/^([^:=]+)[:=]\[?([^\]]*)\]?$/, "$1:$2"));

/** Resolves an `--env` value. A name without a value gets the value of the agent's own variable, if that is set. */
function variableOf(value: string): readonly string[] {
  if (value.includes("=")) return [value];
  const own = process.env[value];
  return own === undefined ? [] : [`${value}=${own}`];
}

const addVariable: Setter = (body, value) => void body.Env.push(...variableOf(value));

/** Inserts the variables of an env file at the front of the list, so that variables that are set elsewhere override them. */
const addVariablesOfFile: Setter = (body, value) => {
  const lines = readPairsFile(value);
  return lines.ok ? void body.Env.unshift(...lines.value.flatMap(variableOf)) : lines.error;
};

const addLabelsOfFile: Setter = (body, value) => {
  const lines = readPairsFile(value);
  if (!lines.ok) return lines.error;
  for (const line of lines.value) setLabel(body, line);
  return undefined;
};

const setters: Readonly<Record<string, Setter>> = {
  "add-host": addHost,
  "after-start": (_body, value) => (parseStartCommand(value) ? undefined : "expected JSON with a list in args"), // See `runAfterStart`.
  annotation: setPair("Annotations"),
  "blkio-weight": setNumber("BlkioWeight"),
  "blkio-weight-device": addRate("BlkioWeightDevice", countOf, "Weight"),
  "cap-add": append("CapAdd"),
  "cap-drop": append("CapDrop"),
  "cgroup-parent": setHost("CgroupParent"),
  cgroupns: setHost("CgroupnsMode"),
  "cpu-period": setNumber("CpuPeriod"),
  "cpu-quota": setNumber("CpuQuota"),
  "cpu-rt-period": setNumber("CpuRealtimePeriod"),
  "cpu-rt-runtime": setNumber("CpuRealtimeRuntime"),
  "cpu-shares": setNumber("CpuShares"),
  cpus: setNumber("NanoCpus", 1e9),
  "cpuset-cpus": setHost("CpusetCpus"),
  "cpuset-mems": setHost("CpusetMems"),
  device: addDevice,
  "device-cgroup-rule": append("DeviceCgroupRules"),
  "device-read-bps": addRate("BlkioDeviceReadBps", bytesOf),
  "device-read-iops": addRate("BlkioDeviceReadIOps", countOf),
  "device-write-bps": addRate("BlkioDeviceWriteBps", bytesOf),
  "device-write-iops": addRate("BlkioDeviceWriteIOps", countOf),
  dns: append("Dns"),
  "dns-opt": append("DnsOptions"),
  "dns-option": append("DnsOptions"),
  "dns-search": append("DnsSearch"),
  domainname: setConfig("Domainname"),
  entrypoint: (body, value) => void (body.Entrypoint = [value]),
  env: addVariable,
  "env-file": addVariablesOfFile,
  "exec-user": () => undefined, // See `startCommandsOf`.
  expose: exposePorts,
  gpus: addGpus,
  "group-add": append("GroupAdd"),
  "health-cmd": (body, value) => setHealth(body, "Test", ["CMD-SHELL", value]),
  "health-interval": setHealthTime("Interval"),
  "health-retries": (body, value) =>
    countOf(value) === undefined ? "expected a number" : setHealth(body, "Retries", Number(value)),
  "health-start-interval": setHealthTime("StartInterval"),
  "health-start-period": setHealthTime("StartPeriod"),
  "health-timeout": setHealthTime("Timeout"),
  hostname: setConfig("Hostname"),
  init: hostFlag("Init"),
  // With `once`, which Docker's client lacks, the input ends when the first client has sent all of its own.
  interactive: (body, text) =>
    text === "once"
      ? void Object.assign(body, { OpenStdin: true, StdinOnce: true })
      : setFlag((_, value) => void (value && (body["OpenStdin"] = true)))(body, text),
  ip: (body, value) => void ((endpoint(body).IPAMConfig ??= {}).IPv4Address = value),
  ip6: (body, value) => void ((endpoint(body).IPAMConfig ??= {}).IPv6Address = value),
  ipc: setHost("IpcMode"),
  "kernel-memory": () => undefined, // Current versions of `docker run` also ignore this option.
  label: setLabel,
  "label-file": addLabelsOfFile,
  link: append("Links"),
  "log-driver": setLog((log, value) => (log.Type = value)),
  "log-opt": setLog((log, value) => (log.Config[value.split("=")[0] ?? ""] = value.slice(value.indexOf("=") + 1))),
  "mac-address": setMacAddress,
  memory: setBytes("Memory"),
  "memory-reservation": setBytes("MemoryReservation"),
  "memory-swap": setBytes("MemorySwap"),
  "memory-swappiness": setNumber("MemorySwappiness"),
  mount: addMount,
  net: joinNetwork,
  "net-alias": (body, value) => void (endpoint(body).Aliases ??= []).push(value),
  network: joinNetwork,
  "network-alias": (body, value) => void (endpoint(body).Aliases ??= []).push(value),
  "no-healthcheck": setFlag((body, value) => void (value && setHealth(body, "Test", ["NONE"]))),
  "oom-kill-disable": hostFlag("OomKillDisable"),
  "oom-score-adj": setNumber("OomScoreAdj"),
  pid: setHost("PidMode"),
  "pids-limit": setNumber("PidsLimit"),
  privileged: hostFlag("Privileged"),
  publish: publishPorts,
  "publish-all": hostFlag("PublishAllPorts"),
  "read-only": hostFlag("ReadonlyRootfs"),
  restart: setRestart,
  rm: setFlag(() => undefined), // Ignored: the agent removes every container after reading its exit code (--docker_remove_delay).
  runtime: setHost("Runtime"),
  "security-opt": addSecurityOption,
  "shm-size": setBytes("ShmSize"),
  "stop-signal": setConfig("StopSignal"),
  "stop-timeout": (body, value) =>
    countOf(value) === undefined ? "expected a number of seconds" : void (body["StopTimeout"] = Number(value)),
  "storage-opt": setPair("StorageOpt"),
  sysctl: setPair("Sysctls"),
  tmpfs: addTmpfs,
  tty: setFlag((body, value) => void (body["Tty"] = value)),
  ulimit: addUlimit,
  umask: (body, value) =>
    /^0?[0-7]{1,3}$/.test(value)
      ? void (body.HostConfig["Umask"] = Number.parseInt(value, 8))
      : 'expected an octal mask such as "0077"',
  user: setConfig("User"),
  userns: setHost("UsernsMode"),
  uts: setHost("UTSMode"),
  volume: addVolume,
  "volume-driver": setHost("VolumeDriver"),
  "volumes-from": append("VolumesFrom"),
  workdir: setConfig("WorkingDir"),
};

const shortNames: Readonly<Record<string, string>> = {
  c: "cpu-shares",
  e: "env",
  h: "hostname",
  i: "interactive",
  l: "label",
  m: "memory",
  P: "publish-all",
  p: "publish",
  t: "tty",
  u: "user",
  v: "volume",
  w: "workdir",
};

/**
 * Applies `docker run` options to `body` in the given order: a later value overrides an earlier one, and list options accumulate.
 * There are two exceptions to the order. Network options are applied first, because network aliases depend on them. Env files are
 * applied in reverse order, because each file's variables are inserted at the front of the list.
 */
export function applyRunOptions(
  body: ContainerBody,
  parameters: readonly { readonly key: string; readonly value: string }[],
): Result<void> {
  const isNetwork = ({ key }: { key: string }) => key === "net" || key === "network";
  const isVariables = ({ key }: { key: string }) => key === "env-file";
  const others = parameters.filter((one) => !isNetwork(one) && !isVariables(one));
  for (const { key, value } of [...parameters.filter(isNetwork), ...parameters.filter(isVariables).toReversed(), ...others]) {
    const set = setters[shortNames[key] ?? key];
    if (!set) return err(`Docker parameter "${key}" is not supported`);
    const problem = set(body, value);
    if (problem !== undefined) return err(`Docker parameter "${key}" has the invalid value "${value}": ${problem}`);
  }
  return ok(undefined);
}
