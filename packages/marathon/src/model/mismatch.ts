/**
 * Why an app cannot use an offer. The order of this list is the order in which reasons are looked for and reported.
 * "InsufficientNetworkBandwidth" is not Marathon's.
 */
export const mismatchReasons = [
  "UnfulfilledRole",
  "UnfulfilledConstraint",
  "NoCorrespondingReservationFound",
  "AgentMaintenance",
  "InsufficientCpus",
  "InsufficientMemory",
  "InsufficientDisk",
  "InsufficientGpus",
  "InsufficientNetworkBandwidth",
  "InsufficientPorts",
  "DeclinedScarceResources",
] as const;

export type MismatchReason = (typeof mismatchReasons)[number];

/** One reason with what it takes to explain it to a person. */
export type Mismatch =
  | { readonly reason: "UnfulfilledRole"; readonly wanted: string; readonly offered: string }
  | ForeignRoles
  /** `found`: the agent's value of the constraint's field; absent = the agent has none. */
  | { readonly reason: "UnfulfilledConstraint"; readonly constraint: readonly string[]; readonly found?: string }
  | ForeignAgent
  | NoVolumeSupport
  | { readonly reason: "AgentMaintenance"; readonly startMs: number; readonly isDiskFull?: undefined }
  /** Of Marathon's reasons, this one means that an agent temporarily accepts no task of any size. */
  | { readonly reason: "AgentMaintenance"; readonly isDiskFull: true }
  | ResourceShortfall
  /** `missing`: fixed host ports that the offer lacks. */
  | {
      readonly reason: "InsufficientPorts";
      readonly wanted: number;
      readonly available: number;
      readonly missing: readonly number[];
    }
  | { readonly reason: "DeclinedScarceResources"; readonly resource: "gpus" };

/** All instances that wait have data, and none has it here. */
export interface ForeignAgent {
  readonly reason: "NoCorrespondingReservationFound";
  readonly needsUpgrade?: undefined;
}

/** The app is resident, and the agent cannot store persistent volumes. Clients of `/v2/queue` expect one of Marathon's reasons. */
interface NoVolumeSupport {
  readonly reason: "NoCorrespondingReservationFound";
  readonly needsUpgrade: true;
}

/** The app lacks something, and whatever the agent has is reserved for roles (`held`; "*": for nobody) that it does not accept. */
export interface ForeignRoles {
  readonly reason: "UnfulfilledRole";
  readonly accepted: readonly string[];
  readonly held: readonly string[];
}

/** Amounts in the resource's own unit: CPUs, MiB, GPUs, Mbit/s. `available` counts only resources that the app may use. */
export interface ResourceShortfall {
  readonly reason:
    | "InsufficientCpus"
    | "InsufficientMemory"
    | "InsufficientDisk"
    | "InsufficientGpus"
    | "InsufficientNetworkBandwidth";
  readonly wanted: number;
  readonly available: number;
}

export function isForeignRoles(mismatch: Mismatch): mismatch is ForeignRoles {
  return "held" in mismatch;
}

export function isForeignAgent(mismatch: Mismatch): mismatch is ForeignAgent {
  return mismatch.reason === "NoCorrespondingReservationFound" && !mismatch.needsUpgrade;
}

export function isShortage({ reason }: Mismatch): boolean {
  return reason.startsWith("Insufficient");
}

/** What an agent lacks today it may have tomorrow. One that offers no GPU at all is taken for one without. */
export function isPassing(mismatch: Mismatch): boolean {
  if (mismatch.reason === "InsufficientGpus") return mismatch.available > 0;
  return isShortage(mismatch) || mismatch.reason === "AgentMaintenance";
}
