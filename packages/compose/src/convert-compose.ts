/** Converts a Compose project to the definition of a group. The result depends only on the input, which includes the file reader. */
import { keepKey } from "./anonymous-volumes.ts";
import { portOfName } from "./declared-ports.ts";
import type { ServiceSource } from "./field-positions.ts";
import { appSegmentOf, type ComposeInput, idSegmentOf, loadProject, type Project } from "./load-project.ts";
import type { ProjectPath } from "./local-files.ts";
import { nameServersOf } from "./name-servers.ts";
import {
  booleanOf,
  entriesOf,
  field,
  isMapping,
  jsonOf,
  needsNetworkText,
  optionalField,
  secondsOf,
  textOf,
} from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { portUsesOf } from "./port-uses.ts";
import { type Problem, Problems } from "./problems.ts";
import { projectRoutesOf, type ServiceRoutes } from "./project-routes.ts";
import type { Handover, ProjectVolume } from "./project-volumes.ts";
import { withLabelRoutes } from "./published-ports.ts";
import { mentionedHosts, type References } from "./references.ts";
import { environmentOf, type Label, labelsOf } from "./service-environment.ts";
import { commandOf, gpuVariablesOf, scaleOf } from "./service-fields.ts";
import { afterStartOf, beforeKillOf } from "./service-hooks.ts";
import { type ServiceImage, serviceImageOf } from "./service-image.ts";
import { parametersOfKeys } from "./service-keys.ts";
import { lifecycleOf } from "./service-lifecycle.ts";
import { localVolumesOf, type ProjectSecret, type ServiceMounts, serviceMountsOf } from "./service-mounts.ts";
import { type NetworkMode, networkModeOf, serviceNetworksOf } from "./service-networks.ts";
import { placementOf } from "./service-placement.ts";
import { servicePortsOf } from "./service-ports.ts";
import { sidecarFieldsOf } from "./service-sidecar.ts";
import type { LabelRoutes } from "./traefik-routes.ts";
import { traefikLabelsKey } from "./translates-labels.ts";
import { type FileOrigin, originOf } from "./project-origin.ts";

type Fields = Readonly<Record<string, unknown>>;

export interface ConvertedProject {
  readonly group: { readonly id: string; readonly apps: readonly Fields[] };
  readonly secrets: readonly ProjectSecret[];
  /** By app ID. */
  readonly sources: ReadonlyMap<string, ServiceSource>;
  /** By app ID. */
  readonly images: ReadonlyMap<string, ServiceImage>;
  /** The routes from Traefik's labels, by app ID. */
  readonly labelRoutes: ReadonlyMap<string, LabelRoutes>;
  readonly paths: readonly ProjectPath[];
  readonly handovers: readonly Handover[];
  /** The IDs of the services whose profile is not active. As in Compose, they keep running if they are deployed. */
  readonly inactive: readonly string[];
  /** Whether the file sets `x-mesolite.id`. */
  readonly hasExplicitId: boolean;
  readonly hasNetworksKey: boolean;
  /** Present if the cluster can use it. */
  readonly origin?: FileOrigin | undefined;
  readonly input: ComposeInput;
}

export interface Conversion {
  /** Undefined if any problem is an error. */
  readonly project: ConvertedProject | undefined;
  readonly problems: readonly Problem[];
}

/** A service whose ports are not known yet, because they depend on the other services. */
interface Draft {
  readonly name: string;
  readonly node: Node;
  readonly image: string;
  readonly chosenImage: ServiceImage | undefined;
  readonly mode: NetworkMode;
  readonly labels: ReadonlyMap<string, Label>;
  readonly app: Fields;
  readonly source: ServiceSource;
  readonly mounts: ServiceMounts | undefined;
  readonly dependencies: readonly string[];
  readonly hosts: ReadonlyMap<string, readonly number[]>;
}

export function convertCompose(input: ComposeInput): Conversion {
  const problems = new Problems();
  const project = problems.conclude(() => {
    const loaded = loadProject(input, problems);
    const { cluster, network, localFiles, localPathError, externalVolumes, statSecret } = input;
    if (!loaded) return undefined;
    const converted = convertProject({ ...loaded, cluster, network, localFiles, localPathError, externalVolumes, statSecret });
    return { ...converted, origin: cluster && originOf(loaded, input, converted.secrets), input };
  });
  return { project: problems.hasErrors ? undefined : project, problems: problems.sorted() };
}

function convertProject(project: Project): Omit<ConvertedProject, "input"> {
  const { id, root, services, problems } = project;
  checkTopLevel(project);
  const volumes = localVolumesOf(project);
  const handovers = [...volumes.values()].flatMap(({ handover }) => handover ?? []);
  const drafts = [...services].flatMap(([name, node]) => problems.attempt(() => draftOf(name, node, project, volumes)) ?? []);
  checkNames(drafts, project);
  if (!project.network) checkWithoutNetwork(drafts, project);
  const networks = project.network && serviceNetworksOf(drafts, project);
  const routes = projectRoutesOf(drafts, project);
  const labelRoutes = new Map<string, LabelRoutes>();
  const apps = drafts.map((draft) => {
    const own = routes.get(draft.name);
    if (own?.ofLabels) labelRoutes.set(String(draft.app["id"]), own.ofLabels);
    const app = problems.attempt(() =>
      withImageHosts(appOf(draft, drafts, networks?.get(draft.name), own, project), draft, project),
    );
    problems.budget.spendOnJson(draft.node, app);
    return app ?? {};
  });
  const secrets = new Map<string, ProjectSecret>();
  for (const { name, node, mounts } of drafts) {
    for (const secret of [...(mounts?.stored ?? []), ...(routes.get(name)?.secrets ?? [])]) {
      if (!Buffer.from(secret.value).equals(Buffer.from(secrets.get(secret.name)?.value ?? secret.value)))
        problems.error(node, `two different files would be stored as the secret ${secret.name}; rename one of them`);
      secrets.set(secret.name, secret);
    }
  }
  const group = {
    ...extensionOf(root, ["apps", "pods", "groups"], problems),
    paths: undefined,
    [traefikLabelsKey]: undefined,
    id,
    apps,
  };
  const sources = new Map(drafts.map(({ app, source }) => [String(app["id"]), source]));
  // The round trip removes the fields that are undefined.
  return {
    group: JSON.parse(JSON.stringify(group)) as typeof group,
    secrets: [...secrets.values()],
    sources,
    labelRoutes,
    images: new Map(drafts.flatMap(({ app, chosenImage }) => (chosenImage ? [[String(app["id"]), chosenImage]] : []))),
    paths: drafts.flatMap(({ mounts }) => mounts?.paths ?? []),
    handovers,
    inactive: inactiveIdsOf(project),
    hasExplicitId: field(field(root, "x-mesolite"), "id") !== undefined,
    hasNetworksKey: field(root, "networks") !== undefined,
  };
}

function inactiveIdsOf({ id, root, services }: Project): string[] {
  const idsOf = (names: Iterable<string>): Set<string> => new Set([...names].map((name) => `${id}/${appSegmentOf(name)}`));
  return [...idsOf(entriesOf(field(root, "services")).map(([name]) => name)).difference(idsOf(services.keys()))];
}

function checkTopLevel({ root, services, problems }: Project): void {
  if (!field(root, "services"))
    return problems.error(root, '"services" is missing. In a file of the Compose format 1, indent the services under that key');
  // A service that uses one of the `models` is refused.
  const keys = ["version", "name", "include", "services", "networks", "volumes", "secrets", "configs", "models", "x-mesolite"];
  for (const [key, node] of entriesOf(root))
    if (!keys.includes(key)) problems.error(node, "not a top-level key of a Compose file; check its spelling and indentation");
  // An empty group would remove all apps of the project.
  if (services.size === 0)
    problems.error(field(root, "services") ?? root, "no service is active; define one, or select a profile with --profile");
}

function draftOf(name: string, node: Node, project: Project, volumes: ReadonlyMap<string, ProjectVolume>): Draft {
  const { problems } = project;
  const id = `${project.id}/${appSegmentOf(name)}`;
  const ofKeys = parametersOfKeys(node, problems);
  const read = <T>(convert: (service: Node, problems: Problems) => T): T | undefined =>
    problems.attempt(() => convert(node, problems));
  const flag = (key: string): true | undefined => read(() => optionalField(node, key, booleanOf)) || undefined;
  const chosenImage = read(() => serviceImageOf(name, node, project.cluster?.pins?.get(id), project));
  const image = chosenImage?.name ?? "";
  const { entrypoint, entrypointArgs, args = [] } = read(commandOf) ?? {};
  const scale = read(scaleOf);
  const env = read(() => environmentOf(node, project)) ?? new Map<string, string>();
  const mounts = read(() => serviceMountsOf(node, id, project, volumes));
  const lifecycle = lifecycleOf(name, node, project, mounts?.lenders);
  const { check, dependencies } = lifecycle;
  const mode = read(() => networkModeOf(node, project)) ?? (project.network ? "cluster" : "bridge");
  const labels = read(() => labelsOf(node, project)) ?? new Map<string, Label>();
  const labelTexts = Object.fromEntries([...labels].map(([key, { text }]) => [key, text]));
  const parameters = [
    ...(entrypoint === undefined ? [] : [["entrypoint", entrypoint, node] as const]),
    ...ofKeys,
    // Programs that watch the Docker socket read the labels of containers. The agent reserves its own prefix.
    ...Object.entries(labelTexts)
      .filter(([key]) => !key.startsWith("mesolite."))
      .map(([key, value]) => ["label", `${key}=${value}`, node] as const),
    ...lifecycle.parameters,
    ...nameServersOf(node, mode, project),
    ...(mounts?.parameters ?? []),
  ];
  const docker = {
    image: chosenImage?.reference,
    forcePullImage: chosenImage?.forcePull || undefined,
    privileged: flag("privileged"),
    parameters: unlessEmpty(parameters.map(([key, value]) => ({ key, value }))),
  };
  const app = {
    id,
    ...scale,
    ...read(placementOf),
    args: unlessEmpty(args),
    env: unlessEmpty({ ...Object.fromEntries(env), ...read(gpuVariablesOf) }),
    secrets: unlessEmpty(mounts?.secrets ?? {}),
    networks: [{ mode: mode === "host" ? "host" : "container/bridge" }],
    container: { type: "DOCKER", docker, volumes: unlessEmpty(mounts?.volumes ?? []) },
    ...lifecycle.fields,
    ...read(() => sidecarFieldsOf(node, project)),
    taskKillGracePeriodSeconds: read(() => optionalField(node, "stop_grace_period", secondsOf)) ?? 10,
    afterStart: read(afterStartOf),
    beforeKill: read(beforeKillOf),
    tty: flag("tty"),
    labels: unlessEmpty(labelTexts),
    compose: {
      service: name,
      entrypointArgs: entrypointArgs || undefined,
      configDigest: mounts?.configDigest,
      imageId: chosenImage?.imageId,
      isImageUnknown: project.cluster?.images.get(id)?.image ? undefined : true,
    },
  };
  problems.budget.spendOnJson(node, [app, mounts?.configTexts]);
  const hosts = new Map(mentionedHosts({ env, texts: [...args, check?.command.value ?? "", ...(mounts?.configTexts ?? [])] }));
  // A health check that connects to its own container reveals a port of the service.
  const checked = mentionedHosts({ env: new Map(), texts: [check?.command.value ?? ""] });
  const own = [hosts.get(name.toLowerCase()), checked.get("localhost"), checked.get("127.0.0.1")].flatMap((ports) => ports ?? []);
  const source = { node, parameters: parameters.map(([, , origin]) => origin), volumes: mounts?.volumeNodes ?? [] };
  return {
    name,
    node,
    image,
    chosenImage,
    mode,
    labels,
    app,
    source,
    mounts,
    dependencies,
    hosts: hosts.set(name.toLowerCase(), own),
  };
}

/** @param networks undefined unless the service is on the cluster network */
function appOf(
  draft: Draft,
  drafts: readonly Draft[],
  networks: readonly object[] | undefined,
  routes: ServiceRoutes | undefined,
  project: Project,
): Fields {
  const { problems } = project;
  const { node, image, mode } = draft;
  const { explicit, ofLabels, uses = [] } = routes ?? {};
  const app = merged(draft.app, {
    ...(networks && { networks }),
    compose: { translatesTraefik: ofLabels && true },
  });
  const extension = {
    ...merged(extensionOf(node, ["id", "compose"], problems), draft.mounts?.overrides ?? {}),
    [keepKey]: undefined,
    ...(explicit !== undefined && { expose: explicit }),
  };
  if (mode === "shared") return merged(merged(app, { container: { portMappings: [] } }), extension);
  const published = field(node, "ports");
  if (mode === "host" || mode === "none") {
    const reason = mode === "host" ? "uses the network of its agent" : "has no network";
    if (published) problems.warn(published, `ignored, because the service ${reason}`);
    return merged(merged(app, mode === "host" ? hostNetworkFields(app) : { container: { portMappings: [] } }), extension);
  }
  const onNetwork = networks && {
    uses: [...portUsesOf(merged(app, extension)), ...uses.filter((use) => portOfName(use) === undefined)],
  };
  const routed = uses.flatMap((use) => portOfName(use) ?? []);
  const { portMappings, expose = [] } =
    problems.attempt(() =>
      servicePortsOf(node, { image, references: referencesTo(draft, drafts), routed, onNetwork }, problems),
    ) ?? {};
  if (published && ofLabels?.isProtected && explicit === undefined) {
    const result = expose.some(({ host }) => host) ? ", so port 80 is not published" : "";
    problems.warn(published, `the access rules of Traefik's labels do not apply to published ports${result}`);
  }
  return merged(merged(app, { container: { portMappings }, expose: unlessEmpty(withLabelRoutes(expose, ofLabels)) }), extension);
}

/** The first launch creates the volumes, and would tie the service to its agent even if that agent cannot get the image. */
function withImageHosts(app: Fields, { node, mounts }: Draft, { cluster, problems }: Project): Fields {
  const { image, onlyOn } = cluster?.images.get(String(app["id"])) ?? {};
  const constraints = app["constraints"] ?? [];
  if (!image || !onlyOn || !mounts?.hasLocalVolumes || !Array.isArray(constraints)) return app;
  problems.warn(
    field(node, "image") ?? node,
    `the service can run only on ${onlyOn.join(", ")}, because another agent cannot pull the image; to lift this, push the image and apply the file again with --pull`,
  );
  const pattern = onlyOn.map((host) => host.replace(/[^\w-]/g, "\\$&")).join("|");
  return merged(app, {
    constraints: [...constraints, ["hostname", "LIKE", pattern]],
    compose: { imageHosts: pattern },
  });
}

/** The ports of such a service are fixed, so an agent can run only one instance, also during an update. */
function hostNetworkFields({ constraints = [] }: Fields): Fields {
  return {
    portDefinitions: [],
    constraints: [constraints, [["hostname", "UNIQUE"]]].flat(),
    upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 },
  };
}

function referencesTo(draft: Draft, drafts: readonly Draft[]): References {
  const host = draft.name.toLowerCase();
  return {
    ports: drafts.flatMap(({ hosts }) => hosts.get(host) ?? []),
    isUsed: drafts.some((other) => other !== draft && (other.hosts.has(host) || other.dependencies.includes(draft.name))),
  };
}

/** Reports the names that have no app ID. */
function checkNames(drafts: readonly Draft[], { network, problems }: Project): void {
  const names = new Map<string, string>();
  for (const { name, node } of drafts) {
    const segment = appSegmentOf(name);
    // An app with another name than its service needs an alias, which only the cluster network has.
    if (segment === "" || (!network && segment !== idSegmentOf(name)))
      problems.error(node, "this name cannot be an app ID; rename the service");
    else if (names.has(segment)) problems.error(node, `has the same app ID as "${names.get(segment)}"; rename one of them`);
    names.set(segment, name);
  }
}

/** Reports the keys that need the cluster network, and the uses of a name that resolves only there. */
function checkWithoutNetwork(drafts: readonly Draft[], { root, problems }: Project): void {
  const names = new Set(drafts.map(({ name }) => appSegmentOf(name)));
  const warn = (node: Node | undefined, advice: string): void => node && problems.warn(node, `${needsNetworkText}; ${advice}`);
  warn(field(root, "networks"), "no service is isolated");
  for (const { name, node } of drafts) {
    warn(field(node, "networks"), "all services can reach each other by their names");
    warn(field(node, "container_name"), "other services must use the name of the service");
    for (const alias of problems.attempt(() => aliasesOf(node)) ?? []) {
      const host = textOf(alias).toLowerCase();
      // A name with a dot may also exist in the public DNS.
      const user =
        names.has(appSegmentOf(host)) || host.includes(".")
          ? undefined
          : drafts.find((other) => other.name !== name && other.hosts.has(host));
      if (user)
        problems.error(
          alias,
          `"${user.name}" connects to ${host}, but without the cluster network only service names resolve; use "${name}" there`,
        );
    }
  }
}

function aliasesOf(service: Node): Node[] {
  const networks = field(service, "networks");
  const lists = entriesOf(networks?.kind === "map" ? networks : undefined).map(([, network]) => field(network, "aliases"));
  const aliases = lists.flatMap((list) => (list?.kind === "list" ? list.items : []));
  return [field(service, "container_name"), field(service, "hostname"), ...aliases].filter(
    (node): node is Node => node?.kind === "scalar",
  );
}

/** Returns the fields in the `x-mesolite` key of a node. Marathon validates them. */
function extensionOf(node: Node, reserved: readonly string[], problems: Problems): Fields {
  const entries = entriesOf(field(node, "x-mesolite"));
  for (const [key, value] of entries)
    if (reserved.includes(key)) problems.error(value, "cannot be set here, because the services determine it");
  return Object.fromEntries(entries.map(([key, value]) => [key, jsonOf(value)]));
}

/** Merges mappings by key. Any other value replaces the earlier one. */
function merged(base: Fields, override: Fields): Fields {
  const entries = Object.entries(override).map(([key, value]): [string, unknown] => {
    const earlier = base[key];
    return [key, isMapping(earlier) && isMapping(value) ? merged(earlier, value) : value];
  });
  return { ...base, ...Object.fromEntries(entries) };
}

function unlessEmpty<T extends object>(collection: T): T | undefined {
  return Object.keys(collection).length === 0 ? undefined : collection;
}
