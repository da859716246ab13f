import type { AppState } from "@mesolite/api";
import { affectedApps } from "../model/deployment.ts";
import { parentId } from "../runspec/path-id.ts";
import type { ReadContext } from "../turn.ts";
import { summaryOf } from "./app-summaries.ts";

const failingStates: ReadonlySet<AppState> = new Set(["crashing", "delayed", "unhealthy", "waiting"]);

/**
 * Returns the failing services of a project if its next release may replace the deployments in progress, and otherwise none.
 * Those deployments must concern only this project, and wait only for failing services, so no canary or migration is cut short.
 */
export function stuckServices({ state, nowMs }: ReadContext, groupId: string): readonly string[] {
  const isOurs = (id: string): boolean => parentId(id) === groupId;
  const isFailing = (id: string): boolean => {
    const app = state.root.apps.get(id);
    return app !== undefined && app.lifecycle !== "once" && failingStates.has(summaryOf(state, app, nowMs, () => false).state);
  };
  const deployments = [...state.deployments.values()].filter(({ plan }) => affectedApps(plan).some(isOurs));
  const awaited = deployments.flatMap(({ open }) => [...open.values()].map(({ app }) => app));
  return deployments.every(({ plan }) => affectedApps(plan).every(isOurs)) && awaited.every(isFailing) ? awaited : [];
}
