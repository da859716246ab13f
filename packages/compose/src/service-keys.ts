/** The handling of each key of a service. Most keys that only configure the container become Docker parameters. */
import { booleanOf, entriesOf, field, ignoredText, itemsOf, pairsOf, requiredField, textOf } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue, type Problems } from "./problems.ts";

/** A Docker parameter, and the node that it came from. */
export type Parameter = readonly [key: string, value: string, node: Node];

type Values = (node: Node) => readonly string[];

const one: Values = (node) => [textOf(node)];
const list: Values = (node) => itemsOf(node).map(textOf);
const flag: Values = (node) => (booleanOf(node) ? ["true"] : []);
const pairs: Values = (node) => entriesOf(pairsOf(node)).map(([key, value]) => `${key}=${textOf(value)}`);
const hosts: Values = (node) => (node.kind === "map" ? pairs(node) : list(node));

const ulimits: Values = (node) =>
  entriesOf(node).map(([name, limit]) => {
    const values = limit.kind === "map" ? [requiredField(limit, "soft"), requiredField(limit, "hard")] : [limit];
    return `${name}=${values.map(textOf).join(":")}`;
  });

const namespace: Values = (node) => {
  if (/^(service|container):/.test(textOf(node)))
    throw new InvalidValue(node, "services cannot share a namespace; define them as a pod");
  return one(node);
};

/** The Docker parameter for each key, and the function that returns its values. */
const parameters: ReadonlyMap<string, readonly [string, Values]> = new Map(
  Object.entries({
    cap_add: ["cap-add", list],
    cap_drop: ["cap-drop", list],
    cgroup: ["cgroupns", one],
    cpuset: ["cpuset-cpus", one],
    device_cgroup_rules: ["device-cgroup-rule", list],
    devices: ["device", list],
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
    security_opt: ["security-opt", list],
    shm_size: ["shm-size", one],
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
  labels links mem_limit mem_reservation network_mode networks ports privileged profiles pull_policy restart scale secrets
  stop_grace_period tty volumes`);

const ignored = words(`annotations attach blkio_config cgroup_parent cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period
  cpu_rt_runtime cpu_shares credential_spec develop external_links isolation label_file mac_address mem_swappiness memswap_limit
  oom_kill_disable platform post_start pull_refresh_after stdin_open storage_opt`);

const ignoredWithAdvice: ReadonlyMap<string, string> = new Map(
  Object.entries({
    gpus: "set x-mesolite.gpus",
    logging: 'read the output with "mesolite logs"',
    pre_stop: "set x-mesolite.beforeKill",
  }),
);

/** The keys without which a service would not work. */
const rejected: ReadonlyMap<string, string> = new Map(
  Object.entries({
    models: "run the model as a service",
    pre_start: "run these steps in the entrypoint, or as a job",
    provider: "use an image",
    use_api_socket: "mount /var/run/docker.sock",
    volumes_from: "mount a named volume in both services",
  }),
);

/** Returns the Docker parameters of a service, and reports each key that is not supported. @throws InvalidValue */
export function parametersOfKeys(service: Node, problems: Problems): Parameter[] {
  return entriesOf(service).flatMap(([key, node]) => {
    const [name, values] = parameters.get(key) ?? [];
    if (name !== undefined && values)
      return field(service, key)
        ? (problems.attempt(() => [...new Set(values(node))].map((value) => [name, value, node] as const)) ?? [])
        : [];
    if (ignored.has(key)) problems.warn(node, ignoredText);
    else if (ignoredWithAdvice.has(key)) problems.warn(node, `${ignoredText}; ${ignoredWithAdvice.get(key)}`);
    else if (rejected.has(key)) problems.error(node, `not supported; ${rejected.get(key)}`);
    else if (!converted.has(key) && !key.startsWith("x-"))
      problems.error(node, "not a key of a Compose service; check its spelling and indentation. App fields belong in x-mesolite");
    return [];
  });
}
