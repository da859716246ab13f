/**
 * Decides what each local path becomes. A path that no service writes to is uploaded, and each container gets a copy. Any other is
 * a named volume, into which the agent merges the local files. Paths are identified by `localKeyOf`.
 */
import { posix, resolve } from "node:path";
import type { AppVolume } from "@mesolite/api";
import { isUploadContent } from "@mesolite/base";
import { DeployedPaths, type PathVolume } from "./deployed-paths.ts";
import type { Project } from "./load-project.ts";
import type { Listing, LocalEntry, LocalFiles, ProjectPath, Upload } from "./local-files.ts";
import { entriesOf, field, textOf } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue } from "./problems.ts";
import { localKeyOf, type Mount } from "./read-mounts.ts";
import { homeOf } from "./read-file.ts";

export interface PathMount {
  readonly volume: AppVolume;
  readonly path: ProjectPath;
}

/** A path with its own upload or volume. Other paths are inside the volume of a root. */
interface Root {
  readonly key: string;
  readonly node: Node;
  readonly volume: PathVolume | undefined;
}

interface Content extends ProjectPath {
  readonly files: AppVolume["files"];
}

const emptyDirectory: LocalEntry = { path: "", type: "directory", mode: 0o755 };
/** Each path is compared with the others. */
const maxPaths = 1000;
const envFilePattern = /(^|\/)\.env(\.(?!example$|sample$|template$|dist$)[^/]+)?$/;

export class LocalPaths {
  readonly #byApp: ReadonlyMap<string, readonly Mount[]>;
  readonly #local: LocalFiles;
  readonly #project: Project;
  readonly #deployed: DeployedPaths;
  readonly #uses = new Map<string, (Mount & { readonly appId: string })[]>();
  readonly #overrides = new Map<string, string>();
  readonly #roots = new Map<string, Root>();
  readonly #contents = new Map<string, Content>();

  /** @throws InvalidValue */
  constructor(byApp: ReadonlyMap<string, readonly Mount[]>, local: LocalFiles, project: Project) {
    this.#byApp = byApp;
    this.#local = local;
    this.#project = project;
    this.#deployed = new DeployedPaths(project);
    for (const [appId, mounts] of byApp)
      for (const mount of mounts.filter(({ type }) => type === "local"))
        this.#uses.set(mount.source, [...(this.#uses.get(mount.source) ?? []), { ...mount, appId }]);
    if (this.#uses.size > maxPaths) throw new InvalidValue(project.root, `the services mount more than ${maxPaths} local paths`);
    for (const [path, node] of entriesOf(field(field(project.root, "x-mesolite"), "paths"))) {
      const key = localKeyOf(node, path, project);
      if (!["config", "data"].includes(textOf(node))) throw new InvalidValue(node, 'expected "config" or "data"');
      if (!this.#uses.has(key)) project.problems.warn(node, "ignored, because no active service mounts this path");
      this.#overrides.set(key, textOf(node));
    }
    // A directory precedes the paths in it.
    for (const [key, uses] of [...this.#uses].sort(([a], [b]) => (a < b ? -1 : 1))) this.#roots.set(key, this.#rootOf(key, uses));
  }

  /** @throws InvalidValue */
  mountOf({ node, source, target: containerPath, isReadOnly, mustExist }: Mount): PathMount | undefined {
    if (mustExist && !this.#local.typeOf(this.#absolute(source)))
      throw new InvalidValue(node, `${source} does not exist on this computer, and create_host_path is false`);
    const root = this.#roots.get(source);
    if (!root) return undefined;
    const { key, volume } = root;
    const content = this.#contents.get(key) ?? (volume ? this.#volumeContent(root, volume) : this.#copiedContent(root));
    if (!this.#contents.has(key)) this.#warnOfEnvFile(root, content);
    this.#contents.set(key, content);
    const subPath = volume?.isFile ? posix.basename(key) : below(key, source);
    const named = volume && { named: { name: volume.name, subPath, copyImage: false } };
    return { volume: { containerPath, ...named, files: content.files, mode: isReadOnly ? "RO" : "RW" }, path: content };
  }

  /** Returns the further mounts by which a service sees the volumes of the paths that lie inside those which it mounts. */
  nestedMounts(appId: string): readonly Mount[] {
    const mounts = this.#byApp.get(appId) ?? [];
    return mounts.flatMap((mount) =>
      (mount.type === "local" ? this.#volumesBelow(mount.source) : [])
        .filter((path) => !coveredPaths(mount, mounts).some((covered) => `${path}/`.startsWith(`${covered}/`)))
        .map((path) => ({ ...mount, source: `${mount.source}/${path}`, target: posix.join(mount.target, path) })),
    );
  }

  /** @param content the key of a path, or the bytes @throws InvalidValue */
  configOf({ node, source: name, target: containerPath, access }: Mount, content: string | Uint8Array, appId: string): PathMount {
    const source = typeof content === "string" ? content : `config ${name}`;
    const [first, ...rest]: readonly LocalEntry[] =
      typeof content === "string"
        ? this.#readable(content, node, [])
        : [{ path: "", type: "file", mode: 0o444, size: content.length, content }];
    if (!first) throw new InvalidValue(node, `${source} does not exist`);
    const upload = this.#local.pack([{ ...first, ...access, mode: access?.mode ?? first.mode | 0o444 }, ...rest]);
    const deployedSha256 = this.#deployed.mountAt(appId, containerPath)?.files?.sha256;
    return {
      volume: { containerPath, files: { source, sha256: upload.sha256 }, mode: "RO" },
      path: { source, description: "configuration", upload, deployedSha256 },
    };
  }

  textsOf(paths: readonly ProjectPath[]): readonly string[] {
    return paths.flatMap(({ upload }) => (upload ? this.#local.textsOf(upload) : []));
  }

  /** Warns of new or changed writable configuration, if nothing else makes a service stop during its updates. */
  adviseReadOnly(appId: string, volumes: readonly object[]): void {
    const written = (volumes as readonly AppVolume[]).filter(
      ({ mode, named, persistent }) => mode !== "RO" && (named ?? persistent),
    );
    const sources = written.map(({ files }) => files?.source ?? "");
    const isConfiguration = (key: string): boolean =>
      !this.#overrides.has(key) && !!this.#contents.get(key)?.upload?.entries.some(isUploadContent);
    const mount = this.#byApp.get(appId)?.find(({ target }) => target === written[0]?.containerPath);
    const isChanged = written.some(
      ({ containerPath, files }) => this.#deployed.mountAt(appId, containerPath)?.files?.sha256 !== files?.sha256,
    );
    if (mount && isChanged && sources.every(isConfiguration))
      this.#project.problems.warn(
        mount.node,
        `the service stays on one machine and stops during updates, because it can write to ${[...new Set(sources)].join(" and ")}. If it only reads there, add ":ro"`,
      );
  }

  /** The file stays in the upload, because many applications read it from their directory. */
  #warnOfEnvFile({ key, node, volume }: Root, { upload, deployedSha256 }: Content): void {
    if (volume?.isFile || upload?.sha256 === deployedSha256) return;
    const found = upload?.entries.find(({ type, path }) => type === "file" && envFilePattern.test(path));
    if (found)
      this.#project.problems.warn(
        node,
        `the upload includes ${posix.join(key, found.path)}, which the service and all deployers of the team can read. If it is only for this computer, mount a directory without it`,
      );
  }

  #rootOf(key: string, uses: readonly Mount[]): Root {
    const override = this.#overrides.get(key);
    const writer = uses.find(({ isReadOnly }) => !isReadOnly);
    const node = (writer ?? uses[0])?.node ?? this.#project.root;
    if (override === "config") return { key, node, volume: undefined };
    const volume = this.#deployed.volumeOf(key, this.#local.typeOf(this.#absolute(key)));
    const isWritten = writer !== undefined || override === "data" || volume.hasInactiveWriter;
    if (volume.isKnown && (isWritten || !this.#hasContent(key))) return { key, node, volume };
    const outer = this.#enclosingRoot(key, node);
    const isInside = outer?.volume && this.#belongsTo(outer.key, outer.volume, key, isWritten);
    return isInside ? outer : { key, node, volume: isWritten ? volume : undefined };
  }

  /** Also finds the volume of a directory that is no longer mounted itself. */
  #enclosingRoot(inner: string, node: Node): Root | undefined {
    const key = posix.dirname(inner);
    if (!inner.includes("/") || below(key, inner) === undefined) return undefined;
    const [mounted, volume] = [this.#roots.get(key), this.#deployed.volumeOf(key, "directory")];
    return mounted?.volume ? mounted : !mounted && volume.isKnown ? { key, node, volume } : this.#enclosingRoot(key, node);
  }

  #belongsTo(outer: string, volume: PathVolume, key: string, isWritten: boolean): boolean {
    if (
      isWritten &&
      (volume.isData ||
        volume.status?.path !== undefined ||
        volume.mounts.some(({ named }) => named?.subPath === below(outer, key)))
    )
      return true;
    if (!this.#uses.has(outer)) return !this.#hasContent(key);
    // In a volume of its own, a database cannot turn the configuration around it into data.
    return !isWritten || !this.#hasContent(outer) || (volume.isKnown && !this.#overrides.has(key));
  }

  #volumesBelow(outer: string): readonly string[] {
    return [...this.#roots].flatMap(([key, root]) => (root.volume && root.key === key ? (below(outer, key) ?? []) : []));
  }

  /** Returns the paths that no container would see, because other mounts cover them. */
  #excluded(key: string): readonly string[] {
    const [first = [], ...others] = (this.#uses.get(key) ?? []).map((use) => coveredPaths(use, this.#byApp.get(use.appId) ?? []));
    const inner = [...this.#roots].flatMap(([one, root]) => (root.key === key ? (below(key, one) ?? []) : []));
    const isUsed = (path: string): boolean => inner.some((one) => `${one}/`.startsWith(`${path}/`) || path.startsWith(`${one}/`));
    return [
      ...this.#volumesBelow(key),
      ...first.filter((path) => !isUsed(path) && others.every((paths) => paths.includes(path))),
    ];
  }

  #copiedContent({ key: source, node }: Root): Content {
    const entries = this.#readable(source, node, this.#excluded(source));
    const deployed = this.#deployed.copiedFiles(source);
    if (entries.length === 0 && deployed)
      return { source, files: deployed, description: "configuration; missing here, so the deployed files stay" };
    const wasSecret = this.#uses
      .get(source)
      ?.some(({ appId, target }) => this.#deployed.mountAt(appId, target)?.secret !== undefined);
    if (entries.length === 0 && wasSecret) throw new InvalidValue(node, `${source} does not exist`);
    const upload = this.#local.pack(entries.length === 0 ? [emptyDirectory] : entries);
    const description = entries.length === 0 ? "configuration; missing here, so it is an empty directory" : "configuration";
    return { source, files: this.#filesOf(source, upload, deployed), description, upload, deployedSha256: deployed?.sha256 };
  }

  #volumeContent({ key: source, node }: Root, { name, isFile, isKnown, isData, files, status }: PathVolume): Content {
    const volume = `${this.#project.id}/${name}`;
    const kept = {
      source,
      volume,
      files,
      isSettled: isKnown && !files && status?.path === undefined,
      description: `data in the volume ${volume}`,
    };
    const isDeclared = this.#overrides.get(source) === "data";
    // Without an upload, there would be no file to mount.
    if (!this.#uses.has(source) || (isDeclared && (isKnown || !isFile))) return kept;
    if (isData && status?.path !== undefined) {
      if (!this.#hasContent(source)) return { ...kept, isSettled: true };
      const tar = isFile ? `${posix.dirname(source)} ${posix.basename(source)}` : `${source} .`;
      const remedy = `To replace it: tar -cf - -C ${tar} | mesolite volumes import --yes ${volume}`;
      return {
        ...kept,
        description: `${kept.description}; not uploaded, because a service has written ${status.path}\n${remedy}`,
      };
    }
    if (isData) return kept;
    const { entries: all, unreadable, excess } = this.#list(source, this.#excluded(source));
    if (excess !== undefined)
      throw new InvalidValue(
        node,
        `${source} has ${excess}. To use a volume without the local files, add this at the top level: x-mesolite: { paths: { ${source}: data } }`,
      );
    // A local container has left these files. A part of a database is of no use.
    const entries = unreadable === undefined ? all : files ? [] : ownEntries(all);
    const [first] = entries;
    if (unreadable !== undefined && isFile && !isKnown) throw new InvalidValue(node, `cannot read ${source}`);
    if (unreadable !== undefined && (files || !isKnown))
      this.#project.problems.warn(
        node,
        `cannot read ${posix.join(source, unreadable)}, so ${entries.some(isUploadContent) ? "only your own files are" : `${source} is not`} uploaded`,
      );
    if (isFile && first?.type === "directory" && entries.length > 1)
      throw new InvalidValue(node, `${source} is a directory, but the volume ${volume} holds it as a file; rename the directory`);
    const hasContent = entries.some(isUploadContent);
    const hasStructure =
      this.#local.ownerOf(this.#absolute(source)) !== undefined ||
      entries.some(
        ({ path, type, mode, uid }) => type === "directory" && (path !== "" || uid !== undefined || (mode & 0o002) !== 0),
      );
    if (!hasContent && files) return { ...kept, description: `the volume ${volume} keeps its files; there are none to upload` };
    if (!first || (!hasContent && (isKnown || !hasStructure))) return kept;
    const upload = this.#local.pack(isFile ? [emptyDirectory, { ...first, path: posix.basename(source) }] : entries);
    const description =
      hasContent && !isDeclared
        ? `configuration in the volume ${volume}, except for the files that a service changes`
        : kept.description;
    return {
      source,
      volume,
      files: this.#filesOf(source, upload, files),
      description,
      upload,
      deployedSha256: files?.sha256,
      isMerged: isKnown,
    };
  }

  /** The first owner stays, so that applying the project as another user changes nothing. */
  #filesOf(source: string, { sha256, entries }: Upload, deployed: AppVolume["files"]): AppVolume["files"] {
    const isOwn = entries[0]?.uid === undefined;
    const uid = deployed ? deployed.uid : isOwn ? this.#local.ownerOf(this.#absolute(source)) : undefined;
    return { source, sha256, ...(uid !== undefined && { uid }) };
  }

  #readable(key: string, node: Node, excluded: readonly string[]): readonly LocalEntry[] {
    const { entries, unreadable, excess } = this.#list(key, excluded);
    if (unreadable !== undefined) throw new InvalidValue(node, `cannot read ${posix.join(key, unreadable)}`);
    if (excess !== undefined)
      throw new InvalidValue(node, `${key} has ${excess}. Put the files in a volume with "mesolite volumes import"`);
    // Some CI systems check out every file as writable for all users.
    const isWritable = this.#uses.get(key)?.some(({ isReadOnly }) => !isReadOnly);
    return isWritable ? entries : entries.map((entry) => ({ ...entry, mode: entry.mode & ~0o022 }));
  }

  #hasContent(key: string): boolean {
    return this.#list(key).entries.some(isUploadContent);
  }

  #list(key: string, excluded: readonly string[] = []): Listing {
    return this.#local.list(this.#absolute(key), this.#project.directory, excluded);
  }

  #absolute(key: string): string {
    const { directory, variables } = this.#project;
    return resolve(
      directory,
      key.replace(/^~/, (tilde) => homeOf(variables) ?? tilde),
    );
  }
}

/** Returns the rest of a path that is inside another one. */
function below(outer: string, inner: string): string | undefined {
  const rest = inner.slice(outer.length + 1);
  return inner.startsWith(`${outer}/`) && !/^\.\.(\/|$)/.test(rest) ? rest : undefined;
}

function coveredPaths({ target }: Mount, mounts: readonly Mount[]): readonly string[] {
  return mounts.flatMap((other) => below(posix.resolve("/", target), posix.resolve("/", other.target)) ?? []);
}

function ownEntries(entries: readonly LocalEntry[]): readonly LocalEntry[] {
  const kept = new Set<string>();
  return entries.filter(
    ({ path, uid }) => uid === undefined && (path === "" || kept.has(posix.dirname(path))) && kept.add(path || "."),
  );
}
