/** The handling of each key of a service. Most keys that only configure the container become Docker parameters. */
import {
  booleanOf,
  entriesOf,
  field,
  hostItemsOf,
  ignoredText,
  itemsOf,
  optionalField,
  pairsOf,
  requiredField,
  textOf,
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
const pairs: Values = (node) => entriesOf(pairsOf(node)).map(([key, value]) => `${key}=${textOf(value)}`);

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

const namespace: Values = (node, problems) => (namesOtherService(node) ? [] : one(node, problems));

/** The Docker parameter for each key, and the function that returns its values. */
const parameters: ReadonlyMap<string, readonly [string, Values]> = new Map(
  Object.entries({
    cap_add: ["cap-add", list],
    cap_drop: ["cap-drop", list],
    cgroup: ["cgroupns", one],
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
    oom_score_adj: ["oom-score-adj", one],
    pid: ["pid", namespace],
    pids_limit: ["pids-limit", one],
    read_only: ["read-only", flag],
    runtime: ["runtime", one],
    security_opt: ["security-opt", securityOptions],
    shm_size: ["shm-size", one],
    stdin_open: ["interactive", flag],
    stop_signal: ["stop-signal", one],
    sysctls: ["sysctl", pairs],
    tmpfs: ["tmpfs", list],
    ulimits: ["ulimit", ulimits],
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
  stop_grace_period tty volumes cpu_period cpu_quota gpus label_file pre_stop volumes_from`);

/** The keys that have no effect in `docker compose up --detach` on Linux either. */
const withoutEffect = words("attach cpu_count cpu_percent credential_spec develop isolation");

const ignored =
  words(`annotations blkio_config cgroup_parent cpu_rt_period cpu_rt_runtime mac_address mem_swappiness memswap_limit
  oom_kill_disable storage_opt`);

const ignoredWithAdvice: ReadonlyMap<string, string> = new Map(
  Object.entries({
    cpu_shares: "the share of a service follows deploy.resources.reservations.cpus",
    external_links: "share a network with the other project, and use the name of its service",
    post_start: "run these commands in the entrypoint, or in a service that depends on this one",
  }),
);

/** The keys without which a service would not work. */
const rejected: ReadonlyMap<string, string> = new Map(
  Object.entries({
    models: "run the model as a service",
    pre_start: "run these steps in the entrypoint, or as a job",
    provider: "use an image",
    use_api_socket: "mount /var/run/docker.sock",
  }),
);

/** Returns the Docker parameters of a service, and reports each key that is not supported. @throws InvalidValue */
export function parametersOfKeys(service: Node, problems: Problems): Parameter[] {
  return entriesOf(service).flatMap(([key, node]) => {
    const [name, values] = parameters.get(key) ?? [];
    if (name !== undefined && values)
      return field(service, key)
        ? (problems.attempt(() => [...new Set(values(node, problems))].map((value) => [name, value, node] as const)) ?? [])
        : [];
    if (key === "deploy") return problems.attempt(() => processLimitOf(service, problems)) ?? [];
    if (key === "logging") problems.tolerate(() => checkLogging(node));
    else if (ignored.has(key)) problems.warn(node, ignoredText);
    else if (ignoredWithAdvice.has(key)) problems.warn(node, `${ignoredText}; ${ignoredWithAdvice.get(key)}`);
    else if (rejected.has(key)) problems.error(node, `not supported; ${rejected.get(key)}`);
    else if (!converted.has(key) && !withoutEffect.has(key) && !key.startsWith("x-"))
      problems.error(node, "not a key of a Compose service; check its spelling and indentation. App fields belong in x-mesolite");
    return [];
  });
}

/** The agent stores and rotates the output itself, which replaces the drivers that keep it on the machine. */
function checkLogging(logging: Node): void {
  const driver = optionalField(logging, "driver", textOf) ?? "";
  if (!["", "json-file", "local", "none"].includes(driver))
    throw new InvalidValue(logging, `the output is not sent to ${driver}; read it with "mesolite logs"`);
}

function processLimitOf(service: Node, problems: Problems): Parameter[] {
  const node = field(field(field(field(service, "deploy"), "resources"), "limits"), "pids");
  if (!node || field(service, "pids_limit")) return [];
  // Every team may set a limit in this range.
  if (/^([1-9]\d{0,3}|10000)$/.test(textOf(node))) return [["pids-limit", textOf(node), node]];
  problems.warn(node, "ignored, because it is not between 1 and 10000; to replace the agent's limit, set pids_limit");
  return [];
}
