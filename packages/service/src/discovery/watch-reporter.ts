import { setTimeout as sleep } from "node:timers/promises";
import { type WatchReport, watchProtocol } from "@mesolite/api";
import { isSameJson } from "@mesolite/base";
import { ClientError, type MarathonClient, TimeoutBackoff } from "@mesolite/client";

const busyPollIntervalMs = 50;
const retryDelayMs = 250;

/** Sends the reports of one stream, one at a time. */
export class WatchReporter {
  readonly #send: (report: WatchReport) => Promise<void>;
  readonly #connection: AbortController;
  readonly #progress: () => WatchReport;
  readonly #takeRequestRates: (() => WatchReport["requestRates"]) | undefined;
  readonly #backoff = new TimeoutBackoff();
  #isDue = false;
  #wake: (() => void) | undefined;

  /**
   * @param connection stops the reporter; the reporter aborts it if Marathon rejects a report
   * @param progress returns the current report
   * @param takeRequestRates called once for each report that is sent
   */
  constructor(
    marathon: MarathonClient,
    watchId: string,
    connection: AbortController,
    progress: () => WatchReport,
    takeRequestRates?: () => WatchReport["requestRates"],
  ) {
    this.#send = (report) => marathon.reportWatch(watchId, report, { signal: connection.signal, backoff: this.#backoff });
    this.#connection = connection;
    this.#progress = progress;
    this.#takeRequestRates = takeRequestRates;
    connection.signal.addEventListener("abort", () => this.#wake?.());
    this.#run().catch((error: unknown) => connection.abort(error));
  }

  /** Sends a report as soon as possible. */
  reportNow(): void {
    this.#isDue = true;
    this.#wake?.();
  }

  async #run(): Promise<void> {
    const { signal } = this.#connection;
    let sentAtMs = performance.now();
    let sentBusyCount = 0;
    let sentPorts: WatchReport["ports"];
    let sentFailures: WatchReport["failedRequests"];
    while (!signal.aborted) {
      const { ports, failedRequests, ...report } = this.#progress();
      const busyCount = report.busyEndpoints.length;
      const dueInMs = sentAtMs + watchProtocol.reportIntervalMs - performance.now();
      // Between two calls of `reportNow`, the list can only shrink, so its length shows whether it has changed.
      this.#isDue ||= busyCount !== sentBusyCount || dueInMs <= 0;
      if (!this.#isDue) {
        await this.#pause(busyCount > 0 ? busyPollIntervalMs : dueInMs);
        continue;
      }
      this.#isDue = false;
      try {
        // A truncated list would release busy endpoints. A report of revision 0 releases nothing.
        const progress = busyCount > watchProtocol.maxBusyEndpoints ? { revision: 0, busyEndpoints: [] } : report;
        const requestRates = this.#takeRequestRates?.();
        await this.#send({
          ...progress,
          ...(requestRates && { requestRates }),
          ...(!isSameJson(ports, sentPorts) && { ports }),
          ...(!isSameJson(failedRequests, sentFailures) && { failedRequests }),
        });
        [sentPorts, sentFailures] = [ports, failedRequests];
        [sentAtMs, sentBusyCount] = [performance.now(), busyCount];
        if (busyCount > 0) await this.#pause(busyPollIntervalMs);
      } catch (error) {
        if (!(error instanceof ClientError && error.isTransient)) throw error;
        this.#isDue = true;
        await sleep(this.#backoff.scale(retryDelayMs), undefined, { signal });
      }
    }
  }

  async #pause(ms: number): Promise<void> {
    if (this.#isDue || this.#connection.signal.aborted) return;
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      timer = setTimeout(resolve, ms);
    });
    clearTimeout(timer);
  }
}
