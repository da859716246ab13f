/** Converts `restart`, `healthcheck` and `depends_on`. */
import type { AppInput } from "@mesolite/api";
import { appSegmentOf, type Project } from "./load-project.ts";
import {
  booleanOf,
  countOf,
  entriesOf,
  field,
  itemsOf,
  jsonOf,
  needsNetworkText,
  optionalField,
  pairsOf,
  refusalText,
  secondsOf,
  textOf,
  refuseOtherKeys,
} from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue } from "./problems.ts";
import { type CommandCheck, healthCheckOf } from "./service-health.ts";

interface ServiceLifecycle {
  readonly fields: AppInput;
  readonly check: CommandCheck | undefined;
  /** The names of the services that it depends on and may connect to. */
  readonly dependencies: readonly string[];
  readonly parameters: readonly (readonly [string, string, Node])[];
}

type DependencyOptions = NonNullable<AppInput["dependencyOptions"]>[string];

const completed = "service_completed_successfully";

/** @param implied the services that it depends on through other keys, such as `volumes_from` */
export function lifecycleOf(name: string, service: Node, project: Project, implied: readonly string[] = []): ServiceLifecycle {
  const { cluster, problems } = project;
  const idOf = (other: string): string => `${project.id}/${appSegmentOf(other)}`;
  const restart = problems.attempt(() => restartFieldsOf(name, service, project));
  const check = restart?.lifecycle === "once" ? undefined : problems.attempt(() => healthCheckOf(service, idOf(name), project));
  const dependencies = [...(problems.attempt(() => dependenciesOf(service, project, implied)) ?? [])];
  const isOverridden = problems.attempt(() => field(field(service, "x-mesolite"), "dependencies")) !== undefined;
  const options = dependencies
    .filter(([, one]) => Object.keys(one).length > 0)
    .map(([other, one]) => [idOf(other), one] as const);
  const hasImageCheck = cluster?.images.get(idOf(name))?.image?.healthCheck !== undefined;
  return {
    fields: {
      ...restart,
      // Without the field, Marathon may keep the check of an unknown image.
      ...(check !== undefined && { healthChecks: check ? [check] : [] }),
      ...(dependencies.length > 0 && { dependencies: dependencies.map(([other]) => idOf(other)) }),
      ...(options.length > 0 && !isOverridden && { dependencyOptions: Object.fromEntries(options) }),
    },
    check: check || undefined,
    dependencies: dependencies.flatMap(([other]) => (migrationsOf(project).has(other) ? [] : other)),
    // The agent runs the check, so the engine must not run it a second time.
    parameters: hasImageCheck ? [["no-healthcheck", "true", service]] : [],
  };
}

/** Compose would retry forever, but a release has to end. The delays add up to more than a minute, for a database to start. */
const migrationRetries = { maxRetries: 10, backoffFactor: 1.4 };

function restartFieldsOf(name: string, service: Node, project: Project): AppInput {
  const { node, isAlways, maxRetries, backoffSeconds } = restartPolicyOf(service, project);
  const extension = field(service, "x-mesolite");
  const chosen = optionalField(extension, "lifecycle", textOf);
  const isSet = (key: string): boolean => Boolean(optionalField(extension, key, jsonOf));
  if (chosen === "service" || isSet("schedule")) return {};
  if (chosen ? chosen === "once" : migrationsOf(project).has(name))
    return { lifecycle: "once", backoffSeconds, ...(node && maxRetries === undefined ? migrationRetries : { maxRetries }) };
  if (isAlways) return { backoffSeconds };
  const isGlobal = optionalField(field(service, "deploy"), "mode", textOf) === "global";
  const obstacle = isGlobal ? "the global mode" : ["onEveryAgent", "autoscale", "instanceNumbers"].find(isSet);
  if (obstacle === undefined) return { lifecycle: "untilDone", maxRetries, backoffSeconds };
  if (node) project.problems.error(node, refusalText(`with ${obstacle}, a service is restarted whenever it exits`));
  return {};
}

interface RestartPolicy {
  readonly node?: Node;
  readonly isAlways?: boolean;
  readonly maxRetries?: number | undefined;
  readonly backoffSeconds?: number | undefined;
}

/** As in Compose, `deploy.restart_policy` takes precedence, and a limit of 0 means no limit. */
function restartPolicyOf(service: Node, { problems }: Project): RestartPolicy {
  const policy = field(field(service, "deploy"), "restart_policy");
  refuseOtherKeys(policy, ["condition", "delay", "max_attempts", "window"], problems);
  const node = policy ? field(policy, "condition") : field(service, "restart");
  const backoffSeconds = optionalField(policy, "delay", secondsOf) || undefined;
  if (!node || textOf(node) === "") return { backoffSeconds };
  const match = /^(?:(no|none|false)|(always|unless-stopped|any)|on-failure(?::(\d{1,9}))?)$/.exec(textOf(node));
  if (!match)
    throw new InvalidValue(
      node,
      `must be ${policy ? "none, on-failure or any" : "no, always, unless-stopped or on-failure[:N]"}`,
    );
  const [, never, always, limit] = match;
  const maxRetries = never ? 0 : optionalField(policy, "max_attempts", countOf) || Number(limit) || undefined;
  return { node, isAlways: always !== undefined, maxRetries, backoffSeconds };
}

const knownMigrations = new WeakMap<Project["services"], ReadonlySet<string>>();

/** Returns the services whose completion another service waits for. `dependenciesOf` reports invalid values. */
function migrationsOf({ root, services }: Project): ReadonlySet<string> {
  const known = knownMigrations.get(services);
  if (known) return known;
  const ifMap = (node: Node | undefined): Node | undefined => (node?.kind === "map" ? node : undefined);
  const awaitedBy = (service: Node): string[] =>
    entriesOf(ifMap(field(ifMap(service), "depends_on"))).flatMap(([name, options]) =>
      optionalField(ifMap(options), "condition", jsonOf) === completed ? name : [],
    );
  // A service of an inactive profile counts too, or its migration would change with the profiles of each command.
  const names = new Set(entriesOf(field(root, "services")).flatMap(([, one]) => awaitedBy(one)));
  knownMigrations.set(services, names);
  return names;
}

function dependenciesOf(service: Node, project: Project, implied: readonly string[]): Map<string, DependencyOptions> {
  const { services, root, network, problems } = project;
  const links = itemsOf(field(service, "links")).map((node) => [textOf(node).split(":")[0] ?? "", node] as const);
  const found = new Map<string, DependencyOptions>();
  for (const [name, node] of [...entriesOf(optionalField(service, "depends_on", pairsOf)), ...links]) {
    const options = optionsOf(node.kind === "map" ? node : undefined, project);
    if (services.has(name)) found.set(name, found.get(name) ?? options);
    else if (options.required !== false)
      problems.error(
        node,
        field(field(root, "services"), name)
          ? `the profile of "${name}" is not active; add --profile`
          : `there is no service "${name}"`,
      );
  }
  for (const name of implied) if (!found.has(name)) found.set(name, { condition: "started" });
  for (const [name, node] of links)
    if (!network && ![name, `${name}:${name}`].includes(textOf(node)))
      problems.warn(node, `the alias is ${needsNetworkText}; use the name "${name}"`);
  return found;
}

function optionsOf(options: Node | undefined, { problems }: Project): DependencyOptions {
  refuseOtherKeys(options, ["condition", "required", "restart"], problems);
  const node = field(options, "condition");
  const condition = node ? textOf(node) : "service_started";
  if (node && !["service_started", "service_healthy", completed].includes(condition))
    problems.error(node, `must be service_started, service_healthy or ${completed}`);
  return {
    ...(condition === "service_started" && { condition: "started" }),
    ...(optionalField(options, "required", booleanOf) === false && { required: false }),
    ...(optionalField(options, "restart", booleanOf) && { restart: true }),
  };
}
