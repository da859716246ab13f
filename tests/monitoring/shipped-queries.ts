import { readFileSync } from "node:fs";
import { join } from "node:path";
import { repository } from "../support/program.ts";

export const alertsFile = join(repository, "monitoring/alerts.yml");

interface Dashboard {
  readonly panels: readonly { readonly targets?: readonly { readonly expr: string }[] }[];
}

/** Returns the queries of the Grafana dashboard, with values in place of its variables. */
export function dashboardQueries(): readonly string[] {
  const { panels } = JSON.parse(readFileSync(join(repository, "monitoring/grafana-dashboard.json"), "utf8")) as Dashboard;
  const queries = panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));
  return queries.map((query) => query.replaceAll("$__rate_interval", "1m").replaceAll("$app", ".+"));
}

/** Returns the names of Mesolite's metrics that the alert rules and the dashboard read. */
export function queriedMetrics(): readonly string[] {
  const text = [readFileSync(alertsFile, "utf8"), ...dashboardQueries()].join("\n");
  return [...new Set(text.match(/\b(mesos|marathon|proxy)_\w+/g))];
}
