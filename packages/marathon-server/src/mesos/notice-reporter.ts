import type { NoticeReport } from "@mesolite/http-api";
import { fetchText } from "@mesolite/net";

const timeoutMs = 3_000;
/** How long a master gets no reports after it has rejected one. Apache Mesos does not have the endpoint. */
const rejectedRetryMs = 10 * 60_000;
/** The statuses that a retry does not change. Others, such as a redirect during a failover, are temporary. */
const rejections: ReadonlySet<number> = new Set([400, 401, 403, 404, 405]);

export interface NoticeReporterParts {
  /** Returns the leading master, or undefined while Marathon is not connected. */
  readonly masterUrl: () => string | undefined;
  readonly frameworkId: () => string | undefined;
  readonly authorization: (() => string) | undefined;
  readonly list: () => Promise<NoticeReport>;
}

/**
 * Sends the apps that need an operator to the master, for its web UI. The master keeps a report in memory for a short time, so the
 * report is repeated while it is not empty. This also restores it after a failover.
 */
export class NoticeReporter {
  readonly #parts: NoticeReporterParts;
  readonly #intervalMs: number;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;
  #hasReported = false;
  #rejected: { readonly url: string; readonly untilMs: number } | undefined;

  constructor(parts: NoticeReporterParts, intervalMs = 5_000) {
    this.#parts = parts;
    this.#intervalMs = intervalMs;
  }

  start(): void {
    if (this.#isStopped) return;
    // A failure is not logged, because the scheduler connection already reports a master that does not respond.
    const report = (): Promise<void> => this.#report().catch(() => undefined);
    this.#timer = setTimeout(() => void report().then(() => this.start()), this.#intervalMs).unref();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  async #report(): Promise<void> {
    const { masterUrl, frameworkId, authorization, list } = this.#parts;
    const [master, id] = [masterUrl(), frameworkId()];
    if (master === undefined || id === undefined) return;
    const url = `${master}/notices/${encodeURIComponent(id)}`;
    if (this.#rejected?.url === url && performance.now() < this.#rejected.untilMs) return;
    const report = await list();
    if (this.#isStopped || (report.notices.length === 0 && !this.#hasReported)) return;
    const { status } = await fetchText(url, {
      json: JSON.stringify(report),
      deadlineMs: timeoutMs,
      authorization: authorization?.(),
    });
    if (status === 204) this.#hasReported = report.notices.length > 0;
    else if (rejections.has(status)) this.#rejected = { url, untilMs: performance.now() + rejectedRetryMs };
  }
}
