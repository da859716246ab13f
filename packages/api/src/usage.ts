/** The query and the response of the master's GET /usage, which reports the resource hours of roles and frameworks. */
import { array, type Infer, integer, number, object, string } from "./schema.ts";

export interface UsageQuery {
  /** A duration before now (`7d`), a date in UTC (`2026-12-01`) or a time (`2026-12-01T08:00+08:00`). The default is `7d`. */
  readonly since?: string | undefined;
  /** The end of the period, which is excluded. It has the same format as `since`. The default is now. */
  readonly until?: string | undefined;
  /** Selects a role and its subroles. */
  readonly role?: string | undefined;
  /** The default is `role`. */
  readonly groupBy?: "role" | "framework" | undefined;
  /** The maximum number of frameworks to list. The remaining frameworks are summed per role. */
  readonly limit?: number | undefined;
  /** Requests a time series with this interval. */
  readonly step?: "hour" | "day" | undefined;
}

const hoursSchema = object(
  {
    cpuHours: number("Allocated CPUs multiplied by hours."),
    memGiBHours: number("Allocated memory in GiB multiplied by hours."),
    gpuHours: number("Allocated GPUs multiplied by hours."),
    revocableCpuHours: number("The hours of revocable CPUs, which cpuHours does not include."),
    revocableMemGiBHours: number("The hours of revocable memory, which memGiBHours does not include."),
  },
  "The resources that were allocated to tasks and executors.",
);
export type UsageHours = Infer<typeof hoursSchema>;

const rowSchema = hoursSchema.extend({
  role: string("The role. Absent in the sum of the roles that the master did not record separately.").optional(),
  frameworkId: string("The framework. Absent in the sum of a role, or of its frameworks that are not listed.").optional(),
  frameworkName: string("The name of the framework.").optional(),
});
export type UsageRow = Infer<typeof rowSchema>;

const period = {
  sinceMs: integer("The start of the period, in milliseconds since the epoch."),
  untilMs: integer("The end of the period, in milliseconds since the epoch."),
};

export const usageReportSchema = object(
  {
    ...period,
    recordedSinceMs: integer("The start of the oldest record that the master has. Absent if there is none.").optional(),
    total: hoursSchema,
    rows: array(rowSchema, "The usage of each role, or of each framework in each role, in descending order of CPU hours."),
    series: array(
      object({ ...period, roles: array(rowSchema, "The usage of each role.") }),
      "The intervals that have usage, oldest first. Present if the query has a step.",
    ).optional(),
  },
  "Resource usage in a period. The period is the requested one, extended to whole hours or days.",
);
export type UsageReport = Infer<typeof usageReportSchema>;
