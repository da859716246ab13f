/** Turns Compose files into one project: interpolation, `extends`, override files, profiles and the project name. */
import { basename, dirname, isAbsolute, join, resolve } from "node:path";
import type { App, ImageInspection, Volume } from "@mesolite/api";
import { decodeText, type Result } from "@mesolite/base";
import { parseEnvFile } from "./env-file.ts";
import { interpolate, interpolateTree, type Variables } from "./interpolate.ts";
import { mergeNodes } from "./merge-nodes.ts";
import { entriesOf, field, itemsOf, optionalField, requiredField, textOf } from "./node-values.ts";
import { type MapNode, type Node, parseTree } from "./parse-tree.ts";
import { InvalidValue, type Position, type Problems } from "./problems.ts";

export interface ComposeFile {
  /** The path, or `-` for standard input. */
  readonly file: string;
  readonly text: string;
}

export type DeployedApp = Pick<App, "id" | "instances" | "labels" | "container"> & Partial<Pick<App, "networks">>;

/** The state of the cluster network. It is empty if no cluster was contacted. */
export interface NetworkState {
  readonly isolation?: boolean;
  /**
   * Set while old instances are on Docker's bridge, which isolated containers cannot exchange traffic with. The services then keep
   * their host ports, and none is internal.
   */
  readonly isFirstStep?: boolean;
  readonly teams?: ReadonlySet<string>;
  /** The IDs of the networks that services outside the project are on. */
  readonly usedByOthers?: ReadonlySet<string>;
  /** The network IDs in the policy of the project's team. One may end with the wildcard `%`. */
  readonly granted?: readonly string[];
}

interface ClusterState {
  /** The deployed apps of the project, by ID. */
  readonly apps: ReadonlyMap<string, DeployedApp>;
  readonly volumes: readonly Volume[];
  /** By app ID. */
  readonly images: ReadonlyMap<string, ImageInspection>;
  /** Whether Marathon predates named volumes. */
  readonly isOlderRelease: boolean;
}

/** Everything that a conversion depends on. */
export interface ComposeInput {
  /** Each file overrides the previous ones. */
  readonly files: readonly [ComposeFile, ...ComposeFile[]];
  /** The absolute path that relative file names start from. */
  readonly workingDirectory: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Returns undefined if the file does not exist. */
  readonly readFile: (path: string) => Result<Uint8Array> | undefined;
  /** Without it, the result is that for a new project whose images have no volumes. */
  readonly cluster?: ClusterState | undefined;
  /** Without it, the services use Docker's bridge and host ports. */
  readonly network?: NetworkState | undefined;
}

export interface Project {
  /** The ID of the group. */
  readonly id: string;
  /** The prefix of the container names in Compose. */
  readonly name: string;
  readonly root: Node;
  /** The services of the active profiles. */
  readonly services: ReadonlyMap<string, Node>;
  readonly variables: Variables;
  readonly readFile: ComposeInput["readFile"];
  readonly cluster?: ComposeInput["cluster"];
  readonly network?: ComposeInput["network"];
  readonly problems: Problems;
}

/** Real files use two or three levels. The limit also ends a cycle. */
const maxExtendsDepth = 20;

/** Returns undefined if interpolation has failed, because the values would then cause further errors. @throws InvalidValue */
export function loadProject(
  { files, workingDirectory, environment, readFile }: ComposeInput,
  problems: Problems,
): Project | undefined {
  const trees = files.map(({ file, text }) => parseTree(file, text));
  const start: Position = { file: files[0].file, line: 1, path: "" };
  const ofProcess: Variables = (name) => (Object.hasOwn(environment, name) ? environment[name] : undefined);
  const dotEnvPath = join(dirname(start.file), ".env");
  const dotEnv = parseEnvFile(dotEnvPath, readText(readFile, dotEnvPath, start, false), ofProcess, problems);
  const given: Variables = (name) => ofProcess(name) ?? dotEnv.get(name);
  const nameNode = trees.map((tree) => field(tree, "name")).findLast((node) => node !== undefined);
  const name =
    given("COMPOSE_PROJECT_NAME") ||
    (nameNode && interpolate(textOf(nameNode), given, nameNode, problems)) ||
    basename(resolve(workingDirectory, dirname(start.file)));
  const variables: Variables = (variable) => (variable === "COMPOSE_PROJECT_NAME" ? name : given(variable));

  const extendedFiles = new Map<string, MapNode>();
  function extended(service: Node, tree: MapNode, depth: number): Node {
    const reference = field(service, "extends");
    if (!reference) return service;
    if (depth === maxExtendsDepth) throw new InvalidValue(reference, `forms a cycle, or has more than ${maxExtendsDepth} levels`);
    const path = reference.kind === "map" ? optionalField(reference, "file", pathOf) : undefined;
    if (path !== undefined && !extendedFiles.has(path))
      extendedFiles.set(path, interpolateTree(parseTree(path, readText(readFile, path, reference)), variables, problems));
    const baseTree = extendedFiles.get(path ?? "") ?? tree;
    const baseName = textOf(reference.kind === "map" ? requiredField(reference, "service") : reference);
    const base = field(field(baseTree, "services"), baseName);
    if (!base) throw new InvalidValue(reference, `${baseTree.file} has no service "${baseName}"`);
    const { file, line, path: keys } = service;
    return { ...mergeNodes(extended(base, baseTree, depth + 1), service, []), file, line, path: keys };
  }
  function withExtends(tree: MapNode): Node {
    const services = field(tree, "services");
    if (services?.kind !== "map") return tree;
    const entries = new Map([...services.entries].map(([key, service]) => [key, extended(service, tree, 0)]));
    return { ...tree, entries: new Map(tree.entries).set("services", { ...services, entries }) };
  }

  const root = trees
    .map((tree) => withExtends(interpolateTree(tree, variables, problems)))
    .reduce((base, next) => mergeNodes(base, next));
  if (problems.hasErrors) return undefined;
  const id = optionalField(field(root, "x-mesolite"), "id", textOf)?.replace(/^\/*|\/+$/g, "") ?? idSegmentOf(name);
  if (id === "") throw new InvalidValue(nameNode ?? start, 'the project needs a name with a Latin letter or a digit; set "name"');
  const profiles = (variables("COMPOSE_PROFILES") ?? "").split(",").map((profile) => profile.trim());
  const services = entriesOf(field(root, "services")).filter(([, service]) => {
    const own = itemsOf(field(service, "profiles")).map(textOf);
    return own.length === 0 || profiles.includes("*") || own.some((profile) => profiles.includes(profile));
  });
  // The definition of a project with an explicit ID must not depend on the name of its directory.
  const stableName = nameNode || !field(field(root, "x-mesolite"), "id") ? name : basename(id);
  return { id: `/${id}`, name: stableName, root, services: new Map(services), variables, readFile, problems };
}

/** Converts a Compose name to a segment of an app ID. */
export function idSegmentOf(name: string): string {
  const labels = name
    .toLowerCase()
    .replace(/[^a-z0-9.-]/g, "-")
    .split(".");
  return labels.flatMap((label) => /[^-](.*[^-])?/.exec(label)?.[0] ?? []).join(".");
}

/** Returns a path that is relative to the file that contains it as a path from the working directory. */
export function pathOf(node: Node): string {
  return isAbsolute(textOf(node)) ? textOf(node) : join(dirname(node.file), textOf(node));
}

/** A missing file that is not required counts as empty. @throws InvalidValue */
export function readBytes(readFile: Project["readFile"], path: string, position: Position, isRequired = true): Uint8Array {
  const bytes = readFile(path);
  if (!bytes && isRequired) throw new InvalidValue(position, `${path} does not exist`);
  if (bytes && !bytes.ok) throw new InvalidValue(position, `cannot read ${path}: ${bytes.error}`);
  return bytes?.value ?? new Uint8Array();
}

/** A missing file that is not required counts as empty. @throws InvalidValue */
export function readText(readFile: Project["readFile"], path: string, position: Position, isRequired = true): string {
  const text = decodeText(readBytes(readFile, path, position, isRequired), undefined, { isSecret: true });
  if (!text.ok) throw new InvalidValue(position, `cannot read ${path}: ${text.error}`);
  return text.value;
}
