import type { scheduler } from "@mesolite/wire";

/** Long-running work that is done one slice at a time. The remaining work is stored in the job or in the state. */
export type Job =
  /** Continues the current allocation run, and then starts the periodic run if it is waiting. */
  | { readonly kind: "allocate" }
  /** Marks agents as unreachable if they are in the registry but did not reregister after the election. */
  | { readonly kind: "markUnreachable" }
  /** Recovers the resources of the offers in `returningOffers`. */
  | { readonly kind: "giveBack" }
  /** Continues a framework's large ACCEPT, then the calls queued behind it. */
  | { readonly kind: "accept"; readonly frameworkId: string }
  /** Responds to a framework's explicit reconciliation. */
  | { readonly kind: "reconcile"; readonly frameworkId: string }
  /** Responds to an implicit reconciliation. The remaining tasks are those of `taskIds` from index `next`, or all of them. */
  | { readonly kind: "reconcileAll"; readonly frameworkId: string; readonly taskIds: readonly string[]; readonly next?: number }
  /** Sends inverse offers for these agents. */
  | { readonly kind: "askAboutMaintenance"; readonly agentIds: readonly string[] }
  /** Removes these agents, whose machines are down for maintenance. */
  | { readonly kind: "takeDown"; readonly agentIds: readonly string[] }
  /** Responds to an operation reconciliation. `asked` holds the remaining operations. */
  | {
      readonly kind: "reconcileOperations";
      readonly frameworkId: string;
      /** The operations that remain to be reconciled. */
      readonly asked: readonly scheduler.Call_ReconcileOperations_Operation[];
    }
  /** Cleans up the remaining offers and agents of a removed framework. */
  | {
      readonly kind: "removeFramework";
      readonly frameworkId: string;
      readonly offerIds: readonly string[];
      readonly agentIds: readonly string[];
      /**
       * The number of upcoming tasks to discard instead of adding them to the list of completed tasks. That list has a size
       * limit, so the tasks that follow would evict these tasks anyway.
       */
      readonly unkept: number;
    };

/** A job of one kind. */
export type JobOf<Kind extends Job["kind"]> = Extract<Job, { readonly kind: Kind }>;

/** Identifies a job. There is at most one per kind, or per kind and framework. */
export interface JobId {
  readonly kind: Job["kind"];
  readonly frameworkId?: string;
}

export function jobKey({ kind, frameworkId }: JobId): string {
  return frameworkId === undefined ? kind : `${kind}/${frameworkId}`;
}
