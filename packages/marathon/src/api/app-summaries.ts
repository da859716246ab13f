/** Serves `GET /v2/apps::summary`, a Mesolite extension whose size does not depend on the size of the definitions. */
import {
  appState,
  appStateEmbeds,
  type AppStateFacts,
  type AppSummary,
  type AppSummaryList,
  podStateFacts,
  type QueueFacts,
} from "@mesolite/api";
import { mainReason } from "../explain/main-reason.ts";
import { type CanView, viewOf } from "../permissions/permissions.ts";
import type { App } from "../runspec/app/app.ts";
import { isPod } from "../runspec/kinds.ts";
import { absoluteId, isWithin } from "../runspec/path-id.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { delayLeftMs } from "../scaling/launch-backoff.ts";
import { instancesOf } from "../state/coverage.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type AppEmbed, embedded } from "./app-info.ts";
import { arrayPieces, objectPieces } from "./json-pieces.ts";
import { podStatus } from "./pod-status.ts";
import type { Read } from "./request.ts";

/** `?app=` restricts the list to one app, pod or group. */
export const listAppSummaries: Read = (state, _params, request, nowMs) => {
  const canView = viewOf(state, request);
  const scope = absoluteId(request.query["app"]?.[0] ?? "/");
  const ids = [...state.root.apps.keys()].filter((id) => isWithin(id, scope) && canView(id)).sort();
  // The response is written in slices, between which apps may be changed or removed.
  function* currentApps(): Generator<App> {
    for (const id of ids) {
      const app = state.root.apps.get(id);
      if (app) yield app;
    }
  }
  const write = (app: App): string => JSON.stringify(summaryOf(state, app, nowMs, canView));
  return { status: 200, body: objectPieces<AppSummaryList>("apps", arrayPieces(currentApps(), write)) };
};

const embeds: ReadonlySet<AppEmbed> = new Set(["counts", ...appStateEmbeds]);

export function summaryOf(state: MarathonState, app: App, nowMs: number, canView: CanView): AppSummary {
  const { id, cpus, mem, version, onEveryAgent, schedule } = app;
  const facts: AppStateFacts = isPod(app)
    ? podStateFacts(podStatus(state, app, nowMs, appStateEmbeds))
    : Object.assign(embedded(state, app, embeds, nowMs), { instances: instancesOf(state, app), onEveryAgent, schedule });
  const current = appState(facts, queueFacts(state, app, nowMs), nowMs);
  return {
    id,
    kind: isPod(app) ? "pod" : "app",
    state: current,
    running: facts.tasksRunning ?? 0,
    instances: facts.instances,
    complete: facts.ended?.complete,
    restarts: facts.restarts?.count ?? 0,
    cpus,
    mem,
    version,
    reason: mainReason(state, app, current, nowMs, canView),
  };
}

function queueFacts({ queue }: MarathonState, app: App, nowMs: number): QueueFacts | undefined {
  const entry = queue.get(app.id);
  if (!entry?.scheduled) return undefined;
  return {
    count: entry.scheduled,
    delay: { timeLeftSeconds: Math.ceil(delayLeftMs(entry, app, nowMs) / 1000) },
    since: timestampOf(entry.sinceMs),
    processedOffersSummary: { unusedOffersCount: entry.stats.unused },
  };
}
