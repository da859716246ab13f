/** Reads `image`, `build`, `platform` and `pull_policy`. The caller builds and pins the images, and then converts the project again. */
import { resolve } from "node:path";
import type { ImagePin } from "./image-pin.ts";
import { idSegmentOf, pathOf, type Project } from "./load-project.ts";
import {
  booleanOf,
  entriesOf,
  field,
  itemsOf,
  mibOf,
  optionalField,
  pairsOf,
  requiredField,
  textOf,
  refuseOtherKeys,
} from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue, type Position } from "./problems.ts";
import { homeOf } from "./read-file.ts";

export interface ServiceBuild {
  /** An absolute path, or a URL. */
  readonly context: string;
  /** Relative to the context. */
  readonly dockerfile: string | undefined;
  readonly inline: string | undefined;
  readonly args: Readonly<Record<string, string>>;
  /** Each value is an absolute path, a URL, or `service:NAME`. */
  readonly contexts: Readonly<Record<string, string>>;
  readonly secrets: readonly { readonly id: string; readonly file?: string; readonly value?: string }[];
  readonly platforms: readonly string[];
  /** Further names of the image. */
  readonly tags: readonly string[];
  /** The options of `docker build` that determine the image. */
  readonly options: readonly string[];
  /** The options that may differ between two computers that build the same image. */
  readonly localOptions: readonly string[];
}

export type PullPolicy = "always" | "missing" | "never" | "build";

export interface ServiceImage extends Omit<ImagePin, "warning"> {
  readonly service: string;
  /** The value of `image`, or the name that Compose gives to the built image. */
  readonly name: string;
  readonly hasImageKey: boolean;
  readonly build: ServiceBuild | undefined;
  readonly platform: string | undefined;
  readonly policy: PullPolicy;
  readonly position: Position;
}

/** @throws InvalidValue */
export function serviceImageOf(service: string, node: Node, pin: ImagePin | undefined, project: Project): ServiceImage {
  const [image, build] = [optionalField(node, "image", textOf), field(node, "build")];
  if (!image && !build) throw new InvalidValue(node, '"image" is missing; set it, or add "build"');
  const overridden = ["x-mesolite", "container", "docker", "image"].reduce<Node | undefined>(field, node);
  const name = (overridden ? textOf(overridden) : image) || `${nameComponentOf(project.name)}-${nameComponentOf(service)}`;
  const position = build ?? requiredField(node, "image");
  const policy = optionalField(node, "pull_policy", policyOf) ?? "missing";
  if (pin?.warning !== undefined) project.problems.warn(position, pin.warning);
  return {
    service,
    name,
    hasImageKey: Boolean(image),
    build: build && buildOf(build, project),
    platform: optionalField(node, "platform", textOf) || undefined,
    policy,
    position,
    reference: pin?.reference ?? name,
    imageId: pin?.imageId,
    forcePull: pin ? pin.forcePull === true : policy === "always",
  };
}

function nameComponentOf(name: string): string {
  return /^[a-z0-9]+(([._]|-+)[a-z0-9]+)*$/i.test(name) ? name.toLowerCase() : idSegmentOf(name) || "project";
}

function policyOf(node: Node): PullPolicy {
  const text = textOf(node);
  if (text === "never" || text === "build") return text;
  if (text === "missing" || text === "if_not_present") return "missing";
  // Only `apply` checks the registry, so an interval would save very little.
  if (/^(always|refresh|daily|weekly|every_(\d+[wdhms])+)$/.test(text)) return "always";
  throw new InvalidValue(node, "must be always, missing, never, build, daily, weekly or every_DURATION");
}

const buildKeys =
  `additional_contexts args cache_from cache_to context dockerfile dockerfile_inline entitlements extra_hosts isolation labels network
  no_cache no_cache_filter platforms privileged provenance pull sbom secrets shm_size ssh tags target ulimits`.split(/\s+/);

function buildOf(node: Node, project: Project): ServiceBuild {
  const build = node.kind === "scalar" ? undefined : node;
  refuseOtherKeys(build, buildKeys, project.problems);
  const text = (key: string): string | undefined => optionalField(build, key, textOf) || undefined;
  const [dockerfile, inline] = [text("dockerfile"), text("dockerfile_inline")];
  if (dockerfile && inline) throw new InvalidValue(node, 'set either "dockerfile" or "dockerfile_inline"');
  for (const key of ["provenance", "sbom"])
    if ((text(key) ?? "false") !== "false")
      project.problems.error(requiredField(node, key), "the cluster stores no attestations; remove it, or set it to false");
  if ((text("isolation") ?? "default") !== "default")
    project.problems.error(requiredField(node, "isolation"), 'Linux has only the isolation "default"; remove it');
  const context = build ? field(build, "context") : node;
  const args = pairsAt(build, "args").flatMap(([name, value]) => {
    const given = value.kind === "null" ? project.variables(name) : textOf(value);
    return given === undefined ? [] : [[name, given] as const];
  });
  const contexts = pairsAt(build, "additional_contexts").map(([name, value]) => [name, contextOf(value, project)] as const);
  return {
    context: context ? contextOf(context, project) : absolutePath(node, ".", project),
    dockerfile,
    inline,
    args: Object.fromEntries(args),
    contexts: Object.fromEntries(contexts),
    secrets: itemsOf(field(build, "secrets")).map((item) => secretOf(item, project)),
    platforms: itemsOf(field(build, "platforms")).map(textOf),
    tags: itemsOf(field(build, "tags")).map(textOf).filter(Boolean),
    ...optionsOf(build, project),
  };
}

function optionsOf(build: Node | undefined, project: Project): Pick<ServiceBuild, "options" | "localOptions"> {
  const each = (key: string, option: string, valueOf: (node: Node) => string = textOf): string[] =>
    itemsOf(field(build, key)).flatMap((item) => (textOf(item) === "" ? [] : `--${option}=${valueOf(item)}`));
  const when = (key: string, option: string): string[] => (optionalField(build, key, booleanOf) ? [`--${option}`] : []);
  const limitOf = (limit: Node): string =>
    (limit.kind === "map" ? [requiredField(limit, "soft"), requiredField(limit, "hard")] : [limit]).map(textOf).join(":");
  return {
    options: [
      ...each("target", "target"),
      ...pairsAt(build, "labels").map(([name, value]) => `--label=${name}=${value.kind === "null" ? "" : textOf(value)}`),
    ],
    localOptions: [
      ...each("network", "network"),
      ...each("cache_from", "cache-from"),
      ...each("cache_to", "cache-to"),
      ...each("no_cache_filter", "no-cache-filter"),
      ...each("entitlements", "allow"),
      ...each("shm_size", "shm-size", (size) => `${mibOf(size)}m`),
      ...when("privileged", "allow=security.insecure"),
      ...when("no_cache", "no-cache"),
      ...when("pull", "pull"),
      ...pairsAt(build, "extra_hosts").flatMap(([host, value]) =>
        value.kind === "null" ? `--add-host=${host}` : itemsOf(value).map((ip) => `--add-host=${host}:${textOf(ip)}`),
      ),
      ...pairsAt(build, "ssh").map(([id, key]) =>
        key.kind === "null" || textOf(key) === "" ? `--ssh=${id}` : `--ssh=${id}=${absolutePath(key, textOf(key), project)}`,
      ),
      ...pairsAt(build, "ulimits").map(([name, limit]) => `--ulimit=${name}=${limitOf(limit)}`),
    ],
  };
}

function pairsAt(build: Node | undefined, key: string): readonly (readonly [string, Node])[] {
  return entriesOf(optionalField(build, key, pairsOf)).toSorted(([a], [b]) => (a < b ? -1 : 1));
}

function contextOf(node: Node, project: Project): string {
  const text = textOf(node);
  const service = /^service:(.*)/.exec(text)?.[1];
  if (service !== undefined && !field(project.services.get(service), "build"))
    throw new InvalidValue(node, `"${service}" must be an active service that has "build"`);
  return /^([a-z][a-z-]+:\/\/|git@|github\.com\/|service:)/.test(text) ? text : absolutePath(node, text, project);
}

function absolutePath(node: Node, path: string, { workingDirectory, variables }: Project): string {
  const expanded = path.replace(/^~(?=\/|$)/, () => homeOf(variables) ?? "~");
  return resolve(workingDirectory, pathOf(node, expanded));
}

function secretOf(item: Node, project: Project): ServiceBuild["secrets"][number] {
  const options = item.kind === "map" ? item : undefined;
  for (const [key, value] of entriesOf(options))
    if (!/^(source$|target$|x-)/.test(key))
      throw new InvalidValue(value, 'remove it; the Dockerfile sets uid, gid and mode in "RUN --mount=type=secret"');
  const source = textOf(options ? requiredField(options, "source") : item);
  const id = optionalField(options, "target", textOf) ?? source;
  const secret = field(field(project.root, "secrets"), source);
  const [file, variable] = [field(secret, "file"), optionalField(secret, "environment", textOf)];
  if (file) return { id, file: absolutePath(file, textOf(file), project) };
  if (variable !== undefined) return { id, value: project.variables(variable) ?? "" };
  throw new InvalidValue(item, `define "${source}" under the top-level "secrets", with "file" or "environment"`);
}
