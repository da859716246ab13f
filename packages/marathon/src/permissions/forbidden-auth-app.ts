import { isGuarded, type ServiceRoute } from "@mesolite/api";
import type { Forbidden } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { claimsOf } from "../runspec/service/claims.ts";
import { authPortOf } from "../runspec/service/exposures.ts";
import { type Claim, serviceDefinitionOf } from "../runspec/service/service-definition.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type Caller, forbidden } from "./permissions.ts";

/** `forwardAuth` sends requests to another app and shows its responses, so that app must be the caller's own, or public anyway. */
export function forbiddenAuthApp(
  state: MarathonState,
  caller: Caller,
  before: App | null | undefined,
  after: App | null | undefined,
): Forbidden | undefined {
  const existing = new Set(rulesOf(before).map(keyOf));
  for (const rule of rulesOf(after)) {
    const { app } = rule.forwardAuth!;
    const refusal = existing.has(keyOf(rule)) ? undefined : forbidden(state, caller, "update_apps", app);
    if (!refusal || isPublic(state.root.apps.get(app), rule)) continue;
    const message = `${refusal.message}. This permission is required to use '${app}' for forwardAuth, unless that app exposes the port at the path / without an access rule`;
    return { ...refusal, message };
  }
  return undefined;
}

function rulesOf(app: App | null | undefined): Claim["value"][] {
  return app?.expose ? [...claimsOf(app).values()].flat().flatMap(({ value }) => (value.forwardAuth ? [value] : [])) : [];
}

function keyOf({ forwardAuth, groups }: Claim["value"]): string {
  return JSON.stringify([forwardAuth, groups]);
}

function isPublic(target: App | undefined, { forwardAuth, groups }: Claim["value"]): boolean {
  if (!target) return false;
  const port = authPortOf(forwardAuth!, target);
  const routes = serviceDefinitionOf(target).routes.filter((one) => one.portIndex === port?.index && !one.redirectToHost);
  const isWhole = (one: ServiceRoute): boolean => one.path === "/" && groups.every((group) => one.groups.includes(group));
  return routes.some(isWhole) && !routes.some(isGuarded);
}
