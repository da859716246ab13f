import { isConnected } from "../../state/index.ts";
import type { ApiContext } from "../context.ts";
import { paused } from "../paused.ts";
import type { MetricEntry } from "./entry.ts";
import { frameworkMetrics } from "./framework-metrics.ts";
import { masterMetrics, showsMetricsOf } from "./master-metrics.ts";

/**
 * Yields all metrics in batches of up to a few hundred. The master's metrics come first, sorted by name. Each framework's metrics
 * follow, unless `--no-publish_per_framework_metrics` is set. An empty batch lets other work run. The set of agents and
 * frameworks is fixed when this function is called, but their values are read lazily.
 */
export function metricBatches(context: ApiContext, withFrameworks = true): Iterable<readonly MetricEntry[]> {
  const { state, viewer } = context;
  const first = masterMetrics(context);
  const perFramework = withFrameworks && context.flags.get("publish_per_framework_metrics") !== "false";
  const live = perFramework ? [...state.frameworks.values()].filter(({ info }) => showsMetricsOf(viewer, info)) : [];
  const completed = perFramework
    ? [...state.completedFrameworks.values()].filter(({ framework }) => showsMetricsOf(viewer, framework.info))
    : [];
  return (function* () {
    yield yield* paused(first, []);
    for (const framework of live)
      yield yield* paused(frameworkMetrics(framework, state.tasks.get(framework.id), isConnected(framework)), []);
    for (const { framework } of completed)
      yield yield* paused(frameworkMetrics(framework, state.tasks.get(framework.id), false), []);
  })();
}
