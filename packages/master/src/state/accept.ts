import type { Filters, Offer_Operation, Resource, TaskInfo } from "@mesolite/wire";
import type { DriverCalled, SchedulerCalled } from "../protocol/inbound.ts";
import type { FrameworkRecord } from "./framework.ts";
import type { OfferRecord } from "./offer.ts";

/** An ACCEPT of which some operations are still to be applied. */
export interface Accept {
  readonly operations: readonly Offer_Operation[];
  /** The next operation, and how many of its tasks are done. */
  readonly operation: number;
  readonly task: number;
  /** Why its offers cannot be used: all its operations are dropped. */
  readonly problem?: string;
  /** The first of its offers: under its id what is left of all of them stands in the books between two slices. */
  readonly first?: OfferRecord;
  /** See {@link AcceptedOffers}; absent before the first slice. */
  readonly shared?: readonly Resource[];
  /** The sum of its offers before any operation. Absent if the offers are invalid, and in recordings of the first two releases. */
  readonly offered?: readonly Resource[];
  /** Something was left at the end of the last slice. */
  readonly isHeld: boolean;
  readonly filters?: Filters | undefined;
}

/** A framework's ACCEPT that takes several steps, and the calls that came after it: they are performed in their order. */
export interface AcceptQueue {
  underWay: Accept | undefined;
  readonly waiting: (SchedulerCalled | DriverCalled)[];
}

interface CompletedResources {
  /** As they came. */
  readonly given: readonly Resource[];
  readonly completed: readonly Resource[];
  /** Without empty entries, equal kinds added up: what the task holds. */
  readonly sum: readonly Resource[];
}

/** One ACCEPT at work. Operations consume `remaining` in their order; what is left goes back to the allocator. */
export interface AcceptedOffers {
  readonly framework: FrameworkRecord;
  readonly agentId: string;
  readonly role: string;
  remaining: readonly Resource[];
  /** The shared volumes that its offers had, or its operations made: of these each task may have a copy. */
  shared: readonly Resource[];
  /** What was left at the end of an earlier slice is gone: the agent or its resources changed since. */
  readonly isLost: boolean;
  /** Of the last task, whose resources the next one's mostly equal. */
  lastResources?: CompletedResources;
  /** The list that was found valid last. */
  validResources?: readonly Resource[];
}

/** An operation, or, when it launches very many tasks, a part of it. */
export interface OperationPortion {
  readonly operation: Offer_Operation;
  readonly tasks: readonly TaskInfo[];
  readonly isFirst: boolean;
}
