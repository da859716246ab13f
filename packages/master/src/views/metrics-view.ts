import { prometheusText, quote } from "@mesolite/http-api";
import { jsonDouble } from "@mesolite/wire";
import type { ApiContext } from "./context.ts";
import { metricBatches } from "./metrics/metric-batches.ts";

/** GET /metrics/snapshot: one flat object. The `timeout` parameter is ignored because no metric blocks. */
export function metricsParts(context: ApiContext): Generator<string, void, undefined> {
  const batches = metricBatches(context);
  return (function* () {
    let separator = "{";
    for (const batch of batches) {
      let json = "";
      for (const [name, value] of batch) {
        json += `${separator}${quote(name)}:${jsonDouble(value)}`;
        separator = ",";
      }
      yield json;
    }
    yield "}";
  })();
}

/**
 * GET /metrics/prometheus: the same metrics as /metrics/snapshot, except for the per-framework metrics. These are omitted because
 * the number of metric names would grow with the number of frameworks.
 */
export function* prometheusParts(context: ApiContext): Generator<string, void, undefined> {
  for (const batch of metricBatches(context, false))
    yield prometheusText(batch.map(([name, value]) => [`mesos_${name}`, value] as const));
}
