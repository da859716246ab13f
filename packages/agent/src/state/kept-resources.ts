import type { Resources } from "@mesolite/resources";

/** Something that is still to be done about the directory of a volume. Done twice it does no harm. */
export type VolumeStep =
  | { readonly kind: "make"; readonly id: string; readonly path: string }
  /** Out of the way first, which takes no time; `to` is new, and is deleted afterwards. */
  | {
      readonly kind: "remove";
      readonly id: string;
      readonly path: string;
      readonly to: string;
      /** The directory is a disk's mount point: only what is in it goes. */
      readonly isMount: boolean;
    };

/** What was made of this agent's resources since it was started first. It belongs to the machine, and outlives the agent's id. */
export interface KeptResources {
  /** Dynamic reservations and persistent volumes, in post-refinement form. */
  readonly resources: Resources;
  /** In this order. */
  readonly steps: readonly VolumeStep[];
  /** Directories of destroyed volumes that are yet to be deleted. */
  readonly removing: readonly string[];
}

export const nothingKept: KeptResources = { resources: [], steps: [], removing: [] };
