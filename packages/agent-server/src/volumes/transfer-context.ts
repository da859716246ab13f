/** The agent's interface for transfer handlers, and their error type. */
import type { ContainerSpec, VolumeLocation } from "@mesolite/base";
import type { Containerizer } from "@mesolite/containers";

export interface LocalVolume extends VolumeLocation {
  /** The directory on the host. Tasks control its contents, so use it only through `runConfined`. */
  readonly path: string;
}

export interface VolumeUser {
  readonly spec: ContainerSpec;
  /** False while the container is being launched. */
  readonly isStarted: boolean;
  readonly pid: number | undefined;
  readonly isWriter: boolean;
}

export interface TransferContext {
  /** Aborted when the transfer is cancelled or the agent stops. A handler settles only after its programs have exited. */
  readonly signal: AbortSignal;
  readonly containerizer: Containerizer;
  readonly workDir: string;
  /** The value of `--min_free_disk`. */
  readonly minFreeBytes?: number | undefined;
  /** @throws TransferError if the agent has no such volume, or if its directory is missing */
  volume(location: VolumeLocation): LocalVolume;
  /** Returns the containers that mount one of the volumes now, including a pod's parent container. */
  users(volumes: readonly LocalVolume[]): readonly VolumeUser[];
  /** Makes new containers of the volumes wait until the returned function is called, or the transfer ends. */
  delayLaunches(volumes: readonly LocalVolume[]): () => void;
  /** Returns a private directory, which is removed when the transfer ends. */
  scratch(): Promise<string>;
  progress(doneBytes: number, totalBytes?: number): void;
  warn(message: string): void;
}

/** A failure whose message is meant for the user. */
export class TransferError extends Error {
  readonly isRetryable: boolean;

  constructor(message: string, isRetryable = false) {
    super(message);
    this.isRetryable = isRetryable;
  }
}
