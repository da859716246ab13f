import type { Filters, Offer_Operation, Resource, TaskInfo } from "@mesolite/wire";
import type { DriverCalled, SchedulerCalled } from "../protocol/inbound.ts";
import type { FrameworkRecord } from "./framework.ts";
import type { OfferRecord } from "./offer.ts";

/** An ACCEPT with operations that have not been applied yet. */
export interface Accept {
  readonly operations: readonly Offer_Operation[];
  /** `operation` is the index of the next operation to apply, and `task` is the index of the next task within that operation. */
  readonly operation: number;
  readonly task: number;
  /** Set if the offers cannot be used, in which case all operations are dropped. */
  readonly problem?: string;
  /**
   * The first of the accepted offers. While the ACCEPT waits for its next slice, the unused resources of all its offers are
   * recorded under this offer's ID.
   */
  readonly first?: OfferRecord;
  /** See {@link AcceptedOffers}; absent before the first slice. */
  readonly shared?: readonly Resource[];
  /** The total resources of the offers before any operation was applied. Absent if the offers are invalid. */
  readonly offered?: readonly Resource[];
  /**
   * Whether an earlier slice left unused resources for the next slice. If this is set and no resources remain when the next slice
   * starts, the ACCEPT has lost them; see `AcceptedOffers.isLost`.
   */
  readonly isHeld: boolean;
  readonly filters?: Filters | undefined;
}

/** A framework's large ACCEPT that is still in progress, and the later calls that are queued behind it in arrival order. */
export interface AcceptQueue {
  /** The ACCEPT in progress. The field keeps its name because recorded snapshots contain it. */
  underWay: Accept | undefined;
  readonly waiting: (SchedulerCalled | DriverCalled)[];
}

interface CompletedResources {
  /** The resources as received. */
  readonly given: readonly Resource[];
  readonly completed: readonly Resource[];
  /** The resources that the task holds, with empty entries removed and equal kinds merged. */
  readonly sum: readonly Resource[];
}

/** The working state of an ACCEPT. Operations consume `remaining` in order, and the rest is returned to the allocator. */
export interface AcceptedOffers {
  readonly framework: FrameworkRecord;
  readonly agentId: string;
  readonly role: string;
  remaining: readonly Resource[];
  /** The shared volumes that were offered, or that this ACCEPT's operations created. Each task may use a copy of them. */
  shared: readonly Resource[];
  /** Whether the ACCEPT has lost its unused resources. This happens if the agent or its resources change between two slices. */
  readonly isLost: boolean;
  /** Caches the previous task's resources, which usually equal the next task's. */
  lastResources?: CompletedResources;
  /** The last resource list that passed validation. */
  validResources?: readonly Resource[];
}

/** An operation, or a part of one that launches many tasks. */
export interface OperationPortion {
  readonly operation: Offer_Operation;
  readonly tasks: readonly TaskInfo[];
  readonly isFirst: boolean;
}
