/** The response of `GET /v2/apps::summary`. */
import { appStates } from "./app-state.ts";
import { timestamp } from "./definition-parts.ts";
import { array, enumOf, type Infer, integer, number, object, string } from "./schema.ts";

const appSummary = object(
  {
    id: string("The ID of the app or pod."),
    kind: enumOf(["app", "pod"], "Whether this is an app or a pod."),
    state: enumOf(appStates, "The most important state that applies."),
    running: integer("The number of running instances."),
    instances: integer("The target number of instances."),
    complete: integer("How many of those are complete. Only for an app with a `lifecycle`.").optional(),
    restarts: integer("The restart count."),
    cpus: number("CPUs per instance."),
    mem: number("Memory per instance, in MiB."),
    version: timestamp("The current version."),
    reason: string(
      "The main reason for the state, in English. Absent if the state is `running`, `scheduled` or `suspended`.",
    ).optional(),
  },
  "The state of an app or pod.",
).named("AppSummary");

export const appSummaryListSchema = object(
  { apps: array(appSummary, "The apps and pods, sorted by ID.") },
  "The state of apps and pods.",
).named("AppSummaryList");

export type AppSummary = Infer<typeof appSummary>;
export type AppSummaryList = Infer<typeof appSummaryListSchema>;
