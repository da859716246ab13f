import type { Resources } from "@mesolite/resources";

/** A pending change to a volume's directory. Steps are idempotent. */
export type VolumeStep =
  | { readonly kind: "make"; readonly id: string; readonly path: string }
  /** Moves the directory to the path `to`, from where it is deleted later. The move is instant. */
  | {
      readonly kind: "remove";
      readonly id: string;
      readonly path: string;
      readonly to: string;
      /** Whether the directory is a disk's mount point, in which case only its contents are removed. */
      readonly isMount: boolean;
    };

/** The checkpointed changes to this agent's resources. They belong to the host and outlive the agent ID. */
export interface CheckpointedResources {
  /** Dynamic reservations and persistent volumes, in post-refinement form. */
  readonly resources: Resources;
  /** The pending steps, in execution order. */
  readonly steps: readonly VolumeStep[];
  /** Directories of destroyed volumes that are yet to be deleted. */
  readonly removing: readonly string[];
}

export const noCheckpointedResources: CheckpointedResources = { resources: [], steps: [], removing: [] };
