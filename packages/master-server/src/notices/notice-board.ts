import {
  type FrameworkNotices,
  maxNotices,
  type Notice,
  noticeKinds,
  type NoticeReport,
  teamOf,
  userOf,
  type Viewer,
} from "@mesolite/http-api";
import type { FrameworkInfo } from "@mesolite/wire";
import { HttpError } from "@mesolite/net";

/** Marathon repeats its report every 5 seconds. An older report is from a Marathon that has stopped or lost its leadership. */
const maxAgeMs = 30_000;
const maxFrameworks = 20;
const maxTextLength = 256;
/** Enough for {@link maxNotices} notices of the maximum size. */
export const maxReportBytes = 524_288;

type Framework = Pick<FrameworkInfo, "user" | "principal" | "labels">;

/** The latest notices of each framework. They are not stored, because the frameworks repeat them. */
export class NoticeBoard {
  readonly #frameworkOf: (frameworkId: string) => Framework | undefined;
  readonly #nowMs: () => number;
  readonly #reports = new Map<string, NoticeReport & { readonly atMs: number }>();

  constructor(frameworkOf: (frameworkId: string) => Framework | undefined, nowMs = (): number => performance.now()) {
    this.#frameworkOf = frameworkOf;
    this.#nowMs = nowMs;
  }

  /**
   * Replaces the notices of a framework.
   * @param principal the caller, or undefined if the endpoint requires no authentication
   * @throws HttpError
   */
  post(frameworkId: string, principal: string | undefined, body: string): void {
    const framework = this.#frameworkOf(frameworkId);
    // A newly elected master may not know the framework yet, so the status asks for a retry.
    if (!framework) throw new HttpError(503, "The framework is not registered with this master");
    if (principal !== undefined && principal !== framework.principal)
      throw new HttpError(403, "Only the principal of the framework can report its notices");
    const report = parseReport(body);
    this.#reports.delete(frameworkId);
    this.#dropStale();
    if (report.notices.length === 0) return;
    if (this.#reports.size >= maxFrameworks)
      throw new HttpError(503, `The limit of ${maxFrameworks} frameworks with notices is reached`);
    this.#reports.set(frameworkId, { ...report, atMs: this.#nowMs() });
  }

  /** Returns the notices about the apps whose tasks the viewer may see. */
  list(viewer: Viewer): FrameworkNotices[] {
    this.#dropStale();
    return [...this.#reports].flatMap(([frameworkId, { notices, omitted }]) => {
      const framework = this.#frameworkOf(frameworkId);
      if (!framework || !viewer.may("view_frameworks", userOf(framework.user))) return [];
      const role = teamOf(framework);
      const visible = notices.filter(({ id, user }) =>
        viewer.may("view_tasks", userOf(user, framework.user), role === undefined ? { appId: id } : { role }),
      );
      return { frameworkId, notices: visible, omitted: viewer.mayAlways("view_tasks") ? omitted : 0 };
    });
  }

  #dropStale(): void {
    for (const [id, { atMs }] of this.#reports) if (this.#nowMs() - atMs > maxAgeMs) this.#reports.delete(id);
  }
}

/** Ignores invalid notices, which include those of a kind that a newer Marathon has added. */
function parseReport(body: string): NoticeReport {
  let report: Partial<Record<keyof NoticeReport, unknown>> | null;
  try {
    report = JSON.parse(body) as typeof report;
  } catch {
    throw new HttpError(400, "The body is not valid JSON");
  }
  const { notices, omitted } = report ?? {};
  if (!Array.isArray(notices) || notices.length > maxNotices || !isCount(omitted))
    throw new HttpError(400, `Expected 'notices', a list of at most ${maxNotices} notices, and the number 'omitted'`);
  return {
    notices: notices
      .filter(isNotice)
      .map(({ kind, id, count, sinceMs, user, path }) => ({ kind, id, count, sinceMs, user, path })),
    omitted,
  };
}

function isNotice(value: unknown): value is Notice {
  const { kind, id, count, sinceMs = 0, user = "", path = "" } = (value ?? {}) as Partial<Record<keyof Notice, unknown>>;
  return (
    noticeKinds.some((known) => known === kind) && [id, user, path].every(isText) && isCount(count) && Number.isFinite(sinceMs)
  );
}

function isText(value: unknown): boolean {
  return typeof value === "string" && value.length <= maxTextLength;
}

function isCount(value: unknown): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
}
