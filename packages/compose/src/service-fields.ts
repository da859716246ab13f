/** Converts the keys of a service that need no other service. Each function throws `InvalidValue`. */
import { parseEnvFile } from "./env-file.ts";
import { pathOf, type Project, readText } from "./load-project.ts";
import {
  booleanOf,
  countOf,
  entriesOf,
  field,
  ignoredText,
  itemsOf,
  mibOf,
  needsNetworkText,
  numberOf,
  optionalField,
  pairsOf,
  requiredField,
  secondsOf,
  textOf,
  warnOfOtherKeys,
  wordsOf,
} from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue, type Problems } from "./problems.ts";

export function imageOf(service: Node, problems: Problems): string {
  const [image, build] = [optionalField(service, "image", textOf), field(service, "build")];
  if (build && !image)
    throw new InvalidValue(
      build,
      'Mesolite does not build images. Build the image, push it to a registry, and set "image" to its name',
    );
  if (!image) throw new InvalidValue(service, '"image" is missing');
  if (build) problems.warn(build, `Mesolite does not build images. Build and push ${image} first`);
  return image;
}

export interface ServiceCommand {
  /** Undefined keeps the image's entrypoint, and an empty string removes it. */
  readonly entrypoint: string | undefined;
  readonly args: readonly string[];
}

export function commandOf(service: Node): ServiceCommand {
  const entrypoint = optionalField(service, "entrypoint", wordsOf);
  const command = field(service, "command");
  const args = command ? wordsOf(command) : [];
  if (command && args.length === 0 && !entrypoint)
    throw new InvalidValue(
      command,
      'an empty command needs "entrypoint"; set it to the entrypoint of the image, or remove "command"',
    );
  return { entrypoint: entrypoint && (entrypoint[0] ?? ""), args: [...(entrypoint?.slice(1) ?? []), ...args] };
}

export function environmentOf(service: Node, { variables, readFile, problems }: Project): Map<string, string> {
  const env = new Map<string, string>();
  for (const item of itemsOf(field(service, "env_file"))) {
    const options = item.kind === "map" ? item : undefined;
    warnOfOtherKeys(options, ["path", "required", "format"], problems);
    const path = pathOf(options ? requiredField(options, "path") : item);
    const text = readText(readFile, path, item, optionalField(options, "required", booleanOf));
    const isRaw = optionalField(options, "format", textOf) === "raw";
    const values = parseEnvFile(path, text, (name) => variables(name) ?? env.get(name), problems, isRaw);
    for (const [name, value] of values) env.set(name, value);
  }
  for (const [name, node] of entriesOf(optionalField(service, "environment", pairsOf))) {
    if (name === "") throw new InvalidValue(node, "a variable has no name");
    const value = node.kind === "null" ? variables(name) : textOf(node);
    if (value === undefined) env.delete(name);
    else env.set(name, value);
  }
  return env;
}

export function labelsOf(service: Node): Record<string, string> {
  const entries = [service, field(service, "deploy")].flatMap((node) => entriesOf(optionalField(node, "labels", pairsOf)));
  return Object.fromEntries(entries.map(([name, node]) => [name, node.kind === "null" ? "" : textOf(node)]));
}

export interface CommandCheck {
  readonly protocol: "COMMAND";
  readonly command: { readonly value: string };
  readonly [timing: string]: unknown;
}

export function healthCheckOf(service: Node, problems: Problems): CommandCheck | undefined {
  const check = field(service, "healthcheck");
  if (!check || optionalField(check, "disable", booleanOf)) return undefined;
  warnOfOtherKeys(check, ["test", "interval", "timeout", "retries", "start_period", "start_interval", "disable"], problems);
  const test = field(check, "test");
  if (!test) return void problems.warn(check, 'ignored, because the HEALTHCHECK of an image is not used; add "test"');
  const [kind, ...words] = test.kind === "list" ? test.items.map(textOf) : ["CMD-SHELL", textOf(test)];
  if (kind === "NONE") return undefined;
  if ((kind !== "CMD" && kind !== "CMD-SHELL") || words.length === 0)
    throw new InvalidValue(test, "expected a string, [NONE], or a list of CMD or CMD-SHELL and a command");
  // As in Docker, 0 selects the default.
  const seconds = (key: string): number | undefined => optionalField(check, key, secondsOf) || undefined;
  const intervalSeconds = seconds("interval") ?? 30;
  return {
    protocol: "COMMAND",
    // Marathon runs `exec` with quoted words without a shell, which some images lack.
    command: { value: (kind === "CMD" ? ["exec", ...words.map(shellQuoted)] : words).join(" ") },
    delaySeconds: Math.min(seconds("start_interval") ?? 5, intervalSeconds),
    intervalSeconds,
    timeoutSeconds: seconds("timeout") ?? 30,
    // Marathon kills an unhealthy task, and Compose does not. Without a start period, Marathon's default of five minutes therefore
    // protects a database that is still initializing its files.
    gracePeriodSeconds: seconds("start_period"),
    maxConsecutiveFailures: optionalField(check, "retries", countOf) || 3,
  };
}

function shellQuoted(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/** The request of a service without reservations. */
const [defaultCpus, defaultMemMiB] = [0.1, 128];

/** Returns the app fields for the number of instances and their resources. As in Compose, usage is unlimited by default. */
export function scaleOf(service: Node, problems: Problems): object {
  const deploy = field(service, "deploy");
  const resources = field(deploy, "resources");
  const [limits, reservations] = [field(resources, "limits"), field(resources, "reservations")];
  warnOfOtherKeys(deploy, ["mode", "replicas", "resources", "labels"], problems);
  warnOfOtherKeys(resources, ["limits", "reservations"], problems);
  for (const node of [limits, reservations]) warnOfOtherKeys(node, ["cpus", "memory"], problems);
  const mode = field(deploy, "mode");
  if (mode && !["replicated", "global"].includes(textOf(mode)))
    throw new InvalidValue(mode, "must be replicated or global; define a service that runs to completion as a job");
  const maxCpus = optionalField(limits, "cpus", numberOf) || optionalField(service, "cpus", numberOf) || undefined;
  const maxMem = optionalField(limits, "memory", mibOf) || optionalField(service, "mem_limit", mibOf) || undefined;
  const mem = optionalField(reservations, "memory", mibOf) || optionalField(service, "mem_reservation", mibOf);
  const instances = optionalField(deploy, "replicas", countOf) ?? optionalField(service, "scale", countOf);
  return {
    ...(mode && textOf(mode) === "global" ? { onEveryAgent: true } : { instances }),
    cpus: optionalField(reservations, "cpus", numberOf) || Math.min(defaultCpus, maxCpus ?? Infinity),
    mem: mem || Math.min(defaultMemMiB, maxMem ?? Infinity),
    resourceLimits: { cpus: maxCpus ?? "unlimited", mem: maxMem ?? "unlimited" },
  };
}

export function forcesPull(service: Node, problems: Problems): boolean {
  const policy = field(service, "pull_policy");
  if (policy && !["always", "missing", "if_not_present"].includes(textOf(policy)))
    problems.warn(policy, `${ignoredText}; an agent pulls the image if it is missing`);
  return policy !== undefined && textOf(policy) === "always";
}

export function checkRestart(service: Node, problems: Problems): void {
  const restart = field(service, "restart");
  if (restart && !["always", "unless-stopped"].includes(textOf(restart)))
    problems.warn(
      restart,
      "ignored; a service is restarted whenever it exits. Define a service that runs to completion as a job",
    );
}

/** Returns the names of the services in `depends_on` and `links`. */
export function dependenciesOf(service: Node, { services, root, network, problems }: Project): string[] {
  const links = itemsOf(field(service, "links")).map((node) => [textOf(node).split(":")[0] ?? "", node] as const);
  const names = [...entriesOf(optionalField(service, "depends_on", pairsOf)), ...links].flatMap(([name, node]) => {
    const options = node.kind === "map" ? node : undefined;
    warnOfOtherKeys(options, ["condition", "required"], problems);
    const condition = field(options, "condition");
    if (condition && !["service_started", "service_healthy"].includes(textOf(condition)))
      problems.error(
        condition,
        "only service_started and service_healthy are supported; define a service that runs to completion as a job",
      );
    if (services.has(name)) return [name];
    if (optionalField(options, "required", booleanOf) === false) return [];
    const isDefined = field(field(root, "services"), name) !== undefined;
    problems.error(
      node,
      isDefined ? `the profile of "${name}" is not active; add it to COMPOSE_PROFILES` : `there is no service "${name}"`,
    );
    return [];
  });
  for (const [name, node] of links)
    if (!network && ![name, `${name}:${name}`].includes(textOf(node)))
      problems.warn(node, `the alias is ${needsNetworkText}; use the name "${name}"`);
  return [...new Set(names)];
}
