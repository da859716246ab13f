import type { SharingFact, SharingRemedy, WithoutText } from "@mesolite/api";
import type { Quantities } from "@mesolite/resources";
import type { Shares } from "../../sharing/shares.ts";
import type { FrameworkRecord } from "../../state/index.ts";
import type { ApiContext } from "../../views/context.ts";

/** The master never reports `largestApps`, which Marathon adds. */
export type FactData = Exclude<WithoutText<SharingFact>, { kind: "largestApps" }>;
export type RemedyData = WithoutText<SharingRemedy>;

/** Selects the part of a role whose position in the cluster is explained. */
export interface SharingQuery {
  readonly context: ApiContext;
  /** The shares once all holds have completed, from which the master decides. */
  readonly shares: Shares;
  /** The shares of the running tasks alone. */
  readonly used: Shares;
  readonly role: string;
  /** The frameworks of the role that the caller asked about and may view. */
  readonly frameworks: readonly FrameworkRecord[];
  /** Set if the caller asked about one framework instead of the whole role. */
  readonly frameworkId: string | undefined;
  /**
   * Set if the caller asked about one request. The names of the framework's other requests and tasks are then omitted, because the
   * framework may show the response to a user who may not view them.
   */
  readonly requestName: string | undefined;
  /** The scalars of one task, if the caller gave them. */
  readonly wanted: Quantities | undefined;
}

export interface Findings {
  readonly facts: readonly FactData[];
  readonly remedies: readonly RemedyData[];
}
