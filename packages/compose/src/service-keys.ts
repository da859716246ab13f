/** The handling of each key of a service. Most keys that only configure the container become Docker parameters. */
import {
  booleanOf,
  entriesOf,
  field,
  hostItemsOf,
  itemsOf,
  modeOf,
  optionalField,
  pairsOf,
  refusalText,
  requiredField,
  textOf,
  refuseOtherKeys,
} from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue, type Problems } from "./problems.ts";
import { namesOtherService } from "./service-sidecar.ts";

/** A Docker parameter, and the node that it came from. */
export type Parameter = readonly [key: string, value: string, node: Node];

type Values = (node: Node, problems: Problems) => readonly string[];

const one: Values = (node) => [textOf(node)];
const list: Values = (node) => itemsOf(node).map(textOf);
const flag: Values = (node) => (booleanOf(node) ? ["true"] : []);
const pairs: Values = (node) =>
  entriesOf(pairsOf(node)).map(([key, value]) => `${key}=${value.kind === "null" ? "" : textOf(value)}`);

const hosts: Values = (node, problems) =>
  hostItemsOf(node).map((item) => {
    if (textOf(item).endsWith("host-gateway"))
      problems.warn(item, "host-gateway is the machine that runs the service, not this computer");
    return textOf(item);
  });

const devices: Values = (node) =>
  itemsOf(node).map((item) =>
    item.kind === "map"
      ? [requiredField(item, "source"), field(item, "target"), field(item, "permissions")]
          .flatMap((part) => (part ? textOf(part) : []))
          .join(":")
      : textOf(item),
  );

const securityOptions: Values = (node) =>
  itemsOf(node).map((item) => {
    if (/^seccomp[=:](?!\/|unconfined$|builtin$)/.test(textOf(item)))
      throw new InvalidValue(item, "a seccomp profile is read on the agent; copy it to the agents, and use its absolute path");
    return textOf(item);
  });

const ulimits: Values = (node) =>
  entriesOf(node).map(([name, limit]) => {
    const values = limit.kind === "map" ? [requiredField(limit, "soft"), requiredField(limit, "hard")] : [limit];
    return `${name}=${values.map(textOf).join(":")}`;
  });

/** A number without a unit counts microseconds. */
export function microsecondsOf(node: Node): number {
  const text = textOf(node);
  return Number.parseFloat(text) * (text.endsWith("ms") ? 1e3 : /\ds$/.test(text) ? 1e6 : 1);
}

const microseconds: Values = (node) => [String(microsecondsOf(node))];

const umask: Values = (node) => [(modeOf(node) & 0o777).toString(8).padStart(4, "0")];

const namespace: Values = (node, problems) => (namesOtherService(node) ? [] : one(node, problems));

/** The Docker parameter for each key, and the function that returns its values. */
const parameters: ReadonlyMap<string, readonly [string, Values]> = new Map(
  Object.entries({
    annotations: ["annotation", pairs],
    cap_add: ["cap-add", list],
    cap_drop: ["cap-drop", list],
    cgroup: ["cgroupns", one],
    cpu_rt_period: ["cpu-rt-period", microseconds],
    cpu_rt_runtime: ["cpu-rt-runtime", microseconds],
    cpuset: ["cpuset-cpus", one],
    device_cgroup_rules: ["device-cgroup-rule", list],
    devices: ["device", devices],
    dns_opt: ["dns-option", list],
    dns_search: ["dns-search", list],
    domainname: ["domainname", one],
    extra_hosts: ["add-host", hosts],
    group_add: ["group-add", list],
    hostname: ["hostname", one],
    init: ["init", flag],
    ipc: ["ipc", namespace],
    mem_swappiness: ["memory-swappiness", one],
    memswap_limit: ["memory-swap", one],
    oom_kill_disable: ["oom-kill-disable", flag],
    oom_score_adj: ["oom-score-adj", one],
    pid: ["pid", namespace],
    pids_limit: ["pids-limit", one],
    read_only: ["read-only", flag],
    runtime: ["runtime", one],
    security_opt: ["security-opt", securityOptions],
    shm_size: ["shm-size", one],
    stdin_open: ["interactive", flag],
    stop_signal: ["stop-signal", one],
    storage_opt: ["storage-opt", pairs],
    sysctls: ["sysctl", pairs],
    tmpfs: ["tmpfs", list],
    ulimits: ["ulimit", ulimits],
    umask: ["umask", umask],
    user: ["user", one],
    userns_mode: ["userns", one],
    uts: ["uts", one],
    working_dir: ["workdir", one],
  } as const),
);

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

/** The keys that other modules convert. */
const converted =
  words(`build command configs container_name cpus depends_on deploy dns entrypoint env_file environment expose extends healthcheck image
  labels links mem_limit mem_reservation network_mode networks ports privileged profiles platform pull_policy
  pull_refresh_after restart scale secrets
  stop_grace_period tty volumes cpu_period cpu_quota gpus label_file post_start pre_start pre_stop volumes_from`);

/** The keys that have no effect in `docker compose up --detach` on Linux either. */
const withoutEffect = words("attach cpu_count cpu_percent credential_spec develop isolation");

/** The keys that cannot work in a cluster, with the alternative. */
const refused: ReadonlyMap<string, string> = new Map(
  Object.entries({
    cgroup_parent: "the agent chooses the cgroup",
    cpu_shares: "the share of a service follows deploy.resources.reservations.cpus",
    external_links: "share a network with the other project, and use the name of its service",
    mac_address: "the cluster assigns the addresses",
    models: "run the model as a service",
    provider: "use an image",
    use_api_socket: "mount /var/run/docker.sock",
  }),
);

/** Returns the Docker parameters of a service, and refuses each key that is not supported. @throws InvalidValue */
export function parametersOfKeys(service: Node, problems: Problems): Parameter[] {
  function parametersOf(key: string, node: Node): Parameter[] {
    const [name, values] = parameters.get(key) ?? [];
    const isSet = node.kind !== "null";
    if (name !== undefined && values)
      return isSet ? [...new Set(values(node, problems))].map((value) => [name, value, node]) : [];
    if (key === "deploy") return processLimitOf(service);
    if (key === "logging") return loggingOf(node, problems);
    if (key === "blkio_config") return diskLimitsOf(node, problems);
    if (refused.has(key)) {
      if (isSet && !(key === "use_api_socket" && !booleanOf(node)))
        problems.error(node, refusalText(`not supported; ${refused.get(key)}`));
    } else if (!converted.has(key) && !withoutEffect.has(key) && !key.startsWith("x-"))
      problems.error(node, "not a key of a Compose service; check its spelling and indentation. App fields belong in x-mesolite");
    return [];
  }
  return entriesOf(service).flatMap(([key, node]) => problems.attempt(() => parametersOf(key, node)) ?? []);
}

/** The agent stores and rotates the output itself, which replaces the drivers that keep it on the machine. */
function loggingOf(logging: Node, problems: Problems): Parameter[] {
  refuseOtherKeys(logging, ["driver", "options"], problems);
  const driver = field(logging, "driver");
  if (!driver || ["", "json-file", "local", "none"].includes(textOf(driver))) return [];
  const options = optionalField(logging, "options", (node) =>
    pairs(node, problems).map((one) => ["log-opt", one, node] as const),
  );
  return [["log-driver", textOf(driver), driver], ...(options ?? [])];
}

const deviceLimits = ["device_read_bps", "device_read_iops", "device_write_bps", "device_write_iops", "weight_device"];

function diskLimitsOf(config: Node, problems: Problems): Parameter[] {
  refuseOtherKeys(config, ["weight", ...deviceLimits], problems);
  const weight = field(config, "weight");
  const ofDevices = deviceLimits.flatMap((key) =>
    itemsOf(field(config, key)).map((item): Parameter => {
      const [name, amount] = key === "weight_device" ? ["blkio-weight-device", "weight"] : [key.replaceAll("_", "-"), "rate"];
      return [name, ["path", amount].map((part) => textOf(requiredField(item, part))).join(":"), item];
    }),
  );
  return weight ? [["blkio-weight", textOf(weight), weight], ...ofDevices] : ofDevices;
}

function processLimitOf(service: Node): Parameter[] {
  const node = field(field(field(field(service, "deploy"), "resources"), "limits"), "pids");
  return node && !field(service, "pids_limit") && textOf(node) !== "0" ? [["pids-limit", textOf(node), node]] : [];
}
