import type { HostPathQuery, UploadLosses, UploadStatus } from "@mesolite/base";

/** An agent's report on one of its volumes. */
export interface VolumeReport {
  readonly uuid: string;
  /** The disk that the volume reserves. */
  readonly sizeMiB: number;
  /** The disk of the same kind that is neither reserved nor allocated, and by which the volume could therefore grow. */
  readonly freeMiB: number;
  /** The root of a PATH or MOUNT disk. Absent for the agent's main disk. */
  readonly disk?: string | undefined;
  /** Absent until the first measurement has finished. */
  readonly usedMiB?: number | undefined;
  /**
   * `partial`: a transfer has not finished filling it. `unused`: no task has left data in it. `mounted`: a container has it.
   * `outdated`: Marathon has marked it as an old copy.
   */
  readonly content?: "partial" | "unused" | "mounted" | "outdated" | undefined;
  /** For an old copy that was marked with its age: whether it has been written since. Absent while that is still possible. */
  readonly isDiverged?: boolean | undefined;
  readonly files?: UploadStatus | undefined;
  /** The volume's directory does not exist. */
  readonly isMissing?: boolean | undefined;
  /** Why the disk of a missing volume cannot be used, with the remedy. The data is then probably intact. */
  readonly diskProblem?: string | undefined;
}

/** An agent's comparison of a new upload with a volume, or its report on a directory of a volume. */
export type UploadCheck =
  | ({ readonly kind: "compared" } & UploadLosses)
  | { readonly kind: "listed"; readonly hasFiles: boolean }
  | { readonly kind: "failed"; readonly reason: string };

export type UploadChecks = Readonly<Record<string, UploadCheck>>;

/** The volumes of an agent have changed since its last report. */
export interface VolumesMeasuredEvent {
  readonly kind: "volumesMeasured";
  readonly agentId: string;
  /** `gone`: the agent was marked gone, or the master does not know it. */
  readonly volumes: readonly VolumeReport[] | "gone";
}

export interface HostPathsCheckedEvent {
  readonly kind: "hostPathsChecked";
  readonly agentId: string;
  /** The queries whose data the agent has. */
  readonly present: readonly HostPathQuery[];
}
