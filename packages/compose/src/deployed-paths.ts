import type { AppVolume, Volume } from "@mesolite/api";
import { anonymousName } from "./anonymous-volumes.ts";
import type { Project } from "./load-project.ts";
import { field } from "./node-values.ts";
import { isCurrent } from "./project-volumes.ts";

/** The named volume of a local path, whether or not it exists. */
export interface PathVolume {
  readonly name: string;
  /** Whether the volume holds one file, and not the content of a directory. */
  readonly isFile: boolean;
  /** Whether it exists, or a deployed app mounts it. */
  readonly isKnown: boolean;
  readonly mounts: readonly AppVolume[];
  readonly files: AppVolume["files"];
  readonly status: Volume["files"];
  /** Whether the volume has only data: a database that is in use, or the files of a service and no upload. */
  readonly isData: boolean;
  readonly hasInactiveWriter: boolean;
}

/** The state that the cluster has for the local paths of a project. */
export class DeployedPaths {
  readonly #project: Project;
  readonly #mounts: readonly (AppVolume & { readonly appId: string; readonly isInactive: boolean })[];

  constructor(project: Project) {
    const { cluster, services, root } = project;
    this.#project = project;
    this.#mounts = [...(cluster?.apps.values() ?? [])]
      .flatMap(({ id: appId, container, compose }) => {
        const name = compose?.service ?? "";
        const isInactive = !services.has(name) && field(field(root, "services"), name) !== undefined;
        return container?.volumes?.map((volume) => ({ ...volume, appId, isInactive })) ?? [];
      })
      .sort((a, b) => Number(a.isInactive) - Number(b.isInactive));
  }

  mountAt(appId: string, target: string): AppVolume | undefined {
    return this.#mounts.find((one) => one.appId === appId && one.containerPath === target);
  }

  /** Returns the upload of which containers get their own copies. */
  copiedFiles(source: string): AppVolume["files"] {
    return this.#mounts.find(({ files, named }) => !named && files?.source === source)?.files;
  }

  /** @param type that of the local path. Docker leaves a directory in the place of a missing file, so only a file is conclusive. */
  volumeOf(key: string, type: "file" | "directory" | undefined): PathVolume {
    const [file, directory] = [this.#volume(key, true), this.#volume(key, false)];
    return type === "file" || (file.isKnown && directory.mounts.length === 0) ? file : directory;
  }

  /** The name must never change, because it connects a path to its data. */
  #volume(key: string, isFile: boolean): PathVolume {
    const { id, cluster } = this.#project;
    const name = anonymousName(key).replace(/^-/, "path-") + (isFile ? "f" : "");
    const volume = cluster?.volumes.find((one) => one.name === `${id}/${name}` && isCurrent(one));
    const mounts = this.#mounts.filter(({ named }) => named?.name === name);
    const [files, status] = [mounts.find((mount) => mount.files)?.files, volume?.files];
    return {
      name,
      isFile,
      isKnown: volume !== undefined || mounts.length > 0,
      mounts,
      files,
      status,
      isData: status ? status.state === "written" && !status.isBehind : volume !== undefined && !files,
      hasInactiveWriter: mounts.some(({ isInactive, mode }) => isInactive && mode !== "RO"),
    };
  }
}
