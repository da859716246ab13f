/** The `autoscale` field of apps and pods, and the autoscaler's decisions. */
import { textSchema } from "./explain-fields.ts";
import { array, enumOf, type Infer, integer, number, object, string } from "./schema.ts";

const maxInstances = 100_000;

export const autoscaleSchema = object(
  {
    minInstances: integer("The minimum number of instances.").min(1).max(maxInstances).default(1),
    maxInstances: integer("The maximum number of instances.").min(1).max(maxInstances),
    cpuPercent: number("The target for the average CPU usage of an instance, as a percentage of its `cpus`.").min(1).optional(),
    memPercent: number("The target for the average resident memory of an instance, as a percentage of its `mem`.")
      .min(1)
      .optional(),
    requestsPerSecond: number("The target for the HTTP requests per second and instance, as counted by the proxies.")
      .min(0.001)
      .optional(),
    tolerancePercent: number("How far a metric may deviate from its target without scaling, as a percentage of the target.")
      .min(0)
      .max(90)
      .default(10),
    scaleDownDelaySeconds: integer("How long the load must stay low before Marathon removes instances.")
      .min(0)
      .max(24 * 3600)
      .default(300),
  },
  "Adjusts the number of instances to the load. Set at least one of `cpuPercent`, `memPercent` and `requestsPerSecond`. A change does not restart the tasks. Mesolite only.",
).named("Autoscale");

export const autoscaleMetricNames = ["cpuPercent", "memPercent", "requestsPerSecond"] as const;

const metricSchema = object(
  {
    name: enumOf(autoscaleMetricNames, "The field of `autoscale` that sets the target."),
    target: number("The target per instance."),
    average: number("The measured average per instance. Absent if nothing was measured.").optional(),
    desired: integer("The number of instances that this metric requires, regardless of the minimum and the maximum."),
    missing: integer(
      "The number of instances without a recent measurement. For `requestsPerSecond`, the number of proxies without a recent report.",
    ),
    error: string("Why the last request to an agent failed.").optional(),
  },
  "One metric of an autoscaling decision.",
).named("AutoscaleMetric");

export const autoscaleDecisionSchema = object(
  {
    atMs: number("The time of the decision, in milliseconds since the epoch."),
    code: enumOf(
      ["scaledUp", "scaledDown", "onTarget", "atMaximum", "atMinimum", "scaleDownDelayed", "missingMetrics"],
      "The outcome. Only `scaledUp` and `scaledDown` change the number of instances.",
    ),
    from: integer("The number of instances before the decision."),
    to: integer("The number of instances after the decision."),
    scaleDownAtMs: number("For `scaleDownDelayed`, when Marathon scales down if the load stays low.").optional(),
    metrics: array(metricSchema, "The metrics that have a target."),
    text: textSchema,
  },
  "A decision of the autoscaler, with the measurements that it was based on.",
).named("AutoscaleDecision");

export const autoscaleStatusSchema = object(
  {
    settings: autoscaleSchema,
    decision: autoscaleDecisionSchema
      .describe(
        "The last decision. Absent while the app is suspended, and until the first decision after a change or a failover.",
      )
      .optional(),
    lastScaling: autoscaleDecisionSchema.describe("The last decision that changed the number of instances.").optional(),
  },
  "The state of the autoscaler of an app or pod.",
).named("AutoscaleStatus");

export type Autoscale = Infer<typeof autoscaleSchema>;
export type AutoscaleMetric = Infer<typeof metricSchema>;
export type AutoscaleDecision = Infer<typeof autoscaleDecisionSchema>;
export type AutoscaleStatus = Infer<typeof autoscaleStatusSchema>;
