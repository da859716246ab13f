/** Rewrites `jobs` and the steps of `pre_start` as services, so that the rest of the conversion knows only those. */
import { mergeNodes } from "./merge-nodes.ts";
import {
  booleanOf,
  entriesOf,
  field,
  itemsOf,
  optionalField,
  pairsOf,
  requiredField,
  textOf,
  refuseOtherKeys,
} from "./node-values.ts";
import type { MapNode, Node } from "./parse-tree.ts";
import { InvalidValue, type Problems } from "./problems.ts";

type Value = Node | string | number | boolean | readonly Value[] | Map<string, Value | undefined>;

const mapping = (fields: Readonly<Record<string, Value | undefined>>): Map<string, Value | undefined> =>
  new Map(Object.entries(fields));

/** Returns the node of a value. Its new parts have the position of `at`. */
function nodeOf(value: Value, at: Node): Node {
  const { file, line, path, scope } = at;
  const place = { file, line, path, ...(scope && { scope }) };
  if (typeof value !== "object") return { ...place, kind: "scalar", text: String(value), isPlain: typeof value !== "string" };
  if ("kind" in value) return value;
  if (!(value instanceof Map)) return { ...place, kind: "list", items: value.map((item) => nodeOf(item, at)) };
  const entries = [...value].flatMap(([key, one]) => (one === undefined ? [] : [[key, nodeOf(one, at)] as const]));
  return { ...place, kind: "map", entries: new Map(entries) };
}

function withKeys(node: Node | undefined, isKept: (key: string) => boolean): Map<string, Value | undefined> {
  return new Map(entriesOf(node).filter(([key]) => isKept(key)));
}

/** The keys that only a service has. */
const serviceKeys =
  "attach container_name deploy develop external_links links post_start pre_start pre_stop provider restart scale".split(" ");
/** The keys that a service and a job have, but not a step. */
const workloadKeys = "build depends_on expose extends healthcheck ports profiles stdin_open tty".split(" ");

/** @throws InvalidValue */
export function withDerivedServices(root: Node, problems: Problems): Node {
  const [listed, jobs] = [field(root, "services"), field(root, "jobs")];
  const at = listed ?? jobs;
  if (!at) return root;
  const services = new Map(entriesOf(listed));
  function add(name: string, node: Node): void {
    if (services.has(name)) throw new InvalidValue(node, `needs the name "${name}", which a service has; rename that service`);
    services.set(name, node);
  }
  for (const [name, service] of [...services]) {
    let awaited = service;
    for (const [i, step] of itemsOf(field(service, "pre_start")).entries()) {
      problems.budget.spend(step, 0, entriesOf(service).length);
      const stepName = `${name}-pre-start-${i + 1}`;
      add(stepName, serviceOfStep(step, awaited, root, problems));
      awaited = awaiting(awaited, stepName, problems);
    }
    services.set(name, awaited);
  }
  for (const [name, job] of entriesOf(jobs)) add(name, serviceOfJob(job, problems));
  for (const service of jobs ? services.values() : [])
    for (const [name, node] of entriesOf(optionalField(service, "depends_on", pairsOf)))
      if (field(jobs, name))
        problems.error(node, `"${name}" is a job, which nothing can wait for; make it a service, or a step of pre_start`);
  const entries = new Map(entriesOf(root)).set("services", { ...at, kind: "map", entries: services } satisfies MapNode);
  entries.delete("jobs");
  return { ...root, kind: "map", entries };
}

function awaiting(service: Node, step: string, problems: Problems): Node {
  const dependsOn = mapping({ [step]: mapping({ condition: "service_completed_successfully" }) });
  return mergeNodes(service, nodeOf(mapping({ depends_on: dependsOn }), service), problems.budget, []);
}

function refuseKeys(node: Node, keys: readonly string[], subject: string, problems: Problems): void {
  for (const key of keys)
    optionalField(node, key, (value) => problems.error(value, `${subject} cannot have this key; remove it`));
}

/** The app fields that decide where and as whom a container runs. The others are about a long-running service. */
const inheritedFields = ["acceptedResourceRoles", "constraints", "container", "env", "fetch", "role", "secrets", "user"];

/** A step is a migration with the container of its service. It takes none of the service's names, and so none of its traffic. */
function serviceOfStep(step: Node, service: Node, root: Node, problems: Problems): Node {
  refuseKeys(step, [...serviceKeys, ...workloadKeys], "a step", problems);
  if (optionalField(step, "per_replica", booleanOf))
    problems.error(requiredField(step, "per_replica"), "not supported; remove it, or run the step in the entrypoint");
  const ownVolume = itemsOf(field(service, "volumes")).find((mount) => isOfReplica(mount, root));
  if (ownVolume && !field(step, "volumes") && Number(replicasOf(service)) <= 1)
    problems.error(ownVolume, "the steps of pre_start cannot mount the volume of one replica; mount a named volume instead");
  const own = [...serviceKeys, ...workloadKeys, "command", "hostname", "labels", "label_file", "pull_policy"];
  const shared = ["depends_on", "profiles", "links", ...(field(step, "image") ? [] : ["build", "pull_policy"])];
  const inherited = withKeys(service, (key) => !own.includes(key) || shared.includes(key));
  const volumes = itemsOf(field(service, "volumes")).filter((mount) => !isOfReplica(mount, root));
  inherited
    .set("volumes", volumes)
    .set(
      "networks",
      optionalField(service, "networks", (node) => entriesOf(pairsOf(node)).map(([name]) => name)),
    )
    .set("deploy", mapping({ placement: field(field(service, "deploy"), "placement") }))
    .set(
      "x-mesolite",
      withKeys(field(service, "x-mesolite"), (key) => inheritedFields.includes(key)).set("keepAnonymousVolumes", false),
    );
  const declared = new Map([...(step.kind === "map" ? step.entries : [])].filter(([key]) => key !== "per_replica"));
  return mergeNodes(nodeOf(inherited, step), nodeOf(declared, step), problems.budget, []);
}

function replicasOf(service: Node): string {
  return optionalField(field(service, "deploy"), "replicas", textOf) ?? optionalField(service, "scale", textOf) ?? "1";
}

/** Whether an entry of `volumes` is an anonymous volume, or one with `perReplica`. */
function isOfReplica(mount: Node, root: Node): boolean {
  if (mount.kind === "map" && optionalField(mount, "type", textOf) !== "volume") return false;
  const source = mount.kind === "map" ? optionalField(mount, "source", textOf) : /^([^:]*):/.exec(textOf(mount))?.[1];
  const extension = source ? field(field(field(root, "volumes"), source), "x-mesolite") : undefined;
  return !source || optionalField(extension, "perReplica", booleanOf) === true;
}

/** Marathon's largest value. The first missed run starts, and the others are skipped because it is active. */
const catchUpSeconds = 31_536_000;

function serviceOfJob(job: Node, problems: Problems): Node {
  refuseKeys(job, [...serviceKeys, "ports"], "a job", problems);
  const triggers = requiredField(job, "triggers");
  refuseOtherKeys(triggers, ["manual", "schedule"], problems);
  const entries = itemsOf(field(triggers, "schedule")).map((node) =>
    node.kind === "map" ? node : nodeOf(mapping({ cron: node }), node),
  );
  for (const entry of entries) refuseOtherKeys(entry, ["cron", "timezone", "concurrency", "missed_fires"], problems);
  /** The schedules of an app share their settings. @param choices starts with the default */
  function setting(key: string, choices: readonly string[], isOpen = false): string | undefined {
    const values = entries.map((entry) => optionalField(entry, key, textOf) ?? choices[0]);
    for (const [i, value = ""] of values.entries()) {
      const node = field(entries[i], key) ?? entries[i]!;
      if (!isOpen && !choices.includes(value)) problems.error(node, `"${value}" is not supported; use ${choices.join(" or ")}`);
      else if (value !== values[0]) problems.error(node, `all schedules of a job need the same "${key}"; set it in each`);
    }
    return values[0];
  }
  setting("concurrency", ["forbid"]);
  const [cron, ...others] = entries.map((entry) => requiredField(entry, "cron"));
  const isScheduledOnly = optionalField(triggers, "manual", booleanOf) === false;
  if (!cron && isScheduledOnly) problems.error(triggers, 'the job could never run; add a schedule, or remove "manual"');
  const schedule = mapping({
    cron,
    additionalCrons: others.length > 0 ? others : undefined,
    timezone: setting("timezone", ["UTC"], true),
    startingDeadlineSeconds: setting("missed_fires", ["one", "skip"]) === "one" ? catchUpSeconds : undefined,
    manualRuns: isScheduledOnly ? false : undefined,
  });
  // `mesolite run --app` starts a job that has no schedule.
  const implied = mapping(cron ? { "x-mesolite": nodeOf(mapping({ schedule }), triggers) } : { scale: 0 });
  const declared = withKeys(job, (key) => key !== "triggers");
  return mergeNodes(nodeOf(implied, job), nodeOf(declared, job), problems.budget, []);
}
