/** The request rates of apps, which the proxies include in their watch reports. */
import { type ServiceWatcher, watchProtocol, type WatchReport } from "@mesolite/api";
import { hasLiveTask } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { httpProxyGroupsOf } from "../runspec/app/autoscale-settings.ts";
import type { Autoscaler } from "../state/autoscale-state.ts";
import type { ReadContext } from "../turn.ts";
import type { Load } from "./decide.ts";
import { hasStarted } from "./instance-usage.ts";

/**
 * How long a proxy that had traffic prevents scaling down after its last report. A proxy keeps serving while it cannot reach
 * Marathon, and Marathon cannot distinguish it from a proxy that was removed.
 */
const silentProxyTimeoutMs = 15 * 60_000;

function addressOf({ host, port }: ServiceWatcher): string {
  return `${host}:${port}`;
}

export function recordRequestRates({ state, nowMs }: ReadContext, watcherId: string, { requestRates = {} }: WatchReport): void {
  const proxy = state.services.watchers.get(watcherId)?.identity;
  if (proxy?.kind !== "proxy") return;
  const address = addressOf(proxy);
  for (const [appId, perSecond] of Object.entries(requestRates)) {
    const byProxy = state.autoscale.apps.get(appId)?.requestRates;
    const recent = byProxy?.get(address)?.filter(({ atMs }) => nowMs - atMs < state.config.autoscaleIntervalMs) ?? [];
    byProxy?.set(address, [...recent.slice(-maxReports), { atMs: nowMs, perSecond }]);
  }
}

/** The number of earlier reports to keep per app and proxy. They cover one minute. */
const maxReports = 12;

export function forgetSilentProxies({ requestRates }: Autoscaler, nowMs: number): void {
  for (const [address, reports] of requestRates)
    if (reports.every(({ atMs }) => nowMs - atMs > silentProxyTimeoutMs)) requestRates.delete(address);
}

export function requestLoad({ state, nowMs }: ReadContext, app: App, { requestRates }: Autoscaler, target: number): Load {
  const wanted = httpProxyGroupsOf(app);
  const expected = new Set<string>();
  for (const { identity } of state.services.watchers.values())
    if (identity.kind === "proxy" && identity.groups?.some((group) => group === "*" || wanted.includes(group)))
      expected.add(addressOf(identity));
  for (const [address, reports] of requestRates) if (reports.some(({ perSecond }) => perSecond > 0)) expected.add(address);
  let [total, missing] = [0, 0];
  for (const address of expected) {
    const reports = requestRates.get(address) ?? [];
    if (reports.every(({ atMs }) => nowMs - atMs > watchProtocol.reportTimeoutMs)) missing++;
    else total += reports.reduce((sum, { perSecond }) => sum + perSecond, 0) / reports.length;
  }
  const started = state.instances.countWhere(app.id, (instance) => hasLiveTask(instance) && hasStarted(state, app, instance));
  const error = expected.size === 0 ? "no proxy serves the app" : undefined;
  return { name: "requestsPerSecond", target, total, measured: missing < expected.size ? started : 0, missing, error };
}
