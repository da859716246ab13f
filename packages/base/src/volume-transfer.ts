/**
 * The protocol with which Marathon has an agent read or fill persistent volumes. `PUT /volumes/transfers/ID` starts a transfer and is
 * idempotent, `GET` returns its status, and `DELETE` stops it. An agent forgets its transfers when it restarts.
 * With `?waitMs=N`, the `GET` responds when the transfer ends, or after that time. A `PUT` repeats a transfer whose failure is retryable.
 *
 * `PUT /volumes/outdated?id=PERSISTENCE_ID` marks an old copy. Transfers can still read it, but no container starts on it.
 */

/** A persistent volume of one agent. */
export interface VolumeLocation {
  readonly role: string;
  readonly persistenceId: string;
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
  readonly volumes: readonly { readonly snapshotId: string; readonly name: string; readonly to: VolumeLocation }[];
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
export type Transfer = CopyTransfer | BackupTransfer | RestoreTransfer | ImportTransfer | ExportTransfer;

/** The body of the `PUT` request. */
export interface TransferRequest {
  readonly transfer: Transfer;
  /** For a backup or a restore. */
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
