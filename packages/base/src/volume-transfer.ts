/**
 * The protocol with which Marathon has an agent read or fill persistent volumes. `PUT /volumes/transfers/ID` starts a transfer and is
 * idempotent, `GET` returns its status, and `DELETE` stops it. An agent forgets its transfers when it restarts.
 * With `?waitMs=N`, the `GET` responds when the transfer ends, or after that time. A `PUT` repeats a transfer whose failure is retryable.
 *
 * `PUT /volumes/outdated?id=PERSISTENCE_ID` marks an old copy. Transfers can still read it, but no container starts on it. With
 * `ageMs`, the agent also finds out whether the copy was written in that time, or is written later.
 *
 * `POST /volumes/host-paths` takes a list of {@link HostPathQuery}, and returns those whose data the agent has.
 * `POST /volumes/directory` takes a {@link DirectoryQuery}, and returns `hasFiles`, which is false if the directory is missing or empty.
 */
import type { DockerSpec } from "./container.ts";

/** A persistent volume of one agent. */
export interface VolumeLocation {
  readonly role: string;
  readonly persistenceId: string;
  /** Set if a backup or an export reads this directory of the machine instead. */
  readonly hostPath?: string | undefined;
}

export interface DirectoryQuery {
  readonly volume: VolumeLocation;
  /** Starts with a slash, which stands for the root of the volume. */
  readonly path: string;
}

export interface HostPathQuery {
  /** A host path, or the name of a local Docker volume. */
  readonly path: string;
  /** The agent on which the data was written. */
  readonly agentId: string;
}

export interface BackupRepository {
  /** In the syntax of restic's `--repo`. */
  readonly location: string;
  readonly passphrase: string;
  /** The credentials of the storage service, such as `AWS_ACCESS_KEY_ID`. */
  readonly environment: Readonly<Record<string, string>>;
}

/** Shell commands that run in a task's container before and after a backup. */
export interface BackupHook {
  readonly frameworkId: string;
  readonly taskId: string;
  readonly before?: string | undefined;
  readonly after?: string | undefined;
  readonly timeoutMs: number;
}

/** Sent to the agent of the new volumes, which pulls from the source. Both may be the same agent. */
export interface CopyTransfer {
  readonly kind: "copy";
  readonly sourceAgentId: string;
  readonly volumes: readonly { readonly from: VolumeLocation; readonly to: VolumeLocation }[];
  /** A final pass fails if a container uses the source. It verifies the copy, and makes it durable. */
  readonly isFinal: boolean;
}

/** Saves the volumes as of one moment in one snapshot, each under its `name`. */
export interface BackupTransfer {
  readonly kind: "backup";
  readonly volumes: readonly {
    readonly from: VolumeLocation;
    readonly name: string;
    /** The volume is read while its writers run, and does not lengthen the pause for the others. */
    readonly isLive?: boolean | undefined;
  }[];
  readonly tags: readonly string[];
  readonly parentSnapshotId?: string | undefined;
  readonly hooks: readonly BackupHook[];
  /** The transfer fails instead of pausing containers for longer. With 0, they are never paused. */
  readonly maxPauseMs?: number | undefined;
}

export interface RestoreTransfer {
  readonly kind: "restore";
  readonly volumes: readonly (SavedData & { readonly to: VolumeLocation })[];
}

/** One volume of a snapshot. */
export interface SavedData {
  readonly snapshotId: string;
  readonly name: string;
}

/** The first pass restores the data beside the host path. The final one exchanges the directories, and keeps the old one. */
export interface HostRestoreTransfer extends SavedData {
  readonly kind: "hostRestore";
  readonly path: string;
  /** The same in both passes. */
  readonly key: string;
  readonly isFinal: boolean;
}

/** Restores each volume into a scratch directory, and compares the files with the snapshot. */
export interface VerifyTransfer {
  readonly kind: "verify";
  readonly volumes: readonly SavedData[];
}

/** Serves one file of a snapshot like an export, or one directory as a tar file. */
export interface DownloadTransfer extends SavedData {
  readonly kind: "download";
  /** Relative to the volume. */
  readonly path: string;
}

/** Gets an image as a launch would. */
export interface PullTransfer extends Pick<DockerSpec, "image" | "forcePullImage" | "imageIds" | "owner"> {
  readonly kind: "pull";
  /** The name of the secret for `TransferRequest.pullConfig`. */
  readonly secret?: string | undefined;
}

/** Waits for a tar file at `PUT /volumes/transfers/ID/content`. */
export interface ImportTransfer {
  readonly kind: "import";
  /** The size of the volume, if it has one. */
  readonly maxBytes?: number | undefined;
  readonly to: VolumeLocation;
}

/** Serves a tar file at `GET /volumes/transfers/ID/content`. */
export interface ExportTransfer {
  readonly kind: "export";
  readonly from: VolumeLocation;
  readonly hooks: readonly BackupHook[];
  /** The transfer fails instead of pausing containers for longer. With 0, they are never paused. */
  readonly maxPauseMs?: number | undefined;
}

/** A request from Marathon's core. It contains no address and no secret. */
export type Transfer =
  | CopyTransfer
  | BackupTransfer
  | RestoreTransfer
  | ImportTransfer
  | ExportTransfer
  | HostRestoreTransfer
  | VerifyTransfer
  | DownloadTransfer
  | PullTransfer;

/** The body of the `PUT` request. */
export interface TransferRequest {
  readonly transfer: Transfer;
  /** For a pull: a Docker config with the credentials for the registry. */
  readonly pullConfig?: string | undefined;
  /** For a transfer that saves or reads a snapshot. */
  readonly repository?: BackupRepository | undefined;
  /** For a copy: the address of the source agent, and its response to `POST /volumes/grants` with the transfer as the body. */
  readonly source?: { readonly address: string; readonly grant: string } | undefined;
}

export interface TransferStatus {
  readonly state: "running" | "done" | "failed";
  readonly doneBytes: number;
  readonly totalBytes?: number | undefined;
  /** The cause of a failure, in words for the user. */
  readonly message?: string | undefined;
  /** Another attempt may succeed, as after a lost connection. */
  readonly isRetryable?: boolean | undefined;
  /** The result of a backup. */
  readonly snapshotId?: string | undefined;
}
