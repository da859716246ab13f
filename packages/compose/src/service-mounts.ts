/** Converts the `volumes`, `secrets` and `configs` of a service to the volumes of its container. */
import { createHash } from "node:crypto";
import { basename, dirname, join, normalize, posix } from "node:path";
import { composeDefaultVolumeMiB } from "@mesolite/base";
import { anonymousName, keptPathsOf } from "./anonymous-volumes.ts";
import { idSegmentOf, pathOf, type Project, readBytes } from "./load-project.ts";
import {
  booleanOf,
  entriesOf,
  field,
  itemsOf,
  mibOf,
  optionalField,
  requiredField,
  textOf,
  warnOfOtherKeys,
} from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue } from "./problems.ts";
import { type ProjectVolume, projectVolumeOf } from "./project-volumes.ts";
import type { Parameter } from "./service-keys.ts";

/** A value that `apply` stores as a secret before it deploys the project. */
export interface ProjectSecret {
  readonly name: string;
  readonly value: Uint8Array;
}

export interface ServiceMounts {
  readonly volumes: readonly object[];
  /** The node that each volume came from. */
  readonly volumeNodes: readonly Node[];
  /** The mounts that only Docker parameters can express. */
  readonly parameters: readonly Parameter[];
  /** The `secrets` field of the app. */
  readonly secrets: Readonly<Record<string, { readonly source: string }>>;
  readonly stored: readonly ProjectSecret[];
  /** Whether the service has a persistent or named volume, which ties it to an agent. */
  readonly hasLocalVolumes: boolean;
  /** The value of `composeLimitedVolumesLabel`. */
  readonly limitedVolumes: string | undefined;
  readonly configTexts: readonly string[];
  /** Changes with the content of the service's configs. Undefined if it has none. */
  readonly configDigest: string | undefined;
}

interface Mount {
  readonly node: Node;
  readonly type: string;
  readonly source: string;
  readonly target: string;
  readonly isReadOnly: boolean;
  readonly isNoCopy?: boolean | undefined;
  readonly subpath?: string | undefined;
  readonly tmpfsMiB?: number | undefined;
}

/** A secret that is mounted as a file. It has no value if it exists outside the project. */
interface StoredFile {
  readonly name: string;
  readonly value?: Uint8Array;
}

/** Marathon's limit for the value of a secret. */
const maxSecretBytes = 64 * 1024;

/** Returns the local volumes that the services mount, by their key. */
export function localVolumesOf(project: Project): ReadonlyMap<string, ProjectVolume> {
  const { id, root, services, problems } = project;
  const mounts = [...services].map(([name, service]) => ({
    appId: `${id}/${idSegmentOf(name)}`,
    keys: new Set(
      problems.attempt(() => mountsOf(service, project))?.flatMap(({ type, source }) => (type === "volume" ? source : [])),
    ),
  }));
  const volumes = new Map<string, ProjectVolume>();
  const filled = new Set<string>();
  for (const [key, declaration] of mounts.some(({ keys }) => keys.size > 0) ? entriesOf(field(root, "volumes")) : []) {
    const users = mounts.flatMap(({ appId, keys }) => (keys.has(key) ? appId : []));
    problems.attempt(() => {
      if (users.length === 0 || externalVolume(declaration, key, project)) return;
      const volume = projectVolumeOf(key, declaration, users, project);
      volumes.set(key, volume);
      if (!volume.handover) return;
      if (filled.has(volume.handover.to)) throw new InvalidValue(declaration, 'another volume with data has the same "name"');
      filled.add(volume.handover.to);
    });
  }
  return volumes;
}

function mountsOf(service: Node, project: Project): readonly Mount[] {
  const read = (key: string, parse: (node: Node) => Mount): Mount[] =>
    itemsOf(field(service, key)).flatMap((item) => project.problems.attempt(() => parse(item)) ?? []);
  const mounts = [
    ...read("volumes", (node) => (node.kind === "map" ? longSyntax(node, project) : shortSyntax(node, project))),
    ...read("secrets", (node) => fileMount(node, "secrets", project)),
    ...read("configs", (node) => fileMount(node, "configs", project)),
  ];
  // The mount of an override file replaces an earlier one with the same target.
  return [...new Map(mounts.map((one) => [one.target, one])).values()];
}

/** @throws InvalidValue */
export function serviceMountsOf(
  service: Node,
  appId: string,
  project: Project,
  localVolumes: ReadonlyMap<string, ProjectVolume>,
): ServiceMounts {
  const { problems } = project;
  const mounts = mountsOf(service, project);
  const pathOfMount = ({ target }: Mount): string => posix.resolve("/", target);
  const anonymous = new Map(
    mounts.filter(({ type, source }) => type === "volume" && source === "").map((one) => [pathOfMount(one), one]),
  );
  const mounted = mounts.map(pathOfMount).filter((path) => !anonymous.has(path));
  const keptPaths = keptPathsOf(service, appId, { listed: [...anonymous.keys()], mounted }, project);
  const volumes: object[] = [];
  const volumeNodes: Node[] = [];
  const parameters: Parameter[] = [];
  const secrets = new Map<string, { source: string }>();
  const stored: ProjectSecret[] = [];
  const persistent = new Set<string>();
  const limited: string[] = [];
  const configs: Uint8Array[] = [];

  function addFile(containerPath: string, { name, value }: StoredFile, isConfig: boolean): void {
    secrets.set(name, { source: name });
    volumes.push({ containerPath, secret: name });
    if (value) stored.push({ name, value });
    if (value && isConfig) configs.push(value);
  }

  function add({ node, type, source, target: containerPath, isReadOnly, isNoCopy, subpath, tmpfsMiB }: Mount): void {
    const mode = isReadOnly ? "RO" : "RW";
    if (!containerPath.startsWith("/"))
      throw new InvalidValue(node, `the path in the container must be absolute, got "${containerPath}"`);
    if (type === "secrets" || type === "configs")
      addFile(containerPath, storedFile(declarationOf(type, source, node, project), type, source, project), type === "configs");
    else if (type === "tmpfs")
      parameters.push(["tmpfs", tmpfsMiB === undefined ? containerPath : `${containerPath}:size=${tmpfsMiB}m`, node]);
    else if (type === "bind") {
      if (source.startsWith("/")) volumes.push({ containerPath, hostPath: source, mode });
      else addFile(containerPath, localFile(node, source, isReadOnly, project), true);
    } else if (type !== "volume") throw new InvalidValue(node, `the type "${type}" is not supported; use volume, bind or tmpfs`);
    else if (source === "") {
      if (!keptPaths.includes(posix.resolve(containerPath))) parameters.push(["volume", containerPath, node]);
    } else {
      const declaration = declarationOf("volumes", source, node, project);
      const external = externalVolume(declaration, source, project);
      if (external && subpath !== undefined) throw new InvalidValue(node, "subpath is not supported for the volume of a driver");
      if (external) return void volumes.push({ containerPath, external, mode });
      const local = localVolumes.get(source);
      if (!local) return; // Its declaration has an error.
      const copyImage = local.omitsCopyImage ? undefined : !isNoCopy;
      if (local.name !== undefined)
        return void volumes.push({
          containerPath,
          named: { name: local.name, ...local.settings, subPath: subpath, copyImage },
          mode,
        });
      addPersistent(source, local.settings, copyImage);
      volumes.push({ containerPath, hostPath: subpath === undefined ? source : `${source}/${subpath}`, mode });
    }
  }

  function addPersistent(name: string, settings: ProjectVolume["settings"], copyImage: boolean | undefined): void {
    if (persistent.has(name)) return;
    persistent.add(name);
    volumes.push({
      containerPath: name,
      persistent: { ...settings, size: settings.size ?? composeDefaultVolumeMiB, copyImage },
      mode: "RW",
    });
    if (settings.size === composeDefaultVolumeMiB) limited.push(name);
  }

  for (const mount of mounts) {
    problems.attempt(() => add(mount));
    while (volumeNodes.length < volumes.length) volumeNodes.push(mount.node);
  }
  for (const path of keptPaths) {
    const { node = service, isNoCopy, isReadOnly } = anonymous.get(path) ?? {};
    addPersistent(anonymousName(path), {}, !isNoCopy);
    volumes.push({ containerPath: path, hostPath: anonymousName(path), mode: isReadOnly ? "RO" : "RW" });
    volumeNodes.push(node, node);
  }
  const digest = configs.reduce((hash, value) => hash.update(`${value.length}:`).update(value), createHash("sha256"));
  return {
    volumes,
    volumeNodes,
    parameters,
    secrets: Object.fromEntries(secrets),
    stored,
    hasLocalVolumes: volumes.some((volume) => "persistent" in volume || "named" in volume),
    limitedVolumes: limited.join("/") || undefined,
    configTexts: configs.map((value) => new TextDecoder().decode(value)),
    configDigest: configs.length === 0 ? undefined : digest.digest("hex").slice(0, 16),
  };
}

/** The agents cannot mount a relative path, but a small read-only file can be copied to them like a config. */
function localFile(node: Node, source: string, isReadOnly: boolean, { id, readFile }: Project): StoredFile {
  const path = join(dirname(node.file), source);
  const content = isReadOnly && !source.startsWith("~") ? readFile(path) : undefined;
  if (!content?.ok || content.value.length > maxSecretBytes)
    throw new InvalidValue(
      node,
      `the agents cannot mount the local path ${source}. Use a named volume for data, or an absolute path on the agents. An existing file of up to 64 KiB is copied if it is mounted with ":ro"`,
    );
  // The digest distinguishes files with the same name. It does not depend on the working directory.
  const digest = createHash("sha256").update(normalize(source)).digest("hex").slice(0, 8);
  return { name: `${id.slice(1)}/files/${digest}-${basename(source).replace(/[^\w.-]/g, "_")}`, value: content.value };
}

/** `[SOURCE:]TARGET[:OPTIONS]` */
function shortSyntax(node: Node, { problems }: Project): Mount {
  const parts = textOf(node).split(/(?<!^[a-z](?=:\\)):/i); // A Windows path starts with a drive letter and a colon.
  if (parts.length > 3 || parts.includes(""))
    throw new InvalidValue(node, `expected [SOURCE:]TARGET[:OPTIONS], got "${textOf(node)}"`);
  const [source = "", target = "", optionText] = parts.length === 1 ? ["", ...parts] : parts;
  const options = optionText?.split(",") ?? [];
  for (const option of options)
    if (!["ro", "rw", "nocopy"].includes(option)) problems.warn(node, `the option "${option}" is not supported, and ignored`);
  return {
    node,
    type: /^[.~]|[/\\]/.test(source) ? "bind" : "volume",
    source,
    target,
    isReadOnly: options.includes("ro"),
    isNoCopy: options.includes("nocopy"),
  };
}

function longSyntax(node: Node, { problems }: Project): Mount {
  warnOfOtherKeys(node, ["type", "source", "target", "read_only", "volume", "tmpfs"], problems);
  warnOfOtherKeys(field(node, "volume"), ["subpath", "nocopy"], problems);
  warnOfOtherKeys(field(node, "tmpfs"), ["size"], problems);
  const subpath = optionalField(field(node, "volume"), "subpath", textOf);
  if (subpath?.split("/").includes("..")) throw new InvalidValue(node, 'subpath must not contain ".."');
  return {
    node,
    type: textOf(requiredField(node, "type")),
    source: optionalField(node, "source", textOf) ?? "",
    target: textOf(requiredField(node, "target")),
    isReadOnly: optionalField(node, "read_only", booleanOf) ?? false,
    isNoCopy: optionalField(field(node, "volume"), "nocopy", booleanOf),
    subpath,
    tmpfsMiB: optionalField(field(node, "tmpfs"), "size", mibOf),
  };
}

function fileMount(node: Node, type: "secrets" | "configs", { problems }: Project): Mount {
  const options = node.kind === "map" ? node : undefined;
  warnOfOtherKeys(options, ["source", "target"], problems);
  const source = textOf(options ? requiredField(options, "source") : node);
  const path = optionalField(options, "target", textOf) ?? source;
  const target = path.startsWith("/") ? path : `${type === "secrets" ? "/run/secrets" : ""}/${path}`;
  return { node, type, source, target, isReadOnly: true };
}

function declarationOf(section: string, name: string, use: Node, { root }: Project): Node {
  const declaration = entriesOf(field(root, section)).find(([key]) => key === name)?.[1];
  if (!declaration) throw new InvalidValue(use, `"${name}" is not declared; add it to the top-level key "${section}"`);
  return declaration;
}

/** Returns the name of a resource that exists outside the project, or undefined if the project owns the resource. */
function externalName(declaration: Node, key: string): string | undefined {
  const external = field(declaration, "external");
  if (external?.kind === "map") return optionalField(external, "name", textOf) ?? key;
  return external && booleanOf(external) ? (optionalField(declaration, "name", textOf) ?? key) : undefined;
}

function storedFile(declaration: Node, type: string, key: string, project: Project): StoredFile {
  const existing = externalName(declaration, key);
  warnOfOtherKeys(
    declaration,
    existing === undefined ? ["file", "environment", "content", "external"] : ["external", "name"],
    project.problems,
  );
  if (existing !== undefined) return { name: existing };
  const [file, variable, content] = ["file", "environment", "content"].map((name) => field(declaration, name));
  const text = variable ? project.variables(textOf(variable)) : content && textOf(content);
  if (variable && text === undefined) throw new InvalidValue(variable, `the variable ${textOf(variable)} is not set`);
  if (!file && text === undefined)
    throw new InvalidValue(declaration, 'needs "file", "environment", "content" or "external: true"');
  const value = file ? readBytes(project.readFile, pathOf(file), file) : new TextEncoder().encode(text);
  if (value.length > maxSecretBytes)
    throw new InvalidValue(declaration, `has ${value.length} bytes, but the limit is ${maxSecretBytes}`);
  return { name: `${project.id.slice(1)}/${type === "configs" ? "configs/" : ""}${key}`, value };
}

/** Returns undefined for a volume that needs no Docker volume driver. */
function externalVolume(declaration: Node, key: string, { id, problems }: Project): object | undefined {
  const options = field(declaration, "driver_opts");
  if (options) throw new InvalidValue(options, 'not supported; create the volume on the agents, and set "external: true"');
  const driver = optionalField(declaration, "driver", textOf) ?? "local";
  const existing = externalName(declaration, key);
  // The name of a Docker volume cannot start with a slash, so such a name refers to a named volume.
  if ((existing === undefined || existing.startsWith("/")) && driver === "local") return undefined;
  warnOfOtherKeys(declaration, ["driver", "external", "name"], problems);
  const name = existing ?? optionalField(declaration, "name", textOf) ?? `${id.slice(1).replaceAll("/", "_")}_${key}`;
  return { provider: "dvdi", name, options: { "dvdi/driver": driver }, shared: true };
}
