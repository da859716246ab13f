import type { allocator, InverseOffer, MachineID, Unavailability } from "@mesolite/wire";

/** A machine in the maintenance schedule. A machine that is up has no record. */
export interface MachineRecord {
  readonly id: MachineID;
  /**
   * DRAINING: the machine's agents keep running, and their offers carry the unavailability. DOWN: its agents may not register.
   */
  readonly mode: "DRAINING" | "DOWN";
  readonly unavailability: Unavailability;
  /** `window` is the index of the machine's maintenance window in the schedule. `place` is the machine's index in that window. */
  readonly window: number;
  readonly place: number;
}

/** The inverse offer state of one framework on one agent that is scheduled for maintenance. */
export interface InverseOfferState {
  /** The outstanding inverse offer. */
  readonly open?: { readonly offer: InverseOffer; readonly madeAtMs: number };
  /** The latest response from the framework to an inverse offer for this agent. */
  readonly answer?: allocator.InverseOfferStatus;
  /** No new inverse offer is sent before this time. */
  readonly quietUntilMs?: number;
}
