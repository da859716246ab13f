import type { AutoscaleDecision, AutoscaleMetric } from "@mesolite/api";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { Ago } from "../../shared/ago.tsx";
import { span } from "../../shared/format.ts";
import type { App } from "../app.ts";
import { explanation } from "../explanation.ts";
import { autoscaleMessages as messages } from "./messages.ts";

/** Shows the autoscaler's last decision with its measurements, and its last change. */
export function AutoscalePanel({ app }: { app: App }): ReactNode {
  const { autoscale: settings } = app;
  const { data } = useQuery(explanation(app.id, settings !== undefined));
  if (!settings) return null;
  const { decision, lastScaling } = data?.autoscale ?? {};
  return (
    <section className="card pad autoscale" aria-label={messages.title}>
      <h2>
        {messages.title} <span className="muted">{messages.limits(settings.minInstances, settings.maxInstances)}</span>
      </h2>
      {decision ? (
        <Decision label={messages.lastDecision} decision={decision} />
      ) : (
        <p className="muted">{app.instances === 0 ? messages.suspended : messages.pending}</p>
      )}
      {lastScaling && lastScaling.atMs !== decision?.atMs && <Decision label={messages.lastChange} decision={lastScaling} />}
    </section>
  );
}

function Decision({ label, decision }: { label: string; decision: AutoscaleDecision }): ReactNode {
  const { atMs, code, scaleDownAtMs, metrics } = decision;
  return (
    <div>
      <p className="muted">
        {label} · <Ago atMs={atMs} />
      </p>
      <p>
        {messages.outcomes[code](decision)} {scaleDownAtMs !== undefined && messages.remaining(span(scaleDownAtMs - atMs))}
      </p>
      {metrics.map((metric) => (
        <p key={metric.name}>
          <b>{messages.metrics[metric.name]}</b> {metricText(metric)}
          {gapText(metric) && <span className="muted"> · {gapText(metric)}</span>}
        </p>
      ))}
    </div>
  );
}

function metricText({ name, average, target }: AutoscaleMetric): string {
  const amount = (value: number): string => `${Number(value.toPrecision(3))}${name === "requestsPerSecond" ? "/s" : "%"}`;
  return average === undefined ? messages.unknown(amount(target)) : messages.measured(amount(average), amount(target));
}

function gapText({ name, missing, error }: AutoscaleMetric): string {
  if (name === "requestsPerSecond") return missing > 0 ? messages.missingProxies(missing) : error ? messages.noProxy : "";
  return missing > 0 ? `${messages.missingInstances(missing)} ${error ? `(${error})` : ""}` : "";
}
