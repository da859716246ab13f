import type { Core } from "@mesolite/base";
import type { Store } from "@mesolite/coordination";
import type { Master, MasterEffect, MasterEvent, MetricSources } from "@mesolite/master";
import type { LibprocessStats } from "@mesolite/net";
import type { CoreRunnerStats } from "@mesolite/runtime";

/** The number of samples kept per timer for percentiles, as in Apache Mesos. */
const maxSamples = 1_000;

/**
 * Measures the leader's store operations and allocation runs for `/metrics/snapshot`. All other metrics come from the core's
 * state.
 */
export class MasterMeters {
  #fetchMs: number | undefined;
  #storesMs: number[] = [];
  #queued = 0;
  readonly #valueBytes = new Map<string, number>();
  #registryBytes = 0;
  #runsMs: number[] = [];
  #latenciesMs: number[] = [];
  #wantedAtMs: number | undefined;
  #runMs = 0;

  /** Wraps a store with measurements. */
  store(store: Store): Store {
    return {
      load: async () => {
        const startMs = performance.now();
        const contents = await store.load();
        this.#fetchMs = performance.now() - startMs;
        for (const [key, value] of contents) this.#trackSize(key, value);
        return contents;
      },
      commit: async (puts) => {
        const startMs = performance.now();
        this.#queued += puts.length;
        try {
          await store.commit(puts);
        } finally {
          this.#queued -= puts.length;
        }
        addSample(this.#storesMs, performance.now() - startMs);
        for (const { key, value } of puts) this.#trackSize(key, value);
      },
      close: () => store.close(),
    };
  }

  /** Wraps a core to time its allocation runs. A run's duration includes creating its offers. */
  core(master: Master, core: Core<MasterEvent, MasterEffect>): Core<MasterEvent, MasterEffect> {
    return {
      step: (event, nowMs) => {
        const isSlice = event.kind === "allocationDue" || (event.kind === "jobDue" && event.job.kind === "allocate");
        const startMs = isSlice ? performance.now() : 0;
        if (isSlice && this.#wantedAtMs !== undefined) {
          addSample(this.#latenciesMs, startMs - this.#wantedAtMs);
          this.#wantedAtMs = undefined;
        }
        const effects = core.step(event, nowMs);
        if (isSlice) this.#addSlice(performance.now() - startMs, master.allocator.isRoundInProgress);
        if (master.state.allocationScheduled) this.#wantedAtMs ??= performance.now();
        return effects;
      },
    };
  }

  sources(master: Master, runner: CoreRunnerStats, node: LibprocessStats): MetricSources {
    const gauges = new Map([
      // Messages, timers and HTTP calls share one queue.
      ["master/event_queue_messages", runner.waiting],
      ["master/dropped_messages", master.state.counters.byName.dropped_messages + runner.shed + node.dropped],
      ["registrar/queued_operations", this.#queued],
      ["registrar/registry_size_bytes", this.#registryBytes],
      // The next two metrics are always 1. `recovered` is 1 because a master leads only after it has recovered the registry.
      // `ensemble_size` is 1 because the master keeps one copy of the registry and leaves replication to the disk or ZooKeeper.
      ["registrar/log/recovered", 1],
      ["registrar/log/ensemble_size", 1],
    ]);
    if (this.#fetchMs !== undefined) gauges.set("registrar/state_fetch_ms", this.#fetchMs);
    const timersMs = new Map([
      ["registrar/state_store_ms", this.#storesMs],
      ["allocator/mesos/allocation_run_ms", this.#runsMs],
      ["allocator/mesos/allocation_run_latency_ms", this.#latenciesMs],
    ]);
    return { gauges, timersMs };
  }

  /** An allocation run may be split into slices, with other events processed in between. */
  #addSlice(ms: number, continues: boolean): void {
    this.#runMs += ms;
    if (continues) return;
    addSample(this.#runsMs, this.#runMs);
    this.#runMs = 0;
  }

  #trackSize(key: string, value: Uint8Array | undefined): void {
    const bytes = value?.length ?? 0;
    this.#registryBytes += bytes - (this.#valueBytes.get(key) ?? 0);
    if (value === undefined) this.#valueBytes.delete(key);
    else this.#valueBytes.set(key, bytes);
  }
}

function addSample(samples: number[], ms: number): void {
  samples.push(ms);
  if (samples.length > maxSamples) samples.shift();
}
