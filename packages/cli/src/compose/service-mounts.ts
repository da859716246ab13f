/** Converts the `volumes`, `secrets` and `configs` of a service to the volumes of its container. */
import { createHash } from "node:crypto";
import { basename, dirname, join, normalize } from "node:path";
import { composeDefaultVolumeMiB } from "@mesolite/base";
import { pathOf, type Project, readBytes } from "./load-project.ts";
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
  /** The mounts of named volumes that become persistent volumes, by volume name. */
  readonly persistent: ReadonlyMap<string, Node>;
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

/** @throws InvalidValue */
export function serviceMountsOf(service: Node, project: Project): ServiceMounts {
  const { problems } = project;
  const read = (key: string, parse: (node: Node) => Mount): Mount[] =>
    itemsOf(field(service, key)).flatMap((item) => problems.attempt(() => parse(item)) ?? []);
  const mounts = [
    ...read("volumes", (node) => (node.kind === "map" ? longSyntax(node, project) : shortSyntax(node, project))),
    ...read("secrets", (node) => fileMount(node, "secrets", project)),
    ...read("configs", (node) => fileMount(node, "configs", project)),
  ];
  const volumes: object[] = [];
  const volumeNodes: Node[] = [];
  const parameters: Parameter[] = [];
  const secrets = new Map<string, { source: string }>();
  const stored: ProjectSecret[] = [];
  const persistent = new Map<string, Node>();
  const limited: string[] = [];
  const configs: Uint8Array[] = [];

  function addFile(containerPath: string, { name, value }: StoredFile, isConfig: boolean): void {
    secrets.set(name, { source: name });
    volumes.push({ containerPath, secret: name });
    if (value) stored.push({ name, value });
    if (value && isConfig) configs.push(value);
  }

  function add({ node, type, source, target: containerPath, isReadOnly, subpath, tmpfsMiB }: Mount): void {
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
    else if (source === "") parameters.push(["volume", containerPath, node]);
    else {
      const declaration = declarationOf("volumes", source, node, project);
      const external = externalVolume(declaration, source, project);
      if (external && subpath !== undefined) throw new InvalidValue(node, "subpath is not supported for the volume of a driver");
      if (external) return void volumes.push({ containerPath, external, mode });
      if (!persistent.has(source)) {
        const declared = persistentVolume(declaration, project);
        volumes.push({
          containerPath: source,
          persistent: { ...declared, size: declared.size ?? composeDefaultVolumeMiB },
          mode: "RW",
        });
        if (declared.size === composeDefaultVolumeMiB) limited.push(source);
      }
      persistent.set(source, node);
      volumes.push({ containerPath, hostPath: subpath === undefined ? source : `${source}/${subpath}`, mode });
    }
  }

  // The mount of an override file replaces an earlier one with the same target.
  for (const mount of new Map(mounts.map((one) => [one.target, one])).values()) {
    problems.attempt(() => add(mount));
    while (volumeNodes.length < volumes.length) volumeNodes.push(mount.node);
  }
  const digest = configs.reduce((hash, value) => hash.update(`${value.length}:`).update(value), createHash("sha256"));
  return {
    volumes,
    volumeNodes,
    parameters,
    secrets: Object.fromEntries(secrets),
    stored,
    persistent,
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
  return { node, type: /^[.~]|[/\\]/.test(source) ? "bind" : "volume", source, target, isReadOnly: options.includes("ro") };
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
  if (existing === undefined && driver === "local") return undefined;
  warnOfOtherKeys(declaration, ["driver", "external", "name"], problems);
  if (driver === "local")
    problems.warn(
      declaration,
      "each agent has its own Docker volume of this name; keep its services on one agent with x-mesolite.constraints",
    );
  const name = existing ?? optionalField(declaration, "name", textOf) ?? `${id.slice(1).replaceAll("/", "_")}_${key}`;
  return { provider: "dvdi", name, options: { "dvdi/driver": driver }, shared: true };
}

function persistentVolume(declaration: Node, { problems }: Project): { readonly size?: number; readonly type?: string } {
  warnOfOtherKeys(declaration, ["driver", "external", "x-mesolite"], problems);
  const extension = field(declaration, "x-mesolite");
  warnOfOtherKeys(extension, ["size", "type"], problems);
  // A number without a unit means MiB, as in an app definition.
  const size = optionalField(extension, "size", (node) => (/^\d+$/.test(textOf(node)) ? Number(textOf(node)) : mibOf(node)));
  return { size, type: optionalField(extension, "type", textOf) };
}
