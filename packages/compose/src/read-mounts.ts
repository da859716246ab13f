/** Reads the `volumes`, `volumes_from`, `secrets` and `configs` of the services. */
import { isAbsolute, posix, relative, resolve } from "node:path";
import { bindOptions } from "@mesolite/base";
import { appSegmentOf, pathOf, type Project } from "./load-project.ts";
import {
  booleanOf,
  countOf,
  entriesOf,
  field,
  itemsOf,
  jsonOf,
  mibOf,
  modeOf,
  optionalField,
  refusalText,
  requiredField,
  textOf,
  refuseOtherKeys,
} from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue, type Problems } from "./problems.ts";
import { sharedAnonymousPaths } from "./anonymous-volumes.ts";
import { withSlashes } from "./read-file.ts";

export interface Mount {
  readonly node: Node;
  /**
   * Compose's types, `secrets` and `configs`, and two more. The source of `local` is a result of `localKeyOf`. `shared` is an
   * anonymous volume that several services mount, and its source is the ID of the app that it comes from.
   */
  readonly type: string;
  readonly source: string;
  readonly target: string;
  readonly isReadOnly: boolean;
  readonly isNoCopy?: boolean | undefined;
  readonly subpath?: string | undefined;
  /** `create_host_path: false` */
  readonly mustExist?: boolean | undefined;
  readonly bindOptions?: readonly string[] | undefined;
  /** The backup settings of a path on the agent. */
  readonly backup?: unknown;
  readonly tmpfsOptions?: string | undefined;
  readonly access?: { readonly mode?: number | undefined; readonly uid?: number | undefined; readonly gid?: number | undefined };
}

/** Bounds the work for chains of `volumes_from`. Real services have a few dozen mounts at most. */
const maxMounts = 256;

/** Returns the mounts of each active service, by its app ID. */
export function readMounts(project: Project): ReadonlyMap<string, readonly Mount[]> {
  const { services, problems } = project;
  const links = new Map(
    [...services].map(([name, service]) => [name, problems.attempt(() => volumesFromOf(service, project)) ?? []]),
  );
  const lenders = new Set([...links.values()].flat().map(({ name }) => name));
  const found = new Map<string, readonly Mount[]>();
  function visit(name: string, service: Node, chain: readonly string[]): readonly Mount[] {
    const appId = `${project.id}/${appSegmentOf(name)}`;
    const read = (): readonly Mount[] => {
      const inherited = (links.get(name) ?? []).flatMap(({ node, ...link }) => {
        if ([...chain, name].includes(link.name) || chain.length > 20)
          throw new InvalidValue(node, "forms a cycle, or has more than 20 levels");
        return visit(link.name, link.service, [...chain, name])
          .filter(({ type }) => type !== "tmpfs")
          .map((mount) => ({ ...mount, isNoCopy: true, backup: undefined, isReadOnly: mount.isReadOnly || link.isReadOnly }));
      });
      const mounts = byTarget([...inherited, ...ownMounts(service, project)]);
      if (mounts.length > maxMounts) throw new InvalidValue(service, `has more than ${maxMounts} mounts`);
      const at = new Map(mounts.map((mount) => [posix.resolve("/", mount.target), mount]));
      const listed = [...at].flatMap(([path, mount]) => (isAnonymous(mount) ? path : []));
      const shared = sharedAnonymousPaths(appId, listed, lenders.has(name), project)
        .filter((path) => listed.includes(path) || !at.has(path))
        .map((target) => ({ node: service, isReadOnly: false, ...at.get(target), type: "shared", source: appId, target }));
      return byTarget([...mounts, ...shared]);
    };
    const mounts = found.get(appId) ?? problems.attempt(read) ?? [];
    found.set(appId, mounts);
    return mounts;
  }
  for (const [name, service] of services) visit(name, service, []);
  return found;
}

export function isAnonymous({ type, source }: Mount): boolean {
  return type === "volume" && source === "";
}

/** A later mount, such as that of an override file, replaces an earlier one with the same target. */
function byTarget(mounts: readonly Mount[]): readonly Mount[] {
  return [...new Map(mounts.map((one) => [posix.resolve("/", one.target), one])).values()];
}

interface VolumesFrom {
  readonly node: Node;
  readonly name: string;
  readonly service: Node;
  readonly isReadOnly: boolean;
}

/** @throws InvalidValue */
export function volumesFromOf(borrower: Node, { services }: Project): readonly VolumesFrom[] {
  return itemsOf(field(borrower, "volumes_from")).map((node) => {
    const [, container, given, mode] = /^(container:)?([^:]+)(?::(ro|rw))?$/.exec(textOf(node)) ?? [];
    if (given === undefined) throw new InvalidValue(node, `expected SERVICE[:ro], got "${textOf(node)}"`);
    const found = [...services].find(
      ([name, one]) => given === (container ? optionalField(one, "container_name", textOf) : name),
    );
    if (!found) throw new InvalidValue(node, `"${given}" is not an active service of this project`);
    return { node, name: found[0], service: found[1], isReadOnly: mode === "ro" };
  });
}

function ownMounts(service: Node, project: Project): readonly Mount[] {
  const read = (key: string, parse: (node: Node) => Mount): Mount[] =>
    itemsOf(field(service, key)).flatMap((item) => project.problems.attempt(() => parse(item)) ?? []);
  return [
    ...read("volumes", (node) =>
      withSource(node.kind === "map" ? longSyntax(node, project) : shortSyntax(node, project), project),
    ),
    ...read("secrets", (node) => fileMount(node, "secrets", project)),
    ...read("configs", (node) => fileMount(node, "configs", project)),
  ];
}

/** Distinguishes local paths from those of the agents, also in a volume whose `driver_opts` make it a bind mount. */
function withSource(mount: Mount, project: Project): Mount {
  const declaration = mount.type === "volume" ? field(field(project.root, "volumes"), mount.source) : undefined;
  const options = field(declaration, "driver_opts");
  const device = /(^|,)r?bind(,|$)/.test(optionalField(options, "o", textOf) ?? "") ? field(options, "device") : undefined;
  if (mount.type !== "bind" && !device) return mount;
  const [node, source] = device ? [device, posix.join(textOf(device), mount.subpath ?? "")] : [mount.node, mount.source];
  if (source === "" || (/^[a-z]:[\\/]/i.test(source) && !isAbsolute(source)))
    throw new InvalidValue(
      node,
      source ? `the agents cannot mount the local path ${source}; use a relative path` : '"source" is missing',
    );
  const local =
    fromVariable("PWD", node, source, project) === undefined
      ? fromVariable("HOME", node, source, project)?.replace(/^/, "~")
      : source;
  if (!source.startsWith("/")) return { ...mount, type: "local", source: localKeyOf(node, local ?? source, project) };
  const backup = mount.backup ?? optionalField(field(declaration, "x-mesolite"), "backup", jsonOf);
  if (local === undefined || !project.localFiles)
    // Docker never creates the device of a volume.
    return { ...mount, type: "bind", source, backup, mustExist: device ? true : mount.mustExist };
  return { ...mount, type: "local", source: localKeyOf(node, local, project) };
}

/** Returns the rest of a path that starts with a variable's value. A path that is spelled out is the agent's, wherever `apply` runs. */
function fromVariable(
  name: string,
  { file }: Node,
  path: string,
  { variables, readFile, directory }: Project,
): string | undefined {
  const value = variables(name);
  if (!value || !`${path}/`.startsWith(`${value}/`)) return undefined;
  const text = [file, `${directory}/.env`]
    .map((one) => readFile(one))
    .map((read) => (read?.ok ? new TextDecoder().decode(read.value) : ""))
    .join("\n");
  return new RegExp(`\\$\\{?${name}\\b`).test(text) && !text.includes(path) ? path.slice(value.length) : undefined;
}

/** Returns the form of a path that is the same on every computer: `.`, `./x`, `../x` or `~/x`. */
export function localKeyOf(node: Node, given: string, { directory, workingDirectory }: Project): string {
  const path = withSlashes(given);
  // Linux allows no longer path, and each of its directories is looked up among the volumes.
  if (path.length > 4096 || path.split("/").length > 100)
    throw new InvalidValue(node, "the path has more than 4096 characters or 100 levels");
  if (/^~(\/|$)/.test(path)) return `~/${posix.join(".", path.slice(1), ".")}`.replace(/\/\.$/, "");
  const key = withSlashes(relative(directory, resolve(workingDirectory, pathOf(node, path))));
  if (isAbsolute(key)) throw new InvalidValue(node, `${given} must be on the same drive as the project`);
  return key === "" ? "." : /^\.\.(\/|$)/.test(key) ? key : `./${key}`;
}

/** These are defaults, or concern only Docker Desktop. */
const silentOptions = ["ro", "rw", "nocopy", "cached", "delegated", "consistent", "private", "rprivate"];

function bindOptionsOf(options: readonly string[], node: Node, problems: Problems): readonly string[] {
  for (const option of options)
    if (![...silentOptions, ...bindOptions].includes(option))
      problems.error(node, refusalText(`the option "${option}" is not supported`));
  return bindOptions.filter((option) => options.includes(option));
}

/** `[SOURCE:]TARGET[:OPTIONS]` */
function shortSyntax(node: Node, { problems }: Project): Mount {
  // A Windows path starts with a drive letter and a colon, but `v:/data` mounts the volume `v`.
  const parts = textOf(node).split(/(?<!^[a-z](?=:\\|:\/[^:]*:\/)):/i);
  if (parts.length > 3 || parts.includes(""))
    throw new InvalidValue(node, `expected [SOURCE:]TARGET[:OPTIONS], got "${textOf(node)}"`);
  const [source = "", target = "", optionText] = parts.length === 1 ? ["", ...parts] : parts;
  const options = optionText?.split(",") ?? [];
  return {
    node,
    type: /^[.~]|[/\\]/.test(source) ? "bind" : "volume",
    source,
    target,
    isReadOnly: options.includes("ro"),
    isNoCopy: options.includes("nocopy"),
    bindOptions: bindOptionsOf(options, node, problems),
  };
}

function longSyntax(node: Node, { problems }: Project): Mount {
  refuseOtherKeys(
    node,
    ["type", "source", "target", "read_only", "volume", "tmpfs", "bind", "consistency", "x-mesolite"],
    problems,
  );
  refuseOtherKeys(field(node, "x-mesolite"), ["backup"], problems);
  const bind = field(node, "bind");
  const isRecursive = optionalField(bind, "recursive", textOf) === "enabled";
  refuseOtherKeys(bind, ["create_host_path", "selinux", "propagation", ...(isRecursive ? ["recursive"] : [])], problems);
  const options = ["selinux", "propagation"].flatMap((key) => optionalField(bind, key, textOf) || []);
  refuseOtherKeys(field(node, "volume"), ["subpath", "nocopy", "labels"], problems);
  refuseOtherKeys(field(node, "tmpfs"), ["size", "mode"], problems);
  const subpath = optionalField(field(node, "volume"), "subpath", textOf);
  if (subpath?.split("/").includes("..")) throw new InvalidValue(node, 'subpath must not contain ".."');
  const type = textOf(requiredField(node, "type"));
  if (!["volume", "bind", "tmpfs"].includes(type))
    throw new InvalidValue(node, `the type "${type}" is not supported; use volume, bind or tmpfs`);
  return {
    node,
    type,
    source: optionalField(node, "source", textOf) ?? "",
    target: textOf(requiredField(node, "target")),
    isReadOnly: optionalField(node, "read_only", booleanOf) ?? false,
    isNoCopy: optionalField(field(node, "volume"), "nocopy", booleanOf),
    mustExist: optionalField(bind, "create_host_path", booleanOf) === false,
    bindOptions: bindOptionsOf(options, node, problems),
    subpath,
    backup: optionalField(field(node, "x-mesolite"), "backup", jsonOf),
    tmpfsOptions: [
      optionalField(field(node, "tmpfs"), "size", (size) => `size=${mibOf(size)}m`) ?? [],
      optionalField(field(node, "tmpfs"), "mode", (mode) => `mode=${modeOf(mode).toString(8)}`) ?? [],
    ]
      .flat()
      .join(),
  };
}

function fileMount(node: Node, type: "secrets" | "configs", { problems }: Project): Mount {
  const options = node.kind === "map" ? node : undefined;
  const accessKeys = ["mode", "uid", "gid", ...(type === "secrets" ? ["x-mesolite"] : [])];
  refuseOtherKeys(options, ["source", "target", ...accessKeys], problems);
  const { source, target } = placeOfFile(node, type);
  const [uid, gid] = ["uid", "gid"].map((key) => optionalField(options, key, countOf));
  return { node, type, source, target, isReadOnly: true, access: { mode: optionalField(options, "mode", modeOf), uid, gid } };
}

/** Reads an entry of a service's `secrets` or `configs`. */
export function placeOfFile(node: Node, type: "secrets" | "configs"): Pick<Mount, "source" | "target"> {
  const options = node.kind === "map" ? node : undefined;
  const source = textOf(options ? requiredField(options, "source") : node);
  const path = optionalField(options, "target", textOf) ?? source;
  return { source, target: path.startsWith("/") ? path : `${type === "secrets" ? "/run/secrets" : ""}/${path}` };
}

export function declarationOf(section: string, name: string, use: Node, { root }: Project): Node {
  const declaration = entriesOf(field(root, section)).find(([key]) => key === name)?.[1];
  if (!declaration) throw new InvalidValue(use, `"${name}" is not declared; add it to the top-level key "${section}"`);
  return declaration;
}
