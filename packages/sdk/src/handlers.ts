import type { CallOutcome } from "@mesolite/net";
import type { Offer, OfferID, OperationStatus, scheduler, TaskInfo, TaskStatus } from "@mesolite/wire";

/**
 * The event handlers of a framework, called in event order. If a handler returns a promise, the next event does not wait for it.
 * However, Mesos sends a task's next update only after the previous one is acknowledged. Exceptions and rejected promises from
 * handlers are not caught, and terminate the process.
 */
export interface SchedulerHandlers {
  /** Called on every connection and reconnection. Reconcile after a reconnection, because updates may have been missed. */
  onSubscribed?(event: scheduler.Event_Subscribed): void | Promise<void>;
  /** Accept or decline every offer. Until then, its resources are unavailable to other frameworks. */
  onOffers?(offers: readonly Offer[]): void | Promise<void>;
  /** With `queue: true`: called with tasks that have been placed on agents, immediately before they are launched. */
  onLaunch?(tasks: readonly TaskInfo[]): void;
  /** Called when an offer is no longer valid. */
  onRescind?(offerId: OfferID): void | Promise<void>;
  /**
   * Called with a task's status update. The update is acknowledged after the handler returns or its promise resolves, unless
   * `acknowledge` is "manual".
   */
  onUpdate?(status: TaskStatus): void | Promise<void>;
  /**
   * Called with the result of an operation that has an `id`. The state is OPERATION_FINISHED, or another state with the reason in
   * `message`. The update is acknowledged like a task update. Until it is acknowledged, it is redelivered, even after a failover.
   */
  onOperationUpdate?(status: OperationStatus): void | Promise<void>;
  onMessage?(event: scheduler.Event_Message): void | Promise<void>;
  /** Called when an agent is lost (no `executor_id`) or an executor exits. Status updates for the affected tasks follow. */
  onFailure?(event: scheduler.Event_Failure): void | Promise<void>;
  /**
   * Called when the master rejects or removes this framework. The scheduler has stopped. Without this handler, the error is
   * thrown as an uncaught exception.
   */
  onError?(message: string): void | Promise<void>;
  /**
   * Called when the connection is lost (`wasSubscribed`) or a connection attempt fails. The scheduler retries with a backoff of
   * up to 15 s.
   * @param rejection the master's response, if it rejected the subscription, for example with status 401
   */
  onDisconnected?(
    reason: string,
    wasSubscribed: boolean,
    rejection?: { readonly status: number; readonly message: string },
  ): void | Promise<void>;
  /** Called for every call that was not accepted. This is an alternative to checking the outcome of each call. */
  onCallFailed?(call: scheduler.Call, outcome: Exclude<CallOutcome, { kind: "accepted" }>): void | Promise<void>;
  /**
   * Called with every raw event before its specific handler. Use it for logging, and for event types without a handler (inverse
   * offers).
   */
  onEvent?(event: scheduler.Event): void | Promise<void>;
}
