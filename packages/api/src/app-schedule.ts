import { array, boolean, enumOf, integer, object, string, union } from "./schema.ts";

const cron = string("A cron expression: minute, hour, day of month, month and day of week.");

export const appSchedule = union(
  [
    cron,
    object({
      cron,
      additionalCrons: array(cron, "Further times, with the same settings.").max(9).optional(),
      timezone: string("The IANA time zone of `cron`, such as `Europe/Berlin`.").optional("`UTC`"),
      concurrencyPolicy: enumOf(["ALLOW", "FORBID"], "With `FORBID`, a run is skipped while another one is active.").optional(
        "`FORBID`",
      ),
      timeLimitSeconds: integer("How long a run may take before it is stopped.").min(1).max(31_536_000).optional("no limit"),
      startingDeadlineSeconds: integer("How late a run may still start, for example after an outage.")
        .min(1)
        .max(31_536_000)
        .optional("900"),
      manualRuns: boolean("Whether a user may start a run, with the app's own command or with another one.").optional("`true`"),
      enabled: boolean("Whether the schedule starts runs.").optional("`true`"),
    }),
  ],
  "Runs the app on a cron schedule, such as `0 3 * * *`. The app has no instances, and Marathon keeps a job for it: `shop.backup` for `/shop/backup`. Mesolite only.",
).named("AppSchedule");
