import type { Offer, Resource } from "@mesolite/wire";

/** An offer whose resources have not been used or recovered yet. */
export interface OfferRecord {
  readonly id: string;
  readonly frameworkId: string;
  readonly agentId: string;
  readonly role: string;
  /**
   * The offered resources, allocated to `role` and in post-refinement format. An older framework receives them in an older format.
   */
  readonly resources: readonly Resource[];
  /** The offer message, before it is converted to the format that the framework supports. */
  readonly offer: Offer;
  readonly madeAtMs: number;
  /** Set if this record holds the unused resources of an ACCEPT in progress. Such an offer cannot be accepted again. */
  readonly accepted?: true;
}

/** What to do with a queued offer when its resources are returned to the allocator. */
export interface ReturningOffer {
  /** The filter to install. Set only if the framework declined the offer. */
  readonly filter?: { readonly refuseSeconds?: number } | undefined;
  /** The stream ID or driver pid to which RESCIND is sent, if any. */
  readonly toldOn?: string;
}
