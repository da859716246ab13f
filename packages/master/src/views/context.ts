import type { Allocator } from "@mesolite/allocator";
import type { CommonContext } from "@mesolite/http-api";
import type { MasterInfo } from "@mesolite/wire";
import type { AllocatorFigures } from "../sharing/shares.ts";
import type { MasterState } from "../state/index.ts";

/** The read-only part of the allocator that the API uses. */
export type AllocatorView = AllocatorFigures &
  Pick<Allocator, "roleShare" | "activeFilters" | "isPaused" | "explain" | "availableCapacity" | "allocations" | "freeExtrasOn">;

/** The values of `/metrics/snapshot` that are not part of the core's state. */
export interface MetricSources {
  /** Gauges from the registrar and the event loop, by full metric name. They override computed metrics of the same name. */
  readonly gauges: ReadonlyMap<string, number>;
  /**
   * Recent durations in milliseconds, newest last, by full name including `_ms`. As in Mesos, timers without samples are omitted.
   */
  readonly timersMs: ReadonlyMap<string, readonly number[]>;
}

/** Everything that a response depends on besides the request. It is read-only and reflects the time of the request. */
export interface ApiContext extends CommonContext {
  readonly state: MasterState;
  /**
   * `leading`: this master is elected and has recovered the registry. `recovering`: it is elected but still reading the registry,
   * and returns 503. `following`: it is not the leader, and redirects requests.
   */
  readonly role: "leading" | "recovering" | "following";
  /** The leading master as the detector last saw it. Absent if there is no leader. */
  readonly leader?: MasterInfo | undefined;
  readonly nowMs: number;
  /**
   * The start time of this process, in epoch milliseconds. Uptime is measured from this time rather than from the election, so
   * that masters that are not leading also report an uptime.
   */
  readonly startedAtMs: number;
  readonly metrics: MetricSources;
  readonly allocator: AllocatorView;
}
