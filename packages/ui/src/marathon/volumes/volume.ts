/** In the order of the filter chips. */
export const volumeStates = ["in-use", "suspended", "retained", "deleting", "missing"] as const;
export type VolumeState = (typeof volumeStates)[number];

export type RetentionReason = "appRemoved" | "restored" | "imported" | "discovered";

/** A persistent volume as `GET /v2/volumes` returns it. */
export interface Volume {
  readonly id: string;
  /** The app or pod that owns it, or owned it last. */
  readonly appId: string;
  readonly containerPath: string;
  /** Absent for a retained volume of an older release until Marathon has seen its agent. */
  readonly sizeMiB?: number;
  readonly agentId: string;
  readonly host: string;
  readonly state: VolumeState;
  readonly retainedAt?: string;
  readonly retainedBecause?: RetentionReason;
}

/** The most serious action comes first. */
export const volumeActions = ["delete", "retain", "reuse", "skip"] as const;
export type VolumeAction = (typeof volumeActions)[number];

/** An entry of `apps[].volumes` in a dry run. */
export interface VolumeChange extends Volume {
  readonly action: VolumeAction;
}

/** The first group of the UUID, which `mesolite volumes delete` also accepts. */
export function shortId({ id }: Volume): string {
  return id.slice(0, 8);
}

/** An imported volume may have no host name yet. */
export function agentName({ host, agentId }: Volume): string {
  return host === "" ? agentId : host;
}
