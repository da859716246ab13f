/** Turns Compose files into one project: its variables, its name and the services of its profiles. */
import { basename, dirname, posix, resolve } from "node:path";
import type { App, ImageInspection, ProjectOrigin, Volume } from "@mesolite/api";
import { combineDocuments } from "./combine-documents.ts";
import { interpolate, type Variables } from "./interpolate.ts";
import type { MountInput } from "./local-files.ts";
import { entriesOf, field, itemsOf, optionalField, textOf } from "./node-values.ts";
import { type Node, parseDocuments } from "./parse-tree.ts";
import type { ImagePin } from "./image-pin.ts";
import { InvalidValue, type Position, type Problems } from "./problems.ts";
import { projectVariables, type VariableSources } from "./project-variables.ts";
import { pathOf, type ReadFile } from "./read-file.ts";

export { pathOf, readBytes, readText } from "./read-file.ts";

export interface ComposeFile {
  /** The path, or `-` for standard input. */
  readonly file: string;
  readonly text: string;
}

/** A conversion needs to know where the data of a deployed service is, and how it is reached. Marathon merges the rest. */
export type DeployedApp = Pick<App, "id" | "instances" | "compose" | "container" | "expose"> & Partial<Pick<App, "networks">>;

/** The state of the cluster network. It is empty if no cluster was contacted. */
export interface NetworkState {
  readonly isolation?: boolean;
  /** The IDs of the apps that Marathon isolates in a second step, because old instances are still on Docker's bridge. */
  readonly isolateLater?: readonly string[];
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
  /** By app ID. */
  readonly pins?: ReadonlyMap<string, ImagePin>;
  /** The ID of an app outside the project that runs Traefik, and can reach a service with its labels. */
  readonly traefikApp?: string | undefined;
}

/** Everything that a conversion depends on. */
export interface ComposeInput extends VariableSources, MountInput {
  /** Each file overrides the previous ones. */
  readonly files: readonly [ComposeFile, ...ComposeFile[]];
  /** The absolute path that relative file names start from. */
  readonly workingDirectory: string;
  /** The default is the directory of the first file. */
  readonly projectDirectory?: string | undefined;
  /** The directory where the search for the files began. Its `.env` overrides that of the project. */
  readonly searchDirectory?: string | undefined;
  /** The default is `COMPOSE_PROJECT_NAME`. Overrides `name` and the last segment of `x-mesolite.id`, unless it is a whole ID. */
  readonly projectName?: string | undefined;
  /** The group that contains the project's group. It overrides the other segments of `x-mesolite.id`. */
  readonly parentGroup?: string | undefined;
  /** Overrides `COMPOSE_PROFILES`. */
  readonly profiles?: readonly string[] | undefined;
  /** The profiles if neither `profiles` nor `COMPOSE_PROFILES` selects any. */
  readonly defaultProfiles?: readonly string[] | undefined;
  /** The names of the cluster's secrets. Needed only if the checkout lacks the value of one. */
  readonly storedSecrets?: ReadonlySet<string> | undefined;
  /** Without it, the result is that for a new project whose images have no volumes. */
  readonly cluster?: ClusterState | undefined;
  /** Without it, the services use Docker's bridge and host ports. */
  readonly network?: NetworkState | undefined;
}

export interface Project extends MountInput {
  /** The ID of the group. */
  readonly id: string;
  /** The prefix of the container names in Compose. */
  readonly name: string;
  /** The value of the option or of `COMPOSE_PROJECT_NAME`. */
  readonly selected: string | undefined;
  readonly namedBy: ProjectOrigin["namedBy"];
  /** Whether the ID does not depend on the caller's team. */
  readonly hasExplicitId: boolean;
  /** The absolute path of the project directory. */
  readonly directory: string;
  readonly workingDirectory: string;
  readonly root: Node;
  readonly profiles: ReadonlySet<string>;
  /** The services of the active profiles. */
  readonly services: ReadonlyMap<string, Node>;
  readonly variables: Variables;
  readonly stored?: ComposeInput["stored"];
  readonly storedSecrets?: ComposeInput["storedSecrets"];
  readonly readFile: ComposeInput["readFile"];
  readonly cluster?: ComposeInput["cluster"];
  readonly network?: ComposeInput["network"];
  readonly problems: Problems;
}

/** Several steps compare each service with all others. The largest known projects have under 100. */
const maxServices = 2000;
/** Opening a file takes as long as copying this many values. */
const valuesPerFile = 20;

/** Returns undefined if interpolation has failed, because the values would then cause further errors. @throws InvalidValue */
export function loadProject(input: ComposeInput, problems: Problems, needsOnlyNames = false): Project | undefined {
  const { files, workingDirectory, projectDirectory = dirname(files[0].file), searchDirectory = projectDirectory } = input;
  const start: Position = { file: files[0].file, line: 1, path: "" };
  const readFile: ReadFile = (path) => {
    const bytes = input.readFile(path);
    problems.budget.spend(start, bytes?.ok ? bytes.value.length : 0, valuesPerFile);
    return bytes;
  };
  const documents = files.flatMap(({ file, text }) => parseDocuments(file, text, problems.budget));
  const given = projectVariables({ ...input, readFile }, [searchDirectory, projectDirectory], problems);
  const directory = resolve(workingDirectory, projectDirectory);
  const selected = input.projectName || given("COMPOSE_PROJECT_NAME") || undefined;
  const nameNode = documents.map((tree) => field(tree, "name")).findLast((node) => node && textOf(node) !== "");
  const written =
    selected?.replace(/^\/(.*\/)?/, "") ??
    (nameNode ? interpolate(textOf(nameNode), given, nameNode, problems) : basename(directory));
  // The directory's name would be that of another copy, such as production.
  if (nameNode && written === "") throw new InvalidValue(nameNode, "the name is empty; set its variable, or use --project-name");
  // Compose rejects a selected name that is not in its normal form. The ID has more characters, and comes from `written`.
  const name =
    (selected === undefined &&
      written
        .toLowerCase()
        .replace(/[^\w-]/g, "")
        .replace(/^[_-]+/, "")) ||
    written;
  const variables: Variables = (variable, onLine) =>
    variable === "COMPOSE_PROJECT_NAME" ? name : (given(variable, onLine) ?? input.stored?.get(variable));
  const root = combineDocuments(documents, { directory: projectDirectory, variables }, readFile, problems);
  if (problems.hasErrors && !needsOnlyNames) return undefined;

  const explicitId = selected?.startsWith("/") ? selected : optionalField(field(root, "x-mesolite"), "id", textOf);
  const segment = explicitId === undefined || selected !== undefined ? idSegmentOf(written) : posix.basename(explicitId);
  if (/^\.*$/.test(segment))
    throw new InvalidValue(nameNode ?? start, 'the project needs a name with a Latin letter or a digit; set "name"');
  const id = posix.join("/", input.parentGroup ?? posix.dirname(explicitId ?? "/"), segment);
  const listed = (variables("COMPOSE_PROFILES") || undefined)?.split(",").map((profile) => profile.trim());
  const profiles = new Set(input.profiles ?? listed ?? input.defaultProfiles);
  const services = new Map(
    entriesOf(field(root, "services")).filter(([, service]) => {
      const own = itemsOf(field(service, "profiles")).map(textOf);
      return own.length === 0 || profiles.has("*") || own.some((profile) => profiles.has(profile));
    }),
  );
  if (services.size > maxServices)
    throw new InvalidValue(start, `the project has ${services.size} services, but the limit is ${maxServices}; split it`);
  // The name becomes part of each service's ID and of each reference to a service.
  problems.budget.spend(nameNode ?? start, (id.length + name.length) * services.size);
  // The definition of a project with an explicit ID must not depend on the name of its directory.
  const stableName = nameNode || explicitId === undefined ? name : segment;
  const naming = field(field(root, "x-mesolite"), "id") ?? field(root, "name");
  // An option, a variable or a further file selects one of several copies of a project.
  const isSelected =
    selected !== undefined ||
    (naming !== undefined && (naming.file !== files[0].file || naming.variables?.some((one) => given(one)) === true));
  const namedBy = isSelected ? "command" : naming ? "file" : "directory";
  return {
    id,
    name: stableName,
    selected,
    namedBy,
    hasExplicitId: explicitId !== undefined,
    directory,
    workingDirectory,
    root,
    profiles,
    services,
    variables,
    stored: input.stored,
    storedSecrets: input.storedSecrets,
    readFile,
    problems,
  };
}

/** Returns the variables that a node can refer to. An included file adds its own. */
export function variablesAt(node: Node, { variables, problems }: Project): Variables {
  return (name) => {
    const value = (node.scope?.variables ?? variables)(name);
    problems.budget.spend(node, value?.length ?? 0);
    return value;
  };
}

/** Says why the checkout has no value for one of the top-level `secrets`, if it lacks the file or the variable. @throws InvalidValue */
export function missingSourceOf(
  declaration: Node,
  project: Project,
): { readonly node: Node; readonly reason: string } | undefined {
  const [file, variable] = [field(declaration, "file"), field(declaration, "environment")];
  if (file) return project.readFile(pathOf(file)) ? undefined : { node: file, reason: `${pathOf(file)} does not exist` };
  if (!variable || variablesAt(variable, project)(textOf(variable)) !== undefined) return undefined;
  return { node: variable, reason: `the variable ${textOf(variable)} is not set` };
}

/** Converts a Compose name to a segment of an app ID. */
export function idSegmentOf(name: string): string {
  const labels = name
    .toLowerCase()
    .replace(/[^a-z0-9.-]/g, "-")
    .split(".");
  return labels.flatMap((label) => /[^-](.*[^-])?/.exec(label)?.[0] ?? []).join(".");
}

/** Returns the last segment of a service's app ID. Marathon's routes reserve some names. */
export function appSegmentOf(service: string): string {
  const segment = idSegmentOf(service);
  return ["restart", "tasks", "versions"].includes(segment) ? `${segment}-service` : segment;
}
