import type { Metrics as MetricsJson } from "@mesolite/api";
import { prometheusText, prometheusType } from "@mesolite/http-api";
import { viewOf } from "../permissions/permissions.ts";
import { podsOf } from "../runspec/kinds.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { countersByName } from "../state/metrics.ts";
import { appMetrics } from "./app-metrics.ts";
import { json, refusalResponse } from "./responses.ts";
import type { ProcessView, Read } from "./request.ts";

/** Returns metrics in the format of Marathon 1.7 and later: names start with "marathon." and end with the type and unit. */
export const getMetrics: Read = (state, _params, { process }, nowMs) =>
  json<MetricsJson>({
    version: "5.0.0",
    gauges: wrapped(gauges(state, nowMs, process), (value) => ({ value })),
    counters: wrapped(counters(state), (count) => ({ count })),
    histograms: {},
    meters: {},
    timers: {},
  });

export const getPrometheusMetrics: Read = (state, _params, request, nowMs) => {
  if (state.config.metricsPrometheus === false) {
    const message = "Prometheus reporter is disabled: start Marathon without --disable_metrics_prometheus";
    return refusalResponse({ kind: "notFound", code: "featureDisabled", message });
  }
  function* body(): Generator<string> {
    yield prometheusText(gauges(state, nowMs, request.process), "gauge") + prometheusText(counters(state), "counter");
    yield* appMetrics(state, nowMs, viewOf(state, request));
  }
  return { status: 200, body: body(), contentType: prometheusType };
};

type Metrics = readonly (readonly [name: string, value: number])[];

function wrapped<T>(metrics: Metrics, wrap: (value: number) => T): Record<string, T> {
  return Object.fromEntries(metrics.map(([name, value]) => [name, wrap(value)]));
}

function gauges(state: MarathonState, nowMs: number, process: ProcessView | undefined): Metrics {
  const tallies = [...state.instances.appIds()].map((appId) => state.instances.tallyOf(appId));
  const pods = podsOf(state.root).length;
  const leadsMs = nowMs - state.startedAtMs;
  const counts = {
    "apps.active": state.root.apps.size - pods,
    "pods.active": pods,
    "groups.active": state.root.groups.size,
    "deployments.active": state.deployments.size,
    "instances.running": tallies.reduce((sum, { running }) => sum + running, 0),
    "instances.staged": tallies.reduce((sum, { staged }) => sum + staged, 0),
    "instances.inflight-kills": state.kills.inFlight.size,
    "instances.draining": state.kills.draining.size,
    "service-watchers.active": state.services.watchers.size,
    "health-checks.active": state.health.inFlight.size,
    ...(process && { "http.requests.active": process.openRequests }),
    "uptime.seconds": Math.floor(leadsMs / 1000), // A second name, which dashboards may use.
  };
  const seconds = { uptime: process?.upMs ?? leadsMs, "leadership.duration": leadsMs };
  return [
    ...Object.entries(counts).map(([name, value]) => [`marathon.${name}.gauge`, value] as const),
    ...Object.entries(seconds).map(([name, ms]) => [`marathon.${name}.gauge.seconds`, Math.floor(ms / 1000)] as const),
  ];
}

function counters(state: MarathonState): Metrics {
  return Object.entries(countersByName(state.counters)).map(([name, value]) => [`marathon.${name}.counter`, value]);
}
