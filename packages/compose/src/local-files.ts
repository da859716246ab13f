/** The reader's access to the files that services mount. */
import type { AppVolume } from "@mesolite/api";
import type { UploadEntry } from "@mesolite/base";

export interface LocalEntry extends UploadEntry {
  /** For a file, its absolute path or its bytes. */
  readonly content?: string | Uint8Array | undefined;
}

export interface Listing {
  /** In the order of an archive, without hashes. Only an entry of another user has an owner. */
  readonly entries: readonly LocalEntry[];
  /** The first path that is left out because it cannot be read. */
  readonly unreadable?: string | undefined;
  /** The limit at which the listing has stopped, such as "more than 2 GiB". */
  readonly excess?: string | undefined;
}

export interface Upload {
  readonly sha256: string;
  readonly sizeBytes: number;
  readonly entries: readonly LocalEntry[];
}

/** Paths are absolute. */
export interface LocalFiles {
  /** Returns undefined if nothing exists at the path. */
  typeOf(path: string): "file" | "directory" | undefined;
  /** Returns the uid that a local container would see, unless that is root or the path is missing. */
  ownerOf(path: string): number | undefined;
  /** @param excluded relative to `path` */
  list(path: string, projectDirectory: string, excluded: readonly string[]): Listing;
  pack(entries: readonly LocalEntry[]): Upload;
  /** Returns the texts of some small files, which may mention the ports of services. */
  textsOf(upload: Upload): readonly string[];
}

export interface MountInput {
  /** Returns the mode and owner of the file at an absolute path. Absent if the cluster cannot give them to a secret. */
  readonly statSecret?: ((path: string) => AppVolume["secretFile"]) | undefined;
  /** Absent if the cluster cannot store uploads. With `deferred`, mounts of local paths are left to a later conversion. */
  readonly localFiles?: LocalFiles | "deferred" | undefined;
  /** Without `localFiles`, the reason why no local path can be mounted. */
  readonly localPathError?: string | undefined;
  /** The Docker volumes that the policy of the project's team allows. Absent outside a team. */
  readonly externalVolumes?: readonly string[] | undefined;
}

/** The result for one local path or config. */
export interface ProjectPath {
  readonly source: string;
  /** Says whether it is configuration or data. */
  readonly description: string;
  /** The full name of its volume. */
  readonly volume?: string | undefined;
  /** Set for data that is already deployed, and that ignores no local files. */
  readonly isSettled?: boolean;
  /** Whether the upload goes to a volume that may already have files. */
  readonly isMerged?: boolean;
  readonly upload?: Upload | undefined;
  readonly deployedSha256?: string | undefined;
}
