/** The problems that Marathon reports to the master, whose web UI lists them under "Needs attention". */

/** The kinds of notices, from most to least severe. */
export const noticeKinds = [
  "dataLost",
  "dataDiverged",
  "crashing",
  "failed",
  "unhealthy",
  "volumeFull",
  "waiting",
  "jobFailed",
  "releaseFailed",
  "backupFailed",
  "certificate",
  "dataOutsideVolumes",
  "promotion",
  "slowDeployment",
] as const;

/** An app, pod, job, group or volume that needs an operator. */
export interface Notice {
  readonly kind: (typeof noticeKinds)[number];
  readonly id: string;
  /**
   * The number of restarts of a crashing app, or of failed, unhealthy or waiting instances, the used percentage of a volume, the
   * number of a group's release (0 for a single app), or the remaining days of a certificate. 0 for the other kinds.
   */
  readonly count: number;
  /** For `dataOutsideVolumes`, the directory in the container. */
  readonly path?: string | undefined;
  /** When the problem began, if that is known. */
  readonly sinceMs?: number | undefined;
  /** When a past failure stops being listed. */
  readonly untilMs?: number | undefined;
  /** For the kinds that `explain` does not cover. The master does not keep it. */
  readonly cause?: string | undefined;
  /** The Unix user of the tasks, against which the master checks `view_tasks`. Defaults to the framework's user. */
  readonly user?: string | undefined;
}

/** The body of the master's POST /notices/FRAMEWORK_ID. */
export interface NoticeReport {
  readonly notices: readonly Notice[];
  /** The number of notices beyond {@link maxNotices}. */
  readonly omitted: number;
}

/** An element of the response of the master's GET /notices. */
export interface FrameworkNotices extends NoticeReport {
  readonly frameworkId: string;
}

/** The maximum number of notices in a report. The web UI shows only a few, but each user may see different ones. */
export const maxNotices = 500;
