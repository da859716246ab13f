/** The volumes with `files` in a definition that Marathon has not validated yet. */
import { dirname, resolve } from "node:path";
import type { ProjectPath } from "@mesolite/compose";
import { CommandError } from "../report.ts";
import { diskFiles } from "./disk-files.ts";

export interface WithPaths {
  readonly file: string;
  readonly text: string;
  readonly paths?: readonly ProjectPath[] | undefined;
}

interface FilesVolume {
  /** The top-level group. */
  readonly owner: string;
  readonly files: { readonly source?: unknown; sha256?: unknown };
  readonly isNamed: boolean;
}

export function filesVolumesIn(value: unknown, outer = ""): readonly FilesVolume[] {
  if (Array.isArray(value)) return value.flatMap((one) => filesVolumesIn(one, outer));
  if (typeof value !== "object" || value === null) return [];
  const { id, apps, groups, container, run, volumes, files, named, containerPath } = value as Record<string, unknown>;
  const top = outer || (typeof id === "string" ? (id.split(run ? "." : "/").find(Boolean) ?? "") : "");
  if (containerPath && files && typeof files === "object") return [{ owner: `/${top}`, files, isNamed: Boolean(named) }];
  return filesVolumesIn([apps, groups, container, run, volumes], top);
}

/** Adds the hash to each volume that names only a local path, which is relative to the definition's file. @throws CommandError */
export function withHashedFiles<D extends WithPaths>(definition: D): D {
  const { file, text } = definition;
  const value: unknown = JSON.parse(text);
  const directory = resolve(dirname(file));
  const paths = filesVolumesIn(value).flatMap(({ files, isNamed }): ProjectPath[] => {
    const { source } = files;
    if (files.sha256 !== undefined || typeof source !== "string") return [];
    const { entries, unreadable, excess } = diskFiles.list(resolve(directory, source), directory, []);
    if (unreadable !== undefined) throw new CommandError(`${file}: cannot read ${resolve(directory, source, unreadable)}`);
    if (excess !== undefined) throw new CommandError(`${file}: ${source} has ${excess}`);
    if (!entries[0]) throw new CommandError(`${file}: ${source} does not exist`);
    if (isNamed && entries[0].type !== "directory")
      throw new CommandError(`${file}: ${source} must be a directory to fill a named volume`);
    const upload = diskFiles.pack(entries);
    files.sha256 = upload.sha256;
    return [
      {
        source,
        upload,
        isMerged: isNamed,
        description: isNamed ? "configuration in a volume, except for the files that a task changes" : "configuration",
      },
    ];
  });
  return { ...definition, text: paths.length === 0 ? text : JSON.stringify(value), paths };
}
