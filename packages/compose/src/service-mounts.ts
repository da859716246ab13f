/** Converts the `volumes`, `secrets` and `configs` of a service to the volumes of its container. */
import { createHash } from "node:crypto";
import { basename, posix, relative, resolve } from "node:path";
import { anonymousName, holderName, keptVolumesOf, residentOverrides, sharedAnonymousName } from "./anonymous-volumes.ts";
import { missingSourceOf, pathOf, type Project, readBytes, variablesAt } from "./load-project.ts";
import type { ProjectPath } from "./local-files.ts";
import { LocalPaths, type PathMount } from "./local-paths.ts";
import { booleanOf, entriesOf, field, optionalField, textOf, refuseOtherKeys } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue } from "./problems.ts";
import { anonymousHandoverOf, type ProjectVolume, projectVolumeOf, sharedVolumeOf, teamVolumeOf } from "./project-volumes.ts";
import { declarationOf, isAnonymous, localKeyOf, type Mount, readMounts, volumesFromOf } from "./read-mounts.ts";
import { appsOnSameMachine, isDockerSocket, sameMachineVolume } from "./same-machine.ts";
import { givenAccessOf, secretFileOf } from "./secret-file.ts";
import type { Parameter } from "./service-keys.ts";

/** A value that `apply` stores as a secret before it deploys the project. */
export interface ProjectSecret {
  readonly name: string;
  /** `generated` stands for a random value, which is stored only if the secret does not exist. */
  readonly value: Uint8Array | "generated";
  /** Whether it holds a config or labels, rather than one of the project's `secrets`. */
  readonly isDefined?: boolean;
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
  /** The app fields that take precedence over `x-mesolite`. */
  readonly overrides: Readonly<Record<string, unknown>>;
  readonly configTexts: readonly string[];
  /** The services in `volumes_from`. */
  readonly lenders: readonly string[];
  readonly paths: readonly ProjectPath[];
  /** Changes with the content of the service's configs that are stored as secrets. Undefined if it has none. */
  readonly configDigest: string | undefined;
}

/** A secret that is mounted as a file. It has no value if only the cluster has one. */
interface StoredFile {
  readonly name: string;
  readonly value?: ProjectSecret["value"];
}

/** Marathon's limit for the value of a secret. */
const maxSecretBytes = 64 * 1024;

interface ProjectMounts {
  readonly byApp: ReadonlyMap<string, readonly Mount[]>;
  readonly localPaths: LocalPaths | undefined;
  readonly together: ReadonlySet<string>;
}

/** Cached because the mounts of each service depend on those of all others. */
const knownMounts = new WeakMap<Project, ProjectMounts>();

function projectMountsOf(project: Project): ProjectMounts {
  const known = knownMounts.get(project);
  if (known) return known;
  const [byApp, { localFiles }] = [readMounts(project), project];
  const mounts = {
    byApp,
    together: appsOnSameMachine(byApp, project),
    localPaths: typeof localFiles === "object" ? new LocalPaths(byApp, localFiles, project) : undefined,
  };
  knownMounts.set(project, mounts);
  return mounts;
}

/** Returns the local volumes that the services mount, by their key. */
export function localVolumesOf(project: Project): ReadonlyMap<string, ProjectVolume> {
  const { root, problems } = project;
  const { byApp } = projectMountsOf(project);
  const mounts = [...byApp].map(([appId, own]) => ({
    appId,
    keys: new Set(own.flatMap(({ type, source }) => (type === "volume" ? source : []))),
  }));
  const volumes = new Map<string, ProjectVolume>();
  const filled = new Set<string>();
  for (const [key, declaration] of mounts.some(({ keys }) => keys.size > 0) ? entriesOf(field(root, "volumes")) : []) {
    const users = mounts.flatMap(({ appId, keys }) => (keys.has(key) ? appId : []));
    problems.attempt(() => {
      const options = field(declaration, "driver_opts");
      // Only a volume on disk lets services share the files of a tmpfs.
      if (users.length === 0 || (options && !(isTmpfs(options) && users.length > 1))) return;
      if (options) problems.warn(options, "several services share the volume, so it is on disk and keeps its files");
      const external = externalVolume(declaration, key, project);
      const name = external?.options["dvdi/driver"] === "local" ? teamVolumeOf(external.name, declaration, project) : undefined;
      if (external && name === undefined) return;
      const volume: ProjectVolume = external ? { name, settings: {} } : projectVolumeOf(key, declaration, users, project);
      const places = users.flatMap((appId) =>
        (byApp.get(appId) ?? [])
          .filter(({ type, source, subpath }) => type === "volume" && source === key && subpath === undefined)
          .map(({ target }) => ({ appId, path: posix.resolve("/", target) })),
      );
      const handover =
        volume.handover ?? (volume.name === undefined ? undefined : anonymousHandoverOf(volume.name, places, project));
      volumes.set(key, { ...volume, handover });
      if (!handover) return;
      if (filled.has(handover.to)) throw new InvalidValue(declaration, 'another volume with data has the same "name"');
      filled.add(handover.to);
    });
  }
  for (const { type, source, target, node } of [...byApp.values()].flat())
    if (type === "shared")
      problems.attempt(() => volumes.set(`${source}:${target}`, sharedVolumeOf(source, target, node, project)));
  return volumes;
}

/** @throws InvalidValue */
export function serviceMountsOf(
  service: Node,
  appId: string,
  project: Project,
  localVolumes: ReadonlyMap<string, ProjectVolume>,
): ServiceMounts {
  const { problems } = project;
  const { byApp, localPaths, together } = projectMountsOf(project);
  const mounts = byApp.get(appId) ?? [];
  const pathOfMount = ({ target }: Mount): string => posix.resolve("/", target);
  const anonymous = new Map(mounts.filter(isAnonymous).map((one) => [pathOfMount(one), one]));
  const mounted = [...mounts, ...(localPaths?.nestedMounts(appId) ?? [])].map(pathOfMount).filter((path) => !anonymous.has(path));
  const shared = mounts.flatMap((one) =>
    (one.type === "shared" ? one.source : localVolumes.get(one.source)?.handover?.from.appId) === appId ? pathOfMount(one) : [],
  );
  const { paths: keptPaths, held } = keptVolumesOf(service, appId, { listed: [...anonymous.keys()], mounted, shared }, project);
  const volumes: object[] = [];
  const volumeNodes: Node[] = [];
  const parameters: Parameter[] = [];
  const secrets = new Map<string, { source: string }>();
  const stored: ProjectSecret[] = [];
  const persistent = new Set<string>();
  const configs: Uint8Array[] = [];
  const paths: ProjectPath[] = [];

  function addFile(containerPath: string, { name, value }: StoredFile, isConfig: boolean, secretFile?: object): void {
    secrets.set(name, { source: name });
    volumes.push({ containerPath, secret: name, ...(secretFile && { secretFile }) });
    if (value) stored.push({ name, value, ...(isConfig && { isDefined: true }) });
    if (value && value !== "generated" && isConfig) configs.push(value);
  }

  function addPath({ source, node }: Mount, found: PathMount | undefined): void {
    if (found?.volume.named && optionalField(field(service, "deploy"), "mode", textOf) === "global")
      throw new InvalidValue(
        node,
        `${source} is writable, so it is on one machine. For a global service, add ":ro" to all its mounts, or use an absolute path`,
      );
    if (found) volumes.push(found.volume);
    paths.push(found?.path ?? { source, description: "not read yet" });
  }

  function addLocal(mount: Mount): void {
    if (project.localFiles) addPath(mount, localPaths?.mountOf(mount));
    else addFile(mount.target, localFile(mount, project), true);
  }

  function addDeclared(mount: Mount): void {
    const { type, source, node, target } = mount;
    const declaration = declarationOf(type, source, node, project);
    const existing = externalName(declaration, source);
    const keys = existing === undefined ? ["file", "environment", "content", ...(type === "secrets" ? ["x-mesolite"] : [])] : [];
    refuseOtherKeys(declaration, [...keys, "external", "name", "labels"], problems);
    if (type === "secrets") {
      const file = existing === undefined ? storedFile(declaration, type, source, project) : { name: existing };
      return addFile(target, file, false, secretFileOf(mount, declaration, appId, project));
    }
    if (existing !== undefined) return addFile(target, { name: existing }, false, givenAccessOf(mount.access));
    if (!project.localFiles)
      return addFile(target, storedFile(declaration, type, source, project), true, givenAccessOf(mount.access));
    const content =
      optionalField(declaration, "file", (file) => localKeyOf(file, textOf(file), project)) ??
      inlineContent(declaration, project);
    addPath(mount, localPaths?.configOf(mount, content, appId));
  }

  function add(mount: Mount): void {
    const { node, type, source, target: containerPath, isReadOnly, isNoCopy, subpath, tmpfsOptions } = mount;
    const mode = isReadOnly ? "RO" : "RW";
    if (!containerPath.startsWith("/"))
      throw new InvalidValue(node, `the path in the container must be absolute, got "${containerPath}"`);
    if (mount.backup !== undefined && type !== "bind")
      problems.warn(
        node,
        "x-mesolite.backup is ignored here, because this is not an absolute path. Set it on a top-level volume",
      );
    if (type === "secrets" || type === "configs") addDeclared(mount);
    else if (type === "tmpfs")
      parameters.push(["tmpfs", tmpfsOptions ? `${containerPath}:${tmpfsOptions}` : containerPath, node]);
    else if (type === "local") addLocal(mount);
    else if (type === "bind") {
      if (isDockerSocket(mount))
        problems.warn(
          node,
          `the Docker socket shows only the containers of one machine, without their Compose names and labels${together.has(appId) ? ". The project therefore runs on one machine" : ""}`,
        );
      volumes.push({
        containerPath,
        hostPath: source,
        mode,
        ...(mount.mustExist && { createHostPath: false }),
        ...(mount.backup !== undefined && mode === "RW" && { backup: mount.backup }),
      });
    } else if (type === "shared")
      volumes.push({ containerPath, named: { name: sharedAnonymousName(source, containerPath), copyImage: !isNoCopy }, mode });
    else if (source === "") {
      if (!keptPaths.includes(posix.resolve(containerPath))) parameters.push(["volume", containerPath, node]);
    } else {
      const declaration = declarationOf("volumes", source, node, project);
      const local = localVolumes.get(source);
      const options = local ? undefined : field(declaration, "driver_opts");
      const external = local ? undefined : externalVolume(declaration, source, project);
      if ((external ?? options) && subpath !== undefined)
        throw new InvalidValue(node, "subpath is not supported for the volume of a driver");
      if (options) return void parameters.push(driverMount(mount, declaration, options, project));
      if (external) return void volumes.push({ containerPath, external, mode });
      if (!local) return; // Its declaration has an error.
      const copyImage = !isNoCopy;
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

  function addPersistent(name: string, settings: ProjectVolume["settings"], copyImage: boolean): void {
    if (persistent.has(name)) return;
    persistent.add(name);
    volumes.push({ containerPath: name, persistent: { ...settings, copyImage }, mode: "RW" });
  }

  for (const mount of [...mounts, ...(localPaths?.nestedMounts(appId) ?? [])]) {
    problems.attempt(() => add(mount));
    const added = volumes.length > volumeNodes.length ? volumes.at(-1) : undefined;
    if (added && mount.bindOptions?.length) volumes[volumes.length - 1] = withBindOptions(added, mount);
    while (volumeNodes.length < volumes.length) volumeNodes.push(mount.node);
  }
  if (held) {
    volumes.push({
      containerPath: holderName,
      persistent: { copyImage: true, imageVolumes: held },
      mode: "RW",
    });
    volumeNodes.push(service);
  }
  for (const path of keptPaths.filter((one) => !held?.includes(one))) {
    const { node = service, isNoCopy, isReadOnly } = anonymous.get(path) ?? {};
    addPersistent(anonymousName(path), {}, !isNoCopy);
    volumes.push({
      containerPath: path,
      hostPath: anonymousName(path),
      mode: isReadOnly ? "RO" : "RW",
    });
    volumeNodes.push(node, node);
  }
  localPaths?.adviseReadOnly(appId, volumes);
  if (together.has(appId)) {
    volumes.push(sameMachineVolume);
    volumeNodes.push(service);
  }
  const digest = configs.reduce((hash, value) => hash.update(`${value.length}:`).update(value), createHash("sha256"));
  return {
    volumes,
    volumeNodes,
    parameters,
    secrets: Object.fromEntries(secrets),
    stored,
    hasLocalVolumes: volumes.some((volume) => "persistent" in volume || "named" in volume),
    paths,
    overrides: held || keptPaths.length > 0 ? residentOverrides(service, project) : {},
    lenders: volumesFromOf(service, project).map(({ name }) => name),
    configTexts: [
      ...configs.map((value) => new TextDecoder().decode(value)),
      ...(project.network ? [] : (localPaths?.textsOf(paths) ?? [])),
    ],
    configDigest: configs.length === 0 ? undefined : digest.digest("hex").slice(0, 16),
  };
}

/** Replicas and versions share the cluster's own directories, so these get no private label. Nothing is mounted below them. */
function withBindOptions(volume: object, { type, bindOptions = [] }: Mount): object {
  if (type === "bind") return { ...volume, bindOptions };
  // The engine labels the volumes of its drivers itself.
  return bindOptions.some((option) => option.toLowerCase() === "z") && !("external" in volume)
    ? { ...volume, bindOptions: ["z"] }
    : volume;
}

/** A cluster that cannot store uploads still gets a small read-only file, as a secret. */
function localFile(
  { node, source, isReadOnly }: Mount,
  { id, readFile, directory, workingDirectory, localPathError }: Project,
): StoredFile {
  if (localPathError !== undefined) throw new InvalidValue(node, `cannot mount ${source}: ${localPathError}`);
  const content =
    isReadOnly && !source.startsWith("~") ? readFile(relative(workingDirectory, resolve(directory, source))) : undefined;
  if (!content?.ok || content.value.length > maxSecretBytes)
    throw new InvalidValue(
      node,
      `the agents cannot mount the local path ${source}. Start Marathon with --artifact_store. Until then, only an existing file of up to 64 KiB is copied, if it is mounted with ":ro"`,
    );
  // The digest distinguishes files with the same name. It does not depend on the working directory.
  const digest = createHash("sha256").update(posix.normalize(source)).digest("hex").slice(0, 8);
  return { name: `${id.slice(1)}/files/${digest}-${basename(source).replace(/[^\w.-]/g, "_")}`, value: content.value };
}

/** Returns the name of a resource that exists outside the project, or undefined if the project owns the resource. */
function externalName(declaration: Node, key: string): string | undefined {
  const external = field(declaration, "external");
  if (external?.kind === "map") return optionalField(external, "name", textOf) ?? key;
  return external && booleanOf(external) ? (optionalField(declaration, "name", textOf) ?? key) : undefined;
}

function inlineContent(declaration: Node, project: Project): Uint8Array {
  const variable = field(declaration, "environment");
  const text = variable ? variablesAt(variable, project)(textOf(variable)) : optionalField(declaration, "content", textOf);
  project.problems.budget.spend(declaration, text?.length ?? 0);
  if (text !== undefined) return new TextEncoder().encode(text);
  if (variable) throw new InvalidValue(variable, `the variable ${textOf(variable)} is not set`);
  throw new InvalidValue(declaration, 'needs "file", "environment", "content" or "external: true"');
}

/** Returns undefined if the top-level key `secrets` does not declare the secret. @throws InvalidValue */
export function declaredSecretOf(key: string, project: Project): StoredFile | undefined {
  const declaration = field(field(project.root, "secrets"), key);
  const name = declaration && externalName(declaration, key);
  return name === undefined ? declaration && storedFile(declaration, "secrets", key, project) : { name };
}

function storedFile(declaration: Node, type: string, key: string, project: Project): StoredFile {
  const name = `${project.id.slice(1)}/${type === "configs" ? "configs/" : ""}${key}`;
  if (type === "secrets" && isGenerated(declaration, project)) return { name, value: "generated" };
  const missing = type === "secrets" && project.storedSecrets && missingSourceOf(declaration, project);
  if (missing) {
    const { node, reason } = missing;
    if (!project.storedSecrets?.has(name))
      throw new InvalidValue(node, `${reason}, and the cluster has no value. Provide it, or run "mesolite secret set ${name}"`);
    project.problems.warn(node, `${reason}, so ${name} keeps its stored value`);
    return { name };
  }
  const file = field(declaration, "file");
  const value = file ? readBytes(project.readFile, pathOf(file), file) : inlineContent(declaration, project);
  if (value.length > maxSecretBytes)
    throw new InvalidValue(declaration, `has ${value.length} bytes, but the limit is ${maxSecretBytes}`);
  return { name, value };
}

function isGenerated(declaration: Node, { problems }: Project): boolean {
  const extension = field(declaration, "x-mesolite");
  refuseOtherKeys(extension, ["generate"], problems);
  if (!optionalField(extension, "generate", booleanOf)) return false;
  const source = ["file", "environment", "content"].find((key) => field(declaration, key));
  if (source) throw new InvalidValue(declaration, `has both "${source}" and x-mesolite.generate; remove one of them`);
  return true;
}

function isTmpfs(options: Node): boolean {
  return optionalField(options, "type", textOf) === "tmpfs";
}

/** Converts the mount of a volume with `driver_opts`, such as an NFS share. The engine of each agent creates that volume. */
function driverMount({ node, source, target, isReadOnly }: Mount, declaration: Node, options: Node, { id }: Project): Parameter {
  if (isTmpfs(options))
    return ["tmpfs", [`${target}:exec,mode=1777`, optionalField(options, "o", textOf) ?? []].flat().join(), node];
  const fields = [
    `source=${optionalField(declaration, "name", textOf) ?? `${id.slice(1).replaceAll("/", "_")}_${source}`}`,
    `target=${target}`,
    `readonly=${isReadOnly}`,
    `volume-driver=${optionalField(declaration, "driver", textOf) ?? "local"}`,
    ...entriesOf(options).map(([key, value]) => `volume-opt=${key}=${textOf(value)}`),
  ];
  return ["mount", fields.map((one) => (/[,"]/.test(one) ? `"${one.replaceAll('"', '""')}"` : one)).join(), node];
}

interface ExternalVolume {
  readonly provider: "dvdi";
  readonly name: string;
  readonly options: { readonly "dvdi/driver": string };
  readonly shared: true;
}

/** Returns undefined for a volume that needs no Docker volume driver. */
function externalVolume(declaration: Node, key: string, { id, problems }: Project): ExternalVolume | undefined {
  const driver = optionalField(declaration, "driver", textOf) ?? "local";
  const existing = externalName(declaration, key);
  // The name of a Docker volume cannot start with a slash, so such a name refers to a named volume.
  if ((existing === undefined || existing.startsWith("/")) && driver === "local") return undefined;
  refuseOtherKeys(declaration, ["driver", "driver_opts", "external", "name", "labels"], problems);
  const name = existing ?? optionalField(declaration, "name", textOf) ?? `${id.slice(1).replaceAll("/", "_")}_${key}`;
  return { provider: "dvdi", name, options: { "dvdi/driver": driver }, shared: true };
}
