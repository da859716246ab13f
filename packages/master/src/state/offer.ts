import type { Offer, Resource } from "@mesolite/wire";

/** An offer whose resources have not been used or recovered yet. */
export interface OfferRecord {
  readonly id: string;
  readonly frameworkId: string;
  readonly agentId: string;
  readonly role: string;
  /** Allocated to `role`, in post-refinement format. The framework may be sent a downgraded form. */
  readonly resources: readonly Resource[];
  /** The offer message before any per-framework downgrade. */
  readonly offer: Offer;
  readonly madeAtMs: number;
  /** Marks the remaining resources of an ACCEPT in progress, which cannot be accepted again. */
  readonly accepted?: true;
}

/** How to complete an offer that is queued for recovery. */
export interface ReturningOffer {
  /** The filter to install. Set only if the framework declined the offer. */
  readonly filter?: { readonly refuseSeconds?: number } | undefined;
  /** The stream ID or driver pid to which RESCIND is sent, if any. */
  readonly toldOn?: string;
}
